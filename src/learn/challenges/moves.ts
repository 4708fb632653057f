import type { Action } from '../../timeline/run/action.ts';

/** The name of each action in `allow` and `forbid`. An action without a name is no move, because it follows from another one. */
const namesByType = {
  kill: 'kill',
  revive: 'revive',
  restart: 'restart',
  pause: 'pause',
  resume: 'resume',
  'time-out-now': 'timeout',
  transfer: 'transfer',
  snapshot: 'snapshot',
  'change-membership': 'members',
  move: 'move',
  'set-regions': 'regions',
  cut: 'cut',
  heal: 'heal',
  isolate: 'isolate',
  split: 'split',
  clog: 'clog',
  flap: 'flap',
  'set-links': 'network',
  'change-message': 'message',
  'set-disk': 'disk',
  'damage-disk': 'damage',
  'empty-disk': 'wipe',
  'swap-disks': 'swap',
  'copy-disk': 'copy',
  'restore-copy': 'restore',
  'set-handling': 'slow',
  'set-timing': 'timing',
  'set-clock': 'drift',
  'jump-clock': 'jump',
  'set-load': 'load',
  request: 'write',
  'power-failure': 'kill',
  'power-return': undefined,
  'start-node': undefined,
  crash: undefined,
} as const satisfies Record<Action['type'], string | undefined>;

export const moveNames: readonly string[] = [...new Set([...Object.values(namesByType), 'read'])].filter(
  (name) => name !== undefined,
);

/** Returns undefined if the action is no move of a person. */
export function nameMove(action: Action): string | undefined {
  if (action.type === 'power-return' && action.region !== undefined) return 'revive';
  return action.type === 'request' && action.operation.type === 'get' ? 'read' : namesByType[action.type];
}
