import { useMemo } from 'react';
import { answerRegions } from '../../../lab/answers/regions-answer.ts';
import { experiments } from '../../../lab/experiments.ts';
import type { LabSettings } from '../../../lab/lab-case.ts';
import { regionsConfig } from '../../../lab/regions-config.ts';
import { MeasuredLatency } from '../../views/regions/measured-latency.tsx';
import { useMedia } from '../../widgets/use-media.ts';
import { Translatable } from '../../widgets/translatable.tsx';

/** The tables of the experiment "regions". */
export function RegionResults({ settings }: { readonly settings: LabSettings }) {
  const config = useMemo(() => settings.regions && regionsConfig(settings.regions, settings), [settings]);
  const isWide = useMedia('(--above-narrow)');
  return (
    <section className="lab-results" aria-label="Results">
      <Translatable as="h3">{experiments.regions.question}</Translatable>
      {config !== undefined && <MeasuredLatency config={config} isWide={isWide} answer={answerRegions} />}
    </section>
  );
}
