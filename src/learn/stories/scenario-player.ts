import { Simulator } from '../../sim/simulator.ts';
import type { Action, TimedAction } from '../../timeline/run/action.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { fold, initialView } from '../../timeline/view/fold.ts';
import { type Run, RUN_VERSION } from '../../timeline/run/run.ts';
import type { View } from '../../timeline/view/view.ts';
import { leaderOf } from '../../cluster/cluster-control.ts';
import { RequestIds } from '../../cluster/run/action-log.ts';
import { type Condition, parseCondition } from './conditions.ts';
import { planActions } from './line-actions.ts';
import { parseScenarioLine } from './scenario-line.ts';

/** How long an `until` may take, in virtual microseconds. */
const TIMEOUT_US = 60_000_000;

type ScenarioStart = Pick<Run, 'seed' | 'config'>;

/** The run of a scenario, its events, and the index of the first event of each step. */
export interface PlayedScenario {
  readonly run: Run;
  readonly events: readonly TimelineEvent[];
  readonly steps: readonly { readonly line: string; readonly begins: number }[];
}

/** Plays the lines of a scenario or a story in the simulator. `step` throws if a line is invalid or its condition never becomes true. */
export class ScenarioPlayer {
  readonly #start: ScenarioStart;
  readonly #simulator: Simulator;
  readonly #events: TimelineEvent[] = [];
  readonly #actions: TimedAction[] = [];
  readonly #steps: { readonly line: string; readonly begins: number }[] = [];
  #view: View;
  /** The leader when the last condition of `until` became true. */
  #leaderBefore: string | undefined;
  readonly #requestIds = new RequestIds();

  constructor(start: ScenarioStart) {
    this.#start = start;
    this.#simulator = new Simulator({ seed: start.seed, config: start.config });
    this.#view = initialView(start.config);
    this.#updateView();
  }

  step(line: string): void {
    this.#steps.push({ line, begins: this.#events.length });
    const parsed = parseScenarioLine(line);
    if ('error' in parsed) throw new Error(parsed.error);
    if (parsed.type === 'wait') this.#wait(parsed.ms);
    else if (parsed.type === 'until') this.#until(parsed.condition);
    else {
      const actions = planActions(parsed, this.#view, this.#requestIds.next());
      if ('error' in actions) throw new Error(actions.error);
      for (const action of actions) this.#act(action);
    }
  }

  /** The actions that a line would cause now. */
  plan(line: string): readonly Action[] | { readonly error: string } {
    const parsed = parseScenarioLine(line);
    return 'error' in parsed ? parsed : planActions(parsed, this.#view, this.#requestIds.next());
  }

  get view(): View {
    return this.#view;
  }

  /** Returns undefined if a condition is true now, and otherwise what is true instead. */
  findContradiction(text: string): string | undefined {
    const { isTrue, describeFound } = this.#parseCondition(text, 0);
    return isTrue(this.#view, this.#events) ? undefined : describeFound(this.#view);
  }

  /** Ends a part of the run: later actions happen after this moment, virtual microseconds. */
  pause(): number {
    const atUs = this.#simulator.nowUs;
    this.#simulator.advance(atUs + 1);
    this.#updateView();
    return atUs;
  }

  outcome(): PlayedScenario {
    const { seed, config } = this.#start;
    const actions = this.#actions;
    return {
      run: { format: 'whitewater-run', version: RUN_VERSION, seed, config, actions, untilUs: this.#simulator.nowUs },
      events: this.#events,
      steps: this.#steps,
    };
  }

  #parseCondition(text: string, eventsBefore: number): Condition {
    const condition = parseCondition(text, { leader: this.#leaderBefore, events: eventsBefore });
    if ('error' in condition) throw new Error(condition.error);
    return condition;
  }

  #wait(ms: number): void {
    this.#simulator.advance(this.#simulator.nowUs + Math.round(ms * 1_000));
    this.#updateView();
  }

  #until(text: string): void {
    const { isTrue, describeFound } = this.#parseCondition(text, this.#events.length);
    const endUs = this.#simulator.nowUs + TIMEOUT_US;
    while (!isTrue(this.#view, this.#events)) {
      const nextUs = this.#simulator.nextDueUs();
      if (nextUs > endUs) throw new Error(`After a minute of virtual time, ${describeFound(this.#view)}.`);
      // Past the present moment, because a later action must come after its events.
      this.#simulator.advance(nextUs + 1);
      this.#updateView();
    }
    this.#leaderBefore = leaderOf(this.#view) ?? this.#leaderBefore;
  }

  #act(action: Action): void {
    if (action.type === 'request') {
      this.#requestIds.requireUnused(action.requestId);
      this.#requestIds.add(action.requestId);
    }
    this.#actions.push({ atUs: this.#simulator.nowUs, action });
    this.#simulator.act(action);
    this.#updateView();
  }

  #updateView(): void {
    const events = this.#simulator.takeEvents();
    for (const event of events) this.#events.push(event);
    this.#view = fold(this.#view, events);
  }
}
