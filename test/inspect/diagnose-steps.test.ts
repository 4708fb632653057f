// Each condition in diagnose.ts and in the files of its steps has a case here that fails without it.

import { describe, expect, it } from 'vitest';
import { diagnose } from '../../src/inspect/diagnosis/logs/diagnose.ts';
import { rankTroubles } from '../../src/inspect/diagnosis/logs/rank-troubles.ts';
import type { Finding } from '../../src/inspect/model/answer.ts';
import type { MemberDisk, StoredMember } from '../../src/inspect/model/evidence.ts';
import type { Fact, NetworkReason } from '../../src/inspect/model/fact.ts';
import type { KnownMessage } from '../../src/inspect/model/known-message.ts';
import { type Phrase, wordsOf } from '../../src/inspect/model/phrase.ts';
import { ERROR, follows, leads, round, type Said, serversOf } from './said-lines.ts';

type Logs = Readonly<Record<string, readonly Said[]>>;
type Input = Partial<Parameters<typeof diagnose>[0]>;

const linesOf = (finding: Finding<Phrase> | undefined): readonly string[] | undefined =>
  finding?.lines.map(({ path, line }) => `${path}:${line}`);

/** The diagnosis in words and IDs. */
function read(logs: Logs, input: Input = {}) {
  const servers = serversOf(logs);
  const found = diagnose({ system: {}, group: undefined, servers, disks: [], hasUnexplainedWarning: false, ...input });
  return {
    health: found?.health,
    leader: found?.leader,
    headline: found && wordsOf(found.headline),
    text: found && wordsOf(found.state.text),
    basis: found?.state.basis,
    lines: linesOf(found?.state),
    cause: found?.cause?.id,
    causeText: found?.cause && wordsOf(found.cause.text),
    causeLines: linesOf(found?.cause),
    advised: found?.trouble?.id,
    missing: found?.missing && wordsOf(found.missing),
    others: found?.others.map(({ id }) => id),
    otherTexts: found?.others.map(({ text }) => wordsOf(text)),
  };
}

type Case = readonly [title: string, logs: Logs, expected: Partial<ReturnType<typeof read>>, input?: Input];

function check(cases: readonly Case[]): void {
  for (const [title, logs, expected, input] of cases) {
    it(title, () => expect(read(logs, input)).toMatchObject(expected));
  }
}

const message = (id: string, weight: KnownMessage['weight']): KnownMessage => ({
  id,
  words: [],
  meaning: `It is ${id}.`,
  steps: [],
  weight,
});
const [cause, symptom, noise] = [message('cause', 'cause'), message('symptom', 'symptom'), message('noise', 'noise')];
const loses = (peer?: string, reason: NetworkReason = 'refused'): Fact => ({ type: 'unreachable', peer, reason });
const refuses = (peer: string): Fact => ({ type: 'refuses-vote', peer, reason: 'not-member' });
const campaigns = (term: number): Fact => ({ type: 'campaigns', term });
const noLeader: Fact = { type: 'no-leader' };
const stops: Fact = { type: 'stops' };
const resigns: Fact = { type: 'steps-down', reason: 'no-majority' };
const fullDisk: Fact = { type: 'full', what: 'disk' };
const slowDisk: Fact = { type: 'slow', what: 'disk', ms: 2000 };
const shortDelay: Fact = { type: 'slow', what: 'disk', ms: 20 };
/** A fault in a line that no table knows. Raft may not need that name. */
const LOOK_UP = 'lookup b.test: no such host';
/** A second by which earlier lines are no longer recent. */
const LATER = 1000;

const disk = (danger?: string): StoredMember => ({ label: 'a', disk: { danger } as MemberDisk });
const UNTOLD = 'The lines do not tell whether a has a leader.';
const LEADS = 'a is the leader in term 1, since 0.';

