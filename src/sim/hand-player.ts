import { completeAction, planDeliverAll } from '../timeline/input/moves.ts';
import type { Action } from '../timeline/run/action.ts';
import type { RunConfig } from '../timeline/run/run.ts';
import { momentsOfMove, waitOfMove } from '../timeline/run/waiting.ts';
import type { View } from '../timeline/view/view.ts';
import type { Simulator } from './simulator.ts';

/** Makes moves in a simulator as the page makes them, so that both give the same run. */
export class HandPlayer {
  readonly #simulator: Simulator;
  readonly #config: RunConfig;
  readonly #readView: () => View;

  /** `readView` returns the view after all events of the simulator so far. */
  constructor(simulator: Simulator, config: RunConfig, readView: () => View) {
    this.#simulator = simulator;
    this.#config = config;
    this.#readView = readView;
  }

  /** Does the actions at one moment. By hand, their whole reaction follows. */
  move(...actions: readonly Action[]): void {
    const simulator = this.#simulator;
    let waitUs = 0;
    for (const action of actions) {
      simulator.act(completeAction(action, this.#readView(), simulator.nowUs));
      waitUs = Math.max(waitUs, waitOfMove(action, simulator.world, this.#config));
    }
    if (simulator.world.byHand !== true) return;
    for (const untilUs of momentsOfMove(simulator, waitUs)) simulator.advance(untilUs);
  }

  deliverAll(): void {
    for (const action of planDeliverAll(() => ({ view: this.#readView(), nowUs: this.#simulator.nowUs })))
      this.move(action);
  }
}
