import { transform } from 'lightningcss';
import { oldest } from './oldest.ts';
import { findLacking } from './support.ts';

const targets = Object.fromEntries(
  Object.entries({ ...oldest, ios_saf: oldest.safari }).map(([browser, version]) => {
    const [major = 0, minor = 0] = version.split('.').map(Number);
    return [browser, (major << 16) | (minor << 8)];
  }),
);

/** Lowers a style sheet as the build does. */
export function lowerStyle(filename: string, css: string): string {
  return new TextDecoder().decode(transform({ filename, code: Buffer.from(css), targets }).code);
}

/** MDN lists functions by the type of their result. */
const FUNCTION_GROUPS = ['', 'color.', 'image.', 'gradient.', 'basic-shape.', 'easing-function.'];

const namesIn = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, name = '']) => name);

function featuresOfDeclaration(text: string) {
  const [, name = '', value = ''] = /^([\w-]+)\s*:(.*)$/s.exec(text) ?? [];
  const property = `css.properties.${name}`;
  const isShorthand = name === 'text-decoration' && /\S\s+\S/.test(value);
  return [
    property,
    ...namesIn(value, /([\w-]+)/g).map((keyword) => `${property}.${keyword}`),
    ...namesIn(value, /([\w-]+)\(/g).flatMap((call) => FUNCTION_GROUPS.map((group) => `css.types.${group}${call}`)),
    ...namesIn(value, /([\w-]+)\(from /g).map((call) => `css.types.color.${call}.relative_syntax`),
    ...namesIn(value, /\d([a-z]+)\b/g).map((unit) => `css.types.length.${unit}`),
    ...(isShorthand ? [`${property}.includes_color-and-style`] : []),
  ];
}

/**
 * @param text what stands before a `{`
 * @param outer the same for the rules around it
 */
function featuresOfRule(text: string, outer: readonly string[]) {
  const atRule = namesIn(text, /^@([\w-]+)/g)
    .map((name) => `css.at-rules.${name}`)
    .at(0);
  return [
    ...(outer.some((rule) => !rule.startsWith('@')) ? ['css.selectors.nesting'] : []),
    ...(atRule === undefined
      ? namesIn(text, /:([a-z][\w-]*)/g).map((name) => `css.selectors.${name}`)
      : [atRule, ...namesIn(text, /\(([\w-]+)/g).map((name) => `${atRule}.${name}`)]),
  ];
}

/**
 * The ids of the features in some CSS that a supported browser lacks. The CSS can be a fragment. Rules in `@supports` may use anything.
 */
export function findStyleGaps(css: string): string[] {
  const outer: string[] = [];
  const gaps: string[] = [];
  const bare = css.replaceAll(/\/\*.*?\*\/|"[^"]*"|'[^']*'/gs, '');
  for (const [, untrimmed = '', end] of bare.matchAll(/([^{};]*)([{};]|$)/g)) {
    const text = untrimmed.trim();
    const used = end === '{' ? featuresOfRule(text, outer) : featuresOfDeclaration(text);
    if (!text.startsWith('-webkit-') && !outer.some((rule) => rule.startsWith('@supports'))) {
      const lacked = used.filter((id) => findLacking(id, (prefix) => bare.includes(prefix + text)).length > 0);
      gaps.push(...lacked.filter((id) => !lacked.some((parent) => id.startsWith(`${parent}.`))));
    }
    if (end === '{') outer.push(text);
    if (end === '}') outer.pop();
  }
  return [...new Set(gaps)];
}
