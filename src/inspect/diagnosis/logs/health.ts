import type { GroupAnswer } from '../../model/answer.ts';
import type { StoredMember } from '../../model/evidence.ts';
import type { ClusterState } from './cluster-state.ts';
import { type Doubt, findDoubt } from './doubts.ts';
import { isNoise, type Trouble } from './trouble.ts';

/** The health of a Raft group, with the reason if its state looks healthy and no trouble says otherwise. */
export interface Assessment {
  readonly health: GroupAnswer['health'];
  /** The state looks healthy, but the data files of a member are damaged. */
  readonly hasDamage?: true;
  readonly doubt?: Doubt;
}

/**
 * Corrects the health of the state with the rest of the input. The first row that fits decides:
 *
 *     state      the input also has                     health
 *     down       anything                               down
 *     healthy    damaged data files                     degraded
 *     any        a lasting trouble that affects Raft    degraded
 *     healthy    a doubt                                unknown
 *     any        anything                               that of the state
 *
 * So only the state can say "down", and "healthy" must pass every row. Example: a leader with a slow disk is degraded. A leader that
 * logs an unknown error is of unknown health, because the error may be harmless. With both, it is degraded.
 */
export function assessHealth(
  { state, current }: ClusterState,
  lasting: readonly Trouble[],
  disks: readonly StoredMember[],
): Assessment {
  if (state.health === 'down') return { health: 'down' };
  const looksHealthy = state.health === 'healthy';
  const hasDamage = disks.some(({ disk }) => disk.danger !== undefined);
  if (looksHealthy && hasDamage) return { health: 'degraded', hasDamage };
  if (lasting.some(affectsRaft)) return { health: 'degraded' };
  const doubt = looksHealthy ? findDoubt(state, current) : undefined;
  return doubt === undefined ? { health: state.health } : { health: 'unknown', doubt };
}

const affectsRaft = (trouble: Trouble): boolean => !isNoise(trouble) && trouble.mayBeUnrelated !== true;
