import { describe, expect, it } from 'vitest';
import { OpenRequests } from '../../../src/exam/core/program/open-requests.ts';
import type { Rpc } from '../../../src/exam/core/program/rpc.ts';
import { sendsOf } from '../../../src/exam/core/program/step.ts';
import type { ExamRuleId } from '../../../src/exam/core/rules/exam-rules.ts';
import { Referee } from '../../../src/exam/core/rules/referee.ts';
import { accepts, append, elected, entry, gets, log, type Move, nodes, sends, stepsOf, vote } from './steps.ts';

const grant = (term: number, isGranted = true): Rpc => ({ kind: 'vote-reply', term, isGranted });
const ack = (term: number): Rpc => ({ kind: 'append-reply', term, isSuccess: true, matchIndex: undefined });

describe('With two open requests', () => {
  const pairedTerms = (replies: readonly Rpc[], body?: object): readonly (number | undefined)[] => {
    const open = new OpenRequests();
    for (const term of [2, 3]) open.add('n1', vote(term), { call: `c${term}` });
    return open.pair(replies.map((rpc) => ({ to: 'n1', rpc, body }))).map(({ request }) => request?.term);
  };

  it('an id names the request', () => expect(pairedTerms([grant(2)], { answers: 'c3' })).toEqual([3]));
  it('the term of a reply does not', () => expect(pairedTerms([grant(2)])).toEqual([undefined]));
  it('one answer to both needs no id', () => expect(pairedTerms([grant(2), grant(3)])).toEqual([2, 3]));
  it('order proves nothing', () => expect(pairedTerms([grant(2), grant(3, false)])).toEqual([undefined, undefined]));
});

/** Pairs the replies anew. Returns the broken rules, and "not judged" if the aim is not. */
function verdictsOf(aim: ExamRuleId, ...moves: readonly Move[]): readonly string[] {
  const referee = new Referee(nodes, 0);
  const open = new Map(nodes.map((node) => [node, new OpenRequests()]));
  const rules = stepsOf(moves).flatMap((step) => {
    const input = step.input.type === 'message' ? step.input : undefined;
    if (input !== undefined) open.get(step.node)?.add(input.from, input.rpc, undefined);
    const pairings = open.get(step.node)?.pair(sendsOf(step), input);
    const outputs = sendsOf(step).map((send, position) => ({ ...send, ...pairings?.[position] }));
    return referee.see({ ...step, outputs })?.rule ?? [];
  });
  return referee.explainUnjudged(aim) === undefined ? rules : [...rules, 'not judged'];
}

describe('A late vote', () => {
  const asked = gets('n2', 'n1', vote(3));
  const granted = sends('n2', 'n1', grant(2));

  it('counts in the term of its request', () => {
    expect(verdictsOf('leads-without-majority', asked, granted, sends('n1', 'n2', append(3)))).toEqual([]);
    expect(verdictsOf('votes-twice', asked, granted, accepts('n2', 'n3', vote(3)))).toEqual(['votes-twice']);
  });

  it('neither fails nor passes if its term is unknown', () => {
    const moves = [gets('n2', 'n1', vote(2)), asked, granted, accepts('n2', 'n3', vote(2))];
    expect(verdictsOf('votes-twice', ...moves)).toEqual(['not judged']);
  });

  it('is stale only if its request was when it arrived', () => {
    const later = accepts('n2', 'n3', vote(4));
    expect(verdictsOf('stale-vote', asked, later, granted)).toEqual([]);
    expect(verdictsOf('stale-vote', later, asked, granted)).toEqual(['stale-vote']);
  });
});

describe('A late acknowledgement', () => {
  const aim = 'drops-matching-entries';
  const withX = append(1, undefined, [entry(1, 1, 'x=1')]);
  const delivered = [...elected('n1', 1, 'n2'), sends('n1', 'n2', withX), gets('n2', 'n1', withX)];
  const acknowledged = sends('n2', 'n1', ack(1));
  const cut = [accepts('n2', 'n1', append(1)), sends('n2', 'n3', vote(3))];

  it('is a promise', () => expect(verdictsOf(aim, ...delivered, acknowledged, ...cut)).toEqual([aim]));

  it('leaves a loss unjudged if it can answer a heartbeat', () => {
    expect(verdictsOf(aim, ...delivered, gets('n2', 'n1', append(1)), acknowledged, ...cut)).toEqual(['not judged']);
  });

  it('promises nothing that a later leader may have overwritten meanwhile', () => {
    const withY = append(2, undefined, [entry(1, 2, 'x=2')]);
    const overwritten = [...elected('n3', 2, 'n1'), sends('n3', 'n2', withY), accepts('n2', 'n3', withY)];
    const reported = { log: log([entry(1, 2, 'x=2')]) };
    expect(verdictsOf(aim, ...delivered, ...overwritten, { ...acknowledged, reported })).toEqual([]);
  });
});

it('a candidate that votes for a rival votes twice only if it needs its own vote', () => {
  const moves = [
    sends('n1', 'n2', vote(1), { term: 1, role: 'candidate', vote: undefined }),
    accepts('n1', 'n3', vote(1), { role: 'candidate' }),
    ...['n2', 'n3'].map((voter) => accepts(voter, 'n1', vote(1))),
    gets('n1', 'n2', grant(1)),
  ];
  const leads = sends('n1', 'n2', append(1));
  expect(verdictsOf('votes-twice', ...moves, gets('n1', 'n3', grant(1)), leads)).toEqual([]);
  expect(verdictsOf('votes-twice', ...moves, leads)).toEqual(['votes-twice']);
});
