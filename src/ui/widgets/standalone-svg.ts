/** The part of a canvas that the ring and the diagram draw with. Saved pictures draw the same as SVG. */
export type DrawingContext = Pick<
  CanvasRenderingContext2D,
  | 'save'
  | 'restore'
  | 'translate'
  | 'rotate'
  | 'beginPath'
  | 'closePath'
  | 'moveTo'
  | 'lineTo'
  | 'arc'
  | 'rect'
  | 'roundRect'
  | 'clip'
  | 'fill'
  | 'stroke'
  | 'fillRect'
  | 'strokeRect'
  | 'clearRect'
  | 'fillText'
  | 'measureText'
  | 'setLineDash'
  | 'fillStyle'
  | 'strokeStyle'
  | 'lineWidth'
  | 'globalAlpha'
  | 'font'
  | 'textAlign'
  | 'textBaseline'
>;

interface SavedState {
  readonly transform: string;
  readonly alpha: number;
  readonly groups: number;
}

const anchors: Readonly<Partial<Record<CanvasTextAlign, string>>> = { center: 'middle', right: 'end', end: 'end' };

/** Draws like a canvas, but writes SVG that every program reads. */
export class SvgContext implements DrawingContext {
  fillStyle: DrawingContext['fillStyle'] = '#000000';
  strokeStyle: DrawingContext['strokeStyle'] = '#000000';
  lineWidth = 1;
  globalAlpha = 1;
  font = '12px sans-serif';
  textAlign: CanvasTextAlign = 'left';
  textBaseline: CanvasTextBaseline = 'alphabetic';
  readonly #hexOf: (color: string) => string;
  readonly #fontFamily: string;
  readonly #saved: SavedState[] = [];
  readonly #marks: string[] = [];
  readonly #ruler = new OffscreenCanvas(1, 1).getContext('2d');
  #transform = '';
  #path = '';
  #dashes = '';
  #clips = 0;
  /** The groups that are open because of a clip. */
  #groups = 0;

  /** `hexOf` converts a CSS colour. All texts have that font. */
  constructor(hexOf: (color: string) => string, fontFamily: string) {
    this.#hexOf = hexOf;
    this.#fontFamily = fontFamily;
  }

  /** The SVG elements drawn so far. */
  get markup(): string {
    return this.#marks.join('');
  }

  save(): void {
    this.#saved.push({ transform: this.#transform, alpha: this.globalAlpha, groups: this.#groups });
  }

  restore(): void {
    const { transform, alpha, groups } = this.#saved.pop() ?? { transform: '', alpha: 1, groups: 0 };
    this.#transform = transform;
    this.globalAlpha = alpha;
    this.#marks.push('</g>'.repeat(this.#groups - groups));
    this.#groups = groups;
  }

  translate(x: number, y: number): void {
    this.#transform += ` translate(${short(x)} ${short(y)})`;
  }

  rotate(angle: number): void {
    this.#transform += ` rotate(${short((angle * 180) / Math.PI)})`;
  }

  beginPath(): void {
    this.#path = '';
  }

  closePath(): void {
    this.#path += 'Z';
  }

  moveTo(x: number, y: number): void {
    this.#path += `M${short(x)} ${short(y)}`;
  }

  lineTo(x: number, y: number): void {
    this.#path += `L${short(x)} ${short(y)}`;
  }

  /** Clockwise. In two halves, because one arc of SVG cannot be a whole circle. */
  arc(x: number, y: number, radius: number, start: number, end: number): void {
    const pointAt = (angle: number): string =>
      `${short(x + radius * Math.cos(angle))} ${short(y + radius * Math.sin(angle))}`;
    const half = `A${short(radius)} ${short(radius)} 0 0 1`;
    this.#path += `M${pointAt(start)}${half} ${pointAt((start + end) / 2)}${half} ${pointAt(end)}`;
  }

  rect(x: number, y: number, width: number, height: number): void {
    this.#path += `M${short(x)} ${short(y)}h${short(width)}v${short(height)}h${short(-width)}Z`;
  }

  roundRect(x: number, y: number, width: number, height: number, radii?: unknown): void {
    const r = typeof radii === 'number' ? radii : 0;
    const corner = (dx: number, dy: number): string => `a${r} ${r} 0 0 1 ${dx} ${dy}`;
    const [across, down] = [short(width - 2 * r), short(height - 2 * r)];
    this.#path +=
      `M${short(x + r)} ${short(y)}h${across}${corner(r, r)}v${down}${corner(-r, r)}` +
      `h${-across}${corner(-r, -r)}v${-down}${corner(r, -r)}Z`;
  }

  clip(): void {
    this.#clips += 1;
    this.#groups += 1;
    const id = `clip-${this.#clips}`;
    const path = `<path d="${this.#path}"${this.#transformed}/>`;
    this.#marks.push(`<clipPath id="${id}">${path}</clipPath><g clip-path="url(#${id})">`);
  }

  clearRect(): void {
    // A picture is drawn once.
  }

  fillRect(x: number, y: number, width: number, height: number): void {
    const path = this.#path;
    this.beginPath();
    this.rect(x, y, width, height);
    this.fill();
    this.#path = path;
  }

