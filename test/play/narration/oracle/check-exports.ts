import { createRandom } from '../../../../src/core/raft/random.ts';
import { drawInteger, pickSome } from '../../../../src/core/sim/fuzz/draw.ts';
import { excerptOf } from '../../../../src/core/timeline/export/excerpt.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { isHeartbeat } from '../../../../src/core/timeline/view/step.ts';
import { laterOutages } from '../../../../src/play/narration/episodes/outage-summary.ts';
import { captionOf } from '../../../../src/play/narration/moment/caption.ts';
import { createReport, type Report } from '../../../../src/play/reports/report.ts';
import { narratedOf } from '../../../support/narrated.ts';
import { finish, printReport } from '../../../support/reported.ts';
import type { Reading } from './check-facts.ts';
import type { Claims } from './check.ts';
import { findReadyLeader, hasHeardMajority, lacksQuorum } from './outage-checks.ts';
import type { Recording, Step } from './recording.ts';
import { livesOf } from './request-lives.ts';
import { hasFollowers, listLeaders } from './state.ts';

/** A report that ends with the last of `steps`. `meet` counts a situation that a claim has judged. */
interface Export {
  readonly recording: Recording;
  readonly steps: readonly Step[];
  readonly report: Report;
  readonly meet: (situation: string) => void;
}

/** Exports a run at its end, at a random moment, just after a repair and just after a commit, and compares each report with the steps. */
export function findFalseExports({ recording, timeline }: Reading, judged: Record<string, number>): readonly string[] {
  const { run, applied, events, brokenStep } = recording;
  const random = createRandom(run.seed, 'exports');
  const meet = (situation: string): void => {
    judged[situation] = (judged[situation] ?? 0) + 1;
  };
  const repairs = recording.steps.filter(({ action }) => ['heal', 'revive', 'resume'].includes(action?.type ?? ''));
  const commits = applied.filter(({ entry }) => entry.type === 'command').map(({ step }) => step);
  const after = (steps: readonly Step[]): readonly number[] =>
    steps.length === 0 ? [] : pickSome(random, steps, 1, 1).map(({ atUs }) => atUs + drawInteger(random, 0, 20_000));
  const endUs = events.at(-1)?.atUs ?? 0;
  return [endUs, drawInteger(random, 0, endUs), ...after(repairs), ...after(commits)].flatMap((toUs) => {
    const steps = recording.steps.filter(({ atUs }) => atUs <= toUs);
    if (steps.length === 0 || steps.length > brokenStep) return [];
    const context = { seed: run.seed, untilUs: toUs };
    const report = finish(createReport(excerptOf(timeline, { toUs }, context)));
    const stopped = new Timeline(run.config);
    stopped.append(events.filter(({ atUs }) => atUs <= toUs));
    const exported = { recording, steps, report, meet };
    const caption = captionOf(narratedOf(stopped, run.config, toUs)).text;
    const claims = {
      // The cluster runs on behind the dialog.
      ignoresLaterEvents: printReport(finish(createReport(excerptOf(stopped, {}, context)))) === printReport(report),
      ...judgeStay(exported, caption),
      ...judgeOutages(exported),
      ...judgeFirstWait(exported),
      ...judgeSides(exported),
      ...judgeWrites(exported),
    };
    const names = Object.entries(claims).flatMap(([name, isTrue]) => (isTrue ? [] : name));
    return names.map((name) => `${name} is false at ${toUs} µs: ${caption}\n${printReport(report)}`);
  });
}

function judgeStay({ recording, steps, meet }: Export, caption: string): Claims {
  const last = steps.at(-1);
  const leader = last && findReadyLeader(recording, last.after);
  // A state that ends at the moment of its start does not count.
  const unready = steps.filter(
    ({ after, atUs, number }) => steps[number + 1]?.atUs !== atUs && findReadyLeader(recording, after) === undefined,
  );
  const repair = steps[(unready.at(-1)?.number ?? -1) + 1];
  const isHeard = leader && repair && hasHeardMajority(recording, leader, repair, last);
  if (repair?.action !== undefined) meet(isHeard === true ? 'heard after a repair' : 'unheard after a repair');
  if (caption.includes('leader stayed')) meet('told that the leader stayed');
  return { leaderStayed: !caption.includes('leader stayed') || isHeard === true };
}

