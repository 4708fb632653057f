import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runWhitewater } from '../../cli/run-whitewater.ts';
import { SUBJECT, subjectWith, writeFolder } from './labs.ts';

async function refusalOf(folder: string, go = join(writeFolder({}), 'no-go')): Promise<string> {
  const { code, note } = await runWhitewater(['test', folder, '--only', 'elects-a-leader'], { GO: go });
  expect(code, note).toBe(2);
  return note;
}

it('says that Go is missing', async () => {
  expect(await refusalOf(SUBJECT)).toMatch(/needs Go 1\.22 or newer, but .*no-go does not run/);
});

it.skipIf(process.platform === 'win32')('says that Go is too old', async () => {
  const go = join(writeFolder({ go: '#!/bin/sh\necho go version go1.19.8 linux/amd64\n' }), 'go');
  chmodSync(go, 0o755);
  expect(await refusalOf(SUBJECT, go)).toContain(`needs Go 1.22 or newer, but ${go} is go1.19.8.`);
});

it('says that a folder has no lab', async () => {
  expect(await refusalOf(writeFolder({ 'raft/raft.go': 'package raft\n' }))).toContain('is no lab of MIT 6.5840');
});

it('asks which of two Raft packages is meant', async () => {
  const text = subjectWith()['raft1/raft.go'] ?? '';
  const folder = writeFolder({ 'raft/raft.go': text, 'raft1/raft.go': text });
  expect(await refusalOf(folder)).toMatch(/has several Raft packages\. Name one of them: .*raft or .*raft1\./);
});
