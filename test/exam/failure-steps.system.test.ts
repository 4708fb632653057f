import { expect, it } from 'vitest';
import { readFile } from '../../src/core/check/read-file.ts';
import { examRules } from '../../src/exam/core/rules/exam-rules.ts';
import type { TimelineEvent } from '../../src/core/timeline/events/event.ts';
import { fullOr } from '../support/scale.ts';
import { mistakes } from './mistakes.ts';
import { edited, outcomesOf, programOf, withoutState } from './subjects.ts';
import { failureOf, storyOf } from './untrue-steps.ts';

const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, at) => from + at);

/** Single facts, such as "n2 store 3". */
function factsOfEvent({ actor, event }: TimelineEvent): string[] {
  const facts = (verb: string, numbers: number[]): string[] => numbers.map((one) => `${actor} ${verb} ${one}`);
  if (event.type === 'became-candidate') return facts('ask', [event.term]);
  if (event.type === 'became-leader') return facts('lead', [event.term]);
  if (event.type === 'vote-cast') return facts('vote', [Number(event.candidate.slice(1))]);
  if (event.type === 'entries-truncated') return facts('drop', range(event.fromIndex, event.lastIndex));
  if (event.type === 'entries-appended') {
    return facts(
      event.from === undefined ? 'append' : 'store',
      event.entries.map(({ index }) => index),
    );
  }
  return event.type === 'commit-advanced' && event.rule === 'commit-majority'
    ? facts('commit', range(event.from + 1, event.commitIndex))
    : [];
}

function factsOfText(text: string): string[] {
  const [, nodes = '', verb, from, to = from] =
    /^((?:n\d,? |and )+)(ask|lead|vote|drop|append|store|commit)\D+(\d+)(?:(?: to | and |–)(\d+))?/.exec(
      // On the timeline, a restart with other entries than the node had is an append.
      text.replace(/comes? back with/, 'append'),
    ) ?? [];
  return (nodes.match(/n\d/g) ?? []).flatMap((node) =>
    range(Number(from), Number(to)).map((one) => `${node} ${verb} ${one}`),
  );
}

const areIndependent = (one: string, other: string): boolean =>
  one.slice(0, 2) !== other.slice(0, 2) && [one, other].every((fact) => /store|drop/.test(fact));

const oneForEachRule = mistakes.filter((mistake) => mistakes.find(({ rule }) => rule === mistake.rule) === mistake);

it.each(fullOr(mistakes, oneForEachRule))(
  'the steps of $name have happened, and none precedes a possible cause',
  ({ edits, scenario }) => {
    // Without time, no run is shrunk, so more steps are interleaved.
    const outcome = outcomesOf(programOf(edited(edits)), { checks: [scenario], budgetMs: -1 })[scenario];
    if (outcome === undefined || !('rule' in outcome) || outcome.failure === undefined) throw new Error('No run.');
    const { timeline, steps, rule } = outcome.failure;
    const untold = timeline
      .trim()
      .split('\n')
      .slice(1)
      .flatMap((line) => factsOfEvent(JSON.parse(line) as TimelineEvent));
    for (const { text } of steps.slice(0, -1)) {
      if (text.endsWith('more steps)')) break;
      const facts = factsOfText(text);
      for (const fact of facts) {
        expect(untold, text).toContain(fact);
        const earlier = untold.slice(0, untold.indexOf(fact));
        expect(
          earlier.filter((one) => !facts.includes(one) && !areIndependent(one, fact)),
          text,
        ).toEqual([]);
        untold.splice(earlier.length, 1);
      }
    }
    const times = steps.map(({ atUs }) => atUs);
    expect(times).toEqual([...times].sort((one, other) => one - other));
    if (examRules[rule].kind === 'warning') {
      expect(JSON.stringify(readFile(Buffer.from(timeline)))).not.toContain('"examFailure"');
    }
  },
);

it('the steps include the one at which the state went wrong', () => {
  const program = programOf(edited([['if (entries.length > 0) this.save();', ''], ...withoutState]));
  const outcome = outcomesOf(program, { checks: ['remembers-its-log'] })['remembers-its-log'];
  const steps = outcome?.type === 'failed' ? outcome.failure?.steps : [];
  expect(steps?.map(({ text }) => text).join('\n')).toMatch(/again\.\nWhen n\d starts, the node's state may go wrong/);
});

it('a node that restarts with replaced entries is not said to append them', () => {
  const loop = 'for (const [position, entry] of entries.entries()) {';
  const program = programOf(
    edited([
      ['if (entries.length > 0) this.save();', ''],
      [loop, `this.save(); ${loop}`],
    ]),
  );
  const outcome = outcomesOf(program, { checks: ['restarts-after-a-repair'], budgetMs: -1 })['restarts-after-a-repair'];
  expect(storyOf(failureOf(outcome))).toMatch(/starts again\.\n(?:When .*\n)?n1 comes back with entry \d of term 1\./);
});

it('a step that throws is told at its own moment, although it leaves no event', () => {
  const source = `export class Raft { constructor(host) { host.setTimer(150); } onTimer() { throw new Error('Oops'); } }`;
  const outcome = outcomesOf(programOf(source), { checks: ['elects-a-leader'] })['elects-a-leader'];
  if (outcome?.type !== 'failed') throw new Error('No failure.');
  expect(outcome.failure?.steps.at(-1)?.atUs).toBe(150_000);
  expect(outcome.failure?.steps.at(-1)?.text).toContain('Oops');
});

it('a candidate whose term goes back is not said to ask for votes in that term', () => {
  const counts = "if (this.role !== 'candidate' || term";
  const program = programOf(edited([[counts, `if (!voteGranted) this.currentTerm = 0; ${counts}`]]));
  const outcome = outcomesOf(program, { checks: ['votes-once'] })['votes-once'];
  const steps = outcome?.type === 'failed' ? outcome.failure?.steps.map(({ text }) => text).join('\n') : '';
  expect(steps).toContain('goes back from term 1 to term 0');
  expect(steps).not.toContain('for votes in term 0');
});
