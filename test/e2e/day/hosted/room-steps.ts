import { chance, createRandom } from '../../../../src/core/raft/random.ts';
import type { Person } from '../person.ts';
import { pickByWeight } from '../pick.ts';
import type { Classroom } from './classroom.ts';
import { reopen, revive, sleep, startOver, wake } from './page-steps.ts';
import {
  canAllMeet,
  type Condition,
  firstState,
  forgetAddress,
  hasMajority,
  HOST,
  isServed,
  listHaving,
  listInReach,
  listMembers,
  type MachineName,
  machines,
  type RoomState,
  shareAddresses,
} from './room-state.ts';

/** One thing that happens to the machines, the network or the browser's device. */
export interface RoomStep {
  readonly name: string;
  readonly after: RoomState;
  /** True if the page gets a new address. */
  readonly movesHost: boolean;
  /** The network is wired as `after` says before this is called. */
  readonly perform: (room: Classroom, person: Person) => unknown;
}

/** A step with its weight, and whether it is possible now. */
type Choice = readonly [
  weight: number,
  isPossible: boolean,
  name: string,
  after: RoomState,
  perform?: RoomStep['perform'],
];

/** Stopped machines that have moved may never find a majority again. A lesson that needs more extra steps is drawn anew. */
const MAX_EXTRA_STEPS = 20;

/**
 * Draws the steps that follow {@link firstState}. It leaves out those after which the machines could not find each other. It goes beyond
 * `count` until a majority runs and the page is served, so that the last writes, the last picture and Runs are checked too.
 */
export function drawRoomSteps(seed: number, count: number): readonly RoomStep[] {
  const random = createRandom(seed, 'lesson');
  let steps: RoomStep[] = [];
  let state = firstState;
  while (steps.length < count || !hasMajority(state) || !isServed(state)) {
    if (steps.length >= count + MAX_EXTRA_STEPS) [steps, state] = [[], firstState];
    // Far longer than the test waits, so that a page cannot sit out a step of a clock.
    const seconds = (chance(random, 0.5) ? 600 : 3_600) * (chance(random, 0.5) ? 1 : -1);
    const before = state;
    const choices = [
      ...machines.flatMap((one) => [
        ...listMemberChanges(before, one),
        ...listErrors(before, one, seconds),
        ...listReturns(before, one),
      ]),
      ...listPageSteps(state, seconds),
      ...listHostSteps(state),
      restartEverything(state),
    ].filter(([, isPossible, , after]) => isPossible && canAllMeet(after));
    const [, , name, after, perform = () => undefined] = pickByWeight(
      random,
      choices.map((choice) => [choice[0], choice]),
    );
    state = shareAddresses(after);
    steps.push({ name, after: state, movesHost: name === nameMove(HOST), perform });
  }
  return steps;
}

function nameMove(machine: MachineName): string {
  return `${machine} gets a new address`;
}

function change(state: RoomState, machine: MachineName, condition: Condition): RoomState {
  return { ...state, conditions: { ...state.conditions, [machine]: condition } };
}

function listMemberChanges(state: RoomState, one: MachineName): readonly Choice[] {
  const condition = state.conditions[one];
  const [running, left] = [change(state, one, 'up'), forgetAddress(change(state, one, 'outside'), one)];
  const joined = { ...running, known: { ...state.known, [one]: [HOST] } };
  const canJoin = condition === 'outside' && state.conditions[HOST] === 'up' && hasMajority(state);
  const isPresentGuest = one !== HOST && condition !== 'outside' && condition !== 'asleep';
  const canLeave = isPresentGuest && listMembers(left).length > 1 && hasMajority(left) && canAllMeet(running);
  return [
    [8, canJoin, `${one} joins`, joined, (room) => room.join(one)],
    [3, canLeave, `${one} leaves`, left, (room) => room.leave(one)],
  ];
}

