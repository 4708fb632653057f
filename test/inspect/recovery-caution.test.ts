import { expect, it } from 'vitest';
import { type EvidenceFile, memoryFile } from '../../src/inspect/model/evidence.ts';
import { describeEvidence } from '../../src/inspect/report/describe-report.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { openSample } from './sample-files.ts';

function explain(files: readonly EvidenceFile[]): string {
  const report = readEvidence(files);
  return report === undefined ? '' : describeEvidence(report);
}

it('warns about a recovery beside the member to recover from, also if a step can destroy data', async () => {
  const text = explain(await openSample('rabbitmq/4.0.5-kill-leader'));
  expect(text).toContain('Recover from');
  expect(text).toContain('keeps the log of one node for all of them');
});

it('warns about a recovery beside its command, also without data files', () => {
  const lines = [2, 3, 4, 5].flatMap((term) =>
    [
      `term ${term}: starting election`,
      'tcp:192.0.2.2:6643: connection attempt failed (Connection refused)',
      'tcp:192.0.2.3:6643: connection attempt failed (Connection refused)',
    ].map(
      (text, at) => `2026-01-02T03:04:${term}${at}Z|000${term}${at}|${at === 0 ? 'raft' : 'reconnect'}|INFO|${text}`,
    ),
  );
  const text = explain([memoryFile('a.log', Buffer.from(lines.join('\n')))]);
  expect(text).toContain('ovsdb-tool cluster-to-standalone');
  expect(text).toContain('does not tell which is the newest');
});
