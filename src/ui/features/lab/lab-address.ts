import {
  type ExperimentName,
  isExperimentName,
  type LabSettings,
  settingsOf,
} from '../../../cluster/workers/simulation-workers.ts';
import { addressOf } from '../../shell/places.ts';

/** The most nodes of a simulated cluster. */
export const MAX_NODES = 11;

interface LabAddress {
  readonly name: ExperimentName;
  readonly settings: LabSettings;
}

/** Reads an experiment from the address of the page, such as `?lab=timeouts&nodes=5&latency=0.5&sync=0.2&timeout=100-200`. */
export function experimentIn(search: string): LabAddress | undefined {
  const fields = new URLSearchParams(search);
  const name = fields.get('lab') ?? '';
  if (!isExperimentName(name)) return undefined;
  const numberIn = (field: string, least: number, most: number, otherwise: number): number => {
    const value = Number(fields.get(field) ?? Number.NaN);
    return value >= least && value <= most ? value : otherwise;
  };
  const defaults = settingsOf(name);
  const nodes = Math.round(numberIn('nodes', 1, MAX_NODES, defaults.nodes));
  const latencyMs = numberIn('latency', 0, 1_000, defaults.latencyMs);
  const syncMs = numberIn('sync', 0, 1_000, defaults.syncMs);
  const [min = 0, max = 0] = (fields.get('timeout') ?? '').split('-').map(Number);
  const isRange = max >= Math.max(1, min) && min >= 0 && max <= 60_000;
  const ownHeartbeatMs = numberIn('heartbeat', 1, 60_000, 0) || undefined;
  return {
    name,
    settings: { nodes, latencyMs, syncMs, ownHeartbeatMs, ...(isRange && { ownTimeoutMs: timeoutRange(min, max) }) },
  };
}

/** No timer is shorter than a millisecond. */
export function timeoutRange(one: number, other: number): NonNullable<LabSettings['ownTimeoutMs']> {
  return { min: Math.max(1, Math.min(one, other)), max: Math.max(1, one, other) };
}

/** Returns the address of the lab with that experiment. */
export function labAddress({ name, settings }: LabAddress): string {
  const { nodes, latencyMs, syncMs, ownTimeoutMs, ownHeartbeatMs } = settings;
  return addressOf('lab', {
    lab: name,
    nodes: String(nodes),
    latency: String(latencyMs),
    sync: String(syncMs),
    ...(ownTimeoutMs !== undefined && { timeout: `${ownTimeoutMs.min}-${ownTimeoutMs.max}` }),
    ...(ownHeartbeatMs !== undefined && { heartbeat: String(ownHeartbeatMs) }),
  });
}
