import * as v from 'valibot';
import { webStorage } from '../../../play/control/browser/stored-names.ts';

/** The characters of all boxes that last through a reload. */
const MAX_STORED_LENGTH = 1_000_000;

const pasteSchema = v.object({ number: v.pipe(v.number(), v.integer()), text: v.string() });
const storedSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    pastes: v.pipe(v.array(pasteSchema), v.nonEmpty(), v.readonly()),
    isRedacted: v.boolean(),
    remark: v.optional(v.string()),
  }),
);

type StoredPastes = v.InferOutput<typeof storedSchema>;

export function readPastes(): StoredPastes | undefined {
  const stored = v.safeParse(storedSchema, webStorage.pastes.read());
  return stored.success ? stored.output : undefined;
}

/** Logs can be confidential, so only this tab keeps them. Returns false if a reload will forget them. */
export function storePastes({ pastes, isRedacted }: StoredPastes, hasDrops: boolean): boolean {
  const remark = hasDrops
    ? 'The reload has removed the dropped files. Drop them again for the same report.'
    : undefined;
  const length = pastes.reduce((sum, { text }) => sum + text.length, 0);
  const isKept = length <= MAX_STORED_LENGTH && webStorage.pastes.write(JSON.stringify({ pastes, isRedacted, remark }));
  // A reload must not report on earlier input.
  if (!isKept) webStorage.pastes.write('');
  return isKept;
}
