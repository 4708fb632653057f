import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { attachPage } from '../../support/hosted-page.ts';
import { Room } from './room.ts';

let room: Room;
beforeEach(() => void (room = new Room()));
afterEach(() => room.end());

async function readJoined(machine: string): Promise<Readonly<Record<string, unknown>>> {
  return (await room.commands.get(machine)?.waitForFact('joined')) ?? {};
}

async function post(page: unknown, path: string, token = room.secret): Promise<number> {
  const headers = { authorization: `Bearer ${token}` };
  return (await fetch(new URL(path, String(page)), { method: 'POST', headers })).status;
}

it('commands work on a machine whose node is killed or paused, and its terminal tells both', async () => {
  await room.host('--nodes=2');
  await room.join('left');
  const { page } = await readJoined('left');
  expect(await post(page, '/processes/n3/kill', 'wrong')).toBe(401);
  const cases = [
    ['kill', 'revive', 'n3 was killed.'],
    ['pause', 'resume', 'n3 is paused.'],
  ] as const;
  for (const [stop, start, news] of cases.slice(0, process.platform === 'win32' ? 1 : 2)) {
    expect(await post(page, `/processes/n3/${stop}`)).toBe(200);
    await room.waitForText('left', news);
    for (const path of ['/health', '/ready', '/status', '/metrics', '/log?from=1']) {
      const headers = { authorization: `Bearer ${room.secret}` };
      expect((await fetch(new URL(path, String(page)), { headers })).status, path).toBe(503);
    }
    expect(await post(page, '/snapshot')).toBe(503);
    await room.runUntilDone('left', 'put', 'last', stop);
    expect(await room.runUntilDone('left', 'get', 'last')).toBe(`${stop}\n`);
    expect(await room.runUntilDone('left', 'status')).toMatch(/^n3 +unreachable/m);
    expect(await post(page, `/processes/n3/${start}`)).toBe(200);
  }
  expect(await post(page, '/processes/n3/revive')).toBe(409);
});

it('the only node of a cluster is revived over HTTP', async () => {
  await room.host();
  expect(await post(room.invitation, '/processes/n1/kill')).toBe(200);
  expect(await room.run('lectern', 'get', 'a')).toMatchObject({
    code: 5,
    note: expect.stringContaining('Revive') as unknown,
  });
  expect(await post(room.invitation, '/processes/n1/revive')).toBe(200);
  await room.waitForText('lectern', 'n1 is the leader');
});

it('a terminal tells that its node has lost its data, counts again, and is removed', async () => {
  await room.host('--nodes=2');
  await room.join('left');
  const { folder } = await readJoined('left');
  await room.stop('left');
  await rm(join(String(folder), 'n3'), { recursive: true });
  await room.join('left');
  expect(await readJoined('left')).toMatchObject({ node: 'n3', hasLostData: true });
  await room.waitForText('left', 'whitewater member replace n3');
  await room.waitForText('lectern', 'n3 came back with an empty disk');
  expect(room.commands.get('lectern')?.note).not.toContain('{"');
  await room.runUntilDone('left', 'member', 'replace', 'n3');
  await room.waitForText('left', 'n3 is a member again.');
  await room.runUntilDone('lectern', 'member', 'remove', 'n3');
  await room.waitForText('left', 'n3 was removed');
});

it('an old invitation says that its node is in the old cluster', async () => {
  await room.host();
  await Promise.all([room.join('left'), room.join('right')]);
  const page = await attachPage(room.hostPage);
  const next = await page.hosted().startOver();
  await page.dispose();
  await room.waitForText('lectern', next);
  await room.stop('left');
  await room.join('left');
  expect(await readJoined('left')).toMatchObject({ isOldCluster: true });
  await room.waitForText('left', 'runs a new cluster');
  expect(room.commands.get('left')?.note).not.toContain('does not answer');
});
