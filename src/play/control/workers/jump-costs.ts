import { loadRate } from '../../../core/timeline/run/load.ts';
import type { Engine } from '../run/engine.ts';
import type { RunSession } from '../run/run-session.ts';

/**
 * Real milliseconds, measured with five nodes on two cores. Mostly their ratios matter. More nodes share the cores, so
 * they take longer. The simulators slow down with the square of the number of nodes, because each node has one that
 * simulates all nodes.
 */
const MEASURED_NODES = 5;
const NODES_MS_PER_SECOND = 15;
const NODES_MS_PER_ACTION = 1.5;
const SIMULATORS_MS_PER_SECOND = 1.2;
const SIMULATORS_MS_PER_ACTION = 0.5;
const NEW_WORKERS_MS = 1_000;

/** True if simulators reach `untilUs` sooner than the nodes, although they replay the run from its beginning. */
export function shouldFastForward(
  {
    engine,
    actionLog,
    replay,
  }: Pick<RunSession, 'actionLog' | 'replay'> & { readonly engine: Pick<Engine, 'nowUs' | 'world'> },
  untilUs: number,
): boolean {
  const size = engine.world.nodes.length / MEASURED_NODES;
  const nextActions = replay?.actionsLeft ?? 0;
  // Each request of a steady load costs as much as an action. The present load is assumed for the whole run.
  const rate = engine.world.load === undefined ? 0 : loadRate(engine.world.load);
  const nodesMs =
    ((untilUs - engine.nowUs) / 1e6) * (NODES_MS_PER_SECOND + rate * NODES_MS_PER_ACTION) +
    nextActions * NODES_MS_PER_ACTION;
  const simulatorsMs =
    (untilUs / 1e6) * (SIMULATORS_MS_PER_SECOND + rate * SIMULATORS_MS_PER_ACTION) +
    (actionLog.length + nextActions) * SIMULATORS_MS_PER_ACTION;
  return nodesMs * size > NEW_WORKERS_MS * size + simulatorsMs * size ** 2;
}
