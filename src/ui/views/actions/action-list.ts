import { NO_LEADER_TO_CHANGE, NO_LEADER_TO_TRANSFER } from '../../../play/control/cluster-error.ts';
import { hasMajorityElsewhere } from '../../../play/cluster-state/majority-elsewhere.ts';
import type { MembershipChange } from '../../../core/raft/membership-change.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { Action, Delay, DirectedLink, DiskDamage, DiskWrites, LinkQuality } from '../../../core/run/action.ts';
import { changedQuality, isAlone, linkKey, linksBetween, notLate, sameQuality } from '../../../core/run/links.ts';
import {
  describeForceRisk,
  lostMajoritySentence,
  refusalSentence,
} from '../../../core/timeline/describe/describe-membership.ts';
import { hasOtherDisk, membershipIn, presentConfiguration } from '../../../core/timeline/view/membership.ts';
import { findMembershipRefusal } from '../../../core/run-input/membership-refusal.ts';
import { validateAction } from '../../../core/run-input/validate-action.ts';
import { leaderOf } from '../../../core/timeline/view/selectors.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { shownDrift } from '../../../core/timeline/describe/drift-words.ts';
import { shownDelay } from '../../../core/timeline/describe/words.ts';
import { changeWorld, isSameData, nextNode, noDelay, settingsOfLink } from '../../../core/run/world.ts';
import {
  type ActionGroups,
  type ActionItem,
  actionItem,
  type ActionSubmenu,
  type Limits,
  withLimits,
} from './cluster-actions.ts';
import { mustWaitToAdd } from './addition-queue.ts';
import { reconnectItem } from './reconnect.ts';
import { countOf } from '../../../core/base/text.ts';

/** The actions on a node that have a key. Each is made by itself, because to check all actions of the menu takes long. */
const itemsByKey = {
  K: (view, node) =>
    view.world.machines[node]?.status === 'down'
      ? actionItem(view, 'Revive', { type: 'revive', node }, 'K')
      : actionItem(view, 'Kill', { type: 'kill', node }, 'K'),
  R: (view, node) => actionItem(view, 'Restart', { type: 'restart', node }, 'R'),
  P: (view, node) =>
    view.world.machines[node]?.status === 'paused'
      ? actionItem(view, 'Resume', { type: 'resume', node }, 'P')
      : actionItem(view, 'Pause', { type: 'pause', node }, 'P'),
  T: timerItem,
  L: transferItem,
  I: (view, node) => actionItem(view, 'Isolate', { type: 'isolate', node }, 'I'),
  H: healItem,
  S: (view, node) => actionItem(view, 'Snapshot', { type: 'snapshot', node }, 'S'),
} satisfies Record<string, (view: View, node: NodeId) => ActionItem>;

/** Lists all actions on a node, in the order of its menu. The last group has the rare ones. */
export function nodeActions(view: View, node: NodeId): ActionGroups {
  const one = (key: keyof typeof itemsByKey): ActionItem => itemsByKey[key](view, node);
  return [
    [one('K'), one('R'), one('P'), one('T'), one('L')],
    [
      one('I'),
      one('H'),
      ...(view.world.nodes.length > 1 ? [linkSubmenu(view, node)] : []),
      { type: 'submenu', label: 'Membership', items: membershipActions(view, node) },
    ],
    [
      one('S'),
      { type: 'submenu', label: 'Disk', items: diskItems(view, node) },
      handlingSubmenu(view, node),
      clockSubmenu(view, node),
    ],
  ];
}

/** Returns the action of a key that is pressed while the node has the focus. */
export function itemOfKey(view: View, node: NodeId, key: string, limits: Limits): ActionItem | undefined {
  const [, itemOf] = Object.entries(itemsByKey).find(([itsKey]) => itsKey === key) ?? [];
  return itemOf && withLimits([itemOf(view, node)], limits)[0];
}

/** Lets the timer of a node expire. By hand, that of a leader sends its heartbeats. */
function timerItem(view: View, node: NodeId): ActionItem {
  const action: Action = { type: nameTimerAction(view, node) === 'Heartbeat' ? 'heartbeat' : 'time-out-now', node };
  return actionItem(view, nameTimerAction(view, node), action, 'T');
}

export function nameTimerAction({ world, nodes }: View, node: NodeId): 'Heartbeat' | 'Time out' | 'Start election' {
  if (world.byHand === true) return nodes[node]?.role === 'leader' ? 'Heartbeat' : 'Time out';
  return world.manualElections === true ? 'Start election' : 'Time out';
}

