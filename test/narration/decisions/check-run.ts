import { isDeepStrictEqual } from 'node:util';
import { decide } from '../../../src/narration/decisions/decide.ts';
import { type Decision, isGap } from '../../../src/narration/decisions/decision.ts';
import { readNodeState } from '../../../src/narration/decisions/node-state.ts';
import { turnAt } from '../../../src/timeline/analysis/turns.ts';
import { sabotageNames } from '../../../src/raft/rules.ts';
import { drawRun } from '../../../src/sim/fuzz/draw-run.ts';
import type { EventBody } from '../../../src/timeline/events/event.ts';
import type { Run } from '../../../src/timeline/run/run.ts';
import { Timeline } from '../../../src/timeline/timeline.ts';
import { isNoise } from '../../../src/timeline/view/step.ts';
import { type Compare, compareChecks } from './compare-checks.ts';
import { compareEffects } from './compare-effects.ts';
import { type Step, StepRecord } from './record-steps.ts';
import { simulated, transcribe } from './transcribe.ts';

/** For each verdict and each result of a check: how often it was judged, and the words of its first decision. */
export type Seen = Map<string, { count: number; readonly sample: string }>;

/** One of this many routine turns is judged. */
const IDLE_STRIDE = 7;

/** Checks the start of the fuzzer's run, once by the rules of Raft and once with a sabotage. Some runs go much further. */
export function checkSeed(seed: number, seen: Seen): readonly string[] {
  const maxEvents = seed % 15 === 0 ? 8_000 : 1_000;
  const broken = sabotageNames.filter((_, place) => place === seed % sabotageNames.length);
  const sabotaged = drawRun(seed, { sabotages: broken });
  // The fuzzer draws plain replication only without a sabotage. Each sabotage gets it in every third round.
  const isPlain = Math.floor(seed / sabotageNames.length) % 3 === 1;
  const config = { ...sabotaged.config, ...(isPlain && { plainReplication: true }) };
  return [drawRun(seed), { ...sabotaged, config }].flatMap((run) => checkRun(run, seen, maxEvents));
}

/** Returns the first fault of each kind. A test can `distort` the decisions, to see that the faults are found. */
export function checkRun(
  run: Run,
  seen: Seen,
  maxEvents = 8_000,
  distort = (decision: Decision): Decision => decision,
): readonly string[] {
  const { events, steps, disks } = new StepRecord(run, maxEvents);
  const timeline = new Timeline(run.config);
  timeline.append(events);
  const faults = new Map<string, string>();
  const compareAt =
    ({ from, to }: Pick<Step, 'from' | 'to'>, decision?: Decision): Compare =>
    (subject, shown, real) => {
      if (shown === real || faults.has(subject) || isDeepStrictEqual(shown, real)) return;
      const place = `seed ${run.seed} [${run.config.sabotages?.join() ?? ''}], event ${from}`;
      const types = events
        .slice(from, to)
        .map(({ event }) => event.type)
        .slice(0, 20)
        .join();
      faults.set(
        subject,
        `${subject}: ${JSON.stringify(shown)}, really ${JSON.stringify(real)}; ${place}: ${types}\n${decision ? transcribe(decision, run.config) : ''}`,
      );
    };
  const compareDisks = (until: number): void => {
    for (let disk = disks[0]; disk !== undefined && disk.index < until; disk = disks[0]) {
      disks.shift();
      const state = readNodeState(timeline.viewAfter(disk.index), disk.node, simulated);
      compareAt({ from: disk.index, to: disk.index + 1 })(
        'the disk',
        [state.disk, state.memory === undefined],
        [disk.content, disk.isDown],
      );
    }
  };

  const confirmed = new Map<string, number>();
  const keepsMatches = run.config.sabotages?.includes('match-index-kept') === true;
  for (const [place, step] of joinChores(steps, timeline).entries()) {
    compareDisks(step.from);
    for (const input of step.inputs) {
      if (input.type !== 'message' || !('matchIndex' in input.message)) continue;
      const key = `${step.node} ${input.message.term} ${input.from}`;
      confirmed.set(key, Math.max(confirmed.get(key) ?? 0, input.message.matchIndex));
    }
    const own = events.slice(step.from, step.to);
    const turn = turnAt(timeline, step.from);
    if (turn?.from !== step.from || turn.to !== step.to) {
      compareAt({ from: step.from, to: Math.max(step.to, turn?.to ?? 0) })(
        'the turn',
        [turn?.from, turn?.to],
        [step.from, step.to],
      );
      continue;
    }
    if (place % IDLE_STRIDE !== 0 && own.every(({ event }) => isRoutine(event))) continue;
    const decision = distort(decide(timeline, turn, simulated));
    const compare = compareAt(step, decision);
    compareState(decision, step, compare);
    if (isGap(decision.verdict)) compare(`a cause of ${decision.verdict}`, true, hasCause(decision, step));
    else {
      compare('a single message', true, own.filter(({ event }) => event.type === 'message-received').length <= 1);
      compareChecks(decision, step, compare, (peer) =>
        keepsMatches ? (confirmed.get(`${step.node} ${step.before.term} ${peer}`) ?? 0) : Infinity,
      );
      compareEffects(decision, step, compare);
    }
    for (const kind of listKinds(decision)) {
      const known = seen.get(kind) ?? { count: 0, sample: transcribe(decision, run.config) };
      known.count += 1;
      seen.set(kind, known);
    }
  }
  compareDisks(Infinity);
  return [...faults.values()];
}

