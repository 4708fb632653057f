import * as v from 'valibot';
import { recall } from '../../widgets/memory.ts';
import type { Playground } from '../store.ts';

const keptSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    link: v.string(),
    title: v.string(),
    lead: v.string(),
    lines: v.optional(v.array(v.object({ term: v.number(), text: v.string() })), []),
    text: v.string(),
    names: v.optional(v.array(v.string())),
    untilUs: v.optional(v.number()),
  }),
);

/** Describes the run in Play if it comes from typed logs, also after a reload. */
export function recallTypedRun(): v.InferOutput<typeof keptSchema> | undefined {
  const kept = v.safeParse(keptSchema, recall('typed-run', 'sessionStorage'));
  return kept.success && kept.output.link === recall('link-run', 'sessionStorage') ? kept.output : undefined;
}

/** The names that n1, n2 and so on have in the typed logs. Empty for any other run. */
export function recallTypedNames({ opened }: Pick<Playground, 'opened'>): readonly string[] {
  return opened === undefined ? [] : (recallTypedRun()?.names ?? []);
}