function transferItem(view: View, node: NodeId): ActionItem {
  const leader = leaderOf(view);
  const item = actionItem(view, 'Transfer leadership here', { type: 'transfer', from: leader ?? node, to: node }, 'L');
  if (leader === undefined) return { ...item, reason: NO_LEADER_TO_TRANSFER };
  if (leader === node) {
    return { ...item, reason: `${node} is the leader already. Choose this on the node that should lead.` };
  }
  const status = view.world.machines[node]?.status ?? 'up';
  return status === 'up'
    ? item
    : { ...item, risk: `${node} is ${status}, so writes stop until the transfer times out.` };
}

function healItem(view: View, node: NodeId): ActionItem {
  if (isAlone(view.world, node)) return reconnectItem(view, node);
  const item = actionItem(view, 'Heal cuts', { type: 'heal', links: linksBetween(node, othersOf(view, node)) }, 'H');
  // The general reason would name each link.
  return item.reason === undefined ? item : { ...item, reason: 'None of its links is cut.' };
}

function linkSubmenu(view: View, node: NodeId): ActionSubmenu {
  const items = othersOf(view, node).map((other) => {
    const links = linksBetween(node, [other]);
    const isCut = links.every(({ from, to }) => view.world.cuts.has(linkKey(from, to)));
    return isCut
      ? actionItem(view, `Heal the link to ${other}`, { type: 'heal', links })
      : actionItem(view, `Cut the link to ${other}`, { type: 'cut', links });
  });
  return { type: 'submenu', label: 'Links', items };
}

function othersOf(view: View, node: NodeId): readonly NodeId[] {
  return view.world.nodes.filter((other) => other !== node);
}

export function linkActions(view: View, { from, to }: DirectedLink): ActionGroups {
  const both = linksBetween(from, [to]);
  const one = (label: string, action: Action): ActionItem => actionItem(view, label, action);
  const isCut = (link: DirectedLink): boolean => view.world.cuts.has(linkKey(link.from, link.to));
  const toggle = (name: string, links: readonly DirectedLink[]): ActionItem =>
    links.every(isCut) ? one(`Heal ${name}`, { type: 'heal', links }) : one(`Cut ${name}`, { type: 'cut', links });
  const { latency } = view.world.network;
  const latencies = [1, 100, 400].map((meanMs) => ({ meanMs, spreadMs: Math.floor(meanMs / 4) }));
  return [
    [toggle('both ways', both), ...both.map((link) => toggle(`${link.from} → ${link.to}`, [link]))],
    [
      qualitySubmenu(view, view.world.regions === undefined ? 'Latency' : 'Added latency', both, [
        [`Normal (${shownDelay(latency)})`, { latency }],
        ...latencies.map((delay) => [shownDelay(delay), { latency: delay }] as const),
      ]),
      qualitySubmenu(view, 'Loss', both, shareChoices('loss')),
      qualitySubmenu(view, 'Duplication', both, shareChoices('duplication')),
      qualitySubmenu(view, 'Reordering', both, latenessChoices('reordering', { meanMs: 300, spreadMs: 200 })),
      qualitySubmenu(view, 'Replay', both, latenessChoices('replay', { meanMs: 2_000, spreadMs: 1_000 })),
    ],
    [clogSubmenu(view, both), flapSubmenu(view, both)],
  ];
}

type QualityChoice = readonly [label: string, quality: Partial<LinkQuality>];

function shareChoices(kind: 'loss' | 'duplication'): readonly QualityChoice[] {
  return [0, 0.1, 0.5].map((share) => [share === 0 ? 'None' : `${share * 100} %`, { [kind]: share }]);
}

function latenessChoices(kind: 'reordering' | 'replay', delay: Delay): readonly QualityChoice[] {
  const some = [0.1, 0.5].map((chance): QualityChoice => [
    `${chance * 100} %, ${shownDelay(delay)} later`,
    { [kind]: { chance, delay } },
  ]);
  return [['None', { [kind]: notLate }], ...some];
}

function qualitySubmenu(
  view: View,
  label: string,
  links: readonly DirectedLink[],
  choices: readonly QualityChoice[],
): ActionSubmenu {
  const hasQuality = ({ from, to }: DirectedLink, wanted: Partial<LinkQuality>): boolean => {
    const present = settingsOfLink(view.world, from, to);
    return sameQuality(present, changedQuality(present, wanted));
  };
  const items = choices.map(([name, quality]) => ({
    ...actionItem(view, name, { type: 'set-links', links, quality }),
    isPresent: links.every((link) => hasQuality(link, quality)),
  }));
  return { type: 'submenu', label, items };
}

/** A clogged link holds all messages back for a while. */
function clogSubmenu(view: View, links: readonly DirectedLink[]): ActionSubmenu {
  const items = [500, 2_000, 0].map((forMs) =>
    actionItem(view, forMs === 0 ? 'Unclog' : `For ${forMs / 1_000} s`, { type: 'clog', links, forMs }),
  );
  return { type: 'submenu', label: 'Clog', items };
}

