import * as v from 'valibot';
import { createStore } from 'zustand/vanilla';
import { experimentNames, settingsOf, withRegions } from '../../../lab/experiments.ts';
import { regionsSchema } from '../../../core/regions/regions-schema.ts';
import type { Regions } from '../../../core/regions/regions.ts';
import { isSameData } from '../../../core/run/world.ts';
import { isEmbedded } from '../../state/places.ts';
import { webStorage } from '../../../play/control/browser/stored-names.ts';
import { labAddress, type LabChoice, MAX_NODES } from './lab-address.ts';
import { type LabDraft, numberFields } from './lab-draft.ts';

/** What the lab keeps in a tab, also over a reload. Results are measured again. */
interface LabMemory {
  readonly measured?: LabChoice;
  readonly draft: LabDraft;
  /** The regions that the lab saw last on the map, of the person's own cluster and of a run beside it. */
  readonly seen: { readonly own?: Regions; readonly beside?: Regions };
}

const timeMs = v.pipe(v.number(), v.minValue(0), v.maxValue(60_000));
const settingsSchema = v.object({
  nodes: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(MAX_NODES)),
  latencyMs: timeMs,
  syncMs: timeMs,
  ownTimeoutMs: v.exactOptional(v.object({ min: timeMs, max: timeMs })),
  ownHeartbeatMs: v.optional(timeMs),
  ownLeaseMs: v.optional(timeMs),
  regions: v.optional(regionsSchema),
});
const memorySchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    measured: v.exactOptional(v.object({ name: v.picklist(experimentNames), settings: settingsSchema })),
    draft: v.object({
      ...v.entriesFromList(numberFields, v.exactOptional(v.nullable(v.number()))),
      regions: v.exactOptional(v.nullable(regionsSchema)),
    }),
    seen: v.object(v.entriesFromList(['own', 'beside'], v.exactOptional(regionsSchema))),
  }),
);

export function recallLab(): LabMemory {
  const stored = v.safeParse(memorySchema, isEmbedded() ? undefined : webStorage.lab.read());
  return stored.success ? stored.output : { draft: {}, seen: {} };
}

export const labMemoryStore = createStore<LabMemory>(recallLab);

export function rememberLab(change: Partial<LabMemory>): void {
  labMemoryStore.setState(change);
  if (!isEmbedded()) webStorage.lab.write(JSON.stringify(labMemoryStore.getState()));
}

/**
 * Remembers the regions of the map, and returns them if they have changed since the last call. So the latest choice counts, whether a
 * person made it on the map or in the lab. A map without regions changes nothing, because the map is also empty just after a reload.
 */
export function takeMapRegions(cluster: keyof LabMemory['seen'], regions: Regions | undefined): Regions | undefined {
  const { seen } = labMemoryStore.getState();
  if (regions === undefined || isSameData(regions, seen[cluster])) return undefined;
  rememberLab({ seen: { ...seen, [cluster]: regions } });
  return regions;
}

/**
 * Chooses what the lab opens with. The experiment of the address wins. But after a reload or Back, the address only repeats the kept
 * experiment, so the draft stays. Without an address, the kept experiment follows new regions of the map.
 */
export function chooseExperiment(given: LabChoice | undefined, newRegions: Regions | undefined): LabChoice {
  const { measured, draft } = labMemoryStore.getState();
  if (given !== undefined) {
    // An address has only the used part of a table of round trips.
    if (measured !== undefined && labAddress(given) === labAddress(measured)) return measured;
    rememberLab({ draft: {} });
    return given;
  }
  if (newRegions === undefined) return measured ?? { name: 'timeouts', settings: settingsOf('timeouts') };
  const { regions: _replaced, ...numbers } = draft;
  rememberLab({ draft: numbers });
  const name = measured?.name ?? 'regions';
  return { name, settings: withRegions(measured?.settings ?? settingsOf(name), newRegions) };
}
