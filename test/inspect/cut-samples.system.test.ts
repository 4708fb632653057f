import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { wordsOf } from '../../src/inspect/model/phrase.ts';
import { type GroupReport, readEvidence, type Report } from '../../src/inspect/report/report.ts';
import { systems } from '../../src/inspect/systems/systems.ts';
import { below, createRandom } from '../../src/core/raft/random.ts';
import { scaled, seedOr } from '../support/scale.ts';
import { findOutsideSamples } from '../support/outside-samples.ts';
import { fixtures } from './sample-files.ts';

/** Samples of more versions and faults. */
const { path: collection, skipReason } = findOutsideSamples('evidence');

/** The paths of the logs, by sample. */
const samples = new Map<string, ReadonlyMap<string, string>>();
for (const { name: system } of systems) {
  const further = collection === undefined ? [] : [join(collection, system, 'samples')];
  for (const root of [join(fixtures, system), ...further].filter(existsSync)) {
    for (const path of readdirSync(root, { recursive: true, encoding: 'utf8' }).sort()) {
      if (!/\.log(?:\.gz)?$/.test(path)) continue;
      const sample = `${system}/${dirname(path)}`;
      samples.set(sample, new Map(samples.get(sample)).set(basename(path, '.gz'), join(root, path)));
    }
  }
}

type GroupAnswer = Report['diagnosis']['groups'][number];

/** The states that say that a server does not lead. */
const leaderless = new Set(['fatal', 'restarted', 'stopped', 'no-majority', 'stepped-down', 'never-wins', 'no-leader']);

function findContradiction({ state, leader }: GroupAnswer, { elections, ends }: GroupReport): string | undefined {
  const [last, end] = [elections.at(-1), ends.at(-1)];
  if (last === undefined) return undefined;
  if (elections.some(({ label }) => /^(?:stdin|paste)/.test(label))) return 'a leader is named after the input';
  const names = state.text.map((part) => (typeof part === 'string' ? part : part.value));
  if (leader === undefined) {
    const [proof] = state.lines;
    const isAboutLast = proof !== undefined && proof.path === last.seen?.path && names.find(Boolean) === last.label;
    return leaderless.has(state.id) && isAboutLast && end?.isOpen === true ? 'the last leader still leads' : undefined;
  }
  if ((leader.term ?? Infinity) < (last.term ?? 0)) return 'the list has a newer leader';
  if ((leader.term ?? 0) > (last.term ?? Infinity)) return 'the list lacks the leader';
  const isLast =
    (leader.term !== undefined && leader.term === last.term) ||
    state.lines.some(({ path, line }) => path === last.seen?.path && line === last.seen.line);
  if (!isLast) return undefined;
  if (!names.includes(last.label)) return 'the leader has another name';
  return end !== undefined && end.isOpen !== true ? 'its leadership has ended' : undefined;
}

function readSample(paths: ReadonlyMap<string, string>): readonly { name: string; lines: readonly string[] }[] {
  return [...paths].map(([name, path]) => {
    const bytes = readFileSync(path);
    return { name, lines: (path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString().split('\n') };
  });
}

it('says "no error" of no excerpt of any sample that has an unexplained warning', () => {
  const warnings = [
    '[WARN]  the moon is late',
    '{"level":"warn","msg":"the moon is late"}',
    'W0102 03:04:05.000000 7 a.go:7] late',
  ];
  let quietExcerpts = 0;
  for (const [sample, paths] of samples) {
    const random = createRandom(seedOr(7), sample);
    for (const { name, lines } of readSample(paths)) {
      const from = below(random, lines.length);
      for (const added of ['', warnings[below(random, warnings.length)]]) {
        const text = [...lines.slice(from, from + 2), added].join('\n');
        const diagnosis = readEvidence([memoryFile('stdin', Buffer.from(text))])?.diagnosis;
        if (diagnosis?.groups.some(({ state }) => wordsOf(state.text).includes('no error')) !== true) continue;
        quietExcerpts += 1;
        expect([...diagnosis.warnings, ...diagnosis.fatalLines], `${sample}/${name}:${from + 1}`).toEqual([]);
      }
    }
  }
  expect(quietExcerpts).toBeGreaterThan(0);
});

it.each([...samples])('%s has a state that fits its list of leaders, wherever its logs are cut', (sample, paths) => {
  const random = createRandom(seedOr(7), sample);
  const logs = readSample(paths);
  const found: string[] = [];
  for (let round = 0; round < scaled(12); round += 1) {
    const isPasted = round % 2 === 0;
    const only = below(random, logs.length);
    const cuts = (isPasted ? logs.slice(only, only + 1) : logs).map(({ name, lines }) => {
      const to = 1 + below(random, lines.length);
      const from = below(random, 2) === 0 ? 0 : below(random, to);
      const file = memoryFile(isPasted ? 'stdin' : name, Buffer.from(lines.slice(from, to).join('\n')));
      return { file, place: `${name}:${from + 1}-${to}` };
    });
    const report = readEvidence(cuts.map(({ file }) => file));
    for (const answer of report?.diagnosis.groups ?? []) {
      const history = report?.groups.find(({ group }) => group === answer.group);
      const contradiction = history && findContradiction(answer, history);
      if (contradiction !== undefined) found.push(`${cuts.map(({ place }) => place).join(' ')}: ${contradiction}`);
    }
  }
  expect(found).toEqual([]);
});

it('the samples that are cut include those from outside the repository', ({ skip }) => {
  skip(skipReason !== undefined, skipReason);
  const paths = [...samples.values()].flatMap((logs) => [...logs.values()]);
  expect(paths.some((path) => !path.startsWith(fixtures))).toBe(true);
});
