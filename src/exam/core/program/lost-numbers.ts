import { isRecord } from '../../../core/base/guards.ts';
import { fieldNames } from '../../../core/check/traces/field-names.ts';

const numberFields = [
  'term',
  'prevLogIndex',
  'prevLogTerm',
  'leaderCommit',
  'lastLogIndex',
  'lastLogTerm',
  'lastIncludedIndex',
  'lastIncludedTerm',
] as const;

const plain = (name: string): string => name.toLowerCase().replaceAll(/[^a-z]/g, '');
const names = new Set(numberFields.flatMap((field) => [field, ...fieldNames[field]]).map(plain));

/** Finds a term or an index of a message that JSON turns into null: `prevLogIndex: NaN`. Its receiver would get the blame. */
export function findLostNumber(body: unknown): string | undefined {
  let lost: string | undefined;
  JSON.stringify(body, function see(this: unknown, name, value: unknown) {
    if (!Number.isNaN(value)) return value;
    // No leader reads the matchIndex of a refusal.
    const isMatch = plain(name) === 'matchindex' && isRecord(this) && this['success'] === true;
    if (isMatch || names.has(plain(name))) lost ??= `${name}: NaN`;
    return value;
  });
  return lost;
}
