import { expect, it } from 'vitest';
import { openPausedPlayground, waitForStatus } from '../support/playground.ts';

/** Two lines of etcd 3.5, with IDs and times of no real cluster. */
const log = [
  '{"level":"info","ts":"2026-01-02T03:04:05.100000Z","logger":"raft","msg":"newRaft a1 [peers: [], term: 1, commit: 3, applied: 0, lastindex: 3, lastterm: 1]"}',
  '{"level":"info","ts":"2026-01-02T03:04:06.200000Z","logger":"raft","msg":"a1 became leader at term 2"}',
  // A log that names no other member gets no picture.
  ...['b2', 'c3'].map(
    (peer) =>
      `{"level":"info","ts":"2026-01-02T03:04:06.300000Z","logger":"raft","msg":"a1 received MsgVoteResp from ${peer} at term 2"}`,
  ),
].join('\n');

it('explains the logs of another system that are dropped on the page', async () => {
  const { page, consoleErrors, pageErrors } = await openPausedPlayground();
  const dropped = await page.evaluateHandle((text) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([Uint16Array.from(`\uFEFF${text}`, (character) => character.charCodeAt(0))], 'n1.log'));
    transfer.items.add(new File(['an unrelated note'], 'note.txt'));
    // The start of a gzip file, without the rest.
    transfer.items.add(new File([Uint8Array.of(0x1f, 0x8b, 8, 0)], 'old.log.gz'));
    return transfer;
  }, log);
  await page.dispatchEvent('.app', 'drop', { dataTransfer: dropped });
  const report = page.getByRole('region', { name: 'What happened to this cluster' });
  await report.getByText('term 2: a1, 2026-01-02T03:04:06.200000Z (seen: n1.log:2)').waitFor();
  await report.getByText('old.log.gz is left out').waitFor();
  await report.getByText('No line about Raft was understood in note.txt').waitFor();
  await report.getByRole('button', { name: 'Show on the stage' }).click();
  await page.getByRole('heading', { name: 'The logs and disks of the servers' }).waitFor();
  await page.locator('.stage [data-node=n1]').getByText('term 2', { exact: true }).waitFor();
  await waitForStatus(page, 'n1 leads', ({ leader }) => leader === 'n1');
  await page.getByRole('button', { name: 'What happened?' }).click();
  await report.getByText('System: etcd').waitFor();
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('shows one of several Raft groups on the stage', async () => {
  const { page, consoleErrors, pageErrors } = await openPausedPlayground();
  const elect = (group: string, term: number): readonly string[] =>
    [
      `Sending out voteRequest {term:${term} lastTerm:1 lastIndex:2 candidate:fjFyEjc1 reply:}`,
      'Switching to leader',
    ].map((text) => `[7] 2026/01/02 03:04:05.100000 [DBG] RAFT [fjFyEjc1 - ${group}] ${text}`);
  const lose = (group: string, term: number): string =>
    `[8] 2026/01/02 03:04:04.100000 [DBG] RAFT [z4jzkV9D - ${group}] Sending out voteRequest {term:${term} lastTerm:1 lastIndex:1 candidate:z4jzkV9D reply:}`;
  const dropped = await page.evaluateHandle(
    (texts) => {
      const transfer = new DataTransfer();
      for (const [place, text] of texts.entries()) transfer.items.add(new File([text], `n${place + 1}.log`));
      return transfer;
    },
    [
      [...elect('_meta_', 2), ...elect('S-R3F-abcdefgh', 5)].join('\n'),
      [lose('_meta_', 1), lose('S-R3F-abcdefgh', 4)].join('\n'),
    ],
  );
  await page.dispatchEvent('.app', 'drop', { dataTransfer: dropped });
  const report = page.getByRole('region', { name: 'What happened to this cluster' });
  await report.getByRole('combobox', { name: 'Raft group to show' }).click();
  await page.getByRole('option', { name: 'S-R3F-abcdefgh' }).click();
  await report.getByRole('button', { name: 'Show on the stage' }).click();
  await page.locator('.stage [data-node=n1]').getByText('term 5', { exact: true }).waitFor();
  await waitForStatus(page, 'n1 leads', ({ leader }) => leader === 'n1');
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});
