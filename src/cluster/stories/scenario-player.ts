import type { MembershipChange } from '../../raft/membership-change.ts';
import type { NodeId } from '../../raft/types.ts';
import { Simulator } from '../../sim/simulator.ts';
import type { Action, MessageChange, TimedAction } from '../../timeline/run/action.ts';
import { describe as wordsOf } from '../../timeline/describe/describe.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { fold, initialView } from '../../timeline/view/fold.ts';
import { type Run, RUN_VERSION } from '../../timeline/run/run.ts';
import type { NodeView, View } from '../../timeline/view/view.ts';
import { nextNode } from '../../timeline/run/world.ts';
import { leaderOf } from '../cluster-control.ts';
import { parseCommandLine } from '../commands/parse.ts';

/** How long an `until` may take, in virtual microseconds. */
const TIMEOUT_US = 60_000_000;

type ScenarioStart = Pick<Run, 'seed' | 'config'>;

/** The run of a scenario, its events, and the index of the first event of each step. */
export interface PlayedScenario {
  readonly run: Run;
  readonly events: readonly TimelineEvent[];
  readonly steps: readonly { readonly line: string; readonly begins: number }[];
}

/**
 * Plays the lines of a scenario or a story in the simulator. `step` throws if a line is invalid or its condition never becomes true.
 *
 * - `wait 100ms`: time passes.
 * - `until …`: time passes until the condition is true, see `conditionOf`.
 * - `show …`: nothing. Tests print a table.
 * - `c2: x=5`: a request by client c2, by default c1. The next step does not wait for its outcome.
 * - `drop append-entries 1>2`, `delay … by 40`, `duplicate … by 40`: changes the oldest such message in flight on that link.
 * - Anything else is a line of the command language. `follower` means the first running node that does not lead.
 */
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
    const [word = '', ...rest] = line.split(' ');
    if (word === 'show') return;
    if (word === 'wait') this.#wait(rest.join(' '));
    else if (word === 'until') this.#until(rest.join(' '));
    else this.#runCommand(line);
  }

  get view(): View {
    return this.#view;
  }

  /** Returns whether a condition is true now. */
  holds(text: string): boolean {
    return conditionOf(text, this.#leaderBefore, 0)(this.#view, this.#events);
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

  #wait(text: string): void {
    const ms = /^(\d+) ?ms$/.exec(text)?.[1];
    if (ms === undefined) throw new Error('wait needs a duration, such as wait 100ms');
    this.#simulator.advance(this.#simulator.nowUs + Number(ms) * 1_000);
    this.#updateView();
  }

  #until(text: string): void {
    const isTrue = conditionOf(text, this.#leaderBefore, this.#events.length);
    const endUs = this.#simulator.nowUs + TIMEOUT_US;
    while (!isTrue(this.#view, this.#events)) {
      const nextUs = this.#simulator.nextDueUs();
      if (nextUs > endUs) throw new Error('the condition did not become true within a minute of virtual time');
      // Past the present moment, because a later action must come after its events.
      this.#simulator.advance(nextUs + 1);
      this.#updateView();
    }
    this.#leaderBefore = leaderOf(this.#view) ?? this.#leaderBefore;
  }

  /** Returns false if the step is something else. */
  #changeMessage(line: string): boolean {
    const [, type, messageType, sender, receiver, byMs] =
      /^(drop|delay|duplicate) ([a-z-]+) (\d+)>(\d+)(?: by (\d+))?$/.exec(line) ?? [];
    if (type === undefined) return false;
    const [from, to] = [`n${sender}`, `n${receiver}`];
    const message = this.#view.messages.find(
      (one) => one.from === from && one.to === to && one.delivery === 'sent' && one.message.type === messageType,
    );
    if (message === undefined) throw new Error('there is no such message in flight');
    const change: MessageChange =
      type === 'drop' ? { type } : { type: type === 'delay' ? type : 'duplicate', byMs: Number(byMs) };
    this.#act({ type: 'change-message', messageId: message.messageId, from, to, change });
    return true;
  }

  #runCommand(line: string): void {
    if (this.#changeMessage(line)) return;
    const [, client = 'c1', command = line] = /^(c\d+): (.*)$/.exec(line) ?? [];
    const leader = leaderOf(this.#view);
    const follower = this.#view.world.nodes.find(
      (id) => id !== leader && this.#view.world.machines[id]?.status === 'up',
    );
    const { nodes } = this.#view.world;
    const parsed = parseCommandLine(command.replaceAll('follower', follower ?? 'follower'), nodes, leader);
    if ('error' in parsed) throw new Error(parsed.error);
    const wanted = parsed.command;
    if (wanted.type === 'action') this.#act(wanted.action);
    else if (wanted.type === 'transfer') this.#act({ type: 'transfer', from: leader ?? 'n1', to: wanted.to });
    else if (wanted.type === 'add-node') {
      const node = wanted.node ?? nextNode(this.#view.world);
      const type = wanted.voter ? 'add-voter' : 'add-learner';
      this.#change(leader ?? 'n1', { type, node, ...(wanted.force && { force: true }) });
    } else if (wanted.type === 'membership') this.#change(leader ?? 'n1', wanted.change);
    else if (wanted.type === 'operation') {
      this.#requests += 1;
      this.#act({ type: 'request', client, requestId: `r${this.#requests}`, operation: wanted.operation });
    } else throw new Error(`a scenario cannot ${wanted.type}`);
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

type Condition = (view: View, events: readonly TimelineEvent[]) => boolean;

function running({ world, nodes }: View): NodeView[] {
  return world.nodes.flatMap((id): NodeView[] => {
    const node = nodes[id];
    return node === undefined || world.machines[id]?.status === 'down' ? [] : [node];
  });
}

/**
 * Reads a condition of a scenario or a story. Throws if it is unknown.
 *
 * - `leader`: a running node leads. `no leader`: none does. `another leader`: one that did not lead after the last `until`.
 * - `n3 leads`, `n3 follows`, `n3 campaigns`.
 * - `committed 5`, `committed 5 on n2`, `committed 5 on all`: of running nodes.
 * - `entries 5 on n2`, `entries 5 on n2 n3`: their last entry has exactly that index.
 * - `x=5 on all`, `x=5 on n2`: the key has that value in their stores.
 * - `answered`: no request is pending.
 * - `n3 down`: the node is stopped.
 * - `event “words”`: since the step started, an event with these words in its description has happened.
 */
function conditionOf(text: string, leaderBefore: string | undefined, eventsBefore: number): Condition {
  if (text === 'leader') return (view) => leaderOf(view) !== undefined;
  if (text === 'no leader') return (view) => leaderOf(view) === undefined;
  if (text === 'another leader') {
    return (view) => ![undefined, leaderBefore].includes(leaderOf(view));
  }
  if (text === 'answered') return (view) => view.requests.every(({ outcome }) => outcome !== undefined);
  const words = /^event “(.+)”$/.exec(text)?.[1];
  if (words !== undefined) return hasHappenedSince(words, eventsBefore);
  const [, node = '', does = ''] = /^(n\d+) (leads|follows|campaigns)$/.exec(text) ?? [];
  if (does !== '') {
    return (view) => roleIn(view, node) === { leads: 'leader', follows: 'follower', campaigns: 'candidate' }[does];
  }
  const stopped = /^(n\d+) down$/.exec(text)?.[1];
  if (stopped !== undefined) return (view) => view.world.machines[stopped]?.status === 'down';
  const [, index = '', at = 'any'] = /^committed (\d+)(?: on (n\d+|all))?$/.exec(text) ?? [];
  if (index !== '') return ofNodes(at, ({ commitIndex }) => commitIndex >= Number(index));
  const [, length = '', holders = ''] = /^entries (\d+) on ((?:n\d+ ?)+)$/.exec(text) ?? [];
  if (length !== '') {
    const isTrue = ({ log }: NodeView): boolean => log.last()?.index === Number(length);
    return (view) => holders.split(' ').every((id) => ofNodes(id, isTrue)(view, []));
  }
  const [, key = '', value = '', where = ''] = /^(\w+)=(\w*) on (n\d+|all)$/.exec(text) ?? [];
  if (key !== '') return ofNodes(where, ({ store }) => store.get(key) === (value === '' ? undefined : value));
  throw new Error(`unknown condition “until ${text}”`);
}

function hasHappenedSince(words: string, eventsBefore: number): Condition {
  let next = eventsBefore;
  let found = false;
  return (_, events) => {
    for (; next < events.length && !found; next += 1) {
      const event = events[next];
      if (event !== undefined && wordsOf(event).text.includes(words)) found = true;
    }
    return found;
  };
}

function roleIn(view: View, id: string): string | undefined {
  return running(view).find((node) => node.id === id)?.role;
}

function ofNodes(which: string, isTrue: (node: NodeView) => boolean): Condition {
  return (view) => {
    const nodes = running(view);
    if (which === 'any') return nodes.some(isTrue);
    if (which === 'all') return nodes.every(isTrue);
    const node = nodes.find(({ id }) => id === which);
    return node !== undefined && isTrue(node);
  };
}
