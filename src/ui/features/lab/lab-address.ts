import { linkBase } from '../../state/link-base.ts';
import * as v from 'valibot';
import { type ExperimentName, isExperimentName, settingsOf, withRegions } from '../../../lab/experiments.ts';
import type { LabSettings } from '../../../lab/lab-case.ts';
import { regionPresets } from '../../../core/run/region-presets.ts';
import { regionsSchema } from '../../../core/regions/regions-schema.ts';
import { type Regions, roundTripMs } from '../../../core/regions/regions.ts';
import { isSameData } from '../../../core/run/world.ts';
import { listed } from '../../../core/base/text.ts';
import { addressOf } from '../../state/places.ts';

/** The most nodes of a simulated cluster. */
export const MAX_NODES = 11;

export interface LabChoice {
  readonly name: ExperimentName;
  readonly settings: LabSettings;
}

interface LabAddress extends LabChoice {
  /** Names the fields that could not be read. */
  readonly problem?: string | undefined;
}

/** Reads an experiment from the address of the page, such as `?lab=timeouts&nodes=5&latency=0.5&sync=0.2&timeout=100-200`. */
export function experimentIn(search: string): LabAddress | undefined {
  const fields = new URLSearchParams(search);
  const name = fields.get('lab') ?? '';
  if (!isExperimentName(name)) return undefined;
  const unread: string[] = [];
  const numberIn = (field: string, least: number, most: number, otherwise: number): number => {
    const value = Number(fields.get(field) ?? Number.NaN);
    if (value >= least && value <= most) return value;
    if (fields.has(field)) unread.push(field);
    return otherwise;
  };
  const defaults = settingsOf(name);
  const nodes = Math.round(numberIn('nodes', 1, MAX_NODES, defaults.nodes));
  const latencyMs = numberIn('latency', 0, 1_000, defaults.latencyMs);
  const syncMs = numberIn('sync', 0, 1_000, defaults.syncMs);
  const [min = 0, max = 0] = (fields.get('timeout') ?? '').split('-').map((part) => (part === '' ? NaN : Number(part)));
  const isRange = max >= Math.max(1, min) && min >= 0 && max <= 60_000;
  const ownHeartbeatMs = numberIn('heartbeat', 1, 60_000, 0) || undefined;
  const ownLeaseMs = numberIn('lease', 1, 60_000, 0) || undefined;
  const regions = parseRegions(fields.get('regions'));
  if (fields.has('timeout') && !isRange) unread.push('timeout');
  if (fields.has('regions') && regions === undefined) unread.push('regions');
  const own = { ownHeartbeatMs, ownLeaseMs, ...(isRange && { ownTimeoutMs: timeoutRange(min, max) }) };
  return {
    name,
    settings: withRegions({ nodes, latencyMs, syncMs, ...own }, regions ?? defaults.regions),
    ...(unread.length > 0 && {
      problem: `The address has no valid value for ${listed(unread)}, so the lab uses its default.`,
    }),
  };
}

/** Reads the id of a preset, or regions as JSON. */
function parseRegions(text: string | null): Regions | undefined {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), regionsSchema), text);
  if (!parsed.success) return regionPresets.find(({ id }) => id === text)?.regions;
  const names = Object.values(parsed.output.nodes);
  if (names.length === 0 || names.length > MAX_NODES) return undefined;
  // A cluster whose members have changed can have other names.
  return { ...parsed.output, nodes: Object.fromEntries(names.map((region, at) => [`n${at + 1}`, region])) };
}

function spellRegions(regions: Regions): string {
  const preset = regionPresets.find((one) => isSameData(one.regions, regions));
  // Addresses are compared, so the order of the fields is fixed.
  const { nodes, clients } = regions;
  if (regions.table === undefined) return preset?.id ?? JSON.stringify({ nodes, clients });
  // Servers refuse long addresses, so only the regions in use stay in the table.
  const used = [...new Set([...Object.values(nodes), clients])];
  const roundTripsMs = used.map((one) => used.map((other) => roundTripMs(regions, one, other)));
  return JSON.stringify({ nodes, clients, table: { regions: used, roundTripsMs } });
}

/** No timer is shorter than a millisecond. */
export function timeoutRange(min: number, max: number): NonNullable<LabSettings['ownTimeoutMs']> {
  return { min: Math.max(1, min), max: Math.max(1, max) };
}

/** Returns the address of the lab with that experiment. */
export function labAddress(experiment: LabAddress): string {
  return addressOf('lab', fieldsOf(experiment));
}

/** The address for other people. It has no other field of this page's address, such as that of an attached cluster. */
export function labLink(experiment: LabAddress): string {
  return `${linkBase()}?${new URLSearchParams(fieldsOf(experiment)).toString()}#/lab`;
}

function fieldsOf({ name, settings }: LabAddress): Readonly<Record<string, string>> {
  const { nodes, latencyMs, syncMs, ownTimeoutMs, ownHeartbeatMs, ownLeaseMs, regions } = settings;
  return {
    lab: name,
    nodes: String(nodes),
    latency: String(latencyMs),
    sync: String(syncMs),
    ...(ownTimeoutMs !== undefined && { timeout: `${ownTimeoutMs.min}-${ownTimeoutMs.max}` }),
    ...(ownHeartbeatMs !== undefined && { heartbeat: String(ownHeartbeatMs) }),
    ...(ownLeaseMs !== undefined && { lease: String(ownLeaseMs) }),
    ...(regions !== undefined && { regions: spellRegions(regions) }),
  };
}
