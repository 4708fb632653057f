import { chmodSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { LabBuilder } from '../../../src/exam/node/go-lab/build-lab.ts';
import { runWhitewater } from '../../cli/run-whitewater.ts';
import { SUBJECT, subjectWith, writeFolder } from './labs.ts';
import { isPosix } from '../../support/platform.ts';

async function refusalOf(folder: string, go = join(writeFolder({}), 'no-go')): Promise<string> {
  const { code, note } = await runWhitewater(['test', folder, '--only', 'elects-a-leader'], { GO: go });
  expect(code, note).toBe(2);
  return note;
}

it('says that Go is missing', async () => {
  expect(await refusalOf(SUBJECT)).toMatch(/needs Go 1\.22 or newer, but .*no-go does not run/);
});

it.runIf(isPosix)('says that Go is too old', async () => {
  const go = join(writeFolder({ go: '#!/bin/sh\necho go version go1.19.8 linux/amd64\n' }), 'go');
  chmodSync(go, 0o755);
  expect(await refusalOf(SUBJECT, go)).toContain(`needs Go 1.22 or newer, but ${go} is go1.19.8.`);
});

it.runIf(isPosix)('leaves no work folder of a Go that is killed in its build', async () => {
  const script = `#!/bin/sh
    home=$(dirname "$0")
    case $1 in
      version) echo go version go1.22.0 ;;
      env) echo "$home" ;;
      build) mktemp -d "\${GOTMPDIR:-$home}/go-buildXXXXXX" > "$home/work" && kill $$ ;;
    esac`;
  const home = writeFolder({ go: script, 'lib/wasm/wasm_exec.js': '' });
  chmodSync(join(home, 'go'), 0o755);
  vi.stubEnv('GO', join(home, 'go'));
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(new LabBuilder(SUBJECT).build(new AbortController().signal)).rejects.toThrow('does not compile');
  const work = readFileSync(join(home, 'work'), 'utf8').trim();
  expect(work).toContain('go-build');
  expect(existsSync(work)).toBe(false);
});

it('says that a folder has no lab', async () => {
  expect(await refusalOf(writeFolder({ 'raft/raft.go': 'package raft\n' }))).toContain('is not a lab of MIT 6.5840');
});

it('asks which of two Raft packages is meant', async () => {
  const text = subjectWith()['raft1/raft.go'] ?? '';
  const folder = writeFolder({ 'raft/raft.go': text, 'raft1/raft.go': text });
  expect(await refusalOf(folder)).toMatch(/has several Raft packages\. Name one of them: .*raft or .*raft1\./);
});
