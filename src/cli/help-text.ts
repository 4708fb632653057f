import type { AddHelpTextContext } from 'commander';

const DEFAULT_COLUMNS = 80;
/** Longer lines are hard to read. */
const MAX_COLUMNS = 120;

/** Help text that follows the options of a command, wrapped to the width of the terminal. */
export function helpText(text: string): (context: AddHelpTextContext) => string {
  return ({ command }) => {
    const columns = command.configureOutput().getOutHelpWidth?.() ?? DEFAULT_COLUMNS;
    return wrapText(text, Math.min(columns, MAX_COLUMNS));
  };
}

/** Wraps paragraphs at `width`. Keeps empty lines and lines that start with a space. */
export function wrapText(text: string, width: number): string {
  const lines: string[] = [];
  let isParagraph = false;
  for (const line of text.split('\n')) {
    if (line === '' || line.startsWith(' ')) {
      lines.push(line);
      isParagraph = false;
      continue;
    }
    for (const word of line.split(' ')) {
      const last = lines.at(-1) ?? '';
      if (isParagraph && last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`;
      else lines.push(word);
      isParagraph = true;
    }
  }
  return lines.join('\n');
}
