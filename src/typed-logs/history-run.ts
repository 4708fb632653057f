import { Simulator } from '../sim/simulator.ts';
import type { Action, TimedAction } from '../timeline/run/action.ts';
import { newClusterConfig, type Run, RUN_VERSION, type RunConfig } from '../timeline/run/run.ts';
import { fold, initialView } from '../timeline/view/fold.ts';
import { nodesOf } from '../timeline/view/selectors.ts';
import { lastIndexOf, type NodeView, termAt, type View } from '../timeline/view/view.ts';
import { lossAfter } from './analyze.ts';
import { applyStep, emptyLogs, type History, type Step } from './history.ts';
import type { Log, Position } from './position.ts';

const SEED = 1;
/** The pause after each term, in which the followers learn the commit index and a person reads the caption. */
const PAUSE_US = 120_000;
/** No wait of a possible history comes close to this. */
const MAX_WAIT_US = 60_000_000;

/** Plays a history on our nodes, which are n1, n2 and so on. The run ends with the logs of the position, and without an old leader. */
export function runOfHistory(position: Position, history: History, seed = SEED): Run {
  const director = new HistoryDirector(position.nodes.length, seed);
  director.reach(position, history);
  return director.run;
}

/** Continues the run of the history until no log has that entry. `fromUs` is the moment with the logs of the position. */
export function runOfLoss(
  position: Position,
  history: History,
  node: number,
  index: number,
): { readonly run: Run; readonly fromUs: number } {
  const director = new HistoryDirector(position.nodes.length, SEED);
  director.reach(position, history);
  const fromUs = director.run.untilUs;
  director.reviveAll();
  director.play(lossAfter(position, history, node, index) ?? []);
  return { run: director.run, fromUs };
}

/** Acts on a simulated cluster as a person would, with elections by hand, writes that are sent once, and cuts at the right moments. */
class HistoryDirector {
  readonly #seed: number;
  readonly #config: RunConfig;
  readonly #simulator: Simulator;
  readonly #actions: TimedAction[] = [];
  #view: View;
  #logs: readonly Log[];
  #writes = 0;

  constructor(nodes: number, seed: number) {
    this.#seed = seed;
    // With one entry in flight, a cut can stop the copying after any entry.
    this.#config = {
      ...newClusterConfig,
      nodes,
      manualElections: true,
      noOp: false,
      maxEntriesPerAppend: 1,
      pipelining: false,
    };
    this.#simulator = new Simulator({ seed, config: this.#config });
    this.#view = initialView(this.#config);
    this.#logs = emptyLogs(nodes);
    this.#wait(PAUSE_US / 4);
  }

  get run(): Run {
    const untilUs = this.#simulator.nowUs;
    return {
      format: 'whitewater-run',
      version: RUN_VERSION,
      seed: this.#seed,
      config: this.#config,
      actions: [...this.#actions],
      untilUs,
    };
  }

  reach({ nodes }: Position, history: History): void {
    this.play(history);
    for (const [node, { isDown }] of nodes.entries()) if (isDown) this.#act({ type: 'kill', node: idOf(node) });
    this.#wait(PAUSE_US / 4);
  }

  reviveAll(): void {
    this.#wait(PAUSE_US / 4);
    for (const [node, { status }] of Object.entries(this.#view.world.machines)) {
      if (status === 'down') this.#act({ type: 'revive', node });
    }
  }

  play(history: History): void {
    for (const step of history) this.#playStep(step);
    this.#until(() => this.#view.traffic.pending === 0);
  }

  #playStep(step: Step): void {
    const { term, appends } = step;
    const leader = idOf(step.leader);
    const [before, after] = [this.#logs, applyStep(this.#logs, step)];
    const own = after[step.leader] ?? [];
    this.#logs = after;
    const has = (node: number, length: number): boolean => termAt(this.#node(node), length) === (own[length - 1] ?? 0);
    if (this.#node(step.leader).role === 'leader') this.#act({ type: 'restart', node: leader });
    while (this.#node(step.leader).term < term) this.#act({ type: 'time-out-now', node: leader });
    this.#until(() => this.#node(step.leader).role === 'leader');

    // A node stays connected while it lacks entries that it should get, or if it should get all.
    const wanted = after.map((log, node) =>
      log !== before[node] || log.join() === own.join() ? log.length : undefined,
    );
    let connected = [...after.keys()];
    const cutOffComplete = (): void => {
      const staying = connected.filter((node) => {
        const length = wanted[node];
        return length !== undefined && (length === own.length || !has(node, length));
      });
      if (staying.length < connected.length) this.#act({ type: 'split', groups: this.#sidesOf(staying) });
      connected = staying;
    };
    const copyUpTo = (length: number): void =>
      this.#until(() => {
        cutOffComplete();
        return connected.every((node) => has(node, length));
      });
    for (let length = own.length - appends; length <= own.length; length += 1) {
      if (length > own.length - appends) this.#write(leader);
      copyUpTo(length);
    }
    this.#wait(PAUSE_US);
    this.#until(() =>
      nodesOf(this.#view).every((node) => node.durableIndex === lastIndexOf(node) && node.diskWrite === undefined),
    );
    if (connected.length === after.length) return;
    // The leader would copy its log as soon as the links return.
    this.#act({ type: 'restart', node: leader });
    this.#act({ type: 'heal', links: undefined });
    this.#wait(PAUSE_US / 2);
  }

  #sidesOf(staying: readonly number[]): readonly (readonly string[])[] {
    return [staying.map(idOf), [...this.#logs.keys()].filter((node) => !staying.includes(node)).map(idOf)];
  }

  #write(node: string): void {
    this.#writes += 1;
    const operation = { type: 'set', key: 'x', value: String(this.#writes), node, once: true } as const;
    this.#act({ type: 'request', client: 'c1', requestId: `entry${this.#writes}`, operation });
  }

  #node(node: number): NodeView {
    const found = this.#view.nodes[idOf(node)];
    if (found === undefined) throw new RangeError(`The history names a node that does not exist: ${idOf(node)}.`);
    return found;
  }

  #act(action: Action): void {
    this.#actions.push({ atUs: this.#simulator.nowUs, action });
    this.#simulator.act(action);
    this.#update();
  }

  #wait(us: number): void {
    this.#simulator.advance(this.#simulator.nowUs + us);
    this.#update();
  }

  /** Plays one moment after the other, so that the next action comes before any later event. */
  #until(isReached: () => boolean): void {
    const limitUs = this.#simulator.nowUs + MAX_WAIT_US;
    while (!isReached()) {
      const dueUs = this.#simulator.nextDueUs();
      if (dueUs > limitUs) throw new Error('The nodes did not follow the history.');
      this.#simulator.advance(Math.max(dueUs, this.#simulator.nowUs) + 1);
      this.#update();
    }
  }

  #update(): void {
    this.#view = fold(this.#view, this.#simulator.takeEvents());
  }
}

function idOf(node: number): string {
  return `n${node + 1}`;
}
