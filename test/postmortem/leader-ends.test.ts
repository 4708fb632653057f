import { expect, it } from 'vitest';
import type { Election } from '../../src/postmortem/model/evidence.ts';
import type { Fact } from '../../src/postmortem/model/fact.ts';
import { findLeaderEnds } from '../../src/postmortem/facts/history/leader-ends.ts';
import { plain } from '../../src/postmortem/systems/plain.ts';

const table: Readonly<Record<string, readonly Fact[]>> = {
  transfers: [{ type: 'hands-over' }],
  stops: [{ type: 'stops' }],
  disabled: [{ type: 'turns-off' }],
  starts: [{ type: 'starts' }],
  '... starts': [{ type: 'starts' }],
  'no majority': [{ type: 'steps-down', reason: 'no-majority' }],
  'newer term of a leader': [{ type: 'steps-down', reason: 'newer-term', isPeerLeader: true }],
  'b is silent for 1s': [{ type: 'unreachable', reason: 'silent', peer: 'b', ms: 1000 }],
  'c is silent for 9s': [{ type: 'unreachable', reason: 'silent', peer: 'c', ms: 9000 }],
  slow: [{ type: 'slow', what: 'disk' }],
  follower: [{ type: 'steps-down', reason: 'unknown' }],
  removed: [{ type: 'steps-down', reason: 'removed' }],
  campaigns: [{ type: 'campaigns', term: 2 }],
  'no leader': [{ type: 'no-leader' }],
};

it.each([
  ['It was told to stop.', ['stops']],
  ['It turned Raft off.', ['disabled']],
  ['It was paused or overloaded for about 9 s', ['b is silent for 1s', 'c is silent for 9s', 'follower']],
  ['It lost the connection to the others', ['no majority', 'newer term of a leader']],
  ['It did not hear from a majority in time', ['no majority']],
  ['Its process ended with a fatal error.', ['panic: torn page', 'starts']],
  ['It was started again. The lines before that are cut out.', ['... starts']],
  ['Its process ended without a message', ['starts']],
  ['It handed its leadership over.', ['transfers', 'follower']],
  ['It was paused or cut off', ['follower']],
  ['It was too slow', ['slow', 'follower']],
  ['It was removed', ['removed']],
  ['It was a candidate again', ['campaigns']],
  ['It began to hand', ['transfers']],
  ['there was no leader', ['no leader']],
  ['Its log ends while it leads.', []],
])('tells the end of a leadership: %s', (reason, texts) => {
  const lines = ['leads', ...texts].map((text, at) => ({
    number: at + 1,
    text,
    time: { text: '', clock: '', ms: at * 1000 },
    isAfterGap: text.startsWith('...'),
  }));
  const election: Election = { term: 1, label: 'a', seen: { path: 'a.log', line: 1 }, time: undefined };
  const facts = new Map(
    lines.map((line) => [line, { facts: table[line.text] ?? [], message: undefined, isTypical: true }]),
  );
  const ends = findLeaderEnds(plain, [election], [{ path: 'a.log', label: 'a', lines }], facts);
  expect(ends.get(election)?.reason).toContain(reason);
});
