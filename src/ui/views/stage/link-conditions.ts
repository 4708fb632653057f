import { describeQuality } from '../../../timeline/describe/describe-action.ts';
import type { Action, LinkQuality } from '../../../timeline/run/action.ts';
import { changedQuality, notLate, replacedBy, sameQuality } from '../../../timeline/run/links.ts';
import { defaultRunConfig, type RunConfig } from '../../../timeline/run/run.ts';
import { noDelay, type World } from '../../../timeline/run/world.ts';

/** A property of all links that differs from the configuration of the run. */
export interface LinkCondition {
  readonly name: keyof LinkQuality;
  /** `100 % loss` */
  readonly text: string;
  /** The action that ends it, and changes nothing else. */
  readonly end: Action;
}

export const qualityNames = ['loss', 'latency', 'duplication', 'reordering', 'replay'] as const;

/** The quality that all links have without faults. With regions, the distance replaces the latency. */
export function findNormalQuality(config: RunConfig, hasRegions: boolean): Required<LinkQuality> {
  const { latency } = (config.regions === undefined ? config : defaultRunConfig).network;
  return { reordering: notLate, replay: notLate, ...config.network, latency: hasRegions ? noDelay : latency };
}

export function listLinkConditions(
  { network, regions }: Pick<World, 'network' | 'regions'>,
  config: RunConfig,
): readonly LinkCondition[] {
  const normal = findNormalQuality(config, regions !== undefined);
  return qualityNames.flatMap((name) => {
    const quality = { [name]: normal[name] };
    if (sameQuality(network, changedQuality(network, quality))) return [];
    const text = describeQuality(replacedBy(network, quality));
    const isAdded = name === 'latency' && regions !== undefined;
    return { name, text: isAdded ? `${text} added` : text, end: { type: 'set-links', links: undefined, quality } };
  });
}
