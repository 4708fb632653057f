import type { NodeId } from '../../../core/raft/types.ts';
import { type Action, isByMachine } from '../../../core/timeline/run/action.ts';
import { newClusterConfig, type RunConfig } from '../../../core/timeline/run/run.ts';
import { isSameData } from '../../../core/timeline/run/world.ts';
import type { ActionMark, Outline } from '../../../core/timeline/view/outline.ts';
import { leaderOf, operationOf } from '../../../core/timeline/view/selectors.ts';
import type { RequestView, View } from '../../../core/timeline/view/view.ts';

// The hint follows from the actions of the run, so Undo takes it back without a state of its own. The actions must follow one path:
//
//     write, split, write to both leaders, heal, kill, revive
//
// A person may take a step in any way, and send a few requests of their own. Any other action leaves the path, and ends the hints.
// A step is ready only when the view shows what its words claim.

/** The browser stores these names for the steps that a person has taken. `learn` ends all hints. */
export const storedSteps = ['write', 'kill', 'revive', 'split', 'learn'] as const;

/**
 * A step that is not ready stays in sight while the cluster reacts to the one before it. `hasLesson` is true once the old leader's
 * write is overwritten, until the next action.
 */
export type Step =
  | { readonly type: 'write'; readonly leader: NodeId; readonly value: string }
  | { readonly type: 'split'; readonly isReady: boolean; readonly nodes: readonly [leader: NodeId, follower: NodeId] }
  | { readonly type: 'write-both'; readonly writes: readonly { leader: NodeId; value: string }[] | undefined }
  | { readonly type: 'heal'; readonly isReady: boolean; readonly value: string }
  | { readonly type: 'repair'; readonly value: string }
  | { readonly type: 'kill'; readonly node: NodeId; readonly hasLesson?: boolean }
  | { readonly type: 'revive'; readonly isReady: boolean; readonly node: NodeId }
  | { readonly type: 'learn'; readonly hasLesson?: boolean }
  /** Undo or Redo is under way, so the next step is not known yet. */
  | { readonly type: 'rebuild' };

export interface RunSoFar {
  readonly config: RunConfig;
  readonly outline: Pick<Outline, 'actions' | 'leaders'>;
  readonly view: View;
}

/** The part of a visit that the run does not show. */
export interface Visit {
  /** The names of the steps that the person took before this run. */
  readonly done: readonly string[];
  /** The length of the run when the person asked for the steps again. */
  readonly skipped: RunLength;
}

/** The number of requests of a run, and of its other actions. */
export interface RunLength {
  readonly requests: number;
  readonly actions: number;
}

export const NOTHING_SKIPPED: RunLength = { requests: 0, actions: 0 };

export function measureRun({ outline, view }: RunSoFar): RunLength {
  return { requests: view.requests.size, actions: outline.actions.length };
}

export const KEY = 'x';
/** With fewer nodes, the leader and one follower leave no majority behind. */
export const MIN_NODES = 5;
/** The three writes of the steps, and three requests of the person. */
const MAX_REQUESTS = 6;
/** The other actions of the steps, and those of some reloads. The limit keeps the search short in a long run. */
const MAX_ACTIONS = 40;

/** Actions that leave no trace once all nodes run and all links are whole. */
const passingActions: ReadonlySet<Action['type']> = new Set([
  'kill',
  'revive',
  'restart',
  'split',
  'cut',
  'heal',
  'power-failure',
  'power-return',
] as const);

/** Returns true if the steps can begin now. Other settings change what happens: with check quorum, the old leader steps down. */
export function canBeginSteps({ config, outline, view: { world } }: RunSoFar): boolean {
  return (
    config.nodes >= MIN_NODES &&
    hasPlainSettings(config) &&
    outline.actions.every(({ action }) => passingActions.has(action.type)) &&
    world.cuts.size === 0 &&
    world.nodes.every((id) => world.machines[id]?.status === 'up')
  );
}

/** Returns true for the default settings, and for those nearest to the paper. */
function hasPlainSettings(config: RunConfig): boolean {
  const free = { nodes: 0, noOp: true, plainReplication: true, orderedLinks: true };
  return isSameData({ ...config, ...free }, { ...newClusterConfig, ...free });
}

/** Returns the stored names of the steps after that part of the run, however the person took them. */
export function listTakenSteps({ outline, view }: RunSoFar, skipped: RunLength): readonly string[] {
  const hasWritten = view.requests.slice(skipped.requests).some(({ operation }) => operation.type !== 'get');
  const actions = outline.actions.slice(skipped.actions);
  return storedSteps.filter((step) =>
    step === 'write' ? hasWritten : actions.some(({ action }) => action.type === step),
  );
}

