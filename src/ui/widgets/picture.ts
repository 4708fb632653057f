import { download } from './download.ts';
import { embedFontFaces } from './font-faces.ts';
import type { Ink } from './ink.ts';
import { escapeXml, hexOf, SANS } from './svg-values.ts';
import { readUnforced } from './theme.ts';

/** An SVG document. Its size is in CSS pixels. */
export interface Picture {
  readonly svg: string;
  readonly width: number;
  readonly height: number;
}

const CAPTION_HEIGHT = 32;

/** How much larger a PNG is than the drawing, so that it stays sharp on every screen. */
const PNG_SCALE = 2;

/** Keys and values can have characters that no XML file can hold. */
const NOT_XML = /[^\t\n\r -\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu;

interface Parts {
  readonly width: number;
  readonly height: number;
  /** SVG elements. */
  readonly markup: string;
  readonly caption: string;
  readonly ink: Ink;
  /** The CSS colour behind the drawing. Left out: the paper. */
  readonly ground?: string;
}

/** Puts a caption below a drawing, and both on a ground in the colours of `ink`. */
export function framePicture({ width, height, markup, caption, ink, ground = 'var(--paper)' }: Parts): Picture {
  const full = height + CAPTION_HEIGHT;
  const [paper, text] = readUnforced(() => [ground, 'var(--ink-soft)'].map((color) => hexOf(ink(color))));
  const svg = [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${full}" viewBox="0 0 ${width} ${full}">`,
    `<rect width="${width}" height="${full}" fill="${paper}"/>`,
    markup,
    `<text x="24" y="${full - 14}" font-family="${SANS}" font-size="12" fill="${text}">${escapeXml(caption)}</text>`,
    '</svg>',
  ].join('\n');
  return { svg: svg.replaceAll(NOT_XML, '\uFFFD'), width, height: full };
}

/** Returns the picture with the page's typefaces inside, so that it looks the same on every machine. */
async function embedFonts(picture: Picture): Promise<Picture> {
  const style = `<style>${await embedFontFaces(picture.svg)}text{font-variant-ligatures:none}</style>\n`;
  const end = picture.svg.lastIndexOf('</svg>');
  return { ...picture, svg: picture.svg.slice(0, end) + style + picture.svg.slice(end) };
}

function urlOf({ svg }: Picture): string {
  return `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
}

/** Draws the picture onto a canvas, `scale` times as large. */
export async function rasterize(picture: Picture, scale: number): Promise<HTMLCanvasElement> {
  const { width, height } = picture;
  const image = new Image();
  image.src = urlOf(await embedFonts(picture));
  await image.decode();
  const canvas = document.createElement('canvas');
  canvas.width = Math.round(width * scale);
  canvas.height = Math.round(height * scale);
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas;
}

export async function savePicture(name: string, format: 'svg' | 'png', picture: Picture): Promise<void> {
  if (format === 'svg') {
    download(name, 'image/svg+xml', [(await embedFonts(picture)).svg]);
    return;
  }
  const canvas = await rasterize(picture, PNG_SCALE);
  const png = await new Promise<Blob | null>((resolve) => {
    canvas.toBlob(resolve, 'image/png');
  });
  if (png === null) throw new Error('The browser cannot draw this picture.');
  download(name, 'image/png', [png]);
}
