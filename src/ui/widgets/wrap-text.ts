import { measureText } from './svg-context.ts';

/** SVG breaks no lines. */
export function wrapText(text: string, font: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    const fits = last !== undefined && measureText(`${last} ${word}`, font).width <= width;
    lines.push(fits ? `${lines.pop()} ${word}` : word);
  }
  return lines;
}
