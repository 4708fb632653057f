import { expect, it, onTestFinished } from 'vitest';
import { explainFailure } from '../../../../src/adapter/server/node/node-status.ts';
import { eventually } from '../../../support/eventually.ts';
import { ListeningNodes } from './listening-nodes.ts';

it.each([
  ['a new cluster', false],
  ['an existing cluster', true],
])('The error of a request names the nodes of %s that lack a common peerSecret', async (_name, exists) => {
  const cluster = new ListeningNodes(['n1', 'n2']);
  onTestFinished(() => cluster.end());
  await (exists ? cluster.startAll() : cluster.open());
  await cluster.stop('n1');
  const n1 = await cluster.start('n1', { peerSecret: 'another secret than that of n2' });
  if (!exists) await cluster.start('n2');
  const waitForError = (hasAdvice: boolean): Promise<string> =>
    eventually('the error changes', () => {
      const error = explainFailure(n1.status(), 'No leader.');
      return error.includes('peerSecret') === hasAdvice ? error : undefined;
    });
  expect(await waitForError(true)).toContain('n1 has no common peerSecret with n2.');
  await cluster.stop('n2');
  await cluster.start('n2', { peerSecret: 'another secret than that of n2' });
  await waitForError(false);
});
