import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findFiles, openFiles } from '../../src/cli/commands/open/evidence-files.ts';
import { type EvidenceFile, memoryFile } from '../../src/inspect/model/evidence.ts';
import { explain } from '../../src/inspect/report/explain.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { exampleLogs } from '../../src/ui/features/inspect/example-logs.ts';
import { findOutsideSamples } from '../support/outside-samples.ts';
import { fixtures } from './sample-files.ts';
import { endOfStage } from './stage-end.ts';

const systems = ['c-raft', 'etcd', 'hashicorp', 'nats', 'ovsdb', 'pysyncobj', 'rabbitmq'];
const { path: collection } = findOutsideSamples('evidence');
const samples = [
  ...[...systems, 'pasted'].map((system) => join(fixtures, system)),
  ...(collection === undefined ? [] : systems.map((system) => join(collection, system, 'samples'))),
].flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)));

/** Without the log of n3, the leader is known only by an ID. It could be n1 or n4, whose logs end earlier, so the stage crowns no member. */
const knownDifferences: Readonly<Record<string, readonly string[]>> = {
  'members-3.5.0': [
    'members-3.5.0/n1.log and others: the report says has-leader (term 2), and the stage has no leader',
  ],
};

/** Compares the last moment of each stage with the report, and returns the differences. */
function listDifferences(files: readonly EvidenceFile[]): readonly string[] {
  const report = readEvidence(files);
  if (report === undefined) return [];
  const { groups, redacted } = explain(report);
  return groups.flatMap(({ trace, hasPicture }, at) => {
    const isOnly = groups.length === 1 && report.diagnosis.groups.length === 1;
    const told = report.diagnosis.groups.find(({ group }) => isOnly || group === report.groups[at]?.group);
    if (!hasPicture || trace === '' || told === undefined) return [];
    const { leaders } = endOfStage(trace);
    const { leader, state } = told;
    const shown = leaders.map(({ name, term }) => `${name} in term ${term}`).join(' and ') || 'no leader';
    const source = files.length > 3 ? `${files[0]?.path} and others` : files.map(({ path }) => path).join(', ');
    const difference = `${source}: the report says ${state.id} (term ${leader?.term}), and the stage has ${shown}`;
    if (endOfStage(redacted.groups[at]?.trace ?? '').leaders.length !== leaders.length) {
      return `${difference}, redacted`;
    }
    if (leader === undefined) return leaders.length === 0 ? [] : difference;
    // The stage cannot draw a leader without its term.
    if (leader.term === undefined && leaders.length === 0) return [];
    const term = leader.term ?? leaders[0]?.term;
    const elected = report.groups[at]?.elections.findLast((election) => election.term === term);
    return shown === `${elected?.label} in term ${term}` ? [] : difference;
  });
}

describe('The stage ends with the leader of the report, or with none if the report has none', () => {
  it.each(samples)('for %s: all files, each log alone, and all logs but one', async (sample) => {
    const found = await findFiles([sample]);
    const { files } = await openFiles(found.filter(({ name }) => !/(?:summary|expected)\.json$/.test(name)));
    const logs = files.filter(({ path }) => /\.log(?:\.gz)?$/.test(path));
    const parts = logs.flatMap((log) => [[log], logs.filter((other) => other !== log)]);
    expect([files, ...parts].flatMap(listDifferences)).toEqual(knownDifferences[basename(sample)] ?? []);
  });

  it.each(exampleLogs)('for the example $name', ({ text }) => {
    expect(listDifferences([memoryFile('pasted.log', new TextEncoder().encode(text))])).toEqual([]);
  });
});