/** A flapping link goes down and up periodically. */
function flapSubmenu(view: View, links: readonly DirectedLink[]): ActionSubmenu {
  const rhythms = [
    { downMs: 0, upMs: 1 },
    { downMs: 100, upMs: 400 },
    { downMs: 500, upMs: 1_000 },
  ];
  const items = rhythms.map(({ downMs, upMs }) => {
    const label = downMs === 0 ? 'Steady' : `Down ${countOf(downMs)} ms, up ${countOf(upMs)} ms`;
    const isPresent = links.every(({ from, to }) => {
      const flap = view.world.flaps[linkKey(from, to)];
      return downMs === 0 ? flap === undefined : flap?.downMs === downMs && flap.upMs === upMs;
    });
    return { ...actionItem(view, label, { type: 'flap', links, downMs, upMs }), isPresent };
  });
  return { type: 'submenu', label: 'Flapping', items };
}

/** The speed and the errors of writes while the node runs; damage to the stored data while it is down. */
function diskItems(view: View, node: NodeId): readonly ActionItem[] {
  const isDown = view.world.machines[node]?.status === 'down';
  return [
    ...(isDown ? damageItems(view, node) : diskSpeedItems(view, node)),
    ...writeItems(view, node),
    actionItem(view, 'Replace the disk by an empty one', { type: 'empty-disk', node }),
  ];
}

function diskSpeedItems(view: View, node: NodeId): readonly ActionItem[] {
  const present = view.world.machines[node]?.disk;
  // The fastest of the other disks counts as normal.
  const disks = othersOf(view, node).flatMap((other) => view.world.machines[other]?.disk ?? []);
  const [normal = { meanMs: 3, spreadMs: 1 }] = disks.sort((one, other) => one.meanMs - other.meanMs);
  const slow = [20, 100, 400].map((meanMs) => ({ meanMs, spreadMs: meanMs / 4 }));
  const choices = [normal, ...slow];
  if (present !== undefined && !choices.some((latency) => isSameData(latency, present))) choices.push(present);
  return choices.map((latency) => ({
    ...actionItem(view, latency === normal ? `Normal (${shownDelay(latency)})` : shownDelay(latency), {
      type: 'set-disk',
      nodes: [node],
      latency,
    }),
    isPresent: present !== undefined && isSameData(present, latency),
  }));
}

const writeModes: readonly (readonly [DiskWrites, string])[] = [
  ['kept', 'Writes succeed'],
  ['fail-next', 'Fail the next write'],
  ['full', 'Disk full'],
];

function writeItems(view: View, node: NodeId): readonly ActionItem[] {
  const { writes: present, unsynced = 0 } = view.world.machines[node] ?? {};
  const modes = writeModes.map(([writes, label]) => ({
    ...actionItem(view, label, { type: 'set-disk', nodes: [node], writes }),
    isPresent: present === writes,
  }));
  const sync =
    unsynced > 0
      ? actionItem(view, 'Sync every write', { type: 'set-disk', nodes: [node], unsynced: 0 })
      : actionItem(view, 'Drop last 5 unsynced writes', { type: 'set-disk', nodes: [node], unsynced: 5 });
  return [...modes, sync];
}

function damageItems(view: View, node: NodeId): readonly ActionItem[] {
  const one = (label: string, damage: DiskDamage): ActionItem =>
    actionItem(view, label, { type: 'damage-disk', node, damage });
  const disk = view.nodes[node]?.disk;
  const middle = disk === undefined ? 1 : disk.base.index + Math.max(1, Math.ceil(disk.log.size / 2));
  const swaps = othersOf(view, node)
    .filter((other) => view.world.machines[other]?.status === 'down')
    .map((other) => actionItem(view, `Swap disks with ${other}`, { type: 'swap-disks', node, with: other }));
  return [
    one('Flip a bit of the last entry', { type: 'flip-byte', record: 'entry' }),
    one('Flip a bit of term and vote', { type: 'flip-byte', record: 'state' }),
    one('Flip a bit of the snapshot', { type: 'flip-byte', record: 'snapshot' }),
    one('Lose an entry in the middle', { type: 'lose-entries', from: middle, to: middle }),
    one('Tear the last write', { type: 'torn-write' }),
    ...swaps,
    actionItem(view, 'Back up disk', { type: 'copy-disk', node }),
    actionItem(view, 'Restore disk from backup', { type: 'restore-copy', node }),
  ];
}

