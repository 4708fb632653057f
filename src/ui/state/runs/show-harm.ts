import { shown } from '../../../core/base/text.ts';
import { withRules } from '../../../core/check/harm/with-rules.ts';
import { ClusterError } from '../../../play/control/cluster-error.ts';
import { loadChunk } from '../../../play/control/load-chunk.ts';
import { sabotageNames } from '../../../core/raft/rules.ts';
import type { PlaygroundContextValue } from '../hooks.ts';
import { inspectionOf } from '../inspection.ts';
import { openPlace } from '../places.ts';
import { startBeside } from './beside.ts';

/** At this speed a person can read each step of a script. */
const MIN_SPEED = 0.05;
/** A longer run plays faster, so that it takes about this many real microseconds. */
const WATCH_US = 30_000_000;

/**
 * Shows the run in which a broken rule does harm beside the page's own cluster, and plays it from its start. With `hasRule` the same
 * actions are played with the rule in place. Rejects if there is no such rule, or no harm is known.
 */
export async function showHarm(
  page: Pick<PlaygroundContextValue, 'store' | 'actions'>,
  rule: string,
  hasRule = false,
): Promise<void> {
  const { store, actions } = page;
  const name = sabotageNames.find((known) => known === rule);
  if (name === undefined) {
    throw new ClusterError(`There is no broken rule ${shown(rule)}. “Break a rule” in Checks lists them.`);
  }
  const { compareHarm } = await loadChunk(import('../../../learn/harm/compare-harm.ts'));
  const comparison = await compareHarm(name);
  if (comparison === undefined) {
    throw new ClusterError(`No harm is known for ${name}: the fuzzer found none in a minute.`);
  }
  const run = hasRule ? withRules(comparison.run) : comparison.run;
  const harm = { ...comparison, hasRule };
  openPlace('play');
  await actions.whenShown(() =>
    actions.outOfSight(async () => {
      // Set first, so that the card and its focus stay while the switch changes the run.
      store.setState({ harm });
      try {
        const control = await startBeside(page, run, hasRule ? 'With the rule' : 'The harm');
        await control.advanceTo(run.untilUs / 1_000);
      } catch (error) {
        if (store.getState().harm === harm) store.setState({ harm: undefined });
        throw error;
      }
    }),
  );
  // A person has asked for another rule meanwhile.
  if (store.getState().harm !== harm) return;
  endHarmWithRun(store);
  const speed = Math.max(MIN_SPEED, Math.round((20 * run.untilUs) / WATCH_US) / 20);
  // A page that still opens shows its stage anyway, and this request would replace one that waits, such as for an export.
  if (store.getState().missingRun === undefined) actions.show('stage');
  actions.playback.watch({ fromUs: 0, untilUs: run.untilUs, speed });
}

/** Gives the card of the harm a button that leads back. */
export function offerReturn(
  { store }: Pick<PlaygroundContextValue, 'store'>,
  goBack: (() => Promise<void>) | undefined,
): void {
  inspectionOf(store).setState({ goBack });
  const unsubscribe = store.subscribe(({ harm }) => {
    if (harm !== undefined) return;
    unsubscribe();
    inspectionOf(store).setState({ goBack: undefined });
  });
}

/** Removes the card when the run shown is replaced, because a branch or another run has another outcome. */
export function endHarmWithRun(store: PlaygroundContextValue['store']): void {
  const { liveTimeline, harm } = store.getState();
  const unsubscribe = store.subscribe((next) => {
    if (next.liveTimeline === liveTimeline) return;
    unsubscribe();
    if (next.harm === harm) store.setState({ harm: undefined });
  });
}
