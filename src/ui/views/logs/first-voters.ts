import { type ClockStatus, isSimulated } from '../../../cluster/cluster-control.ts';
import type { RunConfig } from '../../../timeline/run/run.ts';

/** A simulated run says with which nodes its cluster started, and a hosted cluster starts with those of n1's machine. */
export function countFirstVoters({
  clock,
  config,
}: {
  readonly clock: ClockStatus;
  readonly config: RunConfig;
}): number | undefined {
  if (isSimulated(clock)) return config.nodes;
  const devices = clock.real?.hosted?.devices ?? {};
  const host = devices['n1'];
  if (host?.kind !== 'machine') return undefined;
  return Object.values(devices).filter((one) => one.kind === 'machine' && one.machineId === host.machineId).length;
}
