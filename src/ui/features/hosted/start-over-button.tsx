import { useStore } from 'zustand';
import type { ClusterSwitcher } from '../../../cluster/cluster-control.ts';
import { servedAddress, takeTokenFromAddress } from '../../../cluster/remote/served-page.ts';
import { useActions } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { hostedScreen } from './hosted-state.ts';

/** The new cluster needs a second or two until it answers. */
const ATTACH_ATTEMPTS = 30;
const ATTACH_INTERVAL_MS = 500;

async function startOver(clusters: ClusterSwitcher): Promise<void> {
  const { hash } = new URL(await clusters.hosted().startOver());
  // This causes no `hashchange`, whose listener would try to attach only once.
  history.replaceState(history.state, '', hash);
  takeTokenFromAddress();
  for (let attempt = 1; ; attempt += 1) {
    await new Promise((resolve) => {
      setTimeout(resolve, ATTACH_INTERVAL_MS);
    });
    try {
      await clusters.attach(servedAddress());
      return;
    } catch (error) {
      if (attempt === ATTACH_ATTEMPTS) throw error;
    }
  }
}

/** Only for the host. */
export function StartOverButton() {
  const { attempt, clusters } = useActions();
  const { isStartingOver } = useStore(hostedScreen);
  const start = (): void => {
    hostedScreen.setState({ isStartingOver: true });
    attempt(() => startOver(clusters).finally(() => hostedScreen.setState({ isStartingOver: false })));
  };
  return (
    <Button
      disabled={isStartingOver}
      title="Start a new cluster with a new invitation. The folders of this one are kept."
      onClick={start}
    >
      {isStartingOver ? 'Starting…' : 'Start over'}
    </Button>
  );
}
