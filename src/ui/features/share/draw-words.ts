import { captionOf } from '../../../play/narration/moment/caption.ts';
import { headlineOf } from '../../../play/narration/moment/headline.ts';
import type { Narrated } from '../../../play/narration/narrated.ts';
import type { Ink } from '../../widgets/ink.ts';
import { measureText } from '../../widgets/svg-context.ts';
import { escapeXml, hexOf, SANS } from '../../widgets/svg-values.ts';
import { wrapText } from '../../widgets/wrap-text.ts';

/** The places and sizes are those of stage.css, in pixels. */
const MARGIN = 24;
const DETAIL_WIDTH = 326;
const CAPTION_HEIGHT = 56;
const CAPTION_LINE = 22;

/** Returns the headline and the caption of a stage of that size as SVG elements. */
export function drawWords(narrated: Narrated, width: number, height: number, ink: Ink): string {
  const { title, detail, isBroken } = headlineOf(narrated);
  const fill = (color: string): string => `fill="${hexOf(ink(`var(--${color})`))}"`;
  const details = wrapText(detail, `14px ${SANS}`, DETAIL_WIDTH).map(
    (line, place) =>
      `<text x="${MARGIN}" y="${62 + 18 * place}" font-size="14" ${fill('ink-soft')}>${escapeXml(line)}</text>`,
  );
  // Measured as if all of it were bold, because the names of nodes are.
  const lines = wrapEvenly(captionOf(narrated).text, `600 16px ${SANS}`, width - 2 * MARGIN);
  const firstY = height - CAPTION_HEIGHT / 2 + 6 - ((lines.length - 1) * CAPTION_LINE) / 2;
  const caption = lines.map((line, place) => {
    const text = escapeXml(line).replaceAll(/\bn\d+\b/g, '<tspan font-weight="600">$&</tspan>');
    return `<text x="${width / 2}" y="${firstY + CAPTION_LINE * place}" font-size="16" text-anchor="middle">${text}</text>`;
  });
  const look = `font-size="24" font-weight="700" letter-spacing="-0.48" ${fill(isBroken ? 'broken' : 'ink')}`;
  const headline = `<text x="${MARGIN}" y="41" ${look}>${escapeXml(title)}</text>`;
  return `<g font-family="${SANS}" ${fill('ink')}>${[headline, ...details, ...caption].join('')}</g>`;
}

/** Breaks a text into as few lines as possible, which are about equally long. */
function wrapEvenly(text: string, font: string, width: number): readonly string[] {
  const { length } = wrapText(text, font, width);
  let narrower = measureText(text, font).width / length;
  while (narrower < width && wrapText(text, font, narrower).length > length) narrower += 16;
  return wrapText(text, font, Math.min(width, narrower));
}
