import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { DurabilityMarker } from '../../../../src/adapter/server/disk/durability-marker.ts';

describe('A durability marker', () => {
  let folder = '';
  let path = '';
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'whitewater-marker-'));
    path = join(folder, 'marker');
  });
  afterEach(() => rm(folder, { recursive: true, force: true }));

  async function recover(): Promise<number | 'new' | undefined> {
    const marker = await DurabilityMarker.open(path);
    await marker.close();
    return marker.recovered;
  }

  async function record(...sequences: readonly number[]): Promise<void> {
    const marker = await DurabilityMarker.open(path);
    if (marker.recovered === 'new') await marker.initialize();
    for (const sequence of sequences) marker.record(sequence);
    await marker.close();
  }

  /** Damages the slot with that sequence number. */
  async function tear(sequence: number): Promise<void> {
    const bytes = await readFile(path);
    const at = [0, 512].find((start) => bytes.readDoubleBE(start) === sequence);
    if (at === undefined) throw new Error(`No slot holds ${sequence}.`);
    bytes.writeDoubleBE(Number.MAX_SAFE_INTEGER, at);
    await writeFile(path, bytes);
  }

  it('is new until the first write, and then holds the last sequence number', async () => {
    expect(await recover()).toBe('new');
    expect(await recover()).toBe('new');
    await record(-1);
    expect(await recover()).toBe(-1);
    await record(3, 8, 2_000_000_000_000_000);
    expect(await recover()).toBe(2_000_000_000_000_000);
  });

  it('is not new if a power failure has lost all that was not synced', async () => {
    await record();
    expect(await recover()).toBe(-1);
  });

  it('holds the previous sequence number if its last write is torn', async () => {
    await record(7, 8);
    await tear(8);
    expect(await recover()).toBe(7);
  });

  it('is damaged if both slots are', async () => {
    await record(7, 8);
    await tear(7);
    await tear(8);
    expect(await recover()).toBeUndefined();
  });
});
