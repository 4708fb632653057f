import type { MembershipChange } from '../../raft/membership-change.ts';
import type { NodeId } from '../../raft/types.ts';
import { Simulator } from '../../sim/simulator.ts';
import type { Action, TimedAction } from '../../timeline/run/action.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { fold, initialView } from '../../timeline/view/fold.ts';
import { type Run, RUN_VERSION } from '../../timeline/run/run.ts';
import type { View } from '../../timeline/view/view.ts';
import { nextNode } from '../../timeline/run/world.ts';
import { leaderOf } from '../cluster-control.ts';
import { type Condition, parseCondition } from './conditions.ts';
import { parseScenarioCommand, parseScenarioLine, type ScenarioLine } from './scenario-line.ts';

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
  #requests = 0;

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
    else if (parsed.type === 'change-message') this.#changeMessage(parsed);
    else if (parsed.type === 'command') this.#runCommand(parsed.client, parsed.command);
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
    this.#simulator.advance(this.#simulator.nowUs + ms * 1_000);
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

  #changeMessage({ messageType, from, to, change }: Extract<ScenarioLine, { readonly type: 'change-message' }>): void {
    const message = this.#view.messages.find(
      (one) => one.from === from && one.to === to && one.delivery === 'sent' && one.message.type === messageType,
    );
    if (message === undefined) throw new Error('There is no such message in flight.');
    this.#act({ type: 'change-message', messageId: message.messageId, from, to, change });
  }

  /** `follower` means the first running node that does not lead. */
  #runCommand(client: string, command: string): void {
    const leader = leaderOf(this.#view);
    const follower = this.#view.world.nodes.find(
      (id) => id !== leader && this.#view.world.machines[id]?.status === 'up',
    );
    const wanted = parseScenarioCommand(command, this.#view.world.nodes, leader, follower);
    if ('error' in wanted) throw new Error(wanted.error);
    if (wanted.type === 'action') this.#act(wanted.action);
    else if (wanted.type === 'transfer') this.#act({ type: 'transfer', from: leader ?? 'n1', to: wanted.to });
    else if (wanted.type === 'add-node') {
      const node = wanted.node ?? nextNode(this.#view.world);
      const type = wanted.voter ? 'add-voter' : 'add-learner';
      this.#change(leader ?? 'n1', { type, node, ...(wanted.force && { force: true }) });
    } else if (wanted.type === 'membership') this.#change(leader ?? 'n1', wanted.change);
    else {
      this.#requests += 1;
      this.#act({ type: 'request', client, requestId: `r${this.#requests}`, operation: wanted.operation });
    }
  }

  /** Starts the nodes that do not exist yet first. */
  #change(from: NodeId, change: MembershipChange): void {
    const named = change.type === 'set-voters' ? change.voters : 'node' in change ? [change.node] : [];
    for (const node of named) if (!this.#view.world.nodes.includes(node)) this.#act({ type: 'start-node', node });
    this.#act({ type: 'change-membership', from, change });
  }

  #act(action: Action): void {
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
