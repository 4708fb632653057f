export const HOST = 'lectern';
export const machines = [HOST, 'lab-07', 'lab-12', 'lab-19'] as const;
export type MachineName = (typeof machines)[number];

/** `outside`: no member. `killed`: its command runs, but its node does not. `off`: neither runs. */
export type Condition = 'outside' | 'up' | 'killed' | 'off' | 'asleep';

/** What the steps so far have made of the room. It follows from the steps alone, so the product cannot influence it. */
export interface RoomState {
  readonly conditions: Readonly<Record<MachineName, Condition>>;
  readonly page: 'on' | 'asleep' | 'offline';
  /** A machine that reaches the others, but not the page. */
  readonly hidden: MachineName | undefined;
  /** For each device, the machines whose present address it can know. */
  readonly known: Readonly<Record<MachineName | 'page', readonly MachineName[]>>;
}

/** The host and two guests run, and the page is open. */
export const firstState: RoomState = shareAddresses({
  conditions: { lectern: 'up', 'lab-07': 'up', 'lab-12': 'up', 'lab-19': 'outside' },
  page: 'on',
  hidden: undefined,
  known: { lectern: [], 'lab-07': [], 'lab-12': [], 'lab-19': [], page: [HOST] },
});

export function listHaving({ conditions }: RoomState, ...wanted: readonly Condition[]): readonly MachineName[] {
  return machines.filter((machine) => wanted.includes(conditions[machine]));
}

export function listMembers(state: RoomState): readonly MachineName[] {
  return listHaving(state, 'up', 'killed', 'off', 'asleep');
}

export function hasMajority(state: RoomState): boolean {
  return 2 * listHaving(state, 'up').length > listMembers(state).length;
}

/** The machines whose commands the page can reach. */
export function listInReach(state: RoomState): readonly MachineName[] {
  const { page, hidden, known } = state;
  return listHaving(state, 'up', 'killed').filter((one) => page === 'on' && one !== hidden && known.page.includes(one));
}

/** True if the browser can load the page from the host. */
export function isServed(state: RoomState): boolean {
  return listInReach({ ...state, known: { ...state.known, page: [HOST] } }).length > 0;
}

/** Two machines meet if one knows the address of the other. Returns true if that connects all running commands. */
export function canAllMeet(state: RoomState): boolean {
  const running = listHaving(state, 'up', 'killed');
  const met = new Set(running.slice(0, 1));
  for (const one of met) {
    for (const other of running) {
      if (state.known[one].includes(other) || state.known[other].includes(one)) met.add(other);
    }
  }
  return met.size === running.length;
}

/** The running commands tell each other all addresses, and tell the page if it reaches one of them. */
export function shareAddresses(state: RoomState): RoomState {
  const running = listHaving(state, 'up', 'killed');
  const shared = [...new Set(running.flatMap((machine) => [machine, ...state.known[machine]]))];
  const known = { ...state.known };
  for (const machine of running) known[machine] = shared;
  if (listInReach(state).length > 0) known.page = [...new Set([...known.page, ...shared])];
  return { ...state, known };
}

export function forgetAddress(state: RoomState, machine: MachineName): RoomState {
  const known = { ...state.known };
  for (const device of [...machines, 'page'] as const) known[device] = known[device].filter((one) => one !== machine);
  return { ...state, known };
}
