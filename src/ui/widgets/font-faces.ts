import { base64 } from '@scure/base';
import { fetchPageFile } from '../../play/control/browser/kept-files.ts';

/** The page's `@font-face` rules with their files inside, by the address of the file. */
const embedded = new Map<string, string>();

/**
 * Returns CSS that holds the page's typefaces, as far as the markup needs them. An SVG picture can load no other file. A typeface
 * that the server does not deliver is left out, so that the picture uses the next one that it names.
 */
export async function embedFontFaces(markup: string): Promise<string> {
  const codePoints = [...new Set(markup)].map((character) => character.codePointAt(0) ?? 0);
  const faces = listFontFaces().filter((face) => markup.includes(familyOf(face)));
  // Ranges overlap, and the last rule of a family that has a character draws it (CSS Fonts 4, 4.5.1).
  const needed = faces.filter((face, at) => {
    const later = faces.slice(at + 1).filter((other) => familyOf(other) === familyOf(face));
    return codePoints.some((codePoint) => covers(face, codePoint) && !later.some((other) => covers(other, codePoint)));
  });
  const results = await Promise.allSettled(needed.map(embedFontFace));
  return results.map((result) => (result.status === 'fulfilled' ? result.value : '')).join('');
}

function listFontFaces(): readonly CSSFontFaceRule[] {
  return [...document.styleSheets].flatMap((sheet) => {
    try {
      return [...sheet.cssRules].filter((rule) => rule instanceof CSSFontFaceRule);
    } catch {
      // The browser hides the rules of a sheet that failed to load, or that an extension added from elsewhere.
      return [];
    }
  });
}

function familyOf({ style }: CSSFontFaceRule): string {
  return style.getPropertyValue('font-family').replaceAll(/["']/g, '');
}

/** A value of `unicode-range` looks like `U+0-FF, U+131`. */
function covers({ style }: CSSFontFaceRule, codePoint: number): boolean {
  return [...style.getPropertyValue('unicode-range').matchAll(/U\+([\dA-F]+)(?:-([\dA-F]+))?/gi)].some(
    ([, from = '', to = from]) => codePoint >= Number.parseInt(from, 16) && codePoint <= Number.parseInt(to, 16),
  );
}

async function embedFontFace({ style, parentStyleSheet }: CSSFontFaceRule): Promise<string> {
  const [, path = ''] = /url\("?([^")]+)/.exec(style.getPropertyValue('src')) ?? [];
  const { href } = new URL(path, parentStyleSheet?.href ?? location.href);
  const known = embedded.get(href);
  if (known !== undefined) return known;
  const response = await fetchPageFile(href);
  if (!response.ok) throw new Error(`The server does not have ${href}.`);
  const file = base64.encode(new Uint8Array(await response.arrayBuffer()));
  const kept = ['font-family', 'font-weight', 'unicode-range'].map((name) => `${name}:${style.getPropertyValue(name)}`);
  const rule = `@font-face{${kept.join(';')};src:url(data:font/woff2;base64,${file})}`;
  embedded.set(href, rule);
  return rule;
}
