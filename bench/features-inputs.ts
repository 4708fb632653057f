import { execFile } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { below, createRandom } from '../src/core/raft/random.ts';
import { newClusterConfig, RUN_VERSION, type Run } from '../src/core/run/run.ts';
import { parseChallenge } from '../src/learn/challenges/challenge.ts';
import { solutionRun } from '../src/learn/challenges/play-challenge.ts';
import { encodeLink } from '../src/play/control/run/run-link.ts';
import { TOKEN } from './adapter-cluster.ts';
import { writeLog, writeWal } from './open-files.ts';

/** Times the work as one row of the table. The name of a feature gives the size of its usual input. */
export type TimeFeature = (feature: string, work: () => Promise<unknown>) => Promise<void>;

export interface Inputs {
  /** 1 for the usual inputs. */
  readonly scale: number;
  readonly folder: string;
  /** The content of `lesson.json`. */
  readonly lesson: Run;
  /** The content of `episodes.json`. */
  readonly episodes: Run;
  /** Runs `whitewater` in the folder, and rejects unless it exits with 0. Resolves to its output. */
  readonly whitewater: (args: readonly string[], input?: string) => Promise<string>;
}

const SECOND_US = 1_000_000;
const EPISODE_US = 1_200_000;

const TASK = `title: Two leaders
summary: Make two nodes lead at once.
seed: 77
config: { nodes: 5 }
start: |
  timeout 1
  until committed 1 on all
goal: two leaders
solution: isolate 1
`;

/** Writes the files that the features read. */
export async function writeInputs(folder: string, scale: number): Promise<Inputs> {
  const whitewater: Inputs['whitewater'] = async (args, input = '') => {
    const options = { cwd: folder, maxBuffer: Infinity, env: { ...process.env, WHITEWATER_TOKEN: TOKEN } };
    const done = promisify(execFile)(process.execPath, [resolve('bin/whitewater.mjs'), ...args], options);
    done.child.stdin?.end(input);
    return (await done).stdout;
  };
  const write = (name: string, content: string | Uint8Array): Promise<void> => writeFile(join(folder, name), content);
  const lesson = drawRun(5, 60 * scale, 20);
  await write('lesson.json', JSON.stringify(lesson));
  const episodes = drawEpisodes(50 * scale);
  await write('episodes.json', JSON.stringify(episodes));
  await write('nodes.json', JSON.stringify(drawRun(6 * scale, 10, 20)));
  await write('keys.json', JSON.stringify(drawRun(5, 10, 200 * scale, 20 * scale)));
  for (const format of ['ndjson', 'raft', 'shiviz', 'jepsen']) {
    await whitewater(['export', 'lesson.json', '--format', format, '--output', `lesson.${format}`]);
  }
  await write('story.yaml', storyOf(3 * scale));
  await write('task.yaml', TASK);
  const link = encodeLink(solutionRun(parseChallenge(TASK)), { challenge: TASK });
  const rows = Array.from({ length: 30 * scale }, (_, row) => `Student ${row},http://localhost/#${link}\n`);
  await write('links.csv', `Name,Link\n${rows.join('')}`);
  await write('logs.txt', logsOf(3 * scale));
  writeLog(join(folder, 'n1.log'), 10e6 * scale);
  await write('n1.log.gz', gzipSync(await readFile(join(folder, 'n1.log')), { level: 1 }));
  await mkdir(join(folder, 'n2/member/wal'), { recursive: true });
  writeWal(join(folder, 'n2/member/wal/0000000000000000-0000000000000000.wal'), 6.4e6 * scale);
  return { scale, folder, lesson, episodes, whitewater };
}

/** Every ten seconds a node is killed or cut off for three. Meanwhile a client writes and reads. */
export function drawRun(nodes: number, seconds: number, keys: number, requestsPerSecond = 1): Run {
  const random = createRandom(seconds, 'features');
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
  const requests = Array.from({ length: (seconds - 1) * requestsPerSecond }, (_, count): Run['actions'][number] => {
    const key = `key-${count % keys}`;
    const operation =
      below(random, 4) === 0 ? ({ type: 'get', key } as const) : ({ type: 'set', key, value: `${count}` } as const);
    const atUs = Math.round((0.7 + count / requestsPerSecond) * SECOND_US);
    return { atUs, action: { type: 'request', client: 'c1', requestId: `r${count + 1}`, operation } };
  });
  const faults = Array.from({ length: seconds / 10 }, (_, turn): Run['actions'] => {
    const [atUs, node] = [(10 * turn + 4) * SECOND_US, `n${below(random, nodes) + 1}`];
    const groups = [[node], names.filter((name) => name !== node)];
    return [
      { atUs, action: turn % 2 === 0 ? { type: 'kill', node } : { type: 'split', groups } },
      {
        atUs: atUs + 3 * SECOND_US,
        action: turn % 2 === 0 ? { type: 'revive', node } : { type: 'heal', links: undefined },
      },
    ];
  });
  return {
    format: 'whitewater-run',
    version: RUN_VERSION,
    seed: 2_027,
    config: { ...newClusterConfig, nodes },
    actions: [...requests, ...faults.flat()].sort((one, other) => one.atUs - other.atUs),
    untilUs: seconds * SECOND_US,
  };
}

/** After the first election, one node after the other is killed and revived. Each of these actions begins an episode. */
function drawEpisodes(count: number): Run {
  const actions = Array.from({ length: count - 1 }, (_, turn): Run['actions'][number] => ({
    atUs: (turn + 1) * EPISODE_US,
    action: { type: turn % 2 === 0 ? 'kill' : 'revive', node: `n${(Math.floor(turn / 2) % 5) + 1}` },
  }));
  const config = { ...newClusterConfig, nodes: 5 };
  return { format: 'whitewater-run', version: RUN_VERSION, seed: 2_027, config, actions, untilUs: count * EPISODE_US };
}

function storyOf(steps: number): string {
  const step = (count: number): string =>
    `  - say: Write ${count}.\n    do: |\n      x=${count}\n      wait 500ms\n    check: leader\n`;
  const head = 'title: Writes\nsummary: One in each step.\nseed: 13\nstart: until leader\nsteps:\n';
  return head + Array.from({ length: steps }, (_, count) => step(count)).join('');
}

/** Five logs that differ in their length, and in the term of one last entry. */
function logsOf(entries: number): string {
  const terms = Array.from({ length: entries }, (_, index) => 1 + Math.floor(index / 3));
  const stale = [...terms.slice(0, -1), (terms.at(-1) ?? 0) + 1];
  return [terms, terms, terms.slice(0, -1), terms.slice(0, -2), stale].map((log) => log.join(' ')).join('\n');
}
