// A server in a restart loop can win an election after each start, so the end of its log alone looks healthy.

import type { Advice } from '../../model/guide.ts';
import { look, type Step } from '../../model/step.ts';
import { nameOf } from '../../facts/members.ts';
import { duration, type Phrase, say, times } from '../../model/phrase.ts';
import { fatalKindOf } from '../../read/logs/alarms.ts';
import { explainCrash } from './message-weights.ts';
import { recentDepartures } from './proofs.ts';
import type { Trouble } from './trouble.ts';
import { quote, type Series, type Spot } from './spots.ts';
import type { Exit, LoggedServer } from './logged-server.ts';

const LOOP_EXITS = 3;
/** Exits that are further apart are not of one series. */
const MAX_PAUSE_MS = 30 * 60_000;
/** Twice the longest back-off of kubelet. */
const MIN_STABLE_MS = 10 * 60_000;

/** Returns the last series of exits, unless the log goes on for much longer than the pauses in it. */
export function findRecentExits({ exits, end }: LoggedServer): readonly Exit[] {
  const series: Exit[] = [];
  let stableMs = MIN_STABLE_MS;
  for (const exit of exits.toReversed()) {
    const pauseMs = (series.at(-1) ?? exit).spot.ms - exit.spot.ms || 0;
    if (pauseMs > MAX_PAUSE_MS) break;
    stableMs = Math.max(stableMs, 2 * pauseMs);
    series.push(exit);
  }
  return end.ms - (series[0]?.spot ?? end).ms > stableMs ? [] : series.reverse();
}

export function findLoop(server: LoggedServer): readonly Exit[] | undefined {
  const exits = findRecentExits(server);
  return exits.length < LOOP_EXITS ? undefined : exits;
}

/** A start alone does not end a crash, because the log of a crash loop can end there. A later lifetime must get further, or end otherwise. */
export function isCrashOver(server: LoggedServer, spot: Spot): boolean {
  const { lifetimes, crash } = server;
  if (server.hasLeaderAfter(spot)) return true;
  if (crash !== undefined && lifetimes.countStartsAfter(crash.spot) < lifetimes.countStartsAfter(spot)) return true;
  return lifetimes.isBeforeRestart(spot) && !server.isUntried() && findLoop(server) === undefined;
}

/** Returns true if the lines have come back after a restart, and the last lifetime is too young to have them. */
export function recurs(server: LoggedServer, { first, last }: Series): boolean {
  const { lifetimes } = server;
  return lifetimes.countStartsAfter(last) === 1 && lifetimes.countStartsAfter(first) > 1 && isCutShort(server, last);
}

const TRIAL_MS = 60_000;

/** Returns true if the server was restarted soon after the line, and the log ends before it shows whether that has helped. */
export function isCutShort(server: LoggedServer, spot: Spot): boolean {
  const { lifetimes } = server;
  return lifetimes.isBeforeRestart(spot) && server.isUntried() && !(lifetimes.uptimeMsSince(spot) > TRIAL_MS);
}

/** `was stopped 3 times in 4 minutes by SIGTERM`. */
export function describeExits(exits: readonly Exit[]): Phrase {
  const [first] = exits;
  const spanMs = (exits.at(-1)?.spot.ms ?? 0) - (first?.spot.ms ?? 0);
  const often = say`${times(exits.length)}${spanMs > 0 && say` in ${duration(spanMs)}`}`;
  if (exits.every(({ kind }) => kind === 'crash')) return say`crashed ${often}`;
  if (exits.some(({ kind }) => kind !== 'told')) return say`went down ${often}`;
  const signal = exits.every((exit) => exit.signal === first?.signal) ? first?.signal : undefined;
  return say`was stopped ${often}${signal && say` by ${[signal]}`}`;
}

export const findKiller: Step<Phrase> = look(
  say`Look for kills in the log of the kernel.`,
  say`journalctl -k | grep -iE 'oom|killed'`,
);

const findStopperOfPod: readonly Step[] = [
  look(
    'Find out what stopped it. In Kubernetes, look in the log of kubelet for a failed liveness or startup probe. Elsewhere, read the log of the service manager.',
    "journalctl -u kubelet | grep -iE 'probe|killing|sandbox'",
  ),
  {
    ...look(
      'If other pods of that node restart too, check that kubelet and the container runtime use the same cgroup driver.',
      'grep cgroupDriver /var/lib/kubelet/config.yaml',
      'containerd config dump | grep SystemdCgroup',
    ),
    manual: 'https://kubernetes.io/docs/setup/production-environment/container-runtimes/#cgroup-drivers',
  },
];

const findStopper: Advice = ({ mentionsKubernetes }) =>
  mentionsKubernetes === true
    ? findStopperOfPod
    : [
        look(
          'Find out what stopped it. Read the log of its service manager or container platform, and look for a failed health check.',
        ),
      ];

export function restartLoop(server: LoggedServer): readonly Trouble[] {
  const exits = findLoop(server) ?? [];
  const last = exits.at(-1);
  if (last === undefined) return [];
  const name = nameOf(server.self);
  const same = exits.filter(
    ({ kind, signal, spot }) =>
      kind === last.kind &&
      signal === last.signal &&
      spot.message === last.spot.message &&
      fatalKindOf(spot.line.text) === fatalKindOf(last.spot.line.text),
  );
  const found = {
    lines: quote({ first: last.spot, last: last.spot, count: same.length }),
    last: last.spot,
    isPast: false,
    // A probe stops a server because it finds no leader.
    weight: last.kind !== 'crash' && last.wasLeaderless ? 'symptom' : undefined,
  } as const;
  if (last.kind === 'told') {
    const text = say`${name} did not crash, but was told to stop. That comes from outside the server: from kubelet, systemd, a script or a person.`;
    const basis = last.signal === undefined ? 'inferred' : 'seen';
    return [{ ...found, id: 'stopped-from-outside', basis, text, steps: [], advice: findStopper }];
  }
  if (fatalKindOf(last.spot.line.text) === 'killed') {
    const text = say`${name} starts, and is then killed. The line does not say why.`;
    return [{ ...found, id: 'killed', basis: 'seen', text, steps: [findKiller], advice: findStopper }];
  }
  if (last.kind === 'crash') {
    const message = explainCrash(server, last.spot);
    const text = say`${name} starts, and then ends with a fatal error.${message && say` ${[message.meaning]}`}`;
    const step = look(say`Read the lines before that error, and look for it in the bug reports of your version.`);
    const advice = message?.steps;
    const avoid = message?.avoid === undefined ? undefined : [message.avoid];
    return [
      { ...found, id: 'crash-loop', basis: 'seen', text, steps: advice === undefined ? [step] : [], advice, avoid },
    ];
  }
  const text = say`${name} starts again without a line about its end. It may have been killed, for example for a lack of memory.`;
  return [{ ...found, id: 'killed', basis: 'inferred', text, steps: [findKiller], advice: findStopper }];
}

/** One stop can be intended, so it gets steps but is no cause. The log of a container has only one lifetime of a loop. */
export function explainStop(server: LoggedServer): Trouble | undefined {
  const { stopped, self } = server;
  return (
    stopped && {
      id: 'stopped-from-outside',
      basis: 'seen',
      text: say`${nameOf(self)} was told to stop.`,
      lines: quote(stopped),
      steps: [],
      advice: findStopper,
      wayOut: recentDepartures(server).size > 0 ? 'askMembers' : undefined,
      last: stopped,
      isPast: false,
    }
  );
}
