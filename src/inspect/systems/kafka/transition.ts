import type { Fact } from '../../model/fact.ts';
import { numberIn } from '../../facts/fields.ts';

/** A bare number would read as a count in a sentence. */
export const nameNode = (id = ''): string => `node ${id}`;

/**
 * Reads what follows `Completed transition to`: the new state, and in later versions `from` and the old one. Kafka calls a term an epoch.
 */
export function readTransition(text: string): readonly Fact[] {
  const [state = '', old = ''] = text.split(' from ');
  const voters = votersIn(state);
  const members: Fact[] =
    voters.length === 0 ? [] : [{ type: 'members', list: voters.map((id) => ({ name: nameNode(id) })) }];
  // The first state comes from the disk, so its leader can be long gone.
  if (old.startsWith('null')) return [{ type: 'starts' }, ...members];
  return [...members, ...readOldState(old, state), ...readNewState(state, old)];
}

function readOldState(old: string, state: string): readonly Fact[] {
  if (old.startsWith('Leader') && !state.startsWith('Resigned')) {
    return [{ type: 'steps-down', reason: 'newer-term', wasLeader: true }];
  }
  return votesIn(old).flatMap(({ peer, vote }) =>
    vote === 'UNRECORDED' ? [] : { type: 'gets-vote', peer, isGranted: vote === 'GRANTED' },
  );
}

function readNewState(state: string, old: string): readonly Fact[] {
  const term = numberIn(state, 'epoch');
  if (state.startsWith('Leader')) return [{ type: 'leads', term }];
  if (state.startsWith('Resigned')) {
    return [{ type: 'steps-down', reason: 'unknown', wasLeader: old.startsWith('Leader') }];
  }
  if (/^(?:Unattached|Voted)/.test(state)) return [{ type: 'no-leader' }];
  if (/^(?:Candidate|Prospective)/.test(state)) {
    return [
      { type: 'campaigns', term, isPreVote: state.startsWith('Prospective') },
      ...votesIn(state).flatMap(({ peer, vote }): Fact[] =>
        vote === 'UNRECORDED' ? [{ type: 'asks-vote', peer }] : [],
      ),
    ];
  }
  if (!state.startsWith('Follower')) return [];
  const leader = leaderIn(state);
  // After a pre-vote that too few have answered, Kafka 4 follows its last leader again, even a dead one.
  const isBack = old.startsWith('Prospective') && numberIn(old, 'epoch') === term && leaderIn(old) === leader;
  return [
    isBack && !old.includes('REJECTED') ? { type: 'election-times-out' } : { type: 'learns-leader', leader, term },
  ];
}

function leaderIn(state: string): string | undefined {
  const id = /\bleader(?:Id)?=(?:\S+ \(id: |OptionalInt\[)?(\d+)[,\] ]/.exec(state)?.[1];
  return id === undefined ? undefined : nameNode(id);
}

/** Returns no voter if the list is cut off. */
function votersIn(state: string): readonly string[] {
  const listed = /\bvoters=\[([\d, ]+)\]/.exec(state)?.[1]?.match(/\d+/g);
  return listed ?? /\bvoter?States=\{([^}]*)\}/.exec(state)?.[1]?.match(/\b\d+(?==)/g) ?? [];
}

function votesIn(state: string): readonly { readonly peer: string; readonly vote: string }[] {
  const votes = state.matchAll(/\b(\d+)=(?:VoterState\(.{0,120}?state=)?(GRANTED|REJECTED|UNRECORDED)/g);
  return Array.from(votes, ([, id, vote = '']) => ({ peer: nameNode(id), vote }));
}
