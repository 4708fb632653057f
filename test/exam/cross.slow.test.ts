import { expect, it } from 'vitest';
import { listSeeds } from '../support/scale.ts';
import { combine, drawPairs, type Exemption, isPassed } from './cross.ts';
import { mistakes } from './mistakes.ts';
import { edited, outcomesOf, programOf } from './subjects.ts';
import { variations } from './variations.ts';

// Combines known Raft bugs with valid styles of implementation, and fails if the exam misses the bug. It skips a pair, and says
// why, if the two edits conflict or the style hides the bug.

const exemptions: readonly Exemption[] = [
  [/leader clears when it gives up/, /no-op/, 'The no-op makes the leader refuse the rivals of its term.'],
  [/^(?:a term|an own vote) that is not saved/, /no-op/, 'The no-op is saved before the node acknowledges or leads.'],
  [/timer that each vote request restarts/, /pre-vote/, 'The pre-vote stops the candidate that would be refused.'],
  [/vote that a heartbeat clears/, /leader in votedFor/, 'The same heartbeat sets the vote again.'],
  [
    /^a term that is not saved|follower that does not save/,
    /leader in votedFor/,
    'Each AppendEntries saves the whole state. No scenario crashes the node before the next one.',
  ],
  [/hint from the term/, /one step back/, 'The leader reads no hint.'],
  [/before the save|is saved before/, /in batches/, 'A batch has one save, which precedes its messages.'],
  [
    /vote that is not saved/,
    /in batches/,
    'The batch saves the vote with its new term. No scenario crashes a node after a vote in a term that it knew.',
  ],
  [
    /vote that (?:is not saved|leaves before the save)/,
    /campaign at each start/,
    'The node saves the term of its vote, and leaves that term when it starts.',
  ],
  [/saved only with a new term/, /in batches/, 'The batch saves the vote with its new term.'],
  [/saved only with a new term|^a cleared vote/, /campaign at each start/, 'The node leaves the term when it starts.'],
  [/in keeps-its-vote-as-a-leader/, /pre-vote/, 'The node still leads, so it ignores the rival.'],
  [/snapshot of an old leader/, /in chunks/, 'The handler of chunks checks the term first.'],
  [/chunk/, /without their zeros/, 'The style does not restore the offset 0 of a chunk.'],
];

for (const pair of drawPairs(mistakes, variations, listSeeds(200))) {
  it(`${pair.mistake.name} is not passed with ${pair.style.name}`, ({ skip }) => {
    const combined = combine(pair, exemptions, edited);
    if ('reason' in combined) return skip(combined.reason);
    expect(isPassed(programOf(combined.source), pair)).toBe(false);
  });
}

it('a node that gets a lost term back by a campaign is not said to remember it', () => {
  const edits = [...mistakes, ...variations]
    .filter(({ name }) => name === 'a term that is not saved' || name === 'a campaign at each start')
    .flatMap((one) => one.edits);
  const outcomes = outcomesOf(programOf(edited(edits)), { checks: ['remembers-its-term'] });
  expect(outcomes['remembers-its-term']?.type).toBe('not-reached');
});