/** Returns the step to offer at the live end of a run, if any. */
export function findStep(run: RunSoFar, { done, skipped }: Visit): Step | undefined {
  const { config, outline, view } = run;
  if (done.includes('learn') || view.requests.size > skipped.requests + MAX_REQUESTS) return undefined;
  if (outline.actions.length > skipped.actions + MAX_ACTIONS || !hasPlainSettings(config)) return undefined;
  const actions = outline.actions.slice(skipped.actions);
  // A reload before the first fault changes nothing. After it, the old leader would be gone.
  const first = actions.findIndex(({ action }) => !isByMachine(action));
  const moves = first === -1 ? [] : actions.slice(first);
  if (moves[0]?.action.type === 'split') return findStepAfterSplit(run, moves, done);
  if (config.nodes < MIN_NODES || done.includes('split')) return findLaterStep(view, moves, done);
  const leader = findWorkingLeader(view);
  if (moves.length > 0 || leader === undefined) return undefined;
  if (!done.includes('write') && !listTakenSteps(run, skipped).includes('write')) {
    return { type: 'write', leader, value: findUnusedValue(view, 5) };
  }
  const { nodes } = view.world;
  const follower = nodes.at(nodes.indexOf(leader) - 1) ?? leader;
  return { type: 'split', isReady: view.traffic.pending === 0, nodes: [leader, follower] };
}

function findStepAfterSplit(
  { outline, view }: RunSoFar,
  [split, heal, ...later]: readonly ActionMark[],
  done: readonly string[],
): Step | undefined {
  if (split?.action.type !== 'split') return undefined;
  const { nodes } = view.world;
  const former = outline.leaders.filter(({ index }) => index < split.index).at(-1)?.node ?? '';
  const minority = split.action.groups.find((group) => group.includes(former));
  const majority = split.action.groups.find((group) => 2 * group.length > nodes.length);
  if (minority === undefined || majority === undefined || minority === majority) return undefined;
  const [lost, kept] = [findOnceWrite(view, split.atUs, [former]), findOnceWrite(view, split.atUs, majority)];
  const isKept = kept?.request.outcome?.type === 'committed';

  if (heal === undefined) {
    if (view.nodes[former]?.role !== 'leader') return undefined;
    if (lost === undefined || kept === undefined) return offerBothWrites(view, former);
    if (kept.request.outcome !== undefined && !isKept) return undefined;
    const isStored = minority.every((id) => view.nodes[id]?.disk.log.some((entry) => isEntryOf(entry, lost.value)));
    return { type: 'heal', isReady: isKept && isStored, value: lost.value };
  }
  if (heal.action.type !== 'heal' || view.world.cuts.size > 0 || lost === undefined || !isKept) return undefined;
  // After an early heal the old leader may have refused its write, and the other write may have reached all nodes.
  if (Math.max(lost.request.submittedUs, kept.request.endedUs ?? Infinity) > heal.atUs) return undefined;
  if (later.length > 0) return findLaterStep(view, later, done);
  const isOverwritten = minority.every((id) =>
    view.nodes[id]?.overwritten.some(({ entry }) => isEntryOf(entry, lost.value)),
  );
  if (!isOverwritten) return { type: 'repair', value: lost.value };
  return findLaterStep(view, later, done, true);
}

function offerBothWrites(view: View, former: NodeId): Step {
  const leader = findWorkingLeader(view);
  if (leader === undefined || leader === former) return { type: 'write-both', writes: undefined };
  const value = findUnusedValue(view, 6);
  const writes = [
    { leader: former, value },
    { leader, value: findUnusedValue(view, Number(value) + 1) },
  ];
  return { type: 'write-both', writes };
}

function findLaterStep(
  view: View,
  [kill, revive, other]: readonly ActionMark[],
  done: readonly string[],
  hasLesson = false,
): Step | undefined {
  const leader = findWorkingLeader(view);
  if (kill === undefined) {
    if (leader === undefined) return undefined;
    const canKill = view.world.nodes.length > 2 && !done.includes('kill');
    return canKill ? { type: 'kill', node: leader, hasLesson } : { type: 'learn', hasLesson };
  }
  if (kill.action.type !== 'kill' || other !== undefined) return undefined;
  if (revive !== undefined) return revive.action.type === 'revive' ? { type: 'learn' } : undefined;
  if (done.includes('revive') || view.world.nodes.length <= 2) return undefined;
  return { type: 'revive', isReady: leader !== undefined, node: kill.action.node };
}

/** Returns the leader once it accepts writes, and has committed its no-op. */
function findWorkingLeader(view: View): NodeId | undefined {
  const isWorking = view.leadership.state === 'leader' && view.leaderChanges.at(-1)?.committedUs !== undefined;
  return isWorking ? leaderOf(view) : undefined;
}

interface OnceWrite {
  readonly value: string;
  readonly request: RequestView;
}

/** Returns the last write since that moment that went once to one of these nodes. */
function findOnceWrite({ requests }: View, sinceUs: number, nodes: readonly NodeId[]): OnceWrite | undefined {
  return requests
    .flatMap((request): OnceWrite[] => {
      if (request.submittedUs < sinceUs || request.operation.type !== 'set') return [];
      const { key, value, once, node = '' } = request.operation;
      return key === KEY && once === true && nodes.includes(node) ? [{ value, request }] : [];
    })
    .last();
}

function isEntryOf(entry: Parameters<typeof operationOf>[0], value: string): boolean {
  const operation = operationOf(entry);
  return operation?.type === 'set' && operation.key === KEY && operation.value === value;
}

/** The hints name a write by its value, so no other write of the run may have it. */
function findUnusedValue(view: View, least: number): string {
  const value = String(least);
  const isUsed = view.requests.some(({ operation }) => operation.type === 'set' && operation.value === value);
  return isUsed ? findUnusedValue(view, least + 1) : value;
}
