import { majorityOf } from '../../base/majority.ts';
import { diagnose } from '../../timeline/analysis/diagnosis.ts';
import { obstacleOf, presentConfiguration, workingLeader } from '../../timeline/view/membership.ts';
import { nodesOf } from '../../timeline/view/selectors.ts';
import type { View } from '../../timeline/view/view.ts';
import type { Playground } from '../state/store.ts';
import { capitalize, countOf, listed, pluralize } from '../../base/text.ts';
import type { Detail } from '../../learn/stories/picture.ts';
import { measuredRoundTrips } from '../../cluster/measured-round-trips.ts';
import { nearestMajority } from '../../timeline/analysis/nearest-majority.ts';

/** The state of the cluster, as a title and one line below it. */
export interface HeadlineText {
  readonly title: string;
  readonly detail: string;
  /** True if the cluster cannot repair itself, or has broken a rule. */
  readonly isBroken: boolean;
}

export type Narrated = Pick<Playground, 'view' | 'config' | 'shownUs' | 'clock' | 'timeline'>;

const say = (title: string, detail = '', isBroken = false): HeadlineText => ({ title, detail, isBroken });

/** Only a lost quorum is certain for a person's program. The other problems follow from the settings of our own nodes. */
export function diagnoseShown({ view, config, shownUs, clock }: Narrated): ReturnType<typeof diagnose> {
  const diagnosis = diagnose(view, config, shownUs, measuredRoundTrips(clock.real));
  const isCertain = clock.program === undefined || diagnosis.problem?.type === 'no-quorum';
  return isCertain ? diagnosis : { state: diagnosis.state, advice: undefined };
}

/** With hidden details there is only a title, because the line below it speaks of terms, timers and commits. */
export function headlineOf(narrated: Narrated, hide: readonly Detail[] = []): HeadlineText {
  if (hide.includes('roles')) return say(pluralize(narrated.view.world.nodes.length, 'node'));
  const text = describeState(narrated);
  return hide.length === 0 ? text : { ...text, detail: '' };
}

function describeState(narrated: Narrated): HeadlineText {
  const { view, config, shownUs, clock } = narrated;
  if (clock.task === 'going-back') return say('Going back…');
  if (clock.file?.invariants.length === 0) return say('Messages only', 'This file says nothing about roles.');
  if (shownUs >= (clock.file?.examFailure?.atUs ?? Infinity) && clock.nowUs > 0) {
    return say('The exam fails here', 'The card of the file has the rule.', true);
  }
  const { voters, outgoing } = presentConfiguration(view);
  if (voters.length === 0) return say('Starting');
  const { state, problem } = diagnoseShown(narrated);
  if (problem?.type === 'no-quorum') return say('No quorum', `${capitalize(state.replace(/^No quorum: /, ''))}.`, true);
  if (problem?.type === 'short-lease' || problem?.type === 'short-timeout') {
    return say('No stable leader', `${capitalize(problem.cause)}.`, true);
  }

  const leader = workingLeader(view);
  const leaders = nodesOf(view).filter(({ role }) => role === 'leader');
  if (leader !== undefined && view.leadership.state === 'leader') {
    const rivals = leaders.filter(({ term }) => term === leader.term).map(({ id }) => id);
    if (rivals.length > 1) {
      return say(
        `${countWord(rivals.length)} leaders in term ${leader.term}`,
        `${listed(rivals)} lead at once, which Raft forbids.`,
        true,
      );
    }
    if (leaders.length > 1) {
      const isSabotaged = (config.sabotages ?? []).length > 0;
      return say(
        `${countWord(leaders.length)} leaders, one majority`,
        `Only ${leader.id} ${isSabotaged ? 'reaches a majority' : 'can commit'}.`,
      );
    }
    if (problem?.type === 'snapshot-loop') {
      return say(`${leader.id} is the leader`, `${problem.follower} needs snapshot after snapshot.`);
    }
    const detail =
      outgoing.length > 0
        ? `Joint: it needs ${majorityOf(outgoing.length)} of ${outgoing.length} old and ${majorityOf(voters.length)} of ${voters.length} new voters.`
        : `Term ${leader.term}, ${describeReach(view, leader.id)}.`;
    const region = view.world.regions?.nodes[leader.id];
    if (region === undefined) return say(`${leader.id} is the leader`, detail);
    return say(
      `${leader.id} leads from ${region}`,
      outgoing.length > 0 ? detail : (describeWait(view, leader.id) ?? detail),
    );
  }

  const { sinceUs, leaderlessUs = sinceUs } = view.leadership;
  const wait = `${(Math.max(0, shownUs - leaderlessUs) / 1_000_000).toFixed(1)} s`;
  // While a node wears the crown on the ring, the headline names it and does not say "No leader".
  const crowned = leader ?? leaders.find(({ id }) => view.world.machines[id]?.status === 'paused');
  if (crowned !== undefined) {
    const trouble = leader === undefined ? `The leader ${crowned.id} is paused` : `${crowned.id} has lost its majority`;
    if (view.leadership.state === 'electing') return say('Electing a new leader', `${trouble}.`);
    return say(trouble, `Nothing can commit, for ${wait} now.`);
  }
  if (problem?.type === 'old-messages') return say('No leader', `Old messages delay the election, for ${wait} now.`);
  if (view.leadership.state === 'electing') return say('Electing a leader', `No leader for ${wait}.`);
  return say('No leader', `The election timers have run for ${wait}.`);
}

/** Names the farthest region of the leader's nearest majority. */
function describeWait(view: View, leader: string): string | undefined {
  const majority = nearestMajority(view, leader);
  if (majority === undefined || majority.farthest === leader) return undefined;
  const { [leader]: home, [majority.farthest]: region = majority.farthest } = view.world.regions?.nodes ?? {};
  return `A commit waits for ${region === home ? 'another zone' : region}: ${countOf(Math.round(majority.roundTripMs))} ms.`;
}

function describeReach(view: View, leader: string): string {
  const configuration = presentConfiguration(view);
  const { length } = configuration.voters;
  const reached = configuration.voters.filter((id) => obstacleOf(view, configuration, id, leader) === undefined).length;
  if (length === 1) return 'as a majority by itself';
  return reached === length ? `with all ${length} nodes` : `with a majority: ${reached} of ${length} nodes`;
}

function countWord(count: number): string {
  return ['Two', 'Three', 'Four'][count - 2] ?? String(count);
}