describe('the diagnosis', () => {
  const scope = { group: 'meta', text: 'Streams have their own leaders.' };
  const hasScope = expect.stringContaining(scope.text) as string;
  const lacksScope = expect.not.stringContaining(scope.text) as string;
  check([
    ['is absent without a server', {}, { health: undefined }],
    [
      'fits the example in its comment',
      { a: [leads, loses('b'), slowDisk] },
      { health: 'degraded', cause: 'slow-disk', missing: undefined, others: ['unreachable-refused'] },
    ],
    [
      'has the names and the term of the leader',
      { a: [follows('b', 4)] },
      { leader: { label: undefined, names: ['b'], term: 4 } },
    ],
    [
      'has a leader that no line names',
      { a: [{ type: 'learns-leader', term: 4 }] },
      { leader: { label: undefined, names: [], term: 4 } },
    ],
    ['has no leader after its loss', { a: [leads, noLeader] }, { leader: undefined }],
    [
      'quotes a line of the cause only once',
      { a: [{ type: 'fatal' }] },
      { cause: 'crash', causeLines: ['a.log:1'], lines: [] },
    ],
    ['says what a group stands for', { a: [leads] }, { text: hasScope }, { system: { scope }, group: 'meta' }],
    ['does not say that of another group', { a: [leads] }, { text: lacksScope }, { system: { scope }, group: 'g' }],
    ['does not say that without a state', { a: [noise] }, { text: lacksScope }, { system: { scope }, group: 'meta' }],
    [
      'says that one disk is not compared',
      { a: [leads] },
      { text: `The cluster looks healthy in these lines: ${LEADS} The data of the members was not compared.` },
      { disks: [disk()] },
    ],
    [
      'says that the logs of two disks are compared',
      { a: [leads] },
      { text: expect.stringContaining('not compared, apart from their Raft logs.') as string },
      { disks: [disk(), disk()] },
    ],
  ]);
});

it('ranks a trouble as lasting or as past, and never as both', () => {
  const servers = serversOf({ a: [leads, slowDisk, LATER, loses('b')] });
  expect(rankTroubles(servers, servers, undefined)).toMatchObject({
    lasting: [{ id: 'unreachable-refused' }],
    past: [{ id: 'slow-disk' }],
  });
});

describe('a second founding', () => {
  const old: readonly Said[] = [leads, { type: 'leads', term: 7 }];
  const founder: readonly Said[] = [100, { type: 'starts', lastIndex: 0 }, leads];
  const input = { system: { guide: { firstTerm: 1 } } };
  check([
    ['comes before each rule', { a: old, b: [...founder, fullDisk] }, { cause: 'founded-again' }, input],
    [
      'makes the leader of an ended log past, although its term is higher',
      { a: old, b: founder },
      { headline: 'b is the leader in term 1, since 101.' },
      input,
    ],
    [
      'leaves the state to an old member whose log goes on',
      { a: [...old, 200, { type: 'fatal' }], b: founder },
      { cause: 'founded-again', health: 'down' },
      input,
    ],
  ]);
});

describe('the likely cause', () => {
  check([
    [
      'is found by the earlier rule, in any log',
      { a: [noLeader, loses('b')], b: [noLeader, fullDisk] },
      { cause: 'full-disk' },
    ],
    [
      'is of the server in the worse state, within one rule',
      { a: [leads, slowDisk, 60, 'idle'], b: [5, noLeader, slowDisk] },
      { causeLines: ['b.log:2'] },
    ],
    ['is not a symptom or noise', { a: [leads, symptom, noise] }, { cause: undefined }],
    ['is not a trouble that is over', { a: [leads, slowDisk, LATER, 'idle'] }, { cause: undefined }],
    [
      'is not in a log that ends before the last election',
      { a: [100, leads], b: [slowDisk] },
      { cause: undefined, others: ['slow-disk'] },
    ],
    [
      'is the reason that a voter has logged, while the candidate has no leader',
      { a: [campaigns(2), campaigns(3)], b: [refuses('a')], c: [noLeader] },
      { cause: 'refused-not-member' },
    ],
    [
      'is not a vote that was refused to another candidate',
      { a: [campaigns(2), campaigns(3)], b: [refuses('c')] },
      { cause: undefined },
    ],
    [
      'is not a vote that was refused to the later leader',
      { a: [100, leads], b: [refuses('a')] },
      { cause: undefined },
    ],
    [
      'joins a known message with the rule that has read it',
      { a: [[loses('b', 'tls'), cause]] },
      { cause: 'cause', causeText: 'a could not reach b: the TLS handshake failed. It is cause.' },
    ],
    ['does not join it with a rule about another line', { a: [cause, slowDisk] }, { causeText: 'It is cause.' }],
    ['does not join it with itself in another log', { a: [cause], b: [cause] }, { causeText: 'It is cause.' }],
    ['does not join it with a guess', { a: [follows('b', 1), [noLeader, cause]] }, { causeText: 'It is cause.' }],
  ]);
});

