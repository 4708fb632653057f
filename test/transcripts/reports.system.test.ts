import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { describeEvidence } from '../../src/inspect/report/describe-report.ts';
import { type EvidenceFile, memoryFile } from '../../src/inspect/model/evidence.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { exampleLogs } from '../../src/ui/features/inspect/example-logs.ts';
import { fixtures, openSample } from '../inspect/sample-files.ts';

// The reports of `whitewater open` for the samples in the repository. `npm run transcripts` rewrites them.

const foldersIn = (path: string): readonly string[] =>
  readdirSync(path, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? entry.name : []));

const samples = foldersIn(fixtures).flatMap((system) =>
  foldersIn(fixtures + system).map((name) => `${system}/${name}`),
);

async function expectReport(name: string, files: readonly EvidenceFile[]): Promise<void> {
  const report = readEvidence(files);
  if (report === undefined) throw new Error('The files are of no known system.');
  const fileName = name.toLowerCase().replaceAll(/[ /]/g, '-');
  await expect(`${describeEvidence(report)}\n`).toMatchFileSnapshot(`reports/${fileName}.txt`);
}

it.each(samples)('the report of %s is as recorded', async (sample) => {
  await expectReport(sample, await openSample(sample));
});

it.each(exampleLogs)('the report of the example $name is as recorded', async ({ name, text }) => {
  await expectReport(`example ${name}`, [memoryFile('paste', Buffer.from(text))]);
});
