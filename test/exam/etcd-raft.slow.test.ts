import { execFile, spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { checks } from '../../src/exam/core/checks.ts';
import { runWhitewater } from '../cli/run-whitewater.ts';
import { etcdGoPath } from '../support/etcd-sources.ts';
import { scaled } from '../support/scale.ts';
import { holdingService } from './subjects.ts';

const source = 'examples/etcd-raft/main.go';
const go = process.env['GO'] ?? 'go';

const notReached = [
  // The first AppendEntries that the follower accepts already replaces its conflicting entries.
  'commits-only-confirmed',
  // Its leader does not send an acknowledged entry again.
  'crashes-in-resent-entries',
  // It saves its commit index, so it ignores a late snapshot even after a restart.
  'keeps-a-later-term-after-a-snapshot',
  // It does not answer a request of an earlier term.
  'ignores-a-late-vote-refusal',
  'ignores-a-late-append-refusal',
  'ignores-a-late-snapshot-refusal',
  'votes-once-after-a-vote-refusal',
  'votes-once-after-an-append-refusal',
  'keeps-its-vote-after-a-vote-refusal',
  'keeps-its-vote-as-a-leader',
  'keeps-its-vote-after-a-snapshot-refusal',
  'crashes-at-a-later-request',
  'crashes-at-a-later-refusal',
  ...holdingService,
];

const lineSchema = v.object({ id: v.optional(v.string()), outcome: v.optional(v.string()) });

async function outputOf(file: string, ...args: string[]): Promise<string> {
  const env = { ...process.env, GOPATH: etcdGoPath, GO111MODULE: 'off' };
  return (await promisify(execFile)(file, args, { env })).stdout.trim();
}

it('finds no mistake in the Raft library of etcd', async ({ skip, onTestFinished }) => {
  if (spawnSync(go, ['version']).status !== 0) return skip('There is no Go: put it on the PATH, or name it in GO.');
  if (etcdGoPath === undefined) return skip('There are no sources of etcd: install Debian’s golang-etcd-server-dev.');
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-etcd-raft-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const binary = join(folder, 'etcd-raft.exe');
  expect(await outputOf(join(await outputOf(go, 'env', 'GOROOT'), 'bin/gofmt'), '-l', source)).toBe('');
  await outputOf(go, 'vet', source);
  await outputOf(go, 'build', '-o', binary, source);

  const { code, out, note } = await runWhitewater([
    'test',
    '--json',
    '--runs',
    String(scaled(20)),
    '--out',
    folder,
    '--',
    binary,
  ]);

  const lines = out.trim().split('\n');
  const results = lines.map((line) => v.parse(lineSchema, JSON.parse(line))).filter(({ id }) => id !== undefined);
  expect(results, out + note).toEqual(
    checks.map(({ id }) => ({ id, outcome: notReached.includes(id) ? 'not-reached' : 'passed' })),
  );
  expect(code).toBe(0);
});
