import { countOf } from '../base/text.ts';

/** Counts the lines of a file that a reader leaves out, so that it can say so. */
export class LeftOutLines {
  #count = 0;
  #first = 0;

  add(line: number): void {
    if (this.#count === 0) this.#first = line;
    this.#count += 1;
  }

  /** Undefined if no line is left out. `content` continues "holds no": `event`. */
  describe(content: string): string | undefined {
    if (this.#count === 0) return undefined;
    const start = describeOtherLines(this.#count, content);
    return this.#count === 1 ? `${start}: line ${this.#first}.` : `${start}. The first is line ${this.#first}.`;
  }
}

/** The start of a sentence. `content` continues "holds no". */
export function describeOtherLines(count: number, content: string): string {
  if (count === 1) return `1 line is left out, because it holds no ${content}`;
  return `${countOf(count)} lines are left out, because they hold no ${content}`;
}

export function describeCutLine(line: number): string {
  return `Line ${line} is left out, because the file ends in the middle of it.`;
}

/** Joins sentences to the field `remark`, which is absent if there are none. */
export function remarkOf(...sentences: readonly (string | undefined)[]): { readonly remark?: string } {
  const remark = sentences.filter((sentence) => sentence !== undefined).join(' ');
  return remark === '' ? {} : { remark };
}
