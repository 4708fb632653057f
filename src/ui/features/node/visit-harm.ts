import type { SabotageName } from '../../../core/raft/rules.ts';
import { isEmbedded } from '../../state/places.ts';
import type { PlaygroundContextValue } from '../../state/hooks.ts';
import { inspectionOf } from '../../state/inspection.ts';
import { closeLink, showBeside, showLinked } from '../../state/runs/links.ts';
import { endHarmWithRun, offerReturn, showHarm } from '../../state/runs/show-harm.ts';
import type { Playground } from '../../state/store.ts';
import { recall } from '../../widgets/memory.ts';

type Page = Pick<PlaygroundContextValue, 'store' | 'actions'>;

/** Another run closes a file, and ends a challenge. A frame has only its own run. A demonstration does not link to itself. */
export function canVisitHarm({ clock, challenge, harm }: Playground, rule: SabotageName | undefined): boolean {
  return rule !== harm?.name && (clock.file ?? clock.program ?? clock.real ?? challenge) === undefined && !isEmbedded();
}

/** Shows the harm of a broken rule. Its card leads back to the paused moment that is shown now. */
export async function visitHarm(page: Page, rule: SabotageName): Promise<void> {
  const goBack = await prepareReturn(page);
  await showHarm(page, rule);
  offerReturn(page, goBack);
}

/** The page's own cluster only pauses. A run beside it gives way to that of the harm, and is played again. */
async function prepareReturn(page: Page): Promise<() => Promise<void>> {
  const { store, actions } = page;
  const { control, opened, harm, cursor, view, shownUs, maximized, stageChoice } = store.getState();
  const { node, turn, goBack } = inspectionOf(store).getState();
  const link = recall('link-run', 'sessionStorage') ?? '';
  const run = await control.run();
  const reopen = async (): Promise<void> => {
    if (opened === undefined) return closeLink(store, actions);
    await showBeside(page, run, opened, link === '' ? undefined : link.slice(1));
    return showLinked(page, { run, moment: { atUs: run.untilUs } });
  };
  return async () => {
    inspectionOf(store).setState({ goBack: undefined });
    await actions.whenShown(() => actions.outOfSight(reopen));
    store.setState({ harm, maximized, stageChoice });
    if (harm !== undefined) {
      endHarmWithRun(store);
      offerReturn(page, goBack);
    }
    inspectionOf(store).setState({ node, turn: turn && { ...turn }, revisited: store.getState().liveTimeline.view });
    if (cursor !== undefined || store.getState().view.eventCount !== view.eventCount) {
      if (shownUs > view.atUs) actions.playback.goTo(shownUs);
      else actions.rewind(view.eventCount - 1);
    }
    actions.show('node');
  };
}
