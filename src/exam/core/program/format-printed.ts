import { isRecord } from '../../../core/base/guards.ts';

/** An argument of `console.log` on one line. It reads like JSON, but shows what JSON hides: Set, Map, undefined and NaN. */
export function formatPrinted(value: unknown): string {
  try {
    return typeof value === 'string' ? value : format(value, []);
  } catch {
    return '(an object that is no JSON)';
  }
}

function format(value: unknown, parents: readonly unknown[]): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'function' && parents.length > 0) return '(function)';
  if (!isRecord(value) || value instanceof Error) return String(value);
  if (parents.includes(value)) throw new RangeError('The object contains itself.');
  if (typeof value['toJSON'] === 'function') return JSON.stringify(value);
  const path = [...parents, value];
  const inner = (part: unknown): string => format(part, path);
  if (Array.isArray(value)) return `[${Array.from(value, inner).join()}]`;
  if (value instanceof Set) return `Set(${value.size}) {${Array.from(value, inner).join()}}`;
  if (value instanceof Map) {
    const pairs = Array.from(value, (pair: readonly unknown[]) => pair.map(inner).join(' => '));
    return `Map(${value.size}) {${pairs.join()}}`;
  }
  const fields = Object.entries(value).map((pair) => pair.map(inner).join(':'));
  return `{${fields.join()}}`;
}
