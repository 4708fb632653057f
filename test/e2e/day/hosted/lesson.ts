// A lesson with `host`, `join` and `leave` in network namespaces. Machines stop, sleep and change their address, and clocks jump, while
// a client writes. After each step the page must agree with the nodes, and every acknowledged write must be there. At the end,
// the report must tell the lesson.
import type { Page } from 'playwright-core';
import { expect, onTestFinished, vi } from 'vitest';
import type { Random } from '../../../../src/core/raft/random.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { HttpProcess } from '../../../adapter/server/process/http-process.ts';
import { bundleProcess } from '../../../adapter/server/process/process-bundle.ts';
import { eventually, WAIT_MS } from '../../../support/eventually.ts';
import { closeBrowser } from '../../support/browser.ts';
import { saveExport, waitForAllParts } from '../../support/playground.ts';
import { prefixBrowser } from '../../support/prefixed-browser.ts';
import { findAllWork } from '../find-work.ts';
import type { Choice, Person, Site, Step } from '../person.ts';
import { pick } from '../pick.ts';
import type { Tab } from '../tab.ts';
import { Classroom } from './classroom.ts';
import { compareNodes, comparePage, type Truth } from './differences.ts';
import { lookAtPage } from './drawn-state.ts';
import { LessonClient } from './lesson-client.ts';
import { closeInvitations, killAndRevive, reopen, showCluster, write, writeAndReload } from './page-steps.ts';
import { checkReport } from './review.ts';
import { drawRoomSteps, type RoomStep } from './room-steps.ts';
import {
  firstState,
  hasMajority,
  HOST,
  isServed,
  listHaving,
  listInReach,
  listMembers,
  type MachineName,
  machines,
  type RoomState,
} from './room-state.ts';

/** How long a step may take to settle. It is no measure of speed. */
const patience = { timeout: WAIT_MS, interval: 200 };
/** So many looks in a row must agree. They span two writes, so a verdict that flickers between the commits fails. */
const AGREEING_LOOKS = 6;

export class Lesson implements Site {
  readonly isReal = true;
  readonly #room: Classroom;
  readonly #client: LessonClient;
  /** They are drawn in advance, because only some sequences lead back to a majority. */
  readonly #waiting: RoomStep[];
  #state = firstState;
  /** True if the machines have changed since the last check. */
  #hasChanged = true;

  private constructor(room: Classroom, client: LessonClient, steps: readonly RoomStep[]) {
    this.#room = room;
    this.#client = client;
    this.#waiting = [...steps];
  }

  /** Starts the machines, which run until the test ends. */
  static async begin(seed: number, roomStepCount: number): Promise<Lesson> {
    const bundle = await bundleProcess('http-process-entry');
    const room = new Classroom();
    const client = new LessonClient(room, new HttpProcess(bundle, room.prefixOf('client')));
    onTestFinished(async () => {
      client.stop();
      vi.unstubAllEnvs();
      // A sleeping browser cannot be closed.
      room.signal('page', 'SIGCONT');
      await closeBrowser();
      await room.end();
    });
    await room.start(HOST);
    for (const guest of listMembers(firstState).filter((one) => one !== HOST)) await room.join(guest);
    await prefixBrowser(room.prefixOf('page'), room.folder);
    return new Lesson(room, client, drawRoomSteps(seed, roomStepCount));
  }

  get address(): string {
    return this.#room.hostPage;
  }

