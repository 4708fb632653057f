import { accountOf } from '../../timeline/account/account.ts';
import { findLastOverwrite } from '../../timeline/account/overwrite.ts';
import { findReload } from '../../timeline/account/recent-actions.ts';
import { findViolation } from '../../timeline/account/violation.ts';
import { hasLostMembers, presentConfiguration } from '../../timeline/view/membership.ts';
import { tellAction } from './action-news.ts';
import { describeReturns, findMissingMajority, listAbsences, namesIn } from '../names/devices.ts';
import { NO_CAMPAIGN, tellElection, tellInterruption, tellLeaderless } from './election-news.ts';
import { type Narrated, situationOf } from '../narrated.ts';
import { type CaptionText, cite, type News } from './news.ts';
import { tellOwnTermWait } from './own-term-words.ts';
import { tellProblem } from './problem-words.ts';
import { tellOverwrite, tellRequest } from './request-news.ts';
import { tellStep } from './step-news.ts';
import { tellTask } from './task-words.ts';
import { tellViolation } from './violation-words.ts';

const RELOAD = 'Reloading the page restarted the nodes, like a power failure.';
const RELOAD_RULE =
  'A node keeps its term, its vote and its log on disk. It learns again from a leader what is committed (Figure 2).';

/** Returns true if an earlier caption of this run can stay on the screen: it has not become false, and hides no violation or step. */
export function isStillTrue(caption: CaptionText, narrated: Narrated): boolean {
  const situation = situationOf(narrated);
  const isOutranked = findViolation(situation) !== undefined || tellStep(narrated) !== undefined;
  if (!isOutranked && caption.holds?.(situation) === true) return true;
  return captionOf(narrated).text === caption.text;
}

/** Returns the caption of a moment: a violation, or else a lasting problem, or else the latest news. */
export function captionOf(narrated: Narrated): CaptionText {
  const { view, clock, challenge } = narrated;
  if (clock.file?.invariants.length === 0) return { text: 'The nodes of this file send each other messages.', why: [] };
  const task = tellTask(narrated);
  if (task !== undefined) return { text: task.text, why: [] };
  const situation = situationOf(narrated);
  const { violation, problem, leaders } = accountOf(situation);
  if (violation !== undefined) return tellViolation(violation);
  const step = tellStep(narrated);
  if (step !== undefined) return step;
  if (presentConfiguration(view).voters.length === 0 && problem?.type !== 'offline') {
    const lost = 'No running node knows the members, because its disk is new.';
    return { text: hasLostMembers(view) ? lost : 'The nodes start, and read their disks.', why: [] };
  }
  const hosted = clock.real?.hosted;
  const name = namesIn(hosted);
  const loss = findMissingMajority(problem);
  const absences = hosted && loss && problem?.type === 'no-quorum' ? listAbsences(hosted, loss) : [];
  if (
    loss !== undefined &&
    absences.some(({ remedy }) => ['open-tab', 'reach-machine', 'start-machine'].includes(remedy))
  ) {
    return { text: `Too few voters run: ${describeReturns(loss, name)}`, why: cite('majority') };
  }
  const isManual = view.world.manualElections === true;
  const reloadUs = findReload(situation);
  const isAfterReload = reloadUs !== undefined && (view.requests.last()?.submittedUs ?? -1) < reloadUs;
  const trouble = problem && tellProblem(situation, problem, challenge === undefined, name);
  const leader = leaders.find(({ state }) => state === 'working');
  if (trouble !== undefined && problem?.type !== 'snapshot-loop') {
    return isAfterReload ? { ...trouble, why: [RELOAD, ...trouble.why] } : trouble;
  }
  if (isAfterReload) return { text: RELOAD, why: [RELOAD_RULE, ...(isManual ? [NO_CAMPAIGN] : [])] };
  if (leader === undefined) return tellLeaderless(situation, leaders, name);
  const overwrite = findLastOverwrite(situation);
  // The loss of a write says more than its further attempts, or its timeout.
  const isLatestLost = overwrite?.lost.some(({ request }) => request === view.requests.last()) === true;
  const all: readonly (News | undefined)[] = [
    tellElection(situation, leaders, name),
    tellInterruption(view),
    overwrite && tellOverwrite(situation, overwrite),
    isLatestLost ? undefined : tellRequest(situation),
    tellAction(situation, leader, hosted),
    tellOwnTermWait(situation),
    trouble && problem.type === 'snapshot-loop' ? { ...trouble, atUs: problem.installedUs } : undefined,
  ];
  const latest = all.reduce(
    (best, news) => (news !== undefined && news.atUs >= (best?.atUs ?? -1) ? news : best),
    undefined,
  );
  const calm = isManual ? NO_CAMPAIGN : 'The leader sends heartbeats, so that no other node starts an election.';
  return (
    latest ?? {
      text: view.world.nodes.length === 1 ? 'The only node leads, and commits each write by itself.' : calm,
      why: cite('election-timeout'),
    }
  );
}
