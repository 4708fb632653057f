import { readFileSync } from 'node:fs';
import * as v from 'valibot';
import { parse } from 'yaml';

const kinds = ['unsafe', 'stuck', 'harmless'] as const;

export interface Label {
  readonly kind: (typeof kinds)[number];
  readonly reason: string;
}

const schema = v.record(v.picklist(kinds), v.record(v.string(), v.array(v.string())));

/** The labels by the keys of their mutants. */
export function readLabels(): ReadonlyMap<string, Label> {
  const groups = v.parse(schema, parse(readFileSync('bench/mutants-labels.yaml', 'utf8')));
  return new Map(
    kinds.flatMap((kind) =>
      Object.entries(groups[kind] ?? {}).flatMap(([reason, keys]) =>
        keys.map((key) => [key, { kind, reason }] as const),
      ),
    ),
  );
}
