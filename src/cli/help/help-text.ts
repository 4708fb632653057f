import type { AddHelpTextContext } from 'commander';

const DEFAULT_COLUMNS = 80;
/** Longer lines are hard to read. */
const MAX_COLUMNS = 120;
/** A description in a narrower column moves below its term. */
const MIN_DESCRIPTION_COLUMNS = 28;
const INDENT_BELOW_TERM = ' '.repeat(6);

/** Additional help of a command, wrapped to the width of the terminal. */
export function helpText(text: string): (context: AddHelpTextContext) => string {
  return ({ command }) => {
    const columns = command.configureOutput().getOutHelpWidth?.() ?? DEFAULT_COLUMNS;
    return wrapHelp(text, Math.min(columns, MAX_COLUMNS));
  };
}

/** Wraps paragraphs and tables. A table is a block of indented rows, with two or more spaces before each description. */
export function wrapHelp(text: string, width: number): string {
  return wrapText(text, width).replaceAll(/^ .*(?:\n .*)*/gm, (block) =>
    wrapTable(block.split('\n'), width).join('\n'),
  );
}

function wrapTable(lines: readonly string[], width: number): readonly string[] {
  const rows = lines.map((line) => {
    const [, term = line, description] = /^( +\S.* {2})(\S.*)$/.exec(line) ?? [];
    return { term, description };
  });
  // A block that starts without a description is code, which a line break would change.
  if (rows[0]?.description === undefined || lines.every((line) => line.length <= width)) return lines;
  const isNarrow = rows.some(
    (row) => row.description !== undefined && width - row.term.length < MIN_DESCRIPTION_COLUMNS,
  );
  return rows.map(({ term, description }) => {
    if (description === undefined) return term;
    const indent = isNarrow ? INDENT_BELOW_TERM : ' '.repeat(term.length);
    const wrapped = wrapText(description, width - indent.length).replaceAll('\n', `\n${indent}`);
    return isNarrow ? `${term.trimEnd()}\n${indent}${wrapped}` : term + wrapped;
  });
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
