import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { hasLeft } from '../../../src/adapter/protocol/hosted/roster.ts';
import { listSeats } from '../../../src/adapter/hosted/seats.ts';
import { eventually } from '../../support/eventually.ts';
import { attachPage } from '../../support/hosted-page.ts';
import { Room } from './room.ts';

let room: Room;
beforeEach(async () => {
  room = new Room();
  await room.host();
  await room.join('left');
  await room.join('right');
});
afterEach(() => room.end());

const dataOf = (machine: string): string => join(room.folder, machine, 'whitewater', 'machines');
const hostSays = (text: string): Promise<true> =>
  eventually(`the host says ${text}`, () =>
    room.commands.get('lectern')?.note.includes(text) === true ? true : undefined,
  );

it('a machine leaves as the leader, joins again, and leaves after Ctrl-C', async () => {
  await room.runUntilDone('left', 'put', 'a', '1');
  await room.runUntilDone('left', 'transfer', 'n2');
  expect(await room.run('left', 'leave')).toMatchObject({
    code: 0,
    out: expect.stringContaining('left (n2) has left') as unknown,
  });
  expect(await room.commands.get('left')?.ended).toMatchObject({ code: 0 });
  await hostSays('left (n2) is no longer a member.');
  expect(await room.readRoles('lectern')).toEqual({ n1: 'voter', n3: 'voter' });
  expect(await room.run('left', 'leave')).toMatchObject({
    code: 0,
    out: expect.stringContaining('already') as unknown,
  });

  expect(await room.join('left')).toBe('n2');
  expect(await room.readRoles('lectern')).toEqual({ n1: 'voter', n2: 'voter', n3: 'voter' });
  // Of two voters, the second is needed for its own removal.
  for (const machine of ['left', 'right']) {
    expect((await room.commands.get(machine)?.end('SIGINT'))?.note).toContain('run:\n  whitewater leave\n');
    const { code, out, note } = await room.run(machine, 'leave', '--json');
    expect(code, note).toBe(0);
    const { folder, node } = JSON.parse(out) as { folder: string; node: string };
    expect(await readdir(folder)).toContain(node);
  }
  expect(await room.readRoles('lectern')).toEqual({ n1: 'voter' });
  expect(await room.runUntilDone('lectern', 'get', 'a')).toMatch(/^1/);
  expect(await room.run('lectern', 'leave')).toMatchObject({
    code: 1,
    note: expect.stringContaining('is the host') as unknown,
  });
  expect(await room.run('stranger', 'leave')).toMatchObject({
    code: 2,
    note: expect.stringContaining('has no node') as unknown,
  });
});

it('the roster follows a removal while the host is away, also of a killed node', async () => {
  await room.join('back');
  const page = await attachPage(room.invitation);
  await eventually('n4 is killed', () => page.kill('n4').then(() => true));
  await page.dispose();
  await room.stop('lectern');

  expect(await room.run('back', 'leave')).toMatchObject({ code: 0 });
  await eventually('another guest has saved it', async () =>
    (await listSeats(dataOf('left'))).find(({ saved }) => hasLeft(saved.roster, 'n4')),
  );
  const { code, note } = await room.run('right', 'leave');
  expect(note).toContain('the others would have no majority. lectern (n1) must return first');
  expect(code).toBe(5);
});

it('the host warns as its guests go home, says next week who is missing, and starts over with --new', async () => {
  await room.stop('right');
  await hostSays('One more loss would end the majority. 2 of 3 voters are here. right (n3) is missing.');
  await room.stop('left');
  const lost = 'This machine reaches no majority. left (n2) or right (n3) must return.';
  await hostSays(lost);
  expect(room.commands.get('lectern')?.note).not.toContain('continues');
  await room.stop('lectern');
  const { code, note } = await room.run('left', 'leave');
  expect(note).toContain('lectern (n1) or right (n3) must return first.');
  expect(code).toBe(5);

  const { invitation } = room;
  await room.host();
  await hostSays('This continues an earlier cluster');
  await hostSays(lost);
  const second = await room.run('lectern', 'host', '--new', '--address=127.0.0.1');
  expect(second.note).toContain(`process ${room.commands.get('lectern')?.child.pid}.`);
  await room.stop('lectern');
  await room.host('--new');
  expect(room.invitation).not.toBe(invitation);
  expect(await listSeats(dataOf('lectern'))).toHaveLength(2);
  expect(await room.join('right')).toBe('n2');
  expect(await room.run('right', 'leave')).toMatchObject({
    code: 0,
    out: expect.stringContaining('(n2)') as unknown,
  });
});
