import { expect, it } from 'vitest';
import type { Election, LeaderEndPatterns } from '../../src/postmortem/evidence.ts';
import { findLeaderEnds } from '../../src/postmortem/leader-ends.ts';
import { plain } from '../../src/postmortem/plain.ts';

const leaderEnds: LeaderEndPatterns = {
  transferred: /transfers/,
  stopped: /stops/,
  disabled: /disabled/,
  started: /starts/,
  withoutMajority: /no majority/,
  newerTerm: /newer term( of a leader)?/,
  silence: /(\w+) is silent for (\S+)/,
  slow: /slow/,
  deposed: /follower/,
};

it.each([
  ['It was told to stop.', ['stops']],
  ['It turned Raft off after a storage error.', ['disabled']],
  ['It was paused or overloaded for about 9 s', ['b is silent for 1s', 'c is silent for 9s', 'follower']],
  ['It lost the connection to the others', ['no majority', 'newer term of a leader']],
  ['It did not hear from a majority in time', ['no majority']],
  ['Its process ended with a fatal error.', ['panic: torn page', 'starts']],
  ['It was started again. The lines before that are cut out.', ['... starts']],
  ['Its process ended without a message', ['starts']],
  ['It handed its leadership over.', ['transfers', 'follower']],
  ['It was paused or cut off', ['follower']],
  ['It was too slow', ['slow', 'follower']],
  ['Its log ends while it leads.', []],
])('tells the end of a leadership: %s', (reason, texts) => {
  const lines = ['leads', ...texts].map((text, at) => ({
    number: at + 1,
    text: `2026-01-02T03:04:0${at}Z ${text}`,
    isAfterGap: text.startsWith('...'),
  }));
  const election: Election = { term: 1, label: 'a', seen: { path: 'a.log', line: 1 }, time: undefined };
  const ends = findLeaderEnds({ ...plain, leaderEnds }, [election], [{ path: 'a.log', label: 'a', lines }]);
  expect(ends.get(election)?.reason).toContain(reason);
});