/** The time that the node takes for each message. */
function handlingSubmenu(view: View, node: NodeId): ActionSubmenu {
  const present = view.world.machines[node]?.handling ?? noDelay;
  const items = [noDelay, { meanMs: 20, spreadMs: 10 }, { meanMs: 100, spreadMs: 50 }].map((delay) => ({
    ...actionItem(view, delay === noDelay ? 'None' : `${shownDelay(delay)} each`, {
      type: 'set-handling',
      nodes: [node],
      delay,
    }),
    isPresent: isSameData(present, delay),
  }));
  return { type: 'submenu', label: 'Message delay', items };
}

/** The node's own clock. Leases allow for a drift of 1 %, so the rates lie inside and outside of that. */
function clockSubmenu(view: View, node: NodeId): ActionSubmenu {
  const present = view.world.machines[node]?.clock.driftPpm;
  const rates = [0, 10_000, 100_000, -100_000, -500_000].map((driftPpm) => ({
    ...actionItem(view, driftPpm === 0 ? 'No drift' : `Run ${shownDrift(driftPpm)}`, {
      type: 'set-clock',
      nodes: [node],
      driftPpm,
    }),
    isPresent: present === driftPpm,
  }));
  const jumps = [100, 1_000].map((byMs) =>
    actionItem(view, `Jump ${countOf(byMs)} ms ahead`, { type: 'jump-clock', nodes: [node], byMs }),
  );
  return { type: 'submenu', label: 'Clock', items: [...rates, ...jumps] };
}

export function membershipActions(view: View, node: NodeId): readonly ActionItem[] {
  const one = (label: string, change: MembershipChange): readonly ActionItem[] => [
    changeItem(view, label, change),
    ...forcedItem(view, label, change),
  ];
  const remove = one('Remove from cluster', { type: 'remove', node });
  const configuration = presentConfiguration(view);
  if (hasOtherDisk(view, configuration, node)) {
    return [...one('Re-admit with this disk', { type: 'replace', node }), ...remove];
  }
  switch (membershipIn(configuration, node)) {
    case 'learner':
      return [...one('Promote to voter', { type: 'promote', node }), ...remove];
    case 'outsider':
      return [
        ...one('Add as voter', { type: 'add-voter', node }),
        ...one('Add as learner', { type: 'add-learner', node }),
      ];
    case 'voter':
    case 'incoming':
    case 'outgoing':
      return [...one('Demote to learner', { type: 'demote', node }), ...remove];
  }
}

/** Offers to force a change that the leader refuses because the voters that answer would not be a majority. */
function forcedItem(view: View, label: string, change: MembershipChange): readonly ActionItem[] {
  const leader = leaderOf(view);
  const refusal = leader === undefined ? undefined : findMembershipRefusal(view, leader, change);
  if (refusal?.reason !== 'no-majority-answers' || refusal.missing === undefined) return [];
  const item = changeItem(view, `${label} by force`, { ...change, force: true });
  return [{ ...item, risk: describeForceRisk(refusal.missing) }];
}

/** Ends a joint configuration, if there is one. */
export function leaveJointAction(view: View): readonly ActionItem[] {
  if (presentConfiguration(view).outgoing.length === 0) return [];
  return [changeItem(view, 'Leave the joint configuration', { type: 'leave-joint' })];
}

interface AddItem {
  readonly label: string;
  readonly voter: boolean;
  /** Why the addition is not possible now. */
  readonly reason: string | undefined;
}

export function addNodeItems(view: View): readonly AddItem[] {
  const node = nextNode(view.world);
  const start = { type: 'start-node', node } as const;
  const started = validateAction(view.world, start);
  const one = (label: string, voter: boolean): AddItem => {
    const change: MembershipChange = { type: voter ? 'add-voter' : 'add-learner', node };
    if (!started.possible) return { label, voter, reason: started.reason };
    const { reason } = changeItem({ ...view, world: changeWorld(view.world, start, 0) }, label, change);
    // The addition can wait in the queue.
    return { label, voter, reason: mustWaitToAdd(view) ? undefined : reason };
  };
  return [one('Add a node', true), one('Add a learner', false)];
}

function changeItem(view: View, label: string, change: MembershipChange): ActionItem {
  const leader = leaderOf(view);
  const item = actionItem(view, label, { type: 'change-membership', from: leader ?? 'n1', change });
  if (leader === undefined) return { ...item, reason: NO_LEADER_TO_CHANGE };
  const refusal = item.reason === undefined ? undefined : findMembershipRefusal(view, leader, change);
  // A paused leader and lost disks have reasons of their own.
  if (refusal?.missing === undefined || item.reason !== refusalSentence(refusal, leader)) return item;
  if (hasMajorityElsewhere(view, leader)) {
    return { ...item, reason: `${leader} is cut off from the majority. Wait until that side has elected a leader.` };
  }
  return refusal.reason === 'no-majority-answers' ? { ...item, reason: lostMajoritySentence(refusal.missing) } : item;
}
