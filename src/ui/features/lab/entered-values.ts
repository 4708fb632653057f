import { type ExperimentName, settingsOf, withRegions } from '../../../lab/experiments.ts';
import type { LabSettings } from '../../../lab/lab-case.ts';
import type { Regions } from '../../../core/regions/regions.ts';
import { isSameData } from '../../../core/run/world.ts';
import type { LabChoice } from './lab-address.ts';
import type { LabDraft } from './lab-draft.ts';

/**
 * The measured values that a person has chosen, for the fields whose defaults depend on the experiment.
 *
 * The settings alone cannot tell a choice from a default. A sync of 3 ms is a choice in Election timeout and the default of Regions,
 * and regions overwrite the number of nodes. So a value is recorded here when it leaves the draft, and applies to each experiment.
 */
export interface EnteredValues {
  readonly nodes?: number;
  readonly latency?: number;
  readonly sync?: number;
  /** `null` if the person has chosen no regions. */
  readonly regions?: Regions | null;
}

/** Returns the values of a draft that are missing in the next one, because they are measured now. */
export function findMeasured(draft: LabDraft, next: LabDraft): EnteredValues {
  const { nodes, latency, sync, regions } = draft;
  return {
    ...(typeof nodes === 'number' && !('nodes' in next) && { nodes }),
    ...(typeof latency === 'number' && !('latency' in next) && { latency }),
    ...(typeof sync === 'number' && !('sync' in next) && { sync }),
    ...(regions !== undefined && !('regions' in next) && { regions }),
  };
}

/** A link lists all settings, so only those that differ from the defaults count as chosen. */
export function inferEntered({ name, settings }: LabChoice): EnteredValues {
  const { nodes, latencyMs, syncMs, regions } = settings;
  const defaults = settingsOf(name);
  return {
    ...(regions === undefined && nodes !== defaults.nodes && { nodes }),
    ...(latencyMs !== defaults.latencyMs && { latency: latencyMs }),
    ...(syncMs !== defaults.syncMs && { sync: syncMs }),
    ...(regions !== undefined && !isSameData(regions, defaults.regions) && { regions }),
  };
}

/** Returns the settings of another experiment: the entered values over its defaults, and the own times of the last one. */
export function settingsFor(
  name: ExperimentName,
  last: LabSettings,
  entered: EnteredValues,
  onMap: Regions | undefined,
): LabSettings {
  const defaults = settingsOf(name);
  const { nodes = defaults.nodes, latency = defaults.latencyMs, sync = defaults.syncMs, regions } = entered;
  return withRegions(
    { ...last, nodes, latencyMs: latency, syncMs: sync },
    regions ?? (name === 'regions' ? (onMap ?? defaults.regions) : undefined),
  );
}
