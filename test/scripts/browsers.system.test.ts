import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { OLDEST_IN_WORDS } from '../../scripts/browsers/oldest.ts';
import { findSourceGaps } from '../../scripts/browsers/sources.ts';
import { findStyleGaps, lowerStyle } from '../../scripts/browsers/styles.ts';

it('the check finds newer APIs by their types, and leaves our own names alone', () => {
  const lines = [
    ['URL.canParse("")', 'api.URL.canParse_static'],
    ['const { canParse } = URL', 'api.URL.canParse_static'],
    ['AbortSignal.any([])', 'api.AbortSignal.any_static'],
    ['Promise.withResolvers()', 'javascript.builtins.Promise.withResolvers'],
    ['Object.groupBy([], String)', 'javascript.builtins.Object.groupBy'],
    ['(set?: ReadonlySet<1>) => set?.union(set)', 'javascript.builtins.Set.union'],
    ['new Map().keys().toArray()', 'javascript.builtins.Iterator.toArray'],
    ['new Intl.Segmenter()', 'javascript.builtins.Intl.Segmenter'],
    ['requestIdleCallback(String)', 'api.Window.requestIdleCallback'],
    ['window.requestIdleCallback(String)', 'api.Window.requestIdleCallback'],
    ['document.body.checkVisibility()', 'api.Element.checkVisibility'],
    ['new ClipboardItem({})', 'api.ClipboardItem'],
    ['const reportStyle = `p { ${1}; b { top: 0 } }`', 'css.selectors.nesting'],
    ['EditorView.theme({ p: { fieldSizing: "content" } })', 'css.properties.field-sizing'],
    ['({ canParse() {} }).canParse()'],
    ['Promise.any([AbortSignal.timeout(1), new Response().json(), [].map(String)])'],
  ];
  const folder = mkdtempSync(join(tmpdir(), 'whitewater-browsers-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'page.ts'), lines.map(([code]) => code).join(';\n'));
  const gaps = findSourceGaps([join(folder, 'page.ts')]);
  expect(gaps.map(({ line, id }) => [lines[line - 1]?.[0], id])).toEqual(lines.filter(({ length }) => length === 2));
});

it.each([
  ['p { color: light-dark(red, blue) }', ['css.types.color.light-dark']],
  ['p:popover-open { top: 0 }', ['css.selectors.popover-open']],
  ['@starting-style { p { top: 0 } }', ['css.at-rules.starting-style']],
  ['p { text-decoration: underline red }', ['css.properties.text-decoration.includes_color-and-style']],
  ['p { user-select: all }', ['css.properties.user-select']],
  ['p { -webkit-user-select: all; user-select: all }', []],
  ['@supports (field-sizing: content) { p { field-sizing: content } }', []],
  ['@container (width > 1px) { p:has(b) { height: 1dvh } }', []],
])('in %s the check finds %j', (css, gaps) => {
  expect(findStyleGaps(css)).toEqual(gaps);
});

it('a style sheet may use what the build lowers', () => {
  expect(findStyleGaps(lowerStyle('a.css', 'p { b { user-select: all } }'))).toEqual([]);
});

it('the manual names the versions that are enforced', () => {
  expect(readFileSync('docs/play/browsers.md', 'utf8')).toContain(OLDEST_IN_WORDS);
});
