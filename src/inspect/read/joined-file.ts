import { firstWhere } from '../../core/base/first-where.ts';
import { type EvidenceFile, memoryFile } from '../model/evidence.ts';

interface JoinedFile extends EvidenceFile {
  readonly parts?: readonly Uint8Array[];
}

/** The content of a file, without a copy of what is in memory already. */
export function partsOf(file: JoinedFile): readonly Uint8Array[] {
  return file.parts ?? [file.read()];
}

/** A file whose content stays in parts, because joining them would need twice the memory. */
export function joinedFile(path: string, parts: readonly Uint8Array[]): JoinedFile {
  if (parts.length <= 1) return memoryFile(path, parts[0] ?? new Uint8Array());
  let sizeBytes = 0;
  const ends = parts.map(({ length }) => (sizeBytes += length));
  /** The index of the part that holds a byte. */
  const findPart = (position: number): number => firstWhere(ends.length, (place) => (ends[place] ?? 0) > position);
  return {
    path,
    sizeBytes,
    parts,
    read: (from = 0, to = sizeBytes, buffer) => {
      const size = Math.max(0, Math.min(to, sizeBytes) - from);
      const bytes = buffer?.subarray(0, size) ?? new Uint8Array(size);
      for (let index = findPart(from), length = 0; length < size; index++) {
        const offset = from + length - (ends[index - 1] ?? 0);
        const piece = parts[index]?.subarray(offset, offset + size - length) ?? [];
        bytes.set(piece, length);
        length += piece.length;
      }
      return bytes;
    },
  };
}
