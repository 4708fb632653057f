/** A line as a program printed it. `number` is the line of the file in which it starts. */
export interface OutputLine {
  readonly number: number;
  readonly text: string;
}

/** A line of the file that holds output: a whole line, or a part that the next piece of the same stream continues. */
interface Piece {
  readonly stream: string;
  readonly text: string;
  readonly isEnd: boolean;
}

/**
 * The lines of a program's output that hold anything, without colours and without the records of Docker, CRI and `go test -json`.
 * An indented JSON object counts as one line, also after the prefix of `docker compose`, if `isWanted` says so.
 */
export function* outputLinesOf(file: string, isWanted: (json: string) => boolean): Generator<OutputLine, void, void> {
  const unfinished = new Map<string, OutputLine>();
  let number = 0;
  let searchedTo = 0;
  for (let from = 0; from < file.length;) {
    const found = file.indexOf('\n', from);
    const to = found === -1 ? file.length : found;
    const text = file.slice(from, file[to - 1] === '\r' ? to - 1 : to);
    number += 1;
    if (from >= searchedTo && /^(?:\S+ +\| )?[ \t]*\{$/.test(text)) {
      const { end, isClosed } = endOfIndented(file, to + 1, text.slice(0, -1));
      const block = file.slice(from, end);
      searchedTo = end;
      if (isClosed && isWanted(block)) {
        const parts = block.split('\n');
        yield { number, text: parts.map((part) => part.slice(text.length - 1).trim()).join('') };
        number += parts.length - 1;
        from = end + 1;
        continue;
      }
    }
    from = to + 1;
    const piece = pieceOf(text);
    if (piece === undefined) {
      if (text.trim() !== '') yield withoutColours({ number, text });
      continue;
    }
    const start = unfinished.get(piece.stream);
    const line = { number: start?.number ?? number, text: (start?.text ?? '') + piece.text };
    unfinished.delete(piece.stream);
    if (piece.isEnd) yield withoutColours(line);
    else unfinished.set(piece.stream, line);
  }
  for (const line of unfinished.values()) yield withoutColours(line);
}

/** The text without colours and records. Every line keeps its number. */
export function plainOutputOf(file: string): string {
  if (!['\u001B', '"stream"', '"Output"', ' stdout ', ' stderr '].some((mark) => file.includes(mark))) return file;
  const lines = file.split('\n').fill('');
  for (const { number, text } of outputLinesOf(file, () => false)) lines[number - 1] = text;
  return lines.join('\n');
}

/** The end of the line that closes an object with this indent, or the start of the first line that is no part of it. */
function endOfIndented(
  file: string,
  start: number,
  indent: string,
): { readonly end: number; readonly isClosed: boolean } {
  let from = start;
  while (file.startsWith(indent, from)) {
    const next = file[from + indent.length];
    const found = file.indexOf('\n', from);
    const to = found === -1 ? file.length : found;
    if (next === '}') return { end: to, isClosed: true };
    if (next !== ' ' && next !== '\t') break;
    from = to + 1;
  }
  return { end: from, isClosed: false };
}

function withoutColours({ number, text }: OutputLine): OutputLine {
  return {
    number,
    text: (text.includes('\u001B') ? text.replaceAll(/\p{Cc}\[[\d;?]*[A-Za-z]/gu, '') : text).trimEnd(),
  };
}

/** Docker and CRI split lines of more than 16 KiB, and `go test -json` those of more than 1 KiB. */
function pieceOf(line: string): Piece | undefined {
  const cri = /^\d{4}-\S+ (stdout|stderr) ([PF]) /.exec(line);
  if (cri !== null) return { stream: cri[1] ?? '', text: line.slice(cri[0].length), isEnd: cri[2] === 'F' };
  const isDocker = line.includes('"stream"') && line.includes('"log"');
  if (!isDocker && !(line.includes('"Action"') && line.includes('"Output"'))) return undefined;
  let record: unknown;
  try {
    record = JSON.parse(line);
  } catch {
    return undefined;
  }
  if (typeof record !== 'object' || record === null) return undefined;
  const fields = new Map<string, unknown>(Object.entries(record));
  const [text, stream] = (isDocker ? ['log', 'stream'] : ['Output', 'Package']).map((key) => fields.get(key));
  if (typeof text !== 'string') return undefined;
  return { stream: typeof stream === 'string' ? stream : '', text, isEnd: text.endsWith('\n') };
}
