import { expect, it } from 'vitest';
import { crc32c } from '../../src/inspect/read/disks/binary.ts';
import { entriesOf } from '../../src/inspect/systems/hashicorp/raft-wal.ts';

/** A frame of a segment: its type, its second field, and the content up to a multiple of 8 bytes. */
function frame(type: number, value: number, content: readonly number[] = []): Uint8Array {
  const bytes = new Uint8Array(8 + Math.ceil(content.length / 8) * 8);
  bytes[0] = type;
  new DataView(bytes.buffer).setUint32(4, value, true);
  bytes.set(content, 8);
  return bytes;
}

/** Encodes writes of one entry or several, each entry with its index and term, as a segment with reserved space. */
function segment(writes: readonly (readonly (readonly [index: number, term: number])[])[]): Uint8Array {
  const header = new Uint8Array(32);
  new DataView(header.buffer).setUint32(0, 0x58eb_6b0d, true);
  let bytes = header;
  let from = 0;
  const add = (more: Uint8Array): void => {
    bytes = Uint8Array.from([...bytes, ...more]);
  };
  for (const entries of writes) {
    for (const [index, term] of entries) add(frame(1, 6, [index, term, 0, 1, 120, 0]));
    add(frame(3, crc32c(bytes.subarray(from))));
    from = bytes.length;
  }
  add(new Uint8Array(64));
  return bytes;
}

it('reads the entries of a segment up to the reserved space', () => {
  const bytes = segment([
    [
      [5, 2],
      [6, 2],
    ],
    [[7, 3]],
  ]);
  expect([...entriesOf(bytes, 'x')]).toMatchObject([
    { index: 5, term: 2, type: 0 },
    { index: 6, term: 2, type: 0 },
    { index: 7, term: 3, type: 0 },
  ]);
});

it('reads the entries before a damaged or incomplete write', () => {
  const writes = [[[5, 2]], [[6, 2]]] as const;
  const damaged = segment(writes);
  const second = 32 + 24;
  damaged[second + 9] = 9;
  const cut = segment(writes).subarray(0, second + 16);
  for (const bytes of [damaged, cut]) {
    const found: number[] = [];
    expect(() => {
      for (const { index } of entriesOf(bytes, 'x')) found.push(index);
    }).toThrow(/^the (?:file x does not match its checksum|last write in the file x is incomplete)/);
    expect(found).toEqual([5]);
  }
});
