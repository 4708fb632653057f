import data from '@mdn/browser-compat-data' with { type: 'json' };
import type { BrowserName, Identifier as Feature } from '@mdn/browser-compat-data';
import { oldest } from './oldest.ts';

const versions = Object.entries({ ...oldest, safari_ios: oldest.safari, chrome_android: oldest.chrome }) as [
  BrowserName,
  string,
][];

/** MDN's features by their ids, such as `api.URL.canParse_static`. */
export const features: Map<string, Feature> = new Map();

function addFeature(id: string, feature: Feature) {
  features.set(id, feature);
  for (const [name, part] of Object.entries(feature)) {
    if (name !== '__compat') addFeature(`${id}.${name}`, part as Feature);
  }
}
addFeature('api', data.api);
addFeature('css', data.css);
addFeature('javascript', data.javascript);

function isReached(release: string | false | undefined, version: string) {
  return typeof release === 'string' && Number(release.replace('≤', '')) <= Number(version);
}

/**
 * The oldest supported browsers that lack a feature. A partial implementation counts as support. An id that MDN does not know gives none.
 *
 * @param hasPrefixed whether the code also uses the feature with that vendor's prefix
 */
export function findLacking(id: string, hasPrefixed: (prefix: string) => boolean = () => false): string[] {
  const support = features.get(id)?.__compat?.support;
  if (support === undefined) return [];
  return versions
    .filter(
      ([browser, version]) =>
        ![support[browser] ?? []]
          .flat()
          .filter(({ flags, alternative_name: alias, prefix }) => !flags && !alias && (!prefix || hasPrefixed(prefix)))
          .some((range) => isReached(range.version_added, version) && !isReached(range.version_removed, version)),
    )
    .map(([browser, version]) => `${data.browsers[browser].name} ${version}`);
}
