import { cutAfter } from '../../base/text.ts';
import type { Literal } from '../linearizability/compiled-history.ts';

/** A list, vector or set of EDN. */
export interface EdnList {
  readonly items: readonly EdnValue[];
}

/** A map of EDN, by the text of its keys (`:type`). */
export interface EdnMap {
  readonly entries: ReadonlyMap<string, EdnValue>;
}

/** Undefined is nil. Keywords, symbols, characters and numbers that no double can hold are literals. */
export type EdnValue = undefined | boolean | number | string | Literal | EdnList | EdnMap;

export interface EdnError {
  readonly line: number;
  /** Continues a sentence that starts with "Line 3: ". */
  readonly error: string;
}

export const MAX_EDN_DEPTH = 64;

/** The characters that end a number, symbol or keyword. */
const ENDS = new Set([' ', ',', '\t', '\n', '\r', '\f', '(', ')', '[', ']', '{', '}', '"', ';', '']);
const CLOSING: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f', '"': '"', '\\': '\\' };

/** Returns the same object for the same text, so that literals can be compared by identity. */
export class Literals {
  readonly #literals = new Map<string, Literal>();

  of(text: string): Literal {
    let literal = this.#literals.get(text);
    if (literal === undefined) {
      literal = { literal: text };
      this.#literals.set(text, literal);
    }
    return literal;
  }
}

/** Reads EDN (Clojure's data notation) one form at a time. Ignores tags. Stops at the first error, and never throws. */
export class EdnReader {
  readonly #text: string;
  readonly #literals: Literals;
  #at = 0;
  line: number;
  #depth = 0;
  #error: EdnError | undefined;

  constructor(text: string, literals: Literals, firstLine = 1) {
    this.#text = text;
    this.#literals = literals;
    this.line = firstLine;
  }

  /** Returns the next form with its first line, an error, or undefined at the end. */
  next(): { readonly value: EdnValue; readonly line: number } | EdnError | undefined {
    this.#skip();
    if (this.#error !== undefined) return this.#error;
    if (this.#at >= this.#text.length) return undefined;
    const line = this.line;
    const value = this.#form();
    return this.#currentError() ?? { value, line };
  }

  /**
   * Enters a list, so that {@link next} returns its forms one at a time, and {@link leave} its end. Returns false if no list starts
   * here.
   */
  enter(): boolean {
    this.#skip();
    const opening = this.#text[this.#at] ?? '';
    if (opening !== '[' && opening !== '(') return false;
    this.#at += 1;
    return true;
  }

  /** Skips a closing bracket. Returns false if there is none. */
  leave(): boolean {
    this.#skip();
    const character = this.#text[this.#at];
    if (character !== ']' && character !== ')') return false;
    this.#at += 1;
    return true;
  }

  /** Returns the text from the next form to the end of its line. Returns nothing if that line is `line` or an earlier one. */
  peekLineAfter(line: number): string {
    this.#skip();
    if (this.line <= line || this.#error !== undefined) return '';
    const end = this.#text.indexOf('\n', this.#at);
    return this.#text.slice(this.#at, end === -1 ? undefined : end);
  }

  /** Skips characters within the line. */
  pass(length: number): void {
    this.#at += length;
  }

  /** A method, because the compiler does not see that reading a form can change the field. */
  #currentError(): EdnError | undefined {
    return this.#error;
  }

  #fail(error: string): EdnValue {
    this.#error ??= { line: this.line, error };
    return undefined;
  }

  /** Skips white space, commas, comments and discarded forms. */
  #skip(): void {
    for (;;) {
      const character = this.#text[this.#at];
      if (character === '\n') this.line += 1;
      if (character === ';') {
        const end = this.#text.indexOf('\n', this.#at);
        this.#at = end === -1 ? this.#text.length : end;
      } else if (character === '#' && this.#text[this.#at + 1] === '_') {
        this.#at += 2;
        this.#form();
        if (this.#error !== undefined) return;
      } else if (character !== undefined && ' ,\t\n\r\f\uFEFF'.includes(character)) this.#at += 1;
      else return;
    }
  }

  #form(): EdnValue {
    if (this.#depth >= MAX_EDN_DEPTH) return this.#fail(`more than ${MAX_EDN_DEPTH} nested forms`);
    this.#depth += 1;
    this.#skip();
    const value = this.#error === undefined ? this.#formHere() : undefined;
    this.#depth -= 1;
    return value;
  }

  #formHere(): EdnValue {
    const character = this.#text[this.#at];
    if (character === undefined) return this.#fail('the text ends in the middle of a form');
    if (character === '"') return this.#string();
    if (character === '(' || character === '[' || character === '{') return this.#collection(character);
    if (character === ')' || character === ']' || character === '}') return this.#fail(`an unexpected "${character}"`);
    if (character === '#') return this.#dispatch();
    if (character === '\\') {
      // Any character can follow the backslash, even a bracket.
      const start = this.#at;
      this.#at += 2;
      this.#token();
      return this.#literals.of(this.#text.slice(start, this.#at));
    }
    return this.#atom(this.#token());
  }

