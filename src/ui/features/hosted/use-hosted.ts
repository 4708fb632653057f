import type { HostedStatus } from '../../../play/control/hosted-cluster.ts';
import { usePlayground } from '../../state/hooks.ts';

export function useHosted(): HostedStatus | undefined {
  return usePlayground(({ clock }) => clock.real?.hosted);
}
