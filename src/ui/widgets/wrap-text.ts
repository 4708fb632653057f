import { cutAfter } from '../../core/base/text.ts';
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

/** Breaks a text into at most so many lines, and cuts each that is still too wide. An empty text has no line. */
export function fitText(text: string, font: string, width: number, maxLines: number): readonly string[] {
  if (text === '') return [];
  const lines = [...wrapText(text, font, width)];
  const rest = lines.splice(maxLines - 1).join(' ');
  return (rest === '' ? lines : [...lines, rest]).map((line) => {
    let cut = line;
    for (let most = line.length - 1; most > 0 && measureText(cut, font).width > width; most -= 1) {
      cut = cutAfter(line, most);
    }
    return cut;
  });
}
