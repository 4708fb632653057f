import type { PlaygroundActions, PlaygroundStore } from '../store.ts';

/** Leaves the run of a link or a story, the opened file, the person's program, or the real cluster that is shown in place of the page's own one. */
export async function returnToOwnCluster(store: PlaygroundStore, actions: PlaygroundActions): Promise<void> {
  const { opened, clock } = store.getState();
  if (opened !== undefined) await (await import('./beside.ts')).closeBeside(store, actions);
  else if ((clock.file ?? clock.program) === undefined) await actions.clusters.detach();
  else await actions.clusters.closeFile();
}
