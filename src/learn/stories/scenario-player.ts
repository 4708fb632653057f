import { HandPlayer } from '../../core/sim/hand-player.ts';
import { playInParts, Simulator } from '../../core/sim/simulator.ts';
import type { Action, TimedAction } from '../../core/run/action.ts';
import type { TimelineEvent } from '../../core/timeline/events/event.ts';
import { completeAction, planDeliverAll } from '../../core/run-input/moves.ts';
import { cannotStart, unknownNode } from '../../core/run-input/validate-action.ts';
import { fold, initialView } from '../../core/timeline/view/fold.ts';
import { type Run, RUN_VERSION } from '../../core/run/run.ts';
import { leaderOf } from '../../core/timeline/view/selectors.ts';
import type { View } from '../../core/timeline/view/view.ts';
import { RequestIds } from '../../play/control/run/action-log.ts';
import type { Condition } from '../conditions/condition.ts';
import { evaluate } from '../conditions/evaluate.ts';
import type { Finding } from '../conditions/evidence.ts';
import { History } from '../conditions/history.ts';
import { parseCondition } from '../conditions/parse-condition.ts';
import {
  MAX_STORY_US,
  parseScenarioCommand,
  parseScenarioLine,
  type ScenarioLine,
  STORY_TIME_LIMIT,
} from './scenario-line.ts';
import { describeUnforced, type Difference, planInStory, type StoryPlan } from './story-exceptions.ts';

/** How long an `until` may take, in virtual microseconds. */
const TIMEOUT_US = 60_000_000;

/** The player keeps at least this many of the last events, and at most twice as many. It finds earlier ones by a replay. */
export const KEPT_EVENTS = 20_000;

/** A `wait` passes in parts of this many virtual microseconds, so that its events are never all in memory. */
const WAIT_PART_US = 1_000_000;

interface ScenarioStart extends Pick<Run, 'seed' | 'config'> {
  /** The words for a write, by `key=value`. */
  readonly labels?: Readonly<Record<string, string>>;
  /** A run with the same seed and settings that is played first. */
  readonly opening?: Run;
}

/** The run of a scenario, its events, and the index of the first event of each step. */
export interface PlayedScenario {
  readonly run: Run;
  readonly events: readonly TimelineEvent[];
  readonly steps: readonly { readonly line: string; readonly begins: number }[];
}

/** Plays the lines of a scenario or a story in the simulator. `step` throws if a line is invalid or its condition never becomes true. */
export class ScenarioPlayer {
  /** False for the exception `change-not-forced`. */
  shouldForceChanges = true;
  readonly #start: ScenarioStart;
  readonly #simulator: Simulator;
  /** The last events. */
  #kept: TimelineEvent[] = [];
  #eventCount = 0;
  readonly #actions: TimedAction[] = [];
  readonly #steps: { readonly line: string; readonly begins: number }[] = [];
  #view: View;
  /** The leader when the last condition of `until` became true. */
  #leaderBefore: string | undefined;
  /** The number of events in the first part, which is the `start` of a story. Undefined before its end. */
  #startEvents: number | undefined;
  /** Follows the events only when a condition asks for it. */
  readonly #history: History;
  readonly #requestIds = new RequestIds();
  /** When the reaction to the last action ended, if that was a move by hand. */
  #moveEndUs: number | undefined;
  readonly #restsUs: number[] = [];
  /** Each gets the new events until it returns true. */
  #watchers: readonly ((event: TimelineEvent) => boolean)[] = [];

  constructor(start: ScenarioStart) {
    this.#start = start;
    this.#simulator = new Simulator({ seed: start.seed, config: start.config });
    this.#view = initialView(start.config);
    this.#history = new History(start.config, start.labels);
    this.#updateView();
    if (start.opening !== undefined) this.#open(start.opening);
  }

