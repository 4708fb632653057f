import { expect, it } from 'vitest';
import type { Election } from '../../src/inspect/model/evidence.ts';
import type { Fact } from '../../src/inspect/model/fact.ts';
import { findLeaderEnds } from '../../src/inspect/facts/history/leader-ends.ts';
import { plain } from '../../src/inspect/systems/plain.ts';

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
  'follower in term 1': [{ type: 'steps-down', reason: 'unknown', term: 1 }],
  'follower in term 2': [{ type: 'steps-down', reason: 'unknown', term: 2 }],
  'has no leader now': [{ type: 'no-leader', isOwnState: true }],
  'b leads': [{ type: 'learns-leader', leader: 'b', isOther: true }],
  'b leads in term 2': [{ type: 'learns-leader', leader: 'b', term: 2 }],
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
  ['It stepped down.', ['follower']],
  ['It stepped down.', ['follower in term 1']],
  ['It stepped down.', ['has no leader now']],
  ['It stepped down.', ['slow', ...Array.from({ length: 90 }, () => 'idle'), 'follower']],
  ['It learned of another leader.', ['b leads']],
  ['It learned of a newer term.', ['follower in term 2']],
  ['It learned of a newer term.', ['b leads in term 2']],
  ['It learned of a newer term.', ['newer term of a leader']],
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
