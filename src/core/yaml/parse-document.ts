import { Composer, CST, type Document, Lexer, type LineCounter, Parser } from 'yaml';

/** The most lists and objects inside each other. */
const MAX_DEPTH = 32;

/** An error at an offset of the text. */
export interface OffsetError {
  readonly offset: number;
  readonly message: string;
}

type YamlError = Document['errors'][number];

export type ParsedDocument =
  | { readonly document: Document.Parsed; readonly warnings: readonly OffsetError[] }
  | { readonly errors: readonly OffsetError[] };

/** Parses the only document of a text, and tells `lines` where the lines start. Repeated keys are not errors here. */
export function parseDocument(text: string, lines: LineCounter): ParsedDocument {
  const parser = new Parser(lines.addNewLine);
  const tokens: CST.Token[] = [];
  lines.addNewLine(0);
  // The parser gets one token at a time, so that it stops at the limit and not at the end of the call stack.
  for (const lexeme of new Lexer().lex(text)) {
    const { offset, stack } = parser;
    tokens.push(...parser.next(lexeme));
    // After a stray token at the top, each further one would be an error too.
    if (tokens.at(-1)?.type === 'error') break;
    if (stack.length > MAX_DEPTH && stack.filter(CST.isCollection).length > MAX_DEPTH) {
      return { errors: [{ offset, message: `Lists and objects are nested deeper than the limit of ${MAX_DEPTH}.` }] };
    }
  }
  tokens.push(...parser.end());
  // The library compares each key with all earlier ones, which takes quadratic time.
  const [document, second] = new Composer({ uniqueKeys: false, logLevel: 'error' }).compose(tokens, true, text.length);
  if (document === undefined) throw new Error('The composer returned no document.');
  const describe = (error: YamlError): OffsetError => describeError(error, text);
  const mistypings = document.errors.length > 0 ? findMistypings(text, document.errors[0]?.pos[0] ?? 0) : [];
  const errors = mistypings.length > 0 ? mistypings : document.errors.map(describe);
  if (second !== undefined) {
    errors.push({ offset: second.range[0], message: 'A second YAML document starts here. A file can have only one.' });
  }
  return errors.length > 0 ? { errors } : { document, warnings: document.warnings.map(describe) };
}

/** Characters that look right in an editor, or that come with a pasted text. The parser reports only what follows from them. */
const mistyped: readonly (readonly [RegExp, string])[] = [
  [/^ *\t/, 'A tab indents this line. Use spaces.'],
  [/^[ -]*(?:\w+:)?\u00A0/, 'This line has a no-break space. Use a normal space.'],
  [/^```/, 'This line belongs to Markdown. Remove it.'],
];

/** Returns all mistyped lines if the first error is at one of them, or beside it. */
function findMistypings(text: string, errorOffset: number): OffsetError[] {
  const errors: OffsetError[] = [];
  const errorLine = text.slice(0, errorOffset).split('\n').length - 1;
  let isCause = false;
  let offset = 0;
  for (const [at, line] of text.split('\n').entries()) {
    const message = mistyped.find(([pattern]) => pattern.test(line))?.[1];
    if (message !== undefined && line.trim() !== '') {
      errors.push({ offset, message });
      isCause ||= Math.abs(at - errorLine) <= 1;
    }
    offset += line.length + 1;
  }
  return isCause ? errors : [];
}

function describeError({ pos, code, message }: YamlError, text: string): OffsetError {
  // YAML takes the label of `[label](address)` for a list.
  if (code === 'UNEXPECTED_TOKEN' && text.startsWith('](', pos[0] - 1)) {
    return { offset: pos[0], message: 'Put a string that starts with a link in quotes.' };
  }
  const hint = code === 'BLOCK_AS_IMPLICIT_KEY' ? ' Put a string that contains ": " in quotes.' : '';
  return { offset: pos[0], message: `invalid YAML: ${message.slice(0, 200)}.${hint}` };
}
