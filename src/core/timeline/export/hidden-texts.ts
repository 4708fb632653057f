import { isRecord } from '../../base/guards.ts';
import { describe } from '../describe/describe.ts';
import type { Row } from './excerpt.ts';

/** The fields of events that hold a key or a value. The `command` of an entry is a string in etcd, with both in it. */
const TEXT_FIELDS: ReadonlySet<string> = new Set(['key', 'value', 'expected', 'actual', 'command']);

/**
 * Replaces the keys and values that a report does not show. Events hold far more than their sentences tell: a state report has the whole
 * store, and a sentence cuts a long value. People pass a report on after they have read it.
 *
 * Equal texts get equal placeholders, and different texts get different ones. The checks of a real cluster only compare keys and values,
 * so their verdict stays the same. A number tells nothing about its text, unlike a hash, against which a reader could try guesses.
 */
export class HiddenTexts {
  readonly #shown = new Set<string>();
  readonly #placeholders = new Map<string, string>();
  #count = 0;

  get hasHidden(): boolean {
    return this.#placeholders.size > 0;
  }

  /** Call it for each event that the report lists, before the first call of {@link hide}. */
  noteListed({ event: timed, before }: Row): void {
    const { event } = timed;
    const unknown = new Set<string>();
    replaceTexts(event, (text) => {
      if (!this.#shown.has(text)) unknown.add(text);
      return text;
    });
    const sentence = unknown.size === 0 ? '' : describe(timed, before).text;
    for (const text of unknown) {
      if (!sentence.includes(text)) continue;
      // The value 2 is also part of "n2". The sentence shows it only if it changes with that value.
      const changed = replaceTexts(timed, (one) => (one === text ? `${one}?` : one));
      if (describe(changed, before).text !== sentence) this.#shown.add(text);
    }
    if (event.type !== 'applied' || event.change?.value === undefined) return;
    const { key, value } = event.change;
    // The command of that write in etcd.
    if (this.#shown.has(key) && this.#shown.has(value)) this.#shown.add(`${key}=${value}`);
  }

  /** Returns the data with placeholders. */
  hide<Data>(data: Data): Data {
    return replaceTexts(data, (text) => (this.#shown.has(text) ? text : this.#placeholderOf(text)));
  }

  #placeholderOf(text: string): string {
    let placeholder = this.#placeholders.get(text);
    // A report that is opened and saved again shows placeholders of its own.
    while (placeholder === undefined || this.#shown.has(placeholder)) {
      this.#count += 1;
      placeholder = `<hidden ${this.#count}>`;
    }
    this.#placeholders.set(text, placeholder);
    return placeholder;
  }
}

/** Copies only the parts that change. */
function replaceTexts<Data>(data: Data, replace: (text: string) => string, isText = false): Data {
  let copy: Data | undefined;
  if (typeof data !== 'object' || data === null) return data;
  // These two list keys and values in pairs.
  const pairs = isRecord(data) && data['type'] === 'store-restored' ? 'entries' : 'store';
  for (const [field, part] of Object.entries(data) as [string, unknown][]) {
    const next =
      typeof part === 'string' && (isText || TEXT_FIELDS.has(field))
        ? replace(part)
        : replaceTexts(part, replace, isText || field === pairs);
    if (next === part) continue;
    copy ??= Array.isArray(data) ? Object.assign([], data) : { ...data };
    Object.assign(copy ?? {}, { [field]: next });
  }
  return copy ?? data;
}