  #open({ actions, untilUs }: Run): void {
    for (const { atUs, action } of actions) {
      this.#simulator.advance(atUs);
      this.#act(action);
    }
    this.#simulator.advance(untilUs);
    this.#updateView();
  }

  /** `onDifference` is called if the write box would do something else. That can show during a later line. */
  step(line: string, onDifference?: (difference: Difference) => void): void {
    this.#steps.push({ line, begins: this.#eventCount });
    const parsed = parseScenarioLine(line);
    if ('error' in parsed) throw new Error(parsed.error);
    if (this.#isByHand && parsed.type !== 'advance') this.#rest();
    if (parsed.type === 'advance') this.#wait(parsed.ms);
    else if (parsed.type === 'until') this.#until(requireCondition(parsed.condition));
    else if (parsed.type === 'action') this.#force(parsed.action);
    else if (parsed.type !== 'show') {
      const { plan, findDifference } = this.#plan(parsed);
      if (findDifference !== undefined && onDifference !== undefined) this.#watch(findDifference, onDifference);
      if (plan.type === 'refusal') throw new Error(plan.reason);
      if (plan.type === 'actions' && !this.shouldForceChanges) {
        const difference = describeUnforced(plan.actions, this.#view);
        if (difference !== undefined) onDifference?.(difference);
      }
      if (plan.type === 'advance') this.#wait(plan.ms);
      else if (plan.type === 'deliver-all') this.#deliverAll();
      else if (plan.actions.length > 0) this.#play(plan.actions);
    }
  }

  /** `follower` means the first running node that does not lead. */
  #plan(line: Extract<ScenarioLine, { readonly type: 'command' | 'wait' }>): StoryPlan {
    const view = this.#view;
    const context = { view, nowUs: this.#simulator.nowUs, requestId: this.#requestIds.next() };
    if (line.type === 'wait') {
      if (line.ms === 0 && this.#isByHand) return { plan: { type: 'actions', actions: [] } };
      return planInStory({ type: 'action', action: { type: 'wait', forMs: line.ms } }, context);
    }
    const { world } = view;
    const leader = leaderOf(view);
    const follower = world.nodes.find((id) => id !== leader && world.machines[id]?.status === 'up');
    const command = parseScenarioCommand(line.command, world.nodes, leader, follower, world);
    if ('error' in command) return { plan: { type: 'refusal', reason: command.error, actions: [] } };
    return planInStory(command, { ...context, client: line.client });
  }

  #watch(find: (event: TimelineEvent) => Difference | undefined, onDifference: (difference: Difference) => void): void {
    const requestId = this.#requestIds.next();
    const isEnd = ({ event }: TimelineEvent): boolean =>
      event.type === 'request-ended' && event.requestId === requestId;
    const watcher = (event: TimelineEvent): boolean => {
      const difference = find(event);
      if (difference !== undefined) onDifference(difference);
      return difference !== undefined || isEnd(event);
    };
    this.#watchers = [...this.#watchers, watcher];
  }

  /** As in a run file, the action needs only its nodes to exist. */
  #force(action: Action): void {
    const { nodes } = this.#view.world;
    const error = action.type === 'start-node' ? cannotStart(action.node, nodes) : unknownNode(action, nodes);
    if (error !== undefined) throw new Error(error);
    this.#act(action);
  }

  get #isByHand(): boolean {
    return this.#view.world.byHand === true;
  }

  #deliverAll(): void {
    let roundUs = this.#simulator.nowUs;
    for (const action of planDeliverAll(() => ({ view: this.#view, nowUs: this.#simulator.nowUs }))) {
      const message = action.type === 'deliver' ? this.#view.messages.get(action.messageId) : undefined;
      if (message !== undefined && message.sentUs > roundUs) {
        roundUs = this.#simulator.nowUs;
        this.#rest();
      }
      this.#play([action]);
    }
  }

  #rest(): void {
    const atUs = this.#simulator.nowUs - 1;
    if (this.#restsUs.at(-1) !== atUs) this.#restsUs.push(atUs);
  }

  /**
   * The idle moments before each move by hand, and between the rounds of a `deliver all`. A round has the messages that waited when it
   * began, so a reader sees all requests arrive, and then all replies.
   */
  get restsUs(): readonly number[] {
    return this.#restsUs;
  }

  #play(actions: readonly Action[]): void {
    const simulator = this.#simulator;
    const readView = (): View => {
      this.#updateView();
      return this.#view;
    };
    const complete: typeof completeAction = (action, view, nowUs) =>
      action.type === 'change-membership' && !this.shouldForceChanges ? action : completeAction(action, view, nowUs);
    const hand = new HandPlayer(simulator, this.#start.config, readView, complete);
    for (const timed of hand.move(...actions)) this.#record(timed);
    if (readView().world.byHand === true) this.#moveEndUs = simulator.nowUs;
  }

  /** The actions that a command would cause now. Undefined if it is refused, or is no command. */
  plan(line: string): readonly Action[] | 'deliver-all' | undefined {
    const parsed = parseScenarioLine(line);
    if ('error' in parsed || (parsed.type !== 'command' && parsed.type !== 'wait')) return undefined;
    const { plan } = this.#plan(parsed);
    if (plan.type === 'deliver-all') return plan.type;
    if (plan.type !== 'actions') return undefined;
    return plan.actions.map((action) => completeAction(action, this.#view, this.#simulator.nowUs));
  }

  get view(): View {
    return this.#view;
  }

  /** Returns undefined if a condition is true now, and otherwise what is true instead. */
  findContradiction(text: string): string | undefined {
    const { isMet, found } = this.#evaluate(
      requireCondition(text),
      initialView(this.#start.config),
      this.eventsFrom(0),
    );
    return isMet ? undefined : found;
  }

  /** Ends a part of the run: later actions happen after this moment, virtual microseconds. */
  pause(): number {
    const atUs = this.#simulator.nowUs;
    this.#startEvents ??= this.#eventCount;
    // A move ends with an idle microsecond, so the next one has the same moment as on the page.
    if (atUs === this.#moveEndUs) return atUs - 1;
    this.#simulator.advance(Math.min(atUs + 1, MAX_STORY_US));
    this.#updateView();
    return atUs;
  }

  /** The run so far. */
  get run(): Run {
    const { seed, config } = this.#start;
    const actions = this.#actions;
    return { format: 'whitewater-run', version: RUN_VERSION, seed, config, actions, untilUs: this.#simulator.nowUs };
  }

  /** The events so far, from this index on. */
  *eventsFrom(index: number): Generator<TimelineEvent, void, void> {
    const firstKept = this.#eventCount - this.#kept.length;
    if (index >= firstKept) {
      yield* this.#kept.slice(index - firstKept);
      return;
    }
    let played = 0;
    for (const part of playInParts(this.run)) {
      yield* part.slice(Math.max(0, index - played));
      played += part.length;
    }
  }

  /** With all events in memory at once. */
  outcome(): PlayedScenario {
    return { run: this.run, events: [...this.eventsFrom(0)], steps: this.#steps };
  }

  #evaluate(condition: Condition, viewBefore: View, events: Iterable<TimelineEvent>): Finding {
    return evaluate(condition, {
      view: this.#view,
      events,
      viewBefore,
      formerLeader: this.#leaderBefore,
      readHistory: () => this.#readHistory(),
      since: this.#startEvents ?? 0,
    });
  }

  #readHistory(): History {
    for (const event of this.eventsFrom(this.#history.view.eventCount)) this.#history.add(event);
    return this.#history;
  }

  #wait(ms: number): void {
    const endUs = this.#simulator.nowUs + Math.round(ms * 1_000);
    do {
      this.#simulator.advance(Math.min(endUs, this.#simulator.nowUs + WAIT_PART_US));
      this.#updateView();
    } while (this.#simulator.nowUs < endUs);
  }

  #until(condition: Condition): void {
    const endUs = this.#simulator.nowUs + TIMEOUT_US;
    let finding = this.#evaluate(condition, this.#view, []);
    while (!finding.isMet) {
      const nextUs = this.#simulator.nextDueUs();
      if (nextUs > endUs && this.#isByHand) {
        throw new Error(`By hand nothing happens without a move, and ${finding.found}.`);
      }
      if (nextUs > endUs) throw new Error(`After a minute of virtual time, ${finding.found}.`);
      // Past the present moment, because a later action must come after its events.
      this.#simulator.advance(nextUs + 1);
      const before = this.#view;
      finding = this.#evaluate(condition, before, this.#updateView());
    }
    this.#leaderBefore = leaderOf(this.#view) ?? this.#leaderBefore;
  }

  #record({ atUs, action }: TimedAction): void {
    if (action.type === 'request') {
      this.#requestIds.requireUnused(action.requestId);
      this.#requestIds.add(action.requestId);
    }
    this.#actions.push({ atUs, action });
    this.#moveEndUs = undefined;
  }

  #act(action: Action): void {
    this.#record({ atUs: this.#simulator.nowUs, action });
    this.#simulator.act(action);
    this.#updateView();
  }

  /** Returns the new events. */
  #updateView(): readonly TimelineEvent[] {
    if (this.#simulator.nowUs > MAX_STORY_US) throw new Error(`The story lasts longer than ${STORY_TIME_LIMIT}.`);
    const events = this.#simulator.takeEvents();
    this.#eventCount += events.length;
    for (const event of events) this.#kept.push(event);
    if (this.#kept.length > 2 * KEPT_EVENTS) this.#kept = this.#kept.slice(-KEPT_EVENTS);
    this.#view = fold(this.#view, events);
    this.#watchers = this.#watchers.filter((watcher) => !events.some(watcher));
    return events;
  }
}

function requireCondition(text: string): Condition {
  const condition = parseCondition(text);
  if ('error' in condition) throw new Error(condition.error);
  return condition;
}
