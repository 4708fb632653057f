import { parser } from '@lezer/javascript';
import { ProgramError } from '../core/program/protocol.ts';
import { AWAIT_NAME } from './later-work.ts';

// A page cannot look into a worker that hangs. So each loop counts its rounds, and one that does not end names itself.

/** The function that guarded code calls in each round, with the line of the loop. */
export const GUARD_NAME = '__round';

/** The most rounds of all loops in one step. */
const MAX_ROUNDS = 2_000_000;
/** A loop with fewer rounds only surrounds or precedes the one that does not end. */
const MANY_ROUNDS = 5_000;

/** Adds a call of {@link GUARD_NAME} to each loop of JavaScript code, and one of {@link AWAIT_NAME} to each `await`. Every line keeps its number. */
export function addGuards(code: string): string {
  const insertions: { readonly at: number; readonly text: string }[] = [];
  parser.parse(code).iterate({
    enter: () => undefined,
    // Inner parts come first, so that they close first where both end at one place.
    leave: ({ name, node, from, to }) => {
      if (name === 'AwaitExpression') {
        insertions.push({ at: from + 'await'.length, text: ` ${AWAIT_NAME}(` }, { at: to, text: ')' });
      }
      if (!/^(?:While|For|Do)Statement$/.test(name)) return;
      const body = name === 'DoStatement' ? node.getChild('while')?.prevSibling : node.lastChild;
      if (body === null || body === undefined || body.type.isError || body.name.endsWith('Comment')) return;
      const line = code.slice(0, from).split('\n').length;
      insertions.push({ at: body.from, text: `{${GUARD_NAME}(${line});` }, { at: body.to, text: '}' });
    },
  });
  insertions.sort((one, other) => one.at - other.at);
  const parts = insertions.map(({ at, text }, place) => code.slice(insertions[place - 1]?.at ?? 0, at) + text);
  return parts.join('') + code.slice(insertions.at(-1)?.at ?? 0);
}

export class EndlessLoop extends ProgramError {
  readonly line: number;

  constructor(line: number) {
    super('program-hangs', 'runs a loop that does not end', [], false, { slip: 'endless-loop' });
    this.line = line;
  }
}

/** Counts the rounds of one step. */
export class RoundCounter {
  /** By line, in the order in which the loops began. So an outer loop comes before its inner ones. */
  readonly #rounds = new Map<number, number>();
  #total = 0;

  reset(): void {
    this.#rounds.clear();
    this.#total = 0;
  }

  readonly count = (line: number): void => {
    this.#rounds.set(line, (this.#rounds.get(line) ?? 0) + 1);
    this.#total += 1;
    if (this.#total <= MAX_ROUNDS) return;
    throw new EndlessLoop([...this.#rounds].find(([, rounds]) => rounds >= MANY_ROUNDS)?.[0] ?? line);
  };
}
