import type { Regions } from '../core/regions/regions.ts';
import type { RunConfig } from '../core/run/run.ts';
import { type ExperimentName, ownFailover } from './experiments.ts';
import { failoverConfig } from './failover.ts';
import type { LabSettings } from './lab-case.ts';
import { regionsConfig } from './regions-config.ts';

/** The cluster that an experiment has measured in these regions, for the map in Play. */
export function mapConfig(name: ExperimentName, regions: Regions, settings: LabSettings): RunConfig {
  if (name === 'regions') return regionsConfig(regions, settings);
  // The other experiments compare several clusters, which share their regions and disks.
  const shared = regionsConfig(regions, { syncMs: settings.syncMs });
  // The row of the own timing has no clients, so their timeouts do not fit the distances.
  return name === 'timeouts' ? { ...failoverConfig(ownFailover(settings)), client: shared.client } : shared;
}
