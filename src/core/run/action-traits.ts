import type { Action, Delay } from './action.ts';
import { defaultRunConfig } from './run.ts';
import { changeWorld, noDelay, settingsOfLink, type World } from './world.ts';

/** The ways in which an action breaks something. */
export type Fault =
  | 'kill'
  | 'restart'
  | 'pause'
  | 'crash'
  | 'power-failure'
  | 'isolation'
  | 'cut'
  | 'clog'
  | 'flap'
  | 'lossy-link'
  | 'repeating-link'
  | 'reordering-link'
  | 'slow-link'
  | 'drop-message'
  | 'delay-message'
  | 'duplicate-message'
  | 'faulty-disk'
  | 'slow-disk'
  | 'damaged-disk'
  | 'lost-disk'
  | 'swapped-disks'
  | 'restored-disk'
  | 'slow-node'
  | 'clock-drift'
  | 'clock-jump';

/**
 * How a node can lose data that its disk has acknowledged. `noticed`: the node then does not start or does not count, so Raft
 * stays safe. `silent`: it may go on as if it had the data, and Raft promises nothing.
 */
type DataLoss = 'noticed' | 'silent';

interface Traits<One> {
  readonly fault: (action: One, before: World | undefined) => Fault | undefined;
  readonly dataLoss: (action: One) => DataLoss | undefined;
  /**
   * True if the account reads all lasting effects of the action from the view. After any other action it does not predict
   * whether a write can commit.
   */
  readonly isModelled: boolean;
}

type ActionByType = { readonly [One in Action as One['type']]: One };

const none = (): undefined => undefined;

/** The diagram, the exports, the account and the typed logs all judge an action by this table. */
export const actionTraits: { readonly [Type in Action['type']]: Traits<ActionByType[Type]> } = {
  kill: { fault: ({ reason }) => (reason === 'removed' ? undefined : 'kill'), dataLoss: none, isModelled: true },
  restart: { fault: () => 'restart', dataLoss: none, isModelled: true },
  pause: { fault: () => 'pause', dataLoss: none, isModelled: true },
  crash: { fault: () => 'crash', dataLoss: none, isModelled: true },
  'power-failure': { fault: () => 'power-failure', dataLoss: none, isModelled: true },
  cut: { fault: () => 'cut', dataLoss: none, isModelled: true },
  isolate: { fault: () => 'isolation', dataLoss: none, isModelled: true },
  split: { fault: judgeSplit, dataLoss: none, isModelled: true },
  'set-links': { fault: judgeLinks, dataLoss: none, isModelled: true },
  clog: { fault: ({ forMs }) => (forMs > 0 ? 'clog' : undefined), dataLoss: none, isModelled: true },
  flap: { fault: ({ downMs }) => (downMs > 0 ? 'flap' : undefined), dataLoss: none, isModelled: true },
  'change-message': {
    fault: ({ change: { type } }) => `${type === 'hold' ? 'delay' : type}-message`,
    dataLoss: none,
    isModelled: true,
  },
  'drop-waiting': { fault: () => 'drop-message', dataLoss: none, isModelled: true },
  'set-disk': {
    fault: judgeDisk,
    dataLoss: ({ unsynced = 0 }) => (unsynced > 0 ? 'silent' : undefined),
    isModelled: true,
  },
  'damage-disk': {
    fault: () => 'damaged-disk',
    dataLoss: ({ damage }) => (damage.type === 'lose-entries' ? 'silent' : 'noticed'),
    isModelled: true,
  },
  'empty-disk': { fault: () => 'lost-disk', dataLoss: () => 'noticed', isModelled: true },
  'swap-disks': { fault: () => 'swapped-disks', dataLoss: () => 'noticed', isModelled: true },
  'restore-copy': { fault: () => 'restored-disk', dataLoss: () => 'noticed', isModelled: true },
  'set-handling': {
    fault: ({ delay }) => (isLonger(delay, noDelay) ? 'slow-node' : undefined),
    dataLoss: none,
    isModelled: true,
  },
  'set-clock': {
    fault: ({ driftPpm }) => (driftPpm === 0 ? undefined : 'clock-drift'),
    dataLoss: none,
    isModelled: true,
  },
  'jump-clock': { fault: ({ byMs }) => (byMs > 0 ? 'clock-jump' : undefined), dataLoss: none, isModelled: true },
  'set-service': {
    fault: ({ holdAfter }) => (holdAfter === undefined ? undefined : 'slow-node'),
    dataLoss: none,
    isModelled: false,
  },
  revive: { fault: none, dataLoss: none, isModelled: true },
  resume: { fault: none, dataLoss: none, isModelled: true },
  'power-return': { fault: none, dataLoss: none, isModelled: true },
  heal: { fault: none, dataLoss: none, isModelled: true },
  'time-out-now': { fault: none, dataLoss: none, isModelled: true },
  'set-elections': { fault: none, dataLoss: none, isModelled: true },
  'set-by-hand': { fault: none, dataLoss: none, isModelled: true },
  deliver: { fault: none, dataLoss: none, isModelled: true },
  heartbeat: { fault: none, dataLoss: none, isModelled: true },
  resend: { fault: none, dataLoss: none, isModelled: true },
  wait: { fault: none, dataLoss: none, isModelled: true },
  'set-timing': { fault: none, dataLoss: none, isModelled: true },
  transfer: { fault: none, dataLoss: none, isModelled: true },
  snapshot: { fault: none, dataLoss: none, isModelled: true },
  'start-node': { fault: none, dataLoss: none, isModelled: true },
  'change-membership': { fault: none, dataLoss: none, isModelled: true },
  move: { fault: none, dataLoss: none, isModelled: true },
  'set-regions': { fault: none, dataLoss: none, isModelled: true },
  'copy-disk': { fault: none, dataLoss: none, isModelled: true },
  request: { fault: none, dataLoss: none, isModelled: true },
  'set-load': { fault: none, dataLoss: none, isModelled: true },
};

