import type { NodeId } from '../../../core/raft/types.ts';
import { addedBy } from '../../../core/timeline/view/membership.ts';
import { type Action, isByMachine, type TimedAction } from '../../../core/run/action.ts';
import {
  MAX_ACTIONS,
  MAX_RUN_BYTES,
  MAX_RUN_US,
  type Run,
  RUN_TIME_LIMIT,
  RUN_VERSION,
  type RunConfig,
} from '../../../core/run/run.ts';
import { extendInverses, inverseOf, type Inverses } from '../../../core/run/inverse.ts';
import { changeWorld, initialWorld, type World } from '../../../core/run/world.ts';
import { waitOfMove } from '../../../core/run/waiting.ts';
import { ClusterError } from '../cluster-error.ts';
import { partOf } from './move-pace.ts';
import { byteCount, countOf } from '../../../core/base/text.ts';
import { utf8Length } from '../../../core/base/utf8.ts';

/** The limit for the actions of users in a run. The rest of a run file is room for the last of them, and for those of the page. */
export const MAX_ACTION_BYTES = MAX_RUN_BYTES - 8 * 1024 * 1024;
/** The indent, the comma and the line break of an action in a run file. */
const LINE_BYTES = 6;

/** How an action relates to other actions. */
export interface ActionMark {
  /** Undo did it: the position of the undone action. */
  readonly undoes?: number;
  /** A replay did it: its position in the recorded run. */
  readonly replays?: number;
  /** It is one step with the action before it, because one command did both. */
  readonly isJoined?: boolean;
  /** The leader has refused it, so its inverse would undo something else. */
  readonly isRefused?: boolean;
}

/** An action with its mark, which run files leave out. */
export interface RecordedAction extends TimedAction {
  readonly mark?: ActionMark;
}

/** The actions of a run in their order, with the undo stack and the request ids that follow from them. */
export class ActionLog {
  readonly seed: number;
  readonly config: RunConfig;
  readonly undo = new UndoStack(0);
  /** Everything that a person did, also requests and inverse actions. Going back in time needs no inverse. */
  readonly steps = new UndoStack(0);
  readonly requestIds = new RequestIds();
  readonly #actions: RecordedAction[] = [];
  /** The size in a run file of the first {@link #measured} actions. */
  #sizeBytes = 0;
  #measured = 0;
  #world: World;
  #move = { atUs: 0, waitUs: 0 };

  constructor(seed: number, config: RunConfig) {
    this.seed = seed;
    this.config = config;
    this.#world = initialWorld(config);
  }

  get length(): number {
    return this.#actions.length;
  }

  /** The moment of the last move by hand, and the time that it lets pass before the nodes react. */
  get move(): { readonly atUs: number; readonly waitUs: number } {
    return this.#move;
  }

