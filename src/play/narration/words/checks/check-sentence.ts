import type { Admission, CheckKind, Duty } from '../../../../core/raft/check.ts';
import type { CheckOf } from '../../decisions/decision.ts';
import type { Voice } from '../voice.ts';
import { type CheckWording, type CheckWordings, failedIf, type Mark, OWN_RULE, VARIANT_OF } from './check-wording.ts';
import { electionChecks } from './election-checks.ts';
import { leaseChecks } from './lease-checks.ts';
import { membershipChecks, transferChecks } from './membership-checks.ts';
import { readChecks } from './read-checks.ts';
import { replicationChecks } from './replication-checks.ts';
import { snapshotChecks } from './snapshot-checks.ts';

const duties: Readonly<Record<Duty, readonly [section: string, fact: string, wrong: string, right: string]>> = {
  'answer-stale-term': ['§5.1', 'The sender has used an old term', 'stay silent', 'answer with its own term'],
  'keep-vote': ['§5.2', 'It steps down within its term', 'forget its vote', 'keep its vote'],
  'save-vote': ['Figure 2', 'It has a vote in this term', 'keep the vote in memory only', 'save the vote'],
  'save-term': [
    'Figure 2',
    'Its term is later than that of its last entry',
    'keep the term in memory only',
    'save the term',
  ],
  'save-before-sending': ['Figure 2', 'Its write is not on disk yet', 'send at once', 'wait for its disk'],
  'save-before-acknowledging': ['Figure 2', 'Its write is not on disk yet', 'acknowledge at once', 'wait for its disk'],
  'keep-log': ['§5.3', 'Its log goes past its commitIndex', 'delete those entries', 'keep its whole log'],
  'reset-match-index': ['Figure 2', 'It has a matchIndex from an earlier term', 'keep that value', 'start from 0'],
  'append-no-op': ['§8', 'It has no entry of its new term', 'wait for a client', 'append a no-op'],
  'skip-pre-vote': ['thesis §3.10', 'The leader has asked it to take over', 'start a pre-vote', 'start the election'],
  'end-transfer': [
    'thesis §3.10',
    'It steps down after it has started a transfer',
    'keep that transfer open',
    'end the transfer',
  ],
  'give-up-lease': [
    'thesis §6.4.1',
    'The voters of a transfer do not wait for its lease',
    'keep its lease',
    'give up its lease',
  ],
  'use-snapshot-members': ['§7', 'The snapshot has another configuration', 'ignore that configuration', 'use it'],
  'abandon-writes': [
    OWN_RULE,
    'It no longer leads, and writes wait here',
    'keep all of them waiting',
    'keep only the committed ones waiting',
  ],
};

const admissions: Readonly<Record<Admission, readonly [section: string, fact: string, mark: Mark]>> = {
  repeat: [OWN_RULE, 'The same request already waits here for its answer', 'failed'],
  busy: [OWN_RULE, 'Too much work waits here already', 'failed'],
  full: [OWN_RULE, 'Its store has no space for this write', 'failed'],
  transferring: ['thesis §3.10', 'It is transferring its leadership', 'failed'],
  impossible: [OWN_RULE, 'The message does not fit its own state', 'failed'],
  'needless-session': [OWN_RULE, 'Sessions open by themselves in this cluster', 'failed'],
  'late-timeout-now': [OWN_RULE, 'Its own timer has expired already, so the transfer may be over', 'failed'],
  'snapshot-behind': [
    OWN_RULE,
    'Its snapshot lags far behind its log, so it takes the message as a heartbeat only',
    'failed',
  ],
  'stale-read': [OWN_RULE, 'The client accepts a stale value, so the read needs no leader', 'noted'],
  'store-behind': ['thesis §6.4.1', 'The client has already seen a later state than its store has', 'failed'],
  'forwarded-reply': ['thesis §6.2', 'This answers a request that was forwarded for a client', 'noted'],
};

const wordings: CheckWordings<CheckKind> = {
  ...electionChecks,
  ...replicationChecks,
  ...snapshotChecks,
  ...readChecks,
  ...leaseChecks,
  ...membershipChecks,
  ...transferChecks,
  duty: {
    section: ({ duty }) => duties[duty][0],
    fact: ({ duty }) => duties[duty][1],
    action: (result, { duty }) => duties[duty][result ? 3 : 2],
  },
  admission: {
    section: ({ result }) => admissions[result][0],
    fact: ({ result }) => admissions[result][1],
    mark: ({ result }) => admissions[result][2],
  },
};

export interface CheckSentence {
  readonly mark: Mark | 'broken';
  readonly text: string;
  readonly section: string;
  /** If a broken rule has changed the result: what the node does, and what the intact rule demands. */
  readonly broken: string | undefined;
}

export function wordCheck<Kind extends CheckKind>(
  { kind, values, demanded }: CheckOf<Kind>,
  voice: Voice,
): CheckSentence {
  const { section: source, fact, consequence, mark, action }: CheckWording<Kind> = wordings[kind];
  const section = typeof source === 'string' ? source : source(values);
  if (demanded === undefined) {
    const text = `${fact(values, voice)}${consequence?.(values, voice) ?? ''}.`;
    return { mark: mark?.(values) ?? failedIf(values.result !== true), text, section, broken: undefined };
  }
  const demander = section === OWN_RULE || section.startsWith(VARIANT_OF) ? 'The intact rule' : 'Raft';
  const broken =
    action &&
    `The broken rule makes it ${action(values.result, values)}. ${demander} demands that it ${action(demanded, values)}.`;
  return { mark: 'broken', text: `${fact(values, voice)}.`, section, broken };
}
