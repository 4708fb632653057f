import { type ExperimentName, experiments, withRegions } from '../../../lab/experiments.ts';
import type { Experiment } from '../../../lab/experiment.ts';
import type { LabSettings } from '../../../lab/lab-case.ts';
import type { Regions } from '../../../core/regions/regions.ts';
import { isSameData } from '../../../core/run/world.ts';
import { type LabChoice, timeoutRange } from './lab-address.ts';

export const numberFields = ['nodes', 'latency', 'sync', 'min', 'max', 'heartbeat', 'lease'] as const;
export type NumberFieldName = (typeof numberFields)[number];

/** The values of the form. `null` is an empty field, because JSON has no `undefined`. */
type FormValues = Readonly<Record<NumberFieldName, number | null>> & { readonly regions: Regions | null };

/** The values that a person has entered and not measured. They need not be valid. */
export type LabDraft = Partial<FormValues>;

function valuesOf(settings: LabSettings): FormValues {
  return {
    nodes: settings.nodes,
    latency: settings.latencyMs,
    sync: settings.syncMs,
    min: settings.ownTimeoutMs?.min ?? null,
    max: settings.ownTimeoutMs?.max ?? null,
    heartbeat: settings.ownHeartbeatMs ?? null,
    lease: settings.ownLeaseMs ?? null,
    regions: settings.regions ?? null,
  };
}

export function listFields(name: ExperimentName, regions: Regions | null): readonly NumberFieldName[] {
  const { hasOwnSizes }: Experiment = experiments[name];
  return numberFields.filter((field) => {
    if (field === 'nodes') return regions === null && hasOwnSizes !== true;
    if (field === 'latency') return regions === null;
    return field === 'sync' || name === 'timeouts' || name === 'regions';
  });
}

function filterDraft(draft: LabDraft, keeps: (field: keyof LabDraft) => boolean): LabDraft {
  const fields = [...numberFields, 'regions' as const].filter((field) => field in draft && keeps(field));
  return Object.fromEntries(fields.map((field) => [field, draft[field]]));
}

/** The measured values, under those of the draft that the form of this experiment shows. */
export function fillForm({ name, settings }: LabChoice, draft: LabDraft): FormValues {
  const measured = valuesOf(settings);
  const chosen = draft.regions === undefined ? measured.regions : draft.regions;
  const regions = name === 'regions' ? (chosen ?? measured.regions) : chosen;
  const shown: readonly string[] = listFields(name, regions);
  return { ...measured, ...filterDraft(draft, (field) => shown.includes(field)), regions };
}

export function isEdited(measured: LabChoice, draft: LabDraft): boolean {
  return !isSameData(fillForm(measured, draft), valuesOf(measured.settings));
}

/** Leaves out the values that are measured. A value that only the form of another experiment shows stays. */
export function dropMeasured(draft: LabDraft, settings: LabSettings): LabDraft {
  const measured = valuesOf(settings);
  return filterDraft(draft, (field) => !isSameData(draft[field], measured[field]));
}

/** The settings in the form, and the part of the draft that this form does not show. The browser checks each single field. */
export function readForm(
  measured: LabChoice,
  draft: LabDraft,
): { readonly settings: LabSettings; readonly rest: LabDraft } | { readonly error: string } {
  const { nodes, latency, sync, min, max, heartbeat, lease, regions } = fillForm(measured, draft);
  if ((min === null) !== (max === null)) return { error: 'An own timeout needs both its least and its most time.' };
  const hasRange = min !== null && max !== null;
  if (hasRange && min > max) {
    return { error: `The least time of the own timeout, ${min} ms, is longer than its most time, ${max} ms.` };
  }
  const typed = {
    nodes: nodes ?? measured.settings.nodes,
    latencyMs: latency ?? measured.settings.latencyMs,
    syncMs: sync ?? measured.settings.syncMs,
    ownHeartbeatMs: heartbeat ?? undefined,
    ...(hasRange && { ownTimeoutMs: timeoutRange(min, max) }),
    ownLeaseMs: lease ?? undefined,
  };
  const shown = listFields(measured.name, regions);
  return {
    settings: withRegions(typed, regions ?? undefined),
    rest: filterDraft(draft, (field) => field !== 'regions' && !shown.includes(field)),
  };
}
