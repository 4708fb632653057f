import { describe, expect, it } from 'vitest';
import { examine, type ExamEvent, type ExamOptions } from '../../src/exam/core/exam.ts';
import type { Program } from '../../src/exam/core/program/protocol.ts';
import { examRules, type ExamRuleId } from '../../src/exam/core/rules/exam-rules.ts';
import { mistakes } from './mistakes.ts';
import { edited, type Edits, listOf, outcomesOf, programOf, withoutState } from './subjects.ts';
import { rename, translated } from './variations.ts';

/** No failure is shrunk. */
const explained = Object.keys(examRules) as ExamRuleId[];

const programWith = (edits: Edits): Program => programOf(edited(edits));
const mistake = (name: string): Edits => mistakes.find((one) => one.name === name)?.edits ?? [];
const renamed = (name: string, own: string): Edits =>
  translated(rename(`/^${name}$/`, `'${own}'`), rename(`/^${own}$/`, `'${name}'`));

function eventsOf(program: Program, options: Partial<ExamOptions>): ExamEvent[] {
  const all = { seed: 1, mapping: {}, checks: [], randomRuns: 1, budgetMs: -1, explained: [], ...options };
  return [...examine(program, all, () => 0)];
}

describe('A field with an unknown name', () => {
  it('is examined with a mapping', () => {
    const options = { checks: ['catches-up'], mapping: { fields: { success: 'ok' } } };
    expect(listOf(outcomesOf(programWith(renamed('success', 'ok')), options), 'passed')).toEqual(['catches-up']);
  });

  it('is not needed by a node that only elects', () => {
    const program = programWith([
      [
        'replicate(peer: string): void {',
        "replicate(peer) { return this.host.send(peer, { type: 'Heartbeat', term: this.currentTerm });",
      ],
      [
        'switch (message.type) {',
        "switch (message.type) { case 'Heartbeat': if (message.term === this.currentTerm) this.follow(); return this.host.send(from, { type: 'HeartbeatReply', term: this.currentTerm });",
      ],
      ['term: this.currentTerm, lastLogIndex, lastLogTerm }', 'term: this.currentTerm }'],
      ['isFree && isUpToDate', 'isFree'],
      ['onPropose(command: string): void {', 'onPropose() { return;'],
    ]);
    const checks = ['keeps-its-leader', 'votes-once', 'refuses-an-old-candidate'];
    expect(listOf(outcomesOf(program, { checks }), 'passed')).toEqual(checks);
  });
});

it('learns the same of a program with any seed, so the seed of a random run repeats it', () => {
  const [one, other] = [1, 11].map((seed) => eventsOf(programWith([]), { seed }));
  expect(one).toMatchObject([{ type: 'surveyed' }]);
  expect(other).toEqual(one);
});

it.each(['catches-up', 'elects-a-leader'])('reports an error in the survey that %s does not meet', (id) => {
  const program = programWith([
    ['this.votes.add(voter);', "this.votes.add(voter); if (this.host.peers.length === 4) throw new Error('five');"],
  ]);
  const what: unknown = expect.stringContaining('five');
  expect(eventsOf(program, { checks: [id] }).at(-1)).toMatchObject({
    id,
    outcome: { rule: 'program-fails', what, failure: { nodes: 5 } },
  });
});