function judgeOutages({ recording, steps, report, meet }: Export): Claims {
  const { outages } = report.chronicle;
  const last = steps.at(-1);
  const hasHeartbeats = ({ number }: Step): boolean =>
    steps
      .slice(0, number)
      .some(({ sent }) => sent.some(({ message }) => message.type === 'append-entries-reply' && isHeartbeat(message)));
  // A repair that gave the leader its majority back, and the step in which the nodes took it again before it was heard.
  const deposals = steps.flatMap((repair) => {
    const leader = findReadyLeader(recording, repair.after);
    if (repair.action === undefined || leader === undefined || findReadyLeader(recording, repair.before)) return [];
    if (steps.some((one) => one.atUs === repair.atUs && findReadyLeader(recording, one.before))) {
      meet('outage without a length');
      return [];
    }
    const end = steps.slice(repair.number).find(({ after }) => findReadyLeader(recording, after)?.term !== leader.term);
    if (end === undefined || end.action !== undefined || !hasHeartbeats(repair)) return [];
    const hasCommitted = end.before.nodes.get(leader.id)?.commitIndex !== leader.commitIndex;
    return hasCommitted || hasHeardMajority(recording, leader, repair, end) ? [] : { repair, end };
  });
  if (deposals.length > 0) meet('deposed after a repair');
  return {
    oneOutage: deposals.every(({ repair, end }) =>
      outages.some((one) => one.start.atUs < repair.atUs && (one.end?.atUs ?? Infinity) >= end.atUs),
    ),
    endsAtRepair:
      last === undefined || !findReadyLeader(recording, last.after) || outages.every(({ end }) => end !== undefined),
    hasLength: !printReport(report).includes('for 0 ms'),
  };
}

/** The wait for the first leader is an outage from the moment in which that leader, or the quorum, is lost. */
function judgeFirstWait({ recording, steps, report, meet }: Export): Claims {
  const { rules, wins, applied } = recording;
  const firstWrite = applied.find(({ entry }) => entry.type === 'command')?.step;
  const ready = steps.find((step) => step === firstWrite || findReadyLeader(recording, step.after) !== undefined);
  // A state that ends at the moment of its start does not count.
  const wait = steps.slice(0, ready?.number).filter(({ atUs, number }) => steps[number + 1]?.atUs !== atUs);
  const [win] = wins;
  const isElected = ({ number }: Step): boolean => number >= (win?.step.number ?? Infinity);
  const loss = wait.find((step) => {
    if (!isElected(step)) return lacksQuorum(recording, step.after);
    const [leader] = listLeaders(step.after);
    return leader === undefined || leader.term !== win?.node.term || !hasFollowers(rules, step.after, leader);
  });
  const text = report.facts.find(({ subject }) => subject === 'Outages')?.text ?? '';
  const isCalm = text.includes('The first leader was ready');
  if (ready !== undefined && loss !== undefined) {
    meet(isElected(loss) ? 'first leader lost before it was ready' : 'quorum lost before the first election');
  }
  if (isCalm && wait.some(({ action }) => action?.type === 'kill')) meet('harmless fault before the first commit');
  return {
    firstLeaderKeptMajority: !isCalm || loss === undefined,
    earlyOutageIsTold: ready === undefined || text.includes('before any leader was ready') === (loss !== undefined),
    earlyOutageStart: loss === undefined || laterOutages(report.chronicle)[0]?.start.atUs === loss.atUs,
  };
}

function judgeSides({ recording, report, meet }: Export): Claims {
  const { steps, stepOf, rules } = recording;
  const isTrue = report.episodes.every(({ sentences, firstIndex, endIndex }) => {
    const [, id = ''] = /The leader (n\d+) still had a majority on its side/.exec(sentences.join(' ')) ?? [];
    if (id === '') return true;
    meet('told a majority on its side');
    return stepOf.slice(firstIndex, endIndex).some(({ action, atUs, number, after }) => {
      const leader = after.nodes.get(id);
      const isLast = (steps[number + 1]?.action?.type ?? 'request') === 'request' || steps[number + 1]?.atUs !== atUs;
      return action !== undefined && isLast && leader !== undefined && hasFollowers(rules, after, leader);
    });
  });
  return { majorityOnItsSide: isTrue };
}

function judgeWrites({ recording, steps, report, meet }: Export): Claims {
  const isPast = (one: { readonly step: Step } | undefined): boolean => (one?.step.number ?? Infinity) < steps.length;
  const writes = [...livesOf(recording).values()].filter((life) => isPast(life) && life.operation.type !== 'get');
  const open = writes.filter(({ end }) => !isPast(end));
  const committed = open.filter(({ applied }) => applied.some(isPast));
  const givenUp = writes.filter(({ end }) => isPast(end) && end?.outcome.type === 'unknown');
  if (committed.length > 0) meet('committed write without its answer');
  if (open.length > committed.length) meet('uncommitted write under way');
  if (givenUp.length > 0) meet('write that was given up');
  const sentences = report.facts.find(({ subject }) => subject === 'Writes')?.text.split(/(?<=\.) /) ?? [];
  const count = (phrase: RegExp): number =>
    sentences
      .filter((one) => phrase.test(one))
      .map((one) => one.split(/ w(?:as|ere) /)[0] ?? '')
      .reduce((sum, subject) => sum + Number(/^(\d+) writes$/.exec(subject)?.[1] ?? subject.split(' and ').length), 0);
  return {
    givenUp: count(/not acknowledged/) === givenUp.length,
    underWay: count(/still under way|still waited/) === open.length,
    committedEarly: count(/committed, and the client still waited/) === committed.length,
  };
}
