// Fills in what a head of 2.0.0 lacks: whether its recording stays, which parts it has, and the moment of its last write.
import { yieldToEventLoop } from '../../run/engine.ts';
import { findLastIndex, type OpenedParts } from './holes.ts';
import type { PartRange, RecordingCipher, RecordingHead, StoredHead } from './recording-format.ts';
import { listHostedCiphers } from './recording-keys.ts';
import { isWriteOrFault } from './write-or-fault.ts';

/** A recording that one of the page's keys opens. */
export interface OpenedRecording {
  readonly stored: StoredHead;
  readonly cipher: RecordingCipher;
  readonly head: RecordingHead & { readonly savedUs: number };
}

/** Undefined for the recording of another key, or of a later release. */
export function openRecording(stored: StoredHead, ciphers: readonly RecordingCipher[]): OpenedRecording | undefined {
  const cipher = ciphers.find((one) => one.fits(stored));
  const head = cipher?.openHead(stored);
  if (cipher === undefined || head === undefined) return undefined;
  return { stored, cipher, head: { ...head, savedUs: head.savedUs ?? stored.savedMs * 1_000 - head.originUs } };
}

/** Returns true if only the events tell whether the recording stays. It is hosted if a key of an invitation opens it. */
export function mayStay(stored: StoredHead): boolean {
  return findUndecidedCipher(stored) !== undefined;
}

function findUndecidedCipher(stored: StoredHead): RecordingCipher | undefined {
  return stored.isKept === undefined ? listHostedCiphers().find((one) => one.fits(stored)) : undefined;
}

/** Resolves to true if the recording stays until the person deletes it. It reads the parts only if the head does not tell. */
export async function isKept(
  stored: StoredHead,
  readParts: () => Promise<ReadonlyMap<number, Uint8Array>>,
): Promise<boolean> {
  const cipher = findUndecidedCipher(stored);
  if (cipher === undefined) return stored.isKept === true;
  for (const part of (await readParts()).values()) {
    if (cipher.openPart(part)?.some(({ timed }) => isWriteOrFault(timed)) === true) return true;
    await yieldToEventLoop();
  }
  return false;
}

/**
 * Returns the numbers of the parts that the recording should have.
 *
 * A head of 2.0.0 has only the count of its events, and that release left a gap in the numbers for each part of mere heartbeats. If the
 * count is right, or an unreadable part explains it, no gap is a loss. Otherwise each gap at which events are missing can be one.
 */
export function listExpectedParts(head: RecordingHead, parts: OpenedParts): readonly PartRange[] {
  if (head.partRanges !== undefined) return head.partRanges;
  const all = [...parts.values()];
  const isExplained = all.includes(undefined) || all.reduce((sum, part) => sum + (part?.length ?? 0), 0) >= head.count;
  const indexes = new Set(isExplained ? [] : all.flatMap((part) => part?.map(({ index }) => index) ?? []));
  const ranges: [number, number][] = [];
  let nextIndex = 0;
  for (let number = 0; number < head.nextPart; number += 1) {
    const part = parts.get(number);
    if (part !== undefined) nextIndex = findLastIndex(part) + 1;
    if (!parts.has(number) && (isExplained || indexes.has(nextIndex) || nextIndex === head.nextIndex)) continue;
    const last = ranges.at(-1);
    if (last?.[1] === number) last[1] += 1;
    else ranges.push([number, number + 1]);
  }
  return ranges;
}
