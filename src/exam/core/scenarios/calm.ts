import { durationOf } from '../../../core/base/text.ts';
import type { Director } from '../director.ts';
import type { Step } from '../program/step.ts';
import type { Finding } from '../rules/exam-rules.ts';
import { causedIn } from '../rules/places.ts';
import { expectProgress } from './expectations.ts';
import { is, receives, sends, startsElection } from './moves.ts';

/** A cluster that unseats this many healthy leaders in a row is stuck. */
const MAX_UNSEATED = 3;

/** All nodes follow a leader, and nothing fails. So no node should start an election. A single one only costs time. */
export function expectCalm(director: Director): void {
  const first = awaitElection(director);
  if (first === undefined) return;
  const found = explainElection(director, first);
  for (let unseated = 1; unseated < MAX_UNSEATED; unseated += 1) {
    expectProgress(director, director.nodes, false);
    if (awaitElection(director) !== undefined) continue;
    const hasIgnoredLeader = found.rule !== 'no-heartbeats' && hasLostElection(director, first);
    const rule = hasIgnoredLeader ? 'candidate-ignores-leader' : 'needless-election';
    return director.play.warn({ ...found, rule });
  }
  director.play.fail(found);
}

function awaitElection(director: Director): Step | undefined {
  const [steps, isElection] = [director.watch(), startsElection(director)];
  director.runClocks(...director.nodes);
  director.waitFor(isElection, 5 * director.subject.electionMs);
  return steps().find(isElection);
}

function hasLostElection({ play }: Director, { node, before }: Step): boolean {
  const campaigns = sends((message) => is('vote', node)(message) && message.rpc.term === before.term);
  return before.role !== 'leader' && play.steps.some(campaigns);
}

function explainElection({ play, subject }: Director, step: Step): Finding {
  const { node, atUs, before } = step;
  const silenceUs = atUs - (play.steps.filter(receives(is('append', undefined, node))).at(-1)?.atUs ?? 0);
  const leads = before.role === 'leader';
  const what = leads
    ? `${node} starts an election while it leads.`
    : `${node} starts an election ${durationOf(silenceUs)} after the last AppendEntries, although the leader and the network are healthy.`;
  const rule = !leads && silenceUs > subject.electionMs * 400 ? 'no-heartbeats' : 'timer-not-reset';
  return causedIn({ rule, node, what, untilUs: atUs }, step);
}
