import { useStore } from 'zustand';
import type { ClusterSwitcher } from '../../../play/control/cluster-switcher.ts';
import { enterNewCluster } from '../../../play/control/remote/hosted-page.ts';
import { servedAddress } from '../../../play/control/remote/served-page.ts';
import { useActions } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { hostedScreen } from '../../state/hosted-screen.ts';

async function startOver(clusters: ClusterSwitcher): Promise<void> {
  const fields = new URLSearchParams(new URL(await clusters.hosted().startOver()).hash.slice(1));
  await enterNewCluster({ secret: fields.get('join') ?? '', hostSecret: fields.get('host') ?? '' });
  await clusters.attach(servedAddress());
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
