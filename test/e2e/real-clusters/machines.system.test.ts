import { afterAll, it } from 'vitest';
import { Room } from '../../ops/hosted/room.ts';
import { walkThroughLesson } from './machines-path.ts';

const room = new Room();
afterAll(() => room.end());

it('three machines on loopback and a phone lose no write in a lesson', async () => {
  await walkThroughLesson(
    room,
    () => room.stop('lectern', 'SIGKILL'),
    () => undefined,
  );
});
