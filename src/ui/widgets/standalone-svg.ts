import { familyOf, hexOf } from './svg-values.ts';
import { readUnforced } from './theme.ts';

/** The inherited CSS properties that SVG also has as attributes, with their initial values. */
const inherited = {
  fill: '#000000',
  'fill-opacity': '1',
  stroke: 'none',
  'stroke-width': '1',
  'stroke-dasharray': 'none',
  'stroke-linecap': 'butt',
  'stroke-linejoin': 'miter',
  'paint-order': 'normal',
  'font-family': '',
  'font-size': '',
  'font-weight': '400',
  'letter-spacing': 'normal',
  'text-anchor': 'start',
} as const;
const own = { opacity: '1', 'text-decoration-line': 'none' } as const;

/** Attributes of the page that mean nothing in a file. */
const PAGE_ATTRIBUTE = /^(?:class|style|role|tabindex|aria-.*|data-.*)$/;

/**
 * Returns the content of an SVG element that is on the page as a group, with its present look written into attributes, so that it
 * needs no style sheet.
 */
export function standaloneMarkup(svg: Element): string {
  const group = document.createElementNS('http://www.w3.org/2000/svg', 'g');
  group.append(...[...svg.children].map((child) => child.cloneNode(true)));
  const write = (): void => writeLook(svg, group, inherited);
  // A drawing with a theme of its own needs no new styles for the whole page, which would slow an animation down.
  if (svg.closest('[data-theme]') === document.documentElement) readUnforced(write);
  else write();
  return new XMLSerializer().serializeToString(group);
}

type Look = Readonly<Record<keyof typeof inherited, string>>;

/** Writes what differs from the parent's look. */
function writeLook(shown: Element, copy: Element, parent: Look): void {
  const style = getComputedStyle(shown);
  // Definitions are never displayed themselves.
  if (style.display === 'none' && shown.closest('defs, clipPath') === null) {
    copy.remove();
    return;
  }
  const look = Object.fromEntries(
    Object.keys(inherited).map((name) => [name, attributeOf(name, style)]),
  ) as unknown as Look;
  for (const name of copy.getAttributeNames()) if (PAGE_ATTRIBUTE.test(name)) copy.removeAttribute(name);
  for (const [name, value] of Object.entries(look)) {
    if (value === parent[name as keyof Look]) copy.removeAttribute(name);
    else copy.setAttribute(name, value);
  }
  for (const [name, initial] of Object.entries(own)) {
    const value = style.getPropertyValue(name);
    if (value !== initial) copy.setAttribute(name === 'opacity' ? name : 'text-decoration', value);
  }
  const copies = [...copy.children];
  for (const [place, child] of [...shown.children].entries()) {
    const childCopy = copies[place];
    if (childCopy !== undefined) writeLook(child, childCopy, look);
  }
}

function attributeOf(name: string, style: CSSStyleDeclaration): string {
  const value = style.getPropertyValue(name).replace(/^currentcolor$/i, style.color);
  if (name === 'font-family') return familyOf(value);
  // SVG 1.1 has only whole hundreds.
  if (name === 'font-weight') return String(Math.round(Number(value) / 100) * 100);
  if (name !== 'fill' && name !== 'stroke') return value.replaceAll('px', '').replaceAll(', ', ' ');
  return value === 'none' || value.startsWith('url(') ? value.replaceAll('"', '') : hexOf(value);
}
