import { expect, onTestFinished, vi } from 'vitest';
import { errorMessage } from '../../../../src/core/base/errors.ts';
import { HttpProcess } from '../../../adapter/server/process/http-process.ts';
import { bundleProcess } from '../../../adapter/server/process/process-bundle.ts';
import { closeBrowser } from '../../support/browser.ts';
import { prefixBrowser } from '../../support/prefixed-browser.ts';
import { Classroom } from './classroom.ts';
import { compareNodes, comparePage, type Truth } from './differences.ts';
import { LessonClient } from './lesson-client.ts';
import { LessonPage } from './lesson-page.ts';
import { drawSteps } from './random-steps.ts';
import { firstState, hasMajority, HOST, listHaving, listMembers, type RoomState } from './room-state.ts';
import { WAIT_MS } from '../../../support/eventually.ts';

/** How long a step may take to settle. It is no measure of speed. */
const patience = { timeout: WAIT_MS, interval: 200 };
/** So many looks in a row must agree. They span two writes, so a verdict that flickers between the commits fails. */
const AGREEING_LOOKS = 6;

/** Plays a lesson, and checks the nodes, the writes and the page after each step. Throws with the seed, the steps and the terminals. */
export async function playLesson(program: string, seed: number, stepCount: number): Promise<void> {
  const bundle = await bundleProcess('http-process-entry');
  const room = new Classroom(program);
  const client = new LessonClient(room, new HttpProcess(bundle, room.prefixOf('client')));
  onTestFinished(async () => {
    client.stop();
    vi.unstubAllEnvs();
    await closeBrowser();
    await room.end();
  });
  const played: string[] = [];
  try {
    const page = await begin(room);
    await check(firstState, room, client, page);
    for (const { name, after, perform } of drawSteps(seed, stepCount)) {
      played.push(`${played.length + 1}. ${name}`);
      room.wire(after);
      await perform(room, page);
      await check(after, room, client, page);
    }
  } catch (error) {
    const lines = [`Seed ${seed}, step ${played.length}: ${errorMessage(error)}`, ...played, room.notes];
    throw new Error(lines.join('\n'), { cause: error });
  } finally {
    // A sleeping browser cannot be closed.
    room.signal('page', 'SIGCONT');
  }
}

async function begin(room: Classroom): Promise<LessonPage> {
  await room.start(HOST);
  for (const guest of listMembers(firstState).filter((one) => one !== HOST)) await room.join(guest);
  await prefixBrowser(room.prefixOf('page'), room.folder);
  return LessonPage.open(room);
}

async function check(state: RoomState, room: Classroom, client: LessonClient, page: LessonPage): Promise<void> {
  const running = listHaving(state, 'up');
  client.targets = listHaving(state, 'up', 'killed');
  const readTruth = async (): Promise<Truth> => ({
    state,
    nodes: await client.readNodes(running),
    nodeOf: (machine) => room.nodeOf(machine),
  });
  await vi.waitFor(async () => {
    const truth = await readTruth();
    requireNone(compareNodes(truth), truth.nodes);
  }, patience);
  if (hasMajority(state)) await checkWrites(state, client);
  if (state.page !== 'asleep') await checkPage(page, readTruth);
}

async function checkWrites(state: RoomState, client: LessonClient): Promise<void> {
  const before = client.acknowledged.length;
  await vi.waitFor(
    () => expect(client.acknowledged.length, 'The acknowledged writes').toBeGreaterThan(before),
    patience,
  );
  for (const machine of listHaving(state, 'up')) {
    const lost = await vi.waitFor(
      async () => (await client.findLost(machine)) ?? expect.fail(`${machine} answers no read.`),
      patience,
    );
    expect(lost, `The acknowledged writes that ${machine} lacks`).toEqual([]);
  }
}

async function checkPage(page: LessonPage, readTruth: () => Promise<Truth>): Promise<void> {
  const { nodes: earlier } = await readTruth();
  let agreeing = 0;
  let last: { differences: readonly string[]; seen?: unknown } = { differences: ['The page has stopped answering.'] };
  await vi.waitFor(async () => {
    const [truth, look] = await Promise.all([readTruth(), page.look()]);
    // On a busy machine an election can start at any time.
    const unsettled = compareNodes(truth);
    const differences = unsettled.length > 0 ? unsettled : comparePage(look, truth, earlier);
    agreeing = differences.length === 0 ? agreeing + 1 : 0;
    if (agreeing === 0) last = { differences, seen: { look, nodes: truth.nodes } };
    if (agreeing < AGREEING_LOOKS) requireNone(last.differences, last.seen);
  }, patience);
  expect(page.errors).toEqual([]);
}

function requireNone(differences: readonly string[], seen: unknown): void {
  if (differences.length > 0) throw new Error([...differences, JSON.stringify(seen)].join('\n'));
}