describe('the advice', () => {
  check([
    ['is for the cause before a symptom', { a: [leads, symptom, slowDisk] }, { advised: 'slow-disk' }],
    ['is for a symptom before a stop', { a: [symptom, stops] }, { advised: 'symptom' }],
    [
      'is for a cause before a doubt',
      { a: [leads, ERROR], b: [LOOK_UP] },
      { health: 'unknown', advised: 'name-look-up' },
    ],
    ['is for a doubt', { a: [leads, ERROR] }, { advised: 'unexplained-error' }],
    ['is for a stop', { a: [leads, stops] }, { advised: 'stopped-from-outside' }],
    ['is not for the stop of a candidate', { a: [campaigns(2), campaigns(3), stops] }, { advised: undefined }],
    ['is not for the stop of all servers', { a: [stops], b: [stops] }, { advised: undefined }],
    ['is not for noise', { a: [leads, noise] }, { advised: undefined }],
  ]);
});

describe('the health', () => {
  const damaged = { disks: [disk(), disk('torn')] };
  check([
    ['stays down with a trouble', { a: [noLeader, slowDisk] }, { health: 'down' }],
    [
      'is degraded by damaged data files',
      { a: [leads] },
      { health: 'degraded', text: `${LEADS} But the data files of a member are not safe to start from.` },
      damaged,
    ],
    ['stays unknown with damaged data files', { a: [noise] }, { health: 'unknown', text: UNTOLD }, damaged],
    ['is degraded by a symptom', { a: [leads, symptom] }, { health: 'degraded' }],
    ['is degraded by a trouble, although the state is unknown', { a: [cause] }, { health: 'degraded' }],
    ['is degraded by a trouble before a doubt', { a: [leads, slowDisk, ERROR] }, { health: 'degraded' }],
    ['is not changed by noise', { a: [leads, noise] }, { health: 'healthy' }],
    ['is not changed by a fault that may be unrelated', { a: [LOOK_UP] }, { health: 'unknown', cause: 'name-look-up' }],
    [
      'is unknown with a doubt',
      { a: [leads, ERROR] },
      { health: 'unknown', headline: `${LEADS} But a logged a later error at 1 that no rule explains.` },
    ],
    ['is not doubted unless it looks healthy', { a: [campaigns(2), ERROR] }, { health: 'degraded' }],
  ]);
});

describe('the headline', () => {
  const DELAYS = 'a logged disk delays of up to 20 ms since 0. Delays that short are harmless.';
  check([
    [
      'calls a named group a group',
      { a: [leads] },
      { headline: `The group looks healthy in these lines: ${LEADS}` },
      { group: 'g' },
    ],
    ['announces a cause without a state', { a: [cause] }, { text: `The log ends with a known trouble. ${UNTOLD}` }],
    ['is a symptom without a state', { a: [symptom] }, { text: 'It is symptom.', lines: ['a.log:1'], others: [] }],
    [
      'is a short delay without a state',
      { a: [shortDelay] },
      { text: `${DELAYS} ${UNTOLD}`, lines: ['a.log:1'], others: [] },
    ],
    [
      'is not a short delay beside an unexplained warning',
      { a: [shortDelay] },
      { text: UNTOLD },
      { hasUnexplainedWarning: true },
    ],
    [
      'is inferred if its symptom is',
      { a: [{ type: 'seal', state: 'sealed' }, '...'] },
      { text: expect.stringContaining('may be sealed') as string, basis: 'inferred' },
    ],
    ['is not other noise', { a: [noise] }, { text: UNTOLD }],
    ['is not a fault that may be unrelated', { a: [LOOK_UP] }, { text: UNTOLD }],
    ['stays a known state without lines', { a: [{ type: 'starts' }, symptom] }, { headline: 'a was started at 0.' }],
    ['stays an unknown state with lines', { a: [noLeader, LATER, symptom] }, { headline: 'a had no leader at 0.' }],
  ]);
});

