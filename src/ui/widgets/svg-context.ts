import { escapeXml, familyOf, hexOf } from './svg-values.ts';

/** The part of a canvas that the stage and the diagram draw with. Saved pictures draw the same as SVG. */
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
  readonly #saved: SavedState[] = [];
  readonly #marks: string[] = [];
  #transform = '';
  #path = '';
  #dashes = '';
  #clips = 0;
  /** The groups that are open because of a clip. */
  #groups = 0;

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
    return measureText(text, this.font);
  }

  fillText(text: string, x: number, y: number): void {
    const [, weight = '', size = '12'] = /^(?:(\d+) )?([\d.]+)px/.exec(this.font) ?? [];
    // Few programs know `dominant-baseline`.
    const baseline = this.textBaseline === 'middle' ? y + Number(size) * 0.35 : y;
    const look = [
      `fill="${this.#colorOf(this.fillStyle)}" font-family="${familyOf(this.font)}" font-size="${size}"`,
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
    return hexOf(style);
  }

  #add(start: string, look: string, end: string): void {
    const opacity = this.globalAlpha === 1 ? '' : ` opacity="${short(this.globalAlpha)}"`;
    this.#marks.push(`<${start} ${look}${opacity}${this.#transformed}${end}`);
  }
}

function short(value: number): number {
  return Math.round(value * 100) / 100;
}

let ruler: OffscreenCanvasRenderingContext2D | null | undefined;

/** `font` is a value of the CSS property. */
export function measureText(text: string, font: string): TextMetrics {
  ruler ??= new OffscreenCanvas(1, 1).getContext('2d');
  if (ruler === null) throw new Error('The browser cannot measure text.');
  ruler.font = font;
  return ruler.measureText(text);
}
