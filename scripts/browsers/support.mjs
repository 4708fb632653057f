import data from '@mdn/browser-compat-data' with { type: 'json' };
import { oldest } from './oldest.mjs';

/** @typedef {import('@mdn/browser-compat-data').Identifier} Feature */
/** @typedef {import('@mdn/browser-compat-data').BrowserName} BrowserName */

const versions = /** @type {[BrowserName, string][]} */ (
  Object.entries({ ...oldest, safari_ios: oldest.safari, chrome_android: oldest.chrome })
);

/** @type {Map<string, Feature>} MDN's features by their ids, such as `api.URL.canParse_static`. */
export const features = new Map();

/**
 * @param {string} id
 * @param {Feature} feature
 */
function addFeature(id, feature) {
  features.set(id, feature);
  for (const [name, part] of Object.entries(feature)) {
    if (name !== '__compat') addFeature(`${id}.${name}`, /** @type {typeof feature} */ (part));
  }
}
addFeature('api', data.api);
addFeature('css', data.css);
addFeature('javascript', data.javascript);

/**
 * @param {string | false | undefined} release
 * @param {string} version
 */
function isReached(release, version) {
  return typeof release === 'string' && Number(release.replace('≤', '')) <= Number(version);
}

/**
 * The oldest supported browsers that lack a feature. A partial implementation counts as support. An id that MDN does not know gives none.
 *
 * @param {string} id
 * @param {(prefix: string) => boolean} [hasPrefixed] whether the code also uses the feature with that vendor's prefix
 */
export function findLacking(id, hasPrefixed = () => false) {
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
