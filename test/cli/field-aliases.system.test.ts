import { afterAll, beforeAll, expect, it } from 'vitest';
import { type RunningServer, startServer } from '../adapter/server/api/running-server.ts';
import { eventually } from '../support/eventually.ts';
import { RunningCommand } from './run-whitewater.ts';
import { runClient } from './run-in-process.ts';

let node: RunningServer;
beforeAll(async () => {
  node = await startServer();
});
afterAll(() => node.close());

it('member list --json shows leavesByItself beside autoLeave', async () => {
  const { out } = await runClient(['member', 'list', '--json', '--url', node.url]);
  expect(JSON.parse(out)).toMatchObject({ configuration: { autoLeave: false, leavesByItself: false } });
});

it('watch --json shows why beside reason', async () => {
  const watching = new RunningCommand(['watch', '--json', '--recent', '--url', node.url]);
  const line = await eventually('an event has a reason', () => /^.*"reason".*\n/m.exec(watching.out)?.[0]);
  await watching.end();
  const { reason, why } = JSON.parse(line) as { reason: string; why?: string };
  expect(why).toBe(reason);
});