function traitsOf<Type extends Action['type']>(type: Type): Traits<ActionByType[Type]> {
  return actionTraits[type];
}

/**
 * Undefined for a request, a setting or a repair. The same action slows a disk or a link down and repairs it, so a delay is a
 * fault only if it is longer than in the world `before`. If that is unknown, the default settings take its place.
 */
export function findFault(action: Action, before: World | undefined): Fault | undefined {
  return traitsOf(action.type).fault(action, before);
}

export function findDataLoss(action: Action): DataLoss | undefined {
  return traitsOf(action.type).dataLoss(action);
}

/** A split replaces all cuts, so one that separates no nodes is a repair. */
function judgeSplit(action: ActionByType['split'], before: World | undefined): Fault | undefined {
  const cuts = before === undefined ? action.groups.flat().length : changeWorld(before, action, 0).cuts.size;
  return cuts > 0 ? 'cut' : undefined;
}

function judgeLinks({ links, quality }: ActionByType['set-links'], before: World | undefined): Fault | undefined {
  const { loss = 0, duplication = 0, replay, reordering, latency } = quality;
  if (loss > 0) return 'lossy-link';
  if (duplication > 0 || (replay?.chance ?? 0) > 0) return 'repeating-link';
  if ((reordering?.chance ?? 0) > 0) return 'reordering-link';
  const named = before && links?.map(({ from, to }) => settingsOfLink(before, from, to));
  const earlier = named ?? [(before ?? defaultRunConfig).network];
  return earlier.some((link) => isLonger(latency, link.latency)) ? 'slow-link' : undefined;
}

function judgeDisk(action: ActionByType['set-disk'], before: World | undefined): Fault | undefined {
  const { nodes, latency, writes = 'kept', unsynced = 0 } = action;
  if (writes !== 'kept' || unsynced > 0) return 'faulty-disk';
  const earlier =
    before === undefined ? [defaultRunConfig] : (nodes ?? before.nodes).flatMap((id) => before.machines[id] ?? []);
  return earlier.some(({ disk }) => isLonger(latency, disk)) ? 'slow-disk' : undefined;
}

export function isLonger(delay: Delay | undefined, earlier: Delay): boolean {
  return delay !== undefined && delay.meanMs + delay.spreadMs > earlier.meanMs + earlier.spreadMs;
}

/** Returns true if the action can begin a reload or a change of sides. `joinActions` needs the world before it. */
export function canBeginWhole({ type }: Action): boolean {
  return type === 'power-failure' || type === 'heal' || type === 'split';
}