function listErrors(state: RoomState, one: MachineName, seconds: number): readonly Choice[] {
  const isUp = state.conditions[one] === 'up';
  const off = change(state, one, 'off');
  const restartWithClock = async (room: Classroom): Promise<void> => {
    await room.interrupt(one);
    room.stepClock(one, seconds);
    await room.start(one);
  };
  return [
    [2, isUp, `the node of ${one} is killed`, change(state, one, 'killed'), (room) => room.killNode(one)],
    [1, isUp, `${one} gets Ctrl-C`, off, (room) => room.interrupt(one)],
    [1, isUp, `all processes of ${one} are killed`, off, (room) => room.killAll(one)],
    [2, isUp, `${one} sleeps`, change(state, one, 'asleep'), (room) => room.signal(one, 'SIGSTOP')],
    [2, listMembers(state).includes(one), nameMove(one), forgetAddress(state, one), (room) => room.move(one)],
    [1, isUp, `the clock of ${one} steps by ${seconds} s`, state, (room) => room.stepClock(one, seconds)],
    [2, isUp, `${one} restarts after its clock steps by ${seconds} s`, state, restartWithClock],
    [1, isUp && state.hidden === undefined, `the page is cut off from ${one}`, { ...state, hidden: one }],
  ];
}

function listReturns(state: RoomState, one: MachineName): readonly Choice[] {
  const condition = state.conditions[one];
  const up = change(state, one, 'up');
  const weight = hasMajority(state) ? 10 : 25;
  const canRevive = condition === 'killed' && listInReach(state).includes(one);
  return [
    [weight, condition === 'off', `${one} runs its command again`, up, (room) => room.start(one)],
    [weight, condition === 'asleep', `${one} wakes`, up, (room) => room.signal(one, 'SIGCONT')],
    [weight, canRevive, `the page revives ${one}`, up, (room, person) => revive(person, room.nodeOf(one))],
    [15, state.hidden === one, `the page reaches ${one} again`, { ...state, hidden: undefined }],
  ];
}

function listPageSteps(state: RoomState, seconds: number): readonly Choice[] {
  const isOn = state.page === 'on';
  const reopened: RoomState = { ...state, known: { ...state.known, page: [HOST] } };
  const isLost = listInReach(state).length === 0;
  return [
    [4, isOn, 'the page sleeps', { ...state, page: 'asleep' }, sleep],
    [30, state.page === 'asleep', 'the page wakes', { ...state, page: 'on' }, wake],
    [2, isOn, 'the page goes offline', { ...state, page: 'offline' }],
    [40, state.page === 'offline', 'the page is online again', { ...state, page: 'on' }],
    [2, isOn, `the clock of the page steps by ${seconds} s`, state, (_room, person) => person.stepClock(seconds)],
    [isLost ? 40 : 2, isServed(state), 'the page is opened anew', reopened, (_room, person) => reopen(person)],
  ];
}

function listHostSteps(state: RoomState): readonly Choice[] {
  const isUp = state.conditions[HOST] === 'up';
  const restart = async (room: Classroom): Promise<void> => {
    await room.interrupt(HOST);
    await room.start(HOST);
  };
  const alone: RoomState = {
    ...state,
    conditions: { lectern: 'up', 'lab-07': 'outside', 'lab-12': 'outside', 'lab-19': 'outside' },
    known: { lectern: [], 'lab-07': [], 'lab-12': [], 'lab-19': [], page: [HOST] },
  };
  return [
    [6, isUp, 'the host restarts', state, restart],
    [10, isServed(state), 'the guests stop, and the host starts over', alone, startOver],
  ];
}

function restartEverything(state: RoomState): Choice {
  const members = listMembers(state);
  const perform = async (room: Classroom): Promise<void> => {
    await Promise.all(listHaving(state, 'up', 'killed', 'asleep').map((one) => room.killAll(one)));
    await Promise.all(members.map((one) => room.start(one)));
  };
  const conditions = { ...state.conditions };
  for (const one of members) conditions[one] = 'up';
  return [3, true, 'all machines are killed and restart', { ...state, conditions }, perform];
}