  #token(): string {
    const start = this.#at;
    while (!ENDS.has(this.#text[this.#at] ?? '')) this.#at += 1;
    return this.#text.slice(start, this.#at);
  }

  #atom(token: string): EdnValue {
    if (token === 'nil') return undefined;
    if (token === 'true' || token === 'false') return token === 'true';
    if (/^[+-]?\d/.test(token)) return this.#number(token);
    if (token === ':') return this.#fail('a keyword without a name');
    return this.#literals.of(token);
  }

  #number(token: string): EdnValue {
    if (!/^[+-]?(?:0[xX][\da-fA-F]+N?|\d+(?:N|\/\d+|(?:\.\d*)?(?:[eE][+-]?\d+)?M?))$/.test(token)) {
      return this.#fail(`${brief(token)} is not a number`);
    }
    const number = Number(token);
    // A number that a double cannot hold exactly stays a literal.
    return Number.isFinite(number) && (Number.isSafeInteger(number) || !Number.isInteger(number))
      ? number
      : this.#literals.of(token);
  }

  #string(): EdnValue {
    let value = '';
    for (let from = this.#at + 1; ;) {
      const character = this.#text[(this.#at += 1)];
      if (character === undefined) return this.#fail('an unterminated string');
      if (character === '\n') this.line += 1;
      if (character === '"') {
        value += this.#text.slice(from, this.#at);
        this.#at += 1;
        return value;
      }
      if (character !== '\\') continue;
      value += this.#text.slice(from, this.#at);
      const escape = this.#text[(this.#at += 1)] ?? '';
      const unicode = /^u[\da-fA-F]{4}/.exec(this.#text.slice(this.#at, this.#at + 5))?.[0];
      const meant =
        unicode === undefined ? ESCAPES[escape] : String.fromCharCode(Number.parseInt(unicode.slice(1), 16));
      if (meant === undefined) return this.#fail(`unknown escape "\\${escape}" in a string`);
      value += meant;
      if (unicode !== undefined) this.#at += 4;
      from = this.#at + 1;
    }
  }

  #collection(opening: string, isSet = false): EdnValue {
    this.#at += 1;
    const startLine = this.line;
    const items: EdnValue[] = [];
    const closing = CLOSING[opening];
    for (;;) {
      this.#skip();
      if (this.#error !== undefined) return undefined;
      const character = this.#text[this.#at];
      if (character === undefined) {
        return this.#fail(`the text ends before the "${opening}" of line ${startLine} is closed`);
      }
      if (character === closing) break;
      items.push(this.#form());
      if (this.#currentError() !== undefined) return undefined;
    }
    this.#at += 1;
    return opening === '{' && !isSet ? this.#map(items) : { items };
  }

  #map(items: readonly EdnValue[]): EdnValue {
    if (items.length % 2 === 1) return this.#fail('a map with a key that has no value');
    const entries = new Map<string, EdnValue>();
    for (let place = 0; place < items.length; place += 2) {
      const key = printEdn(items[place]);
      if (entries.has(key)) return this.#fail(`a map contains ${brief(key)} twice`);
      entries.set(key, items[place + 1]);
    }
    return { entries };
  }

  /** Reads a set, or a form with a tag, which is ignored. */
  #dispatch(): EdnValue {
    this.#at += 1;
    if (this.#text[this.#at] === '{') return this.#collection('{', true);
    const tag = this.#token();
    return /^\p{L}/u.test(tag) ? this.#form() : this.#fail(`unknown tag ${brief(`"#${tag}"`)}`);
  }
}

export function printEdn(value: EdnValue): string {
  if (value === undefined) return 'nil';
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object') return String(value);
  if ('literal' in value) return value.literal;
  if ('items' in value) return `[${value.items.map(printEdn).join(' ')}]`;
  return `{${[...value.entries].map(([key, held]) => `${key} ${printEdn(held)}`).join(', ')}}`;
}

/** Shortens a text for an error message. */
export function brief(text: string): string {
  return cutAfter(text, 60);
}
