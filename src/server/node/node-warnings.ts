import { quotaWarning } from '../system/memory-limits.ts';
import { electionWarning, timingWarning } from '../../timeline/analysis/diagnosis.ts';
import type { RunConfig } from '../../timeline/run/run.ts';

export function settingsWarnings(config: RunConfig, quotaBytes: number): readonly string[] {
  const warnings = [
    electionWarning(config),
    timingWarning(config, config.network.latency, config.disk),
    quotaWarning(config, quotaBytes),
  ];
  if ((config.leases?.durationMs ?? 0) >= config.client.deadlineMs) {
    warnings.push('Writes fail after each failover, because leases.durationMs is not below client.deadlineMs.');
  }
  return warnings.filter((warning) => warning !== undefined);
}
