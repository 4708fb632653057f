import { expect, it } from 'vitest';
import { type EvidenceFile, memoryFile } from '../../src/inspect/model/evidence.ts';
import { explain } from '../../src/inspect/report/explain.ts';
import { describeLeftOut, type LeftOut, leftOutField } from '../../src/inspect/model/left-out.ts';
import { readEvidence, type Report } from '../../src/inspect/report/report.ts';

const fileOf = (path: string, text: string): EvidenceFile => memoryFile(path, Buffer.from(text));
const elected = '2026-01-02 03:04:05.000000 I | raft: a1 became leader at term 2\n';

function reportOf(files: readonly EvidenceFile[], unopened: readonly LeftOut[] = []): Report {
  const report = readEvidence([fileOf('n1.log', elected), ...files], undefined, unopened);
  if (report === undefined) throw new Error('The log was not understood.');
  return report;
}

it('adds nothing to the answer if every file was read', () => {
  const report = reportOf([]);
  expect(leftOutField(report.leftOut)).toEqual({});
  expect(explain(report).report).not.toContain('Left out');
});

it('names a log first among thousands of files that are left out, and counts the others', () => {
  const data = Array.from({ length: 2_000 }, (_, at) => [
    fileOf(`data/${at}.idx`, '\x01\0\0\x02\0\0\x03'),
    fileOf(`data/${at}.meta`, `checksum ${at}`),
  ]);
  const { leftOut } = reportOf([...data.flat(), fileOf('n2.log', '\x01\0\0\x02\0'), fileOf('n3.log', '\0\0')]);
  expect(describeLeftOut(leftOut)).toEqual([
    'No line about Raft was understood in data/0.meta, data/1.meta, data/2.meta and 1,997 more.',
    'Neither text nor a data file that the answer uses: n2.log, data/0.idx, data/1.idx and 1,998 more.',
    'Empty, or only NUL bytes: n3.log.',
  ]);
  expect(
    leftOutField(leftOut).leftOut?.map(({ reason, fileCount, files }) => [reason, fileCount, files.length]),
  ).toEqual([
    ['no-raft-line', 2_000, 100],
    ['binary', 2_001, 100],
    ['empty', 1, 1],
  ]);
});

it('counts the lines that could not be read if they can name a leader', () => {
  const long = 'x'.repeat(70_000);
  const text = `${elected}${elected.slice(0, -6)}\n${elected.slice(0, -11)}\n${long}\n${long} ${elected}`;
  expect(leftOutField(reportOf([fileOf('n2.log', text)]).leftOut).leftOut).toEqual([
    { reason: 'cut-lines', fileCount: 1, lineCount: 2, files: ['n2.log'] },
    { reason: 'long-lines', fileCount: 1, lineCount: 1, files: ['n2.log'] },
  ]);
});

it('says in the text and in HTML what is left out, without names after redaction', () => {
  const { redacted, ...whole } = explain(
    reportOf(
      [fileOf('secret.log', '2026-01-02T03:04:05Z secret start'), fileOf('secret.bin', '')],
      [{ path: 'secret.tar', reason: 'damaged-archive', detail: 'byte 5 of secret/n2.log' }],
    ),
  );
  for (const text of [whole.report, whole.html]) {
    expect(text).toMatch(/secret\.tar is damaged.*secret start.*secret\.bin/s);
  }
  for (const text of [redacted.report, redacted.html]) {
    expect(text).toMatch(/only in part: file-\d.*understood in file-\d.*NUL bytes: file-\d/s);
    expect(text).not.toContain('secret');
  }
});