/** Idle heartbeats, and clients that search for the leader. */
function isRoutine(event: EventBody): boolean {
  if (event.type === 'message-received' && event.messageType === 'client-request') return true;
  if (event.type === 'message-sent' && event.message.type === 'client-reply') {
    return event.message.outcome.type === 'not-leader';
  }
  return isNoise(event, undefined);
}

/** A step that only applies or sends further entries, takes a snapshot or answers reads has no input that shows. It continues a turn of the same moment. */
function joinChores(steps: readonly Step[], timeline: Timeline): readonly Step[] {
  const joined: Step[] = [];
  for (const step of steps) {
    const last = joined.at(-1);
    const isHeartbeat = step.sent.length > 0 && timeline.at(step.from)?.event.type === 'timer-set';
    const isChore =
      !step.resetsTimer &&
      !isHeartbeat &&
      step.inputs.every(({ type }) => type === 'timer' || type === 'snapshot-taken');
    if (isChore && last !== undefined && turnAt(timeline, step.from)?.from === last.from) {
      joined[joined.length - 1] = {
        ...last,
        to: step.to,
        after: step.after,
        effects: [...last.effects, ...step.effects],
        sent: [...last.sent, ...step.sent],
      };
    } else joined.push(step);
  }
  return joined;
}

function compareState({ after: view }: Decision, { node, after }: Step, compare: Compare): void {
  const { memory } = readNodeState(view, node, simulated);
  if (memory === undefined || memory.progress === 'unknown') return compare('the memory', memory, after);
  compare('currentTerm', memory.currentTerm, after.term);
  for (const name of ['votedFor', 'lastIndex', 'snapshot', 'role', 'commitIndex', 'lastApplied', 'votes'] as const) {
    // With this sabotage the core counts entries as applied that its store never got. The view follows the store.
    if (name === 'lastApplied' && view.sabotages?.includes('compacts-past-applied') === true) continue;
    compare(name, memory[name], after[name]);
  }
  compare('the removal', view.nodes[node]?.isRemoved, after.removedAt !== undefined);
  compare('the members', view.nodes[node]?.configuration, after.configuration);
  compare(
    'the progress',
    Object.entries(memory.progress)
      .map(([id, { nextIndex, matchIndex }]) => `${id} ${nextIndex} ${matchIndex}`)
      .join(),
    after.role === 'leader'
      ? after.peers.map(({ id, nextIndex, matchIndex }) => `${id} ${nextIndex} ${matchIndex}`).join()
      : '',
  );
}

/** The only reasons for which a turn of the simulator may lack its checks. */
function hasCause({ verdict, input, events }: Decision, { inputs, before, calls, sent }: Step): boolean {
  const message = input.type === 'message' ? input.message : undefined;
  const hasTimer = inputs.some(({ type }) => type === 'timer');
  if (verdict === 'several-inputs') {
    return events.filter(({ event }) => event.type === 'message-received').length + Number(hasTimer) > 1;
  }
  if (verdict === 'other-input') {
    if (before.isHalted) return true;
    if (message?.type === 'client-read') return message.mode === 'stale';
    if (message !== undefined) return message.type === 'client-reply' || message.type.startsWith('read-index');
    const isHeartbeat = hasTimer && sent.length > 0 && events[0]?.event.type === 'timer-set';
    return (
      !isHeartbeat &&
      !calls.some(({ rule }) => rule === 'canCampaign') &&
      inputs.every(({ type }) => type !== 'persisted' && type !== 'heartbeat-now' && type !== 'message')
    );
  }
  const taken = inputs.find((one) => one.type === 'message')?.message;
  const causes = {
    hostDroppedLateTimeoutNow: message?.type === 'timeout-now' && taken === undefined,
    hostDroppedEntriesForSnapshot: message?.type === 'append-entries' && taken !== message,
    messageIsImpossibleInRaft: events.some(
      ({ event }) => event.type === 'message-ignored' && event.rule === 'not-understood',
    ),
  };
  return verdict === 'unexplained' && Object.values(causes).includes(true);
}

function listKinds({ verdict, checks, effects }: Decision): readonly string[] {
  const results = checks.map(({ kind, values, demanded }) => {
    if (kind === 'duty') return `duty: ${values.duty}`;
    if (demanded !== undefined) return `${kind}: broken`;
    return `${kind}: ${kind === 'leader-commit' ? values.result > values.commitIndex : values.result}`;
  });
  const timers = effects.flatMap((effect) =>
    effect.type === 'timer' && effect.isStopped ? `stopped timer: ${effect.restarts}` : [],
  );
  return [verdict, ...results, ...timers];
}