  /** Names the limit at which people may do nothing more in this run. Failures of the machine are still added. */
  findReachedLimit(nowUs: number): string | undefined {
    if (this.#actions.length >= MAX_ACTIONS) return `its limit of ${countOf(MAX_ACTIONS)} actions`;
    for (; this.#measured < this.#actions.length; this.#measured++) {
      this.#sizeBytes += utf8Length(JSON.stringify(this.#actions[this.#measured])) + LINE_BYTES;
    }
    if (this.#sizeBytes >= MAX_ACTION_BYTES) return `its limit of ${byteCount(MAX_ACTION_BYTES)} of actions`;
    return nowUs >= MAX_RUN_US ? RUN_TIME_LIMIT : undefined;
  }

  add({ atUs, action }: TimedAction, mark?: ActionMark): void {
    const position = this.#actions.length;
    // An inverse can have several actions.
    const isSameUndo = mark?.undoes !== undefined && mark.undoes === this.#actions.at(-1)?.mark?.undoes;
    // A link has no marks, but its moves show in its actions.
    const isMove = this.#world.byHand === true && !isByMachine(action);
    const isSameMove = isMove && (partOf(action) > 0 || this.steps.last?.atUs === atUs);
    const isJoined = mark?.isJoined === true || isSameMove;
    if (!isByMachine(action) && !isSameUndo) this.steps.push({ atUs, action, inverse: [], position }, isJoined);
    this.#actions.push(mark === undefined ? { atUs, action } : { atUs, action, mark });
    if (action.type === 'request') this.requestIds.add(action.requestId);
    const before = this.#world;
    this.#world = changeWorld(before, action, atUs);
    if (this.#world.byHand === true && action.type !== 'crash') {
      const earlierUs = this.#move.atUs === atUs ? this.#move.waitUs : 0;
      this.#move = { atUs, waitUs: Math.max(earlierUs, waitOfMove(action, this.#world, this.config)) };
    }
    if (action.type === 'start-node') this.undo.replaceInverses((all) => extendInverses(all, before, action, atUs));
    if (mark?.undoes !== undefined) this.undo.removeFrom(mark.undoes);
    // An inverse would be one more move.
    else if (isMove) this.undo.push({ atUs, action, inverse: [], position }, isJoined);
    else if (mark?.isRefused !== true && isUndoable(action, this.#world !== before)) {
      this.undo.push({ atUs, action, inverse: inverseOf(before, action, atUs), position }, isJoined);
    }
  }

  slice(from: number, to?: number): readonly RecordedAction[] {
    return this.#actions.slice(from, to);
  }

  /** The run up to that moment. */
  run(untilUs: number): Run {
    const actions = this.#actions.map(({ atUs, action }): TimedAction => ({ atUs, action }));
    const { seed, config } = this;
    return { format: 'whitewater-run', version: RUN_VERSION, seed, config, actions, untilUs };
  }
}

/** Failures of the machine cannot be undone. A request is undone by another request. */
function isUndoable(action: Action, hasChangedWorld: boolean): boolean {
  if (isByMachine(action)) return false;
  switch (action.type) {
    case 'request':
      return false;
    case 'change-message':
    case 'deliver':
    case 'drop-waiting':
    case 'heartbeat':
    case 'resend':
    case 'wait':
    case 'time-out-now':
    case 'transfer':
    case 'snapshot':
    case 'change-membership':
      return true;
    default:
      return hasChangedWorld;
  }
}

/** The most actions that can be undone. */
export const MAX_UNDO = 200;

export interface Undoable {
  readonly atUs: number;
  readonly action: Action;
  /** The actions that reverse it. Empty if only a replay up to the moment before it does. */
  readonly inverse: readonly Action[];
  /** Its position among the run's actions. */
  readonly position: number;
  /** All actions of a command that did several. The fields above then name the first, and `inverse` reverses all. */
  readonly group?: readonly TimedAction[];
  /** Identifies that command in a real cluster. */
  readonly command?: symbol | undefined;
}

/** Marks an action as one of several that a command does. */
export interface CommandPart {
  readonly command: symbol;
  /** No earlier action of the command has succeeded. */
  readonly isFirst: boolean;
}

/** The actions that can be undone, the last one on top. */
export class UndoStack {
  readonly #undoables: Undoable[] = [];
  readonly #maxStepUs: number;

  /** Actions that are more than `maxStepUs` apart are never one step. */
  constructor(maxStepUs = Infinity) {
    this.#maxStepUs = maxStepUs;
  }

  get last(): Undoable | undefined {
    return this.#undoables.at(-1);
  }

  get top(): Action | undefined {
    return this.#undoables.at(-1)?.action;
  }

  get inverse(): readonly Action[] | undefined {
    return this.#undoables.at(-1)?.inverse;
  }

  /** The moment before the top action, if it has no inverse. */
  get backToUs(): number | undefined {
    const last = this.#undoables.at(-1);
    return last?.inverse.length === 0 ? last.atUs : undefined;
  }

  push(undoable: Undoable, isJoined = false): void {
    const { atUs, action, inverse } = undoable;
    const step = isJoined ? this.pop() : undefined;
    if (step !== undefined) {
      const group = [...(step.group ?? [{ atUs: step.atUs, action: step.action }]), { atUs, action }];
      const isReversible = inverse.length > 0 && step.inverse.length > 0;
      this.#undoables.push({ ...step, group, inverse: isReversible ? [...inverse, ...step.inverse] : [] });
      return;
    }
    const starts = action.type === 'change-membership' ? this.#takeStarts(addedBy(action.change), atUs) : [];
    const reverted = starts.filter((start, at) => at === 0 || start.action.type === 'cut');
    const stops = inverse.length === 0 ? [] : reverted.flatMap((start) => start.inverse);
    this.#undoables.push({ ...(starts[0] ?? undoable), action, inverse: [...inverse, ...stops] });
    if (this.#undoables.length > MAX_UNDO) this.#undoables.shift();
  }

  /** Removes the actions on top that started these nodes and set their disks and links, because they are one step with the change. */
  #takeStarts(added: readonly NodeId[], atUs: number): readonly Undoable[] {
    const all = this.#undoables;
    let first = all.length;
    for (let place = first - 1; ; place -= 1) {
      const earlier = all[place];
      const action = earlier !== undefined && atUs - earlier.atUs <= this.#maxStepUs ? earlier.action : undefined;
      if (action?.type === 'start-node' && added.includes(action.node)) first = place;
      else if (action === undefined || !isSetupOf(added, action)) return all.splice(first);
    }
  }

  /** `replace` gets and returns the inverses in the order in which they would be done. */
  replaceInverses(replace: (inverses: Inverses) => Inverses): void {
    const all = this.#undoables;
    const inverses = replace(all.map(({ inverse }) => inverse).reverse()).toReversed();
    for (const [place, one] of all.entries()) all[place] = { ...one, inverse: inverses[place] ?? one.inverse };
  }

  pop(): Undoable | undefined {
    return this.#undoables.pop();
  }

  /** The action at that position was undone: removes it and all later ones. */
  removeFrom(position: number): void {
    while ((this.#undoables.at(-1)?.position ?? -1) >= position) this.#undoables.pop();
  }
}

/** The ids of a run's requests. Each is used once, because a run with a repeated id cannot be loaded. */
export class RequestIds {
  readonly #used = new Set<string>();

  add(id: string): void {
    this.#used.add(id);
  }

  /** Throws a {@link ClusterError} if the id is used. */
  requireUnused(id: string): void {
    if (this.#used.has(id)) throw new ClusterError(`There is already a request ${id}.`);
  }

  /** An unused id. Scripts and loaded runs may have used ids out of order. */
  next(): string {
    let number = this.#used.size + 1;
    while (this.#used.has(`r${number}`)) number += 1;
    return `r${number}`;
  }
}

/** True if the action only sets the disks of these new nodes, or keeps a region cut off from them. */
function isSetupOf(added: readonly NodeId[], action: Action): boolean {
  if (action.type === 'set-disk') return action.nodes?.every((node) => added.includes(node)) === true;
  if (action.type !== 'cut' || action.region === undefined) return false;
  return action.links.every(({ from, to }) => added.includes(from) || added.includes(to));
}
