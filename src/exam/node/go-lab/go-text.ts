// Reads and edits the text of Go files. Every line keeps its number.

const LITERALS = /\/\/.*|\/\*[^]*?\*\/|`[^`]*`|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'/g;

const blank = (text: string): string => text.replaceAll(/[^\n]/g, ' ');

/** The text with spaces for its comments and for the content of its strings. */
export function codeOf(text: string): string {
  return text.replaceAll(LITERALS, (one) => (one.startsWith('/') ? blank(one) : `"${blank(one.slice(1, -1))}"`));
}

export function packageNameOf(text: string): string | undefined {
  return /\bpackage\s+(\w+)/.exec(codeOf(text))?.[1];
}

/** A declaration at the top level, with the comments before it. */
export interface Declaration {
  readonly text: string;
  /** See {@link codeOf}. */
  readonly code: string;
  /** The number of its first line. */
  readonly line: number;
}

/** Together they are the whole text. */
export function declarationsOf(text: string): readonly Declaration[] {
  const code = codeOf(text);
  const starts = [0];
  let depth = 0;
  for (const { 0: token, index } of code.matchAll(/[(){}]|^[ \t]*(?:import|const|var|type|func)\b/gm)) {
    if (token.length === 1) depth += '({'.includes(token) ? 1 : -1;
    else if (depth === 0) starts.push(code.slice(0, index).trimEnd().length);
  }
  let next = 1;
  return starts.map((start, place) => {
    const [part, line] = [text.slice(start, starts[place + 1]), next];
    next += part.split('\n').length - 1;
    return { text: part, code: code.slice(start, starts[place + 1]), line };
  });
}

/** The name of a method is like `Raft.Start`. */
export function namesIn({ code }: Declaration): readonly string[] {
  const [, owner, name] = /^\s*func\s*(?:\([^)[]*?(\w+)(?:\[[^)]*)?\s*\))?\s*(\w+)/.exec(code) ?? [];
  if (name !== undefined) return [owner === undefined ? name : `${owner}.${name}`];
  const [, group, single] = /^\s*(?:const|var|type)\s*(?:\(([^]*)|(.*))/.exec(code) ?? [];
  const lists = (group ?? single ?? '').replaceAll(/\{[^{}]*\}/g, '').match(/^[ \t]*\w+(?:\s*,\s*\w+)*/gm) ?? [];
  return lists.flatMap((list) => list.trim().split(/\s*,\s*/));
}

export interface Import {
  readonly path: string;
  /** The name by which the file most likely uses it. */
  readonly name: string;
}

/** Replaces the path of each import. Undefined removes the import. */
export function editImports(text: string, edit: (one: Import) => string | undefined): string {
  const editOne = (whole: string, keyword = '', alias = '', path?: string): string => {
    if (path === undefined) return whole;
    const usual = path
      .replace(/[./]v\d+$/, '')
      .replace(/^.*[/-]/, '')
      .replace(/^(tester|raft)1$/, '$1');
    const edited = edit({ path, name: alias === '' ? usual : alias.trim() });
    return edited === undefined ? '' : `${keyword}${alias}"${edited}"`;
  };
  const pattern = /\/\/.*|\/\*[^]*?\*\/|(\bimport\b[ \t]*)?([\w.]+[ \t]*)?["`]([^"`\s]+)["`]/g;
  return declarationsOf(text)
    .map((one) => (/^\s*import\b/.test(one.code) ? one.text.replaceAll(pattern, editOne) : one.text))
    .join('');
}

export function importsOf(text: string): readonly Import[] {
  const imports: Import[] = [];
  editImports(text, (one) => void imports.push(one));
  return imports;
}

/** The file with only the chosen declarations and their imports, or undefined if none is chosen. */
export function keepDeclarations(text: string, isChosen: (names: readonly string[]) => boolean): string | undefined {
  const all = declarationsOf(text);
  const chosen = all.filter((one) => isChosen(namesIn(one)));
  if (chosen.length === 0) return undefined;
  const used = new Set(['.', ...chosen.flatMap(({ code }) => code.match(/(?<![\w)\]]\.)\b\w+(?=\.)/g) ?? [])]);
  const kept = all.map((one) =>
    chosen.includes(one) || /^\s*(?:package|import)\b/.test(one.code) ? one.text : blank(one.text),
  );
  return editImports(kept.join(''), ({ path, name }) => (used.has(name) ? path : undefined));
}

/** The arguments of the first call of that function that are whole numbers, strings or booleans, by their places. */
export function literalsOfCall(text: string, name: string): ReadonlyMap<number, string> {
  const code = codeOf(text);
  const call = new RegExp(String.raw`(?<!\bfunc\s+|[\w.])${name}\(`).exec(code);
  const literals = new Map<number, string>();
  if (call === null) return literals;
  const first = call.index + call[0].length;
  let [start, place, depth] = [first, 0, 0];
  for (const { 0: token, index } of code.slice(first).matchAll(/[,()[\]{}]/g)) {
    if (depth === 0 && ',)'.includes(token)) {
      const argument = text.slice(start, first + index).trim();
      if (/^(?:-?\d+|true|false|"[^"\\]*")$/.test(argument)) literals.set(place, argument);
      if (token === ')') break;
      [start, place] = [first + index + 1, place + 1];
    } else if (token !== ',') depth += '([{'.includes(token) ? 1 : -1;
  }
  return literals;
}