  get isServed(): boolean {
    return isServed(this.#state);
  }

  get isAwake(): boolean {
    return this.#state.page !== 'asleep';
  }

  get notes(): string {
    return this.#room.notes;
  }

  prepareTab({ page }: Tab): Promise<void> {
    return closeInvitations(page);
  }

  stepClocks(seconds: number): void {
    for (const machine of machines) this.#room.stepClock(machine, seconds);
  }

  listChoices(random: Random, { tab, work }: Person): readonly Choice[] {
    const running = listInReach(this.#state).filter((one) => this.#state.conditions[one] === 'up');
    const machine = pick(random, running);
    // Work at an earlier address of the host would be in no Runs that the person can open.
    const canAct = tab.sight.type === 'real' && !tab.isOutdated && tab.origin === new URL(this.address).origin;
    const key = `x${work.nextValue}`;
    const isReloaded = this.isServed && work.nextValue % 3 === 0;
    return [
      [12, this.findClosingStep()],
      [22, canAct && machine && (isReloaded ? writeAndReload(key) : write(`${key}=1`))],
      [3, canAct && machine && this.#killAndRevive(machine)],
    ];
  }

  findClosingStep(): Step | undefined {
    const [next] = this.#waiting;
    return next && this.#changing({ name: next.name, kind: 'opens', perform: (person) => this.#perform(next, person) });
  }

  async check({ tab }: Person): Promise<void> {
    const [state, client] = [this.#state, this.#client];
    const running = listHaving(state, 'up');
    client.targets = listHaving(state, 'up', 'killed');
    const readTruth = async (): Promise<Truth> => ({
      state,
      nodes: await client.readNodes(running),
      nodeOf: (machine) => this.#room.nodeOf(machine),
    });
    if (this.#hasChanged) {
      await vi.waitFor(async () => {
        const truth = await readTruth();
        requireNone(compareNodes(truth), truth.nodes);
      }, patience);
      if (hasMajority(state)) await checkWrites(state, client);
    }
    if (this.isAwake && tab.sight.type === 'real' && !tab.isOutdated) {
      await checkPage(tab.page, readTruth, this.#hasChanged ? AGREEING_LOOKS : 1);
    }
    this.#hasChanged = false;
  }

  /** The tab in front records, while it writes and reloads, and a second page writes and kills a node. */
  async review(person: Person): Promise<void> {
    const [room, client] = [this.#room, this.#client];
    if (!person.isServed) await reopen(person);
    await showCluster(person);
    const { tab } = person;
    await person.openTab();
    person.tab.sight = { type: 'real' };
    await showCluster(person);
    const reached = listInReach(this.#state).filter((one) => this.#state.conditions[one] === 'up');
    const nodes = await client.readNodes(reached);
    // A failover would take seconds.
    const { machine = HOST } = nodes.find(({ role }) => role !== 'leader') ?? nodes[0] ?? {};
    await write('second=1').perform(person);
    await this.#killAndRevive(machine).perform(person);
    await person.bringToFront(tab);
    await writeAndReload('reloaded').perform(person);
    client.stop();
    await write('first=1').perform(person);
    await eventually('the last write is answered', () =>
      tab.page.evaluate(async () => {
        // A node's `request-forwarded` can reach the page after the answer.
        const own = ['request-submitted', 'request-ended'];
        const last = (await whitewater.events()).findLast(({ event }) => own.includes(event.type));
        return last?.event.type === 'request-ended' || undefined;
      }),
    );
    const [, ...lines] = (await saveExport(tab.page, 'ndjson')).trim().split('\n');
    const events = lines.map((line) => JSON.parse(line) as TimelineEvent);
    // A last write of the client can still be under way.
    await vi.waitFor(async () => {
      const markdown = await saveExport(tab.page, 'markdown');
      const keys = (await client.readKeys(machine)) ?? expect.fail(`${machine} answers no read.`);
      checkReport(markdown, events, { keys, faults: room.faults });
    }, patience);
    this.#hasChanged = false;
  }

  #killAndRevive(machine: MachineName): Step {
    const node = this.#room.nodeOf(machine);
    const step = killAndRevive(node);
    const perform = (person: Person): Promise<unknown> => {
      this.#room.faults.push(node);
      return step.perform(person);
    };
    return this.#changing({ ...step, perform });
  }

  #changing(step: Step): Step {
    const perform = (person: Person): Promise<unknown> => {
      this.#hasChanged = true;
      return step.perform(person);
    };
    return { ...step, perform };
  }

  async #perform({ after, perform, movesHost }: RoomStep, person: Person): Promise<void> {
    this.#waiting.shift();
    if (this.isServed && (movesHost || !isServed(after))) await prepareForAbsence(person, movesHost);
    // Each address has its own Runs.
    if (movesHost) person.work.clear();
    this.#state = after;
    this.#room.wire(after);
    const { secret } = this.#room;
    await perform(this.#room, person);
    if (this.#room.secret !== secret) this.#client.forgetWrites();
  }
}

/** The page fetches its parts while it is idle. Before the host moves, the person looks for their work for the last time. */
async function prepareForAbsence(person: Person, movesHost: boolean): Promise<void> {
  if (movesHost) await findAllWork(person);
  if (!person.isServed || person.tab.sight.type === 'away' || person.tab.isOutdated) await reopen(person);
  for (const tab of person.tabs) {
    if (person.canLoad(tab) && (await tab.findSightType()) !== 'away') await waitForAllParts(tab.page);
  }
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

async function checkPage(page: Page, readTruth: () => Promise<Truth>, looks: number): Promise<void> {
  const { nodes: earlier } = await readTruth();
  let agreeing = 0;
  let last: { differences: readonly string[]; seen?: unknown } = { differences: ['The page has stopped answering.'] };
  await vi.waitFor(async () => {
    const [truth, look] = await Promise.all([readTruth(), page.evaluate(lookAtPage)]);
    // On a busy machine an election can start at any time.
    const unsettled = compareNodes(truth);
    const differences = unsettled.length > 0 ? unsettled : comparePage(look, truth, earlier);
    agreeing = differences.length === 0 ? agreeing + 1 : 0;
    if (agreeing === 0) last = { differences, seen: { look, nodes: truth.nodes } };
    if (agreeing < looks) requireNone(last.differences, last.seen);
  }, patience);
}

function requireNone(differences: readonly string[], seen: unknown): void {
  if (differences.length > 0) throw new Error([...differences, JSON.stringify(seen)].join('\n'));
}