  strokeRect(x: number, y: number, width: number, height: number): void {
    const path = this.#path;
    this.beginPath();
    this.rect(x, y, width, height);
    this.stroke();
    this.#path = path;
  }

  setLineDash(segments: Iterable<number>): void {
    this.#dashes = [...segments].join(' ');
  }

  fill(): void {
    this.#add(`path d="${this.#path}"`, `fill="${this.#colorOf(this.fillStyle)}"`, '/>');
  }

  stroke(): void {
    const dashes = this.#dashes === '' ? '' : ` stroke-dasharray="${this.#dashes}"`;
    const color = this.#colorOf(this.strokeStyle);
    this.#add(
      `path d="${this.#path}"`,
      `fill="none" stroke="${color}" stroke-width="${this.lineWidth}"${dashes}`,
      '/>',
    );
  }

  measureText(text: string): TextMetrics {
    if (this.#ruler === null) throw new Error('The browser cannot measure text.');
    this.#ruler.font = this.font;
    return this.#ruler.measureText(text);
  }

  fillText(text: string, x: number, y: number): void {
    const [, weight = '', size = '12'] = /^(?:(\d+) )?([\d.]+)px/.exec(this.font) ?? [];
    // Few programs know `dominant-baseline`.
    const baseline = this.textBaseline === 'middle' ? y + Number(size) * 0.35 : y;
    const look = [
      `fill="${this.#colorOf(this.fillStyle)}" font-family="${this.#fontFamily}" font-size="${size}"`,
      ...(weight === '' ? [] : [`font-weight="${weight}"`]),
      ...(anchors[this.textAlign] === undefined ? [] : [`text-anchor="${anchors[this.textAlign]}"`]),
    ];
    this.#add(`text x="${short(x)}" y="${short(baseline)}"`, look.join(' '), `>${escapeXml(text)}</text>`);
  }

  get #transformed(): string {
    return this.#transform === '' ? '' : ` transform="${this.#transform.trim()}"`;
  }

  #colorOf(style: DrawingContext['fillStyle']): string {
    if (typeof style !== 'string') throw new TypeError('Saved pictures have no gradients.');
    return this.#hexOf(style);
  }

  #add(start: string, look: string, end: string): void {
    const opacity = this.globalAlpha === 1 ? '' : ` opacity="${short(this.globalAlpha)}"`;
    this.#marks.push(`<${start} ${look}${opacity}${this.#transformed}${end}`);
  }
}

export function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
}

function short(value: number): number {
  return Math.round(value * 100) / 100;
}

/** The page's typefaces, then fonts for programs that ignore those in a file. `system-ui` is known to browsers alone. */
export const SANS = "'Inter Variable', Inter, Helvetica, Arial, sans-serif";
export const MONO = "'JetBrains Mono Variable', 'JetBrains Mono', Menlo, Consolas, monospace";

/** The inherited CSS properties that SVG also has as attributes, with their initial values. */
const inherited = {
  fill: '#000000',
  stroke: 'none',
  'stroke-width': '1',
  'stroke-dasharray': 'none',
  'stroke-linecap': 'butt',
  'stroke-linejoin': 'miter',
  'paint-order': 'normal',
  'font-family': '',
  'font-size': '',
  'font-weight': '400',
  'text-anchor': 'start',
} as const;
const own = { opacity: '1', 'text-decoration-line': 'none' } as const;

/** Attributes of the page that mean nothing in a file. */
const PAGE_ATTRIBUTE = /^(?:class|style|role|tabindex|aria-.*|data-.*)$/;

const hexes = new Map<string, string>();

/** Converts a colour that the browser has computed to `#rrggbb`. Other programs do not know `oklch()`. */
export function hexOf(color: string): string {
  const known = hexes.get(color);
  if (known !== undefined) return known;
  const context = new OffscreenCanvas(1, 1).getContext('2d');
  if (context === null) return color;
  context.fillStyle = color;
  context.fillRect(0, 0, 1, 1);
  const [red = 0, green = 0, blue = 0, alpha = 0] = context.getImageData(0, 0, 1, 1).data;
  const hex =
    alpha === 0 ? 'none' : `#${[red, green, blue].map((part) => part.toString(16).padStart(2, '0')).join('')}`;
  hexes.set(color, hex);
  return hex;
}

/**
 * Returns the content of an SVG element that is on the page as a group, with its present look written into attributes, so that it
 * needs no style sheet.
 */
export function standaloneMarkup(svg: Element): string {
  const group = document.createElementNS('http://www.w3.org/2000/svg', 'g');
  group.append(...[...svg.children].map((child) => child.cloneNode(true)));
  writeLook(svg, group, inherited);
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
    Object.keys(inherited).map((name) => [name, attributeOf(name, style.getPropertyValue(name))]),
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

function attributeOf(name: string, value: string): string {
  if (name === 'font-family') return /mono/i.test(value) ? MONO : SANS;
  // SVG 1.1 has only whole hundreds.
  if (name === 'font-weight') return String(Math.round(Number(value) / 100) * 100);
  if (name !== 'fill' && name !== 'stroke') return value.replaceAll('px', '').replaceAll(', ', ' ');
  return value === 'none' || value.startsWith('url(') ? value.replaceAll('"', '') : hexOf(value);
}
