import * as v from 'valibot';
import { timelineConfigSchema } from '../../../../core/run/run-schema.ts';
import { isSameData } from '../../../../core/run/world.ts';
import type { ClusterIntroduction } from '../nodes/options.ts';

/** Names a cluster with its settings. Compare two of these only with {@link isSameIdentity}. */
export function formatIdentity({ cluster, config }: ClusterIntroduction, clusterId: string | undefined): string {
  return JSON.stringify([cluster, clusterId, { ...config, nodes: undefined }]);
}

/** The order and the defaults of fields do not count, because a configuration that has passed its schema differs in them. */
export function isSameIdentity(one: string, other: string): boolean {
  return one === other || isSameData(readIdentity(one), readIdentity(other));
}

const identitySchema = v.pipe(v.string(), v.parseJson(), v.tuple([v.unknown(), v.unknown(), v.looseObject({})]));

function readIdentity(identity: string): unknown {
  const parsed = v.safeParse(identitySchema, identity);
  if (!parsed.success) return identity;
  const [cluster, clusterId, settings] = parsed.output;
  const config = v.safeParse(timelineConfigSchema, { ...settings, nodes: 0 });
  return [cluster, clusterId, config.success ? config.output : settings];
}
