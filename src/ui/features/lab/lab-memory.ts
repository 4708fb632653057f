import * as v from 'valibot';
import { createStore } from 'zustand/vanilla';
import { experimentNames, settingsOf, withRegions } from '../../../lab/experiments.ts';
import type { LabSettings } from '../../../lab/lab-case.ts';
import { regionsSchema } from '../../../core/regions/regions-schema.ts';
import type { Regions } from '../../../core/regions/regions.ts';
import { isSameData } from '../../../core/run/world.ts';
import { isEmbedded } from '../../state/places.ts';
import { webStorage } from '../../../play/control/browser/stored-names.ts';
import { type EnteredValues, findMeasured, inferEntered } from './entered-values.ts';
import { labAddress, type LabChoice, MAX_NODES } from './lab-address.ts';
import { dropMeasured, type LabDraft, numberFields } from './lab-draft.ts';

/** Browsers keep up to 100 entries of history, and another place lies between two visits. */
export const MAX_VISITS = 50;

/** The form at the end of a visit to the lab. */
interface LabVisit {
  readonly measured: LabChoice;
  readonly draft: LabDraft;
  readonly entered: EnteredValues;
}

/** The state that the lab keeps in a tab, also over a reload. Results are measured again. */
interface LabMemory extends Omit<LabVisit, 'measured'> {
  readonly measured?: LabChoice;
  /** For Back and Forward: the last visit of each address, the latest first. */
  readonly visits: readonly LabVisit[];
  /** The regions that the lab saw last on the map, of the person's own cluster and of a run beside it. */
  readonly seen: { readonly own?: Regions; readonly beside?: Regions };
}

const timeMs = v.pipe(v.number(), v.minValue(0), v.maxValue(60_000));
const nodeCount = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(MAX_NODES));
const settingsSchema = v.object({
  nodes: nodeCount,
  latencyMs: timeMs,
  syncMs: timeMs,
  ownTimeoutMs: v.exactOptional(v.object({ min: timeMs, max: timeMs })),
  ownHeartbeatMs: v.optional(timeMs),
  ownLeaseMs: v.optional(timeMs),
  regions: v.optional(regionsSchema),
});
const choiceSchema = v.object({ name: v.picklist(experimentNames), settings: settingsSchema });
const chosenRegions = v.exactOptional(v.nullable(regionsSchema));
const draftSchema = v.object({
  ...v.entriesFromList(numberFields, v.exactOptional(v.nullable(v.number()))),
  regions: chosenRegions,
});
const enteredSchema = v.object({
  nodes: v.exactOptional(nodeCount),
  latency: v.exactOptional(timeMs),
  sync: v.exactOptional(timeMs),
  regions: chosenRegions,
});
const memorySchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    measured: v.exactOptional(choiceSchema),
    draft: draftSchema,
    // Versions up to 2.1.0 store neither of these two.
    entered: v.exactOptional(enteredSchema),
    visits: v.optional(v.array(v.object({ measured: choiceSchema, draft: draftSchema, entered: enteredSchema })), []),
    seen: v.object(v.entriesFromList(['own', 'beside'], v.exactOptional(regionsSchema))),
  }),
);

export function recallLab(): LabMemory {
  const stored = v.safeParse(memorySchema, isEmbedded() ? undefined : webStorage.lab.read());
  if (!stored.success) return { draft: {}, entered: {}, visits: [], seen: {} };
  const { measured, entered } = stored.output;
  return { ...stored.output, entered: entered ?? (measured === undefined ? {} : inferEntered(measured)) };
}

export const labMemoryStore = createStore<LabMemory>(recallLab);

export function rememberLab(change: Partial<LabMemory>): void {
  labMemoryStore.setState(change);
  if (!isEmbedded()) webStorage.lab.write(JSON.stringify(labMemoryStore.getState()));
}

/** Replaces a draft with the part of it that is not measured. The other values count as entered. */
export function reduceDraft(draft: LabDraft, rest: LabDraft): void {
  rememberLab({ draft: rest, entered: { ...labMemoryStore.getState().entered, ...findMeasured(draft, rest) } });
}

/** Takes a change in the form of the measured settings. */
export function editDraft(change: LabDraft, settings: LabSettings): void {
  const { draft, entered } = labMemoryStore.getState();
  // Regions have overwritten the number of nodes, whose field now returns.
  const nodes = change.regions === null ? entered.nodes : undefined;
  const edited = { ...(nodes !== undefined && { nodes }), ...draft, ...change };
  reduceDraft(edited, dropMeasured(edited, settings));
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

/** An address has only the used part of a table of round trips, so the settings themselves can differ. */
function hasAddressOf({ measured }: LabVisit, choice: LabChoice): boolean {
  return labAddress(measured) === labAddress(choice);
}

/** Records the form as the last visit has left it. */
function recordVisit(): void {
  const { measured, draft, entered, visits } = labMemoryStore.getState();
  if (measured === undefined) return;
  const others = visits.filter((visit) => !hasAddressOf(visit, measured));
  rememberLab({ visits: [{ measured, draft, entered }, ...others].slice(0, MAX_VISITS) });
}

/**
 * Chooses what the lab opens with. The experiment of the address wins. After a reload, Back or Forward, the address is that of an
 * earlier visit, whose form returns. Without an address, the kept experiment follows new regions of the map.
 */
export function chooseExperiment(given: LabChoice | undefined, newRegions: Regions | undefined): LabChoice {
  recordVisit();
  const { measured, draft, entered, visits } = labMemoryStore.getState();
  if (given !== undefined) {
    const earlier = visits.find((visit) => hasAddressOf(visit, given));
    rememberLab(earlier ?? { draft: {}, entered: inferEntered(given) });
    return earlier?.measured ?? given;
  }
  if (newRegions === undefined) return measured ?? { name: 'timeouts', settings: settingsOf('timeouts') };
  const { regions: _replaced, ...numbers } = draft;
  rememberLab({ draft: numbers, entered: { ...entered, regions: newRegions } });
  const name = measured?.name ?? 'regions';
  return { name, settings: withRegions(measured?.settings ?? settingsOf(name), newRegions) };
}
