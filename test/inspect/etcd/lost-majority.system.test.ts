import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { findEtcd } from '../../../scripts/programs/etcd.ts';
import { answerOf } from '../../../src/inspect/report/describe-diagnosis.ts';
import { memoryFile } from '../../../src/inspect/model/evidence.ts';
import { readEvidence } from '../../../src/inspect/report/report.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';

interface Member {
  readonly lines: readonly string[];
  readonly kill: () => Promise<void>;
}

/** etcd 3.4 writes plain lines and has no pre-votes, unless it gets the flags that are the default from 3.5 on. */
const cases = ['leader', 'follower'].flatMap((role) => [
  { role, setup: 'the defaults', flags: [] },
  { role, setup: 'JSON and pre-votes', flags: ['--logger=zap', '--log-outputs=stderr', '--pre-vote'] },
]);

it.for(cases)(
  'finds no majority in the log of a $role whose two peers are killed, with $setup',
  { tags: ['slow'] },
  async ({ role, flags }, { skip }) => {
    const etcd = findEtcd() ?? skip('There is no etcd: install it, or Debian’s package etcd-server.');
    const members = await startMembers(etcd, flags);
    const survivor = await eventually('all members have joined', () =>
      members.every(({ lines }) => lines.some((line) => /published .* to cluster/.test(line)))
        ? members.find((member) => findRole(member) === role)
        : undefined,
    );
    await Promise.all(members.filter((member) => member !== survivor).map(({ kill }) => kill()));
    const { lines } = survivor;
    const killedAt = lines.length;
    await eventually('the survivor campaigns five times', () =>
      lines
        .slice(killedAt)
        .filter((line) => line.includes('is starting a new election'))
        .at(4),
    );
    await survivor.kill();

    for (const text of [lines.join('\n'), lines.slice(-20).join('\n')]) {
      const report = readEvidence([memoryFile('paste', new TextEncoder().encode(text))]);
      expect(report && answerOf(report).groups[0]?.state.text, text).toContain('no majority');
    }
  },
);

function findRole({ lines }: Member): string | undefined {
  return lines.flatMap((line) => /became (\S+) at term/.exec(line)?.[1] ?? []).at(-1);
}

async function startMembers(etcd: string, flags: readonly string[]): Promise<readonly Member[]> {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-etcd-test-'));
  const port = await reservePorts(6);
  const urlAt = (place: number): string => `http://127.0.0.1:${port + place}`;
  const names = ['m1', 'm2', 'm3'];
  const cluster = names.map((name, place) => `${name}=${urlAt(place)}`).join(',');
  const members = names.map((name, place): Member => {
    const args = [
      `--name=${name}`,
      `--data-dir=${join(folder, name)}`,
      `--initial-cluster=${cluster}`,
      `--listen-peer-urls=${urlAt(place)}`,
      `--initial-advertise-peer-urls=${urlAt(place)}`,
      `--listen-client-urls=${urlAt(place + names.length)}`,
      `--advertise-client-urls=${urlAt(place + names.length)}`,
    ];
    // etcd 3.4 starts on Arm only with this variable.
    const env = process.arch === 'arm64' ? { ETCD_UNSUPPORTED_ARCH: 'arm64' } : {};
    const child = spawn(etcd, [...args, ...flags], { env, stdio: ['ignore', 'ignore', 'pipe'] });
    const closed = once(child, 'close');
    const lines: string[] = [];
    createInterface(child.stderr).on('line', (line) => lines.push(line));
    const kill = async (): Promise<void> => {
      child.kill('SIGKILL');
      await closed;
    };
    return { lines, kill };
  });
  onTestFinished(async () => {
    await Promise.all(members.map(({ kill }) => kill()));
    await rm(folder, { recursive: true });
  });
  return members;
}