describe('what is missing', () => {
  const MORE = 'More of the log, from before the trouble to its end.';
  const ANOTHER = 'The log of another member, from the same time.';
  const named = (id: string): Fact => ({ type: 'self', id });
  check([
    [
      'is the lines after an election that ends the log',
      { a: [leads, 9, 'idle'] },
      { missing: 'The lines after 9, because the log ends right after the election.' },
    ],
    ['is nothing 10 s after the election', { a: [leads, 10, 'idle'] }, { missing: undefined }],
    [
      'is nothing if a line only mentions the leader',
      { a: [{ type: 'learns-leader', leader: 'b', isMention: true }] },
      { health: 'healthy', missing: undefined },
    ],
    ['is nothing if another log confirms the election', { a: [leads], b: [follows('a', 1)] }, { missing: undefined }],
    [
      'is what would end a doubt',
      { a: [leads, ERROR] },
      { missing: 'Proof that a still works after that error, such as its current status.' },
    ],
    ['is the log of the peer that the cause names', { a: [loses(), loses('b')] }, { missing: 'The log of b.' }],
    [
      'is not the log of a peer that is there',
      { a: [named('a'), loses('b')], b: [named('b'), noise] },
      { missing: undefined },
    ],
    ['is not a log that can be there under another name', { a: [loses('c')], b: [noise] }, { missing: undefined }],
    [
      'is the log of a peer whose ID no log has',
      { a: [named('a'), loses('c')], b: [named('b'), noise] },
      { missing: 'The log of c.' },
    ],
    [
      'is not the log of the server itself',
      { a: [leads, campaigns(2), campaigns(3), campaigns(4)] },
      { cause: 'too-few-votes', missing: undefined },
    ],
    ['is nothing for a cause without a peer', { a: [noLeader, slowDisk] }, { missing: undefined }],
    ['is nothing for a leader with a symptom', { a: [leads, symptom] }, { missing: undefined }],
    ['is nothing for a stop', { a: [stops] }, { missing: undefined }],
    ['is another log if one server has no leader', { a: [noLeader] }, { missing: ANOTHER }],
    ['is more lines if several servers have no leader', { a: [noLeader], b: [noLeader] }, { missing: MORE }],
    ['is more lines without a state', { a: [noise] }, { missing: MORE }],
  ]);
});

describe('the other findings', () => {
  const many = [1, 2, 3, 4, 5, 6].map((count) => message(`symptom ${count}`, 'symptom'));
  check([
    ['have noise if nothing else is wrong', { a: [leads, noise] }, { otherTexts: ['It is noise.'] }],
    ['lack noise beside a trouble', { a: [leads, noise, symptom] }, { others: ['symptom'] }],
    ['lack noise if the group is down', { a: [noLeader, noise] }, { others: [] }],
    [
      'have the causes of the past last, and no past symptom',
      { a: [leads, cause, symptom, LATER, noise] },
      { otherTexts: ['It is noise.', 'Earlier, at 1: It is cause.'] },
    ],
    ['lack the step-down that the state tells', { a: [leads, resigns, slowDisk] }, { others: [] }],
    ['have another trouble in that state', { a: [leads, resigns, slowDisk, symptom] }, { others: ['symptom'] }],
    [
      'have the step-down in another state',
      { a: [leads, resigns, { type: 'fatal' }] },
      { others: ['stepped-down-no-majority'] },
    ],
    [
      'have an earlier step-down in that state',
      { a: [leads, resigns, follows('b', 2), ...round(3), ...round(4)] },
      { cause: 'no-answer', others: ['stepped-down-no-majority'] },
    ],
    [
      'lack a known message that a rule has told',
      { a: [[slowDisk, symptom]], b: [symptom] },
      { cause: 'slow-disk', others: [] },
    ],
    ['have two known messages', { a: [leads, symptom, message('other', 'symptom')] }, { others: ['symptom', 'other'] }],
    [
      'have a rule with the ID of a known message that is told',
      { a: [message('slow-disk', 'cause'), slowDisk] },
      { others: ['slow-disk'] },
    ],
    ['lack the same sentence from another log', { a: [LOOK_UP], b: [LOOK_UP] }, { cause: 'name-look-up', others: [] }],
    [
      'lack a second rule about the same line',
      { a: [{ type: 'fatal' }, [loses('b'), message('first', 'cause')], [slowDisk, message('second', 'cause')]] },
      { cause: 'first', others: ['second', 'crash'] },
    ],
    [
      'have a trouble of which only one line is told',
      { a: [[loses('b'), cause], loses('c'), [slowDisk, cause]] },
      { others: ['unreachable-refused'] },
    ],
    ['lack a guess without lines', { a: [follows('b', 1), noLeader, slowDisk] }, { others: [] }],
    ['are at most five', { a: [leads, ...many] }, { others: many.slice(0, 5).map(({ id }) => id) }],
  ]);
});