describe('A program is not deterministic', () => {
  const refusal = { type: 'refused', reason: 'not-deterministic' };

  /** Changes the answer to that input, once. */
  function changingOnce(input: RegExp, answer: string): Program {
    const program = programWith([]);
    let hasChanged = false;
    return {
      step: (node, line) => {
        const output = program.step(node, line);
        if (hasChanged || !input.test(line)) return output;
        hasChanged = true;
        return { answer, prints: [] };
      },
    };
  }

  it('if its start from a disk differs', () => {
    expect(eventsOf(changingOnce(/"disk":\{/, '{}'), {})).toMatchObject([refusal]);
  });

  it('if a failure does not repeat', () => {
    const program = changingOnce(/"nodes":\["n1","n2","n3","n4"\]/, 'nonsense');
    expect(eventsOf(program, { checks: ['needs-a-majority'] }).at(-1)).toMatchObject(refusal);
  });
});

it.each([[[]], [withoutState]])('does not pass a follower that takes no snapshot', (edits) => {
  const program = programWith([
    ...edits,
    [
      'if (index <= this.snapshot.index) return;',
      "if (index <= this.snapshot.index || this.role !== 'leader') return;",
    ],
  ]);
  const checks = ['compacts-only-applied', 'entries-before-a-snapshot'];
  expect(listOf(outcomesOf(program, { checks }), 'not-reached')).toEqual(checks);
});

it('reaches Figure 8 if an entry wraps its command', () => {
  const program = programWith([
    [
      'this.log.push({ term: this.currentTerm, command });',
      'this.log.push({ term: this.currentTerm, command: { text: command } });',
    ],
    ['this.host.apply(this.lastApplied, command);', 'this.host.apply(this.lastApplied, command.text);'],
  ]);
  expect(listOf(outcomesOf(program, { checks: ['figure-8'], explained }), 'passed')).toEqual(['figure-8']);
});

it('gives a script all methods of console, and its own clock in a Date', () => {
  const calls = Object.keys(console).filter(
    (name) => /^[a-z]/.test(name) && !['context', 'createTask', 'assert'].includes(name),
  );
  const program = programOf(`export class Raft { constructor() {
    for (const name of ${JSON.stringify(calls)}) if (typeof console[name] !== 'function') console.log(name);
    console.assert(true, 'holds');
    console.assert(false, 'breaks');
    console.table([new Date().getTime(), new Date(7).getTime(), new Date() instanceof Date]);
  } }`);
  const line = JSON.stringify({ now: 42, start: { id: 'n1', nodes: ['n1'], seed: 1, disk: null } });
  expect(program.step('n1', line).prints).toEqual(['Assertion failed breaks', '[42,7,true]']);
});

it('tells a split with held messages as one step', () => {
  const checks = ['keeps-entries-after-a-snapshot'];
  const texts = [[], mistake('a snapshot that drops the entries after it')].flatMap((edits) => {
    const [outcome] = Object.values(outcomesOf(programWith(edits), { checks, picturesAll: true, budgetMs: -1 }));
    return (
      (outcome !== undefined && 'rule' in outcome ? outcome.failure : outcome?.picture)?.steps.map(
        ({ text }) => text,
      ) ?? []
    );
  });
  expect(texts).toContain('The network is split: n1 | n2 | n3.');
  expect(texts.filter((text) => text.startsWith('Cut '))).toEqual([]);
});

it('names the field in which two runs differ', () => {
  let starts = 0;
  const program: Program = {
    step: () => ({ answer: JSON.stringify({ do: [{ save: { at: starts++ } }] }), prints: [] }),
  };
  const message: unknown = expect.stringMatching(
    /"start" has do\[0\]\.save\.at first \d+ and in a second run \d+\. The usual cause: /,
  );
  expect(eventsOf(program, {})).toMatchObject([{ message }]);
});

it('gives the prints of the one node that fails at its start', () => {
  const program = programOf(
    "export class Raft { constructor({ id }) { console.log(id); console.log('line 3'); throw 'bad'; } }",
  );
  const message: unknown = expect.stringMatching(/"bad"\. Its last log output: n1 \| line 3$/);
  expect(eventsOf(program, {})).toMatchObject([{ reason: 'does-not-start', message }]);
});

it('tells a class once which method it lacks', () => {
  const program = programOf('export class Raft {}');
  program.step('n1', JSON.stringify({ now: 0, start: { id: 'n1', nodes: ['n1'], seed: 1, disk: null } }));
  const prints = [1, 2].flatMap((now) => program.step('n1', JSON.stringify({ now, wake: true })).prints);
  expect(prints).toEqual(['(The class has no method onTimer, so this input does nothing.)']);
});

it('does not restart a node without a disk', () => {
  const program = programWith([['this.host.save({ currentTerm, votedFor, log, snapshot });', '']]);
  const checks = ['restarts-from-a-snapshot'];
  expect(listOf(outcomesOf(program, { checks }), 'not-reached')).toEqual(checks);
});

it('ends a storm of messages that stays below the limit for one timeout', { tags: ['slow'] }, () => {
  const program = programWith([
    [
      'sendHeartbeats(): void {',
      'sendHeartbeats(): void { for (let count = 0; count < 2000; count += 1) this.host.send(this.host.peers[0], {});',
    ],
  ]);
  const what: unknown = expect.stringContaining('messages, which is more than it can hold');
  expect(outcomesOf(program, { checks: ['elects-a-leader'], explained })).toMatchObject({
    'elects-a-leader': { rule: 'program-floods', what },
  });
});

describe('a run that is too long for the exam', () => {
  // Padded answers fill a run with ordinary traffic.
  const program = programWith([]);
  const padding = ' '.repeat(1_000_000);
  let isPadded = false;
  const padded: Program = {
    step: (node, line) => {
      const output = program.step(node, line);
      return isPadded ? { ...output, answer: output.answer + padding } : output;
    },
  };

  function playPadding(paddedRuns: readonly number[]): unknown {
    const options = { seed: 1, mapping: {}, checks: ['random-faults'], randomRuns: 3, budgetMs: 1, explained };
    isPadded = false;
    for (const event of examine(padded, options, () => 0)) {
      if (event.type === 'running') isPadded = paddedRuns.includes(event.run ?? 1);
      if (event.type === 'result') return event.outcome;
    }
    return undefined;
  }

  it('is not a failure, and is not counted among the random runs', () => {
    expect(playPadding([1, 3])).toMatchObject({ type: 'passed', runs: 1, plannedRuns: 3 });
  });

  it('leaves the check unjudged if no other run fits', () => {
    expect(playPadding([1, 2, 3])).toMatchObject({ type: 'not-reached', why: 'not-judged' });
  });
});

it('does not judge whether replication has begun if it sees neither a leader nor a failure', () => {
  const program = programWith([['becomeLeader(): void {', 'becomeLeader(): void { return;']]);
  const id = 'commits-a-write';
  expect(outcomesOf(program, { checks: [id] })[id]).toMatchObject({ type: 'not-begun', why: 'not-judged' });
  const outcomes = outcomesOf(program, { checks: ['votes-once', id] });
  expect(outcomes['votes-once']?.type).toBe('failed');
  expect(outcomes[id]).not.toHaveProperty('why');
});
