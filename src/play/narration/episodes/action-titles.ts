import { capitalize, countOf, listed } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { describeAction } from '../../../core/timeline/describe/describe-action.ts';
import { describeWhole, joinActions, labelWhole, type Whole } from '../../../core/timeline/describe/joined-actions.ts';
import { countPairs, sidesOf } from '../../../core/run/links.ts';
import { isWaiting } from '../../../core/run/waiting.ts';
import { changeWorld, regainsContact } from '../../../core/run/world.ts';
import { presentConfiguration, workingLeader } from '../../../core/timeline/view/membership.ts';
import { listHoldersOfCuts, listUnhealedNodes } from '../../cluster-state/unhealed-nodes.ts';
import type { NotedAction } from './chronicle.ts';
import { type Clause, namedClause, plainClause } from './clause.ts';
import { tellCutLinks } from './link-names.ts';
import { findContactChange } from './contact.ts';
import { type Fault, findFault } from '../../../core/run/action-traits.ts';
import { describeChange } from '../../../core/timeline/describe/describe-membership.ts';

/** An action, or the first of several that are told as one. */
export type ToldAction = NotedAction & { readonly whole?: Whole };

export function joinNoted(actions: readonly NotedAction[]): readonly ToldAction[] {
  return joinActions(actions, ({ before }) => before.world);
}

/** The words of a report for one action. */
export interface ActionWords {
  /** For the title of an episode: `n1 is killed`. Undefined if only the command names it. */
  readonly clause: Clause | undefined;
  /** Set for a fault, for the title of the report: `links were cut`, or only `was killed` if it has a `victim`. */
  readonly fault: string | undefined;
  /** `faultOfMany` is for several victims: `were killed`. */
  readonly victim?: { readonly node: NodeId; readonly isLeader: boolean; readonly faultOfMany: string };
}

export function commandOf({ action, atUs, before, command, whole }: ToldAction): string {
  if (whole !== undefined) return describeWhole(whole);
  if (command?.slowMotion !== undefined) return `turn Slow motion ${command.slowMotion}`;
  if (command?.isNewAddress && 'node' in action) return `new address for ${action.node}`;
  const contact = findContactChange(action, before);
  if (contact !== undefined) return `${contact.isLoss ? 'lost' : 'regained'} contact with ${contact.node}`;
  return action.type === 'change-membership'
    ? describeChange(action.change)
    : describeAction(action, { ...before, atUs });
}

/** The shortest name, for the diagram. */
export function labelOf(noted: ToldAction): string {
  const { action, command, whole } = noted;
  if (noted.absence !== undefined) return 'Page away';
  if (whole !== undefined) return labelWhole(whole);
  if (action.type === 'cut' && countPairs(action.links) === 1) return capitalize(commandOf(noted));
  if (command?.slowMotion !== undefined) return 'Slow motion';
  if (action.type === 'crash') return `${action.node} ${action.isUnreachable === true ? 'unreachable' : 'crashes'}`;
  if (action.type === 'revive' && noted.before.world.machines[action.node]?.isUnreachable === true) {
    return `${action.node} answers`;
  }
  if (action.type === 'set-by-hand') return action.isOn ? 'By hand' : 'Clock runs';
  return shortLabels[action.type] ?? capitalize(commandOf(noted));
}

const shortLabels: Partial<Record<NotedAction['action']['type'], string>> = {
  split: 'Split',
  cut: 'Cut',
  heal: 'Heal',
  transfer: 'Transfer',
  snapshot: 'Snapshot',
  'time-out-now': 'Timeout',
  'set-links': 'Links',
  'set-load': 'Load',
  'set-disk': 'Disks',
  'set-elections': 'Timers',
  'set-timing': 'Timing',
  'set-regions': 'Regions',
  'change-membership': 'Members',
  'power-failure': 'Power failure',
  'power-return': 'Power returns',
};

export const CUT_FAULT = 'links were cut';

const faultNames: Readonly<Record<Fault, string>> = {
  kill: 'was killed',
  restart: 'was restarted',
  pause: 'was paused',
  crash: 'crashed',
  isolation: 'was cut off',
  'power-failure': 'the power failed',
  cut: CUT_FAULT,
  clog: 'links were clogged',
  flap: 'links went down and up',
  'lossy-link': 'links lost messages',
  'repeating-link': 'links repeated messages',
  'reordering-link': 'links reordered messages',
  'slow-link': 'links were slowed down',
  'drop-message': 'a message was dropped',
  'delay-message': 'a message was delayed',
  'duplicate-message': 'a message was duplicated',
  'faulty-disk': 'a disk was faulty',
  'slow-disk': 'a disk was slowed down',
  'damaged-disk': 'a disk was damaged',
  'lost-disk': 'a disk was lost',
  'swapped-disks': 'disks were swapped',
  'restored-disk': 'a disk was restored from a backup',
  'slow-node': 'a node was slowed down',
  'clock-drift': 'a clock drifted',
  'clock-jump': 'a clock jumped',
};

/** These follow a count. */
const pluralFaultNames: Partial<Record<Fault, string>> = {
  'power-failure': 'regions failed',
  'drop-message': 'messages were dropped',
  'delay-message': 'messages were delayed',
  'duplicate-message': 'messages were duplicated',
  'faulty-disk': 'disks were faulty',
  'slow-disk': 'disks were slowed down',
  'damaged-disk': 'disks were damaged',
  'lost-disk': 'disks were lost',
  'restored-disk': 'disks were restored from backups',
  'slow-node': 'nodes were slowed down',
  'clock-drift': 'clocks drifted',
  'clock-jump': 'clocks jumped',
};

/** `4 messages were dropped`, for actions with the same fault. Undefined if they hit only one thing, or their fault names none. */
export function countTargets(actions: readonly NotedAction[]): string | undefined {
  const [first] = actions;
  const kind = first && findFault(first.action, first.before.world);
  const name = kind && pluralFaultNames[kind];
  const count = new Set(actions.flatMap(listTargets)).size;
  return name !== undefined && count > 1 ? `${countOf(count)} ${name}` : undefined;
}

/** `the link from n1 to n2 was cut`. Undefined unless all these actions have cut the same few links. */
export function nameSameCut(actions: readonly NotedAction[]): string | undefined {
  const names = new Set(
    actions.map(({ action }) => (action.type === 'cut' ? tellCutLinks(action.links, 'past') : undefined)),
  );
  return names.size === 1 ? [...names][0] : undefined;
}

/** Like {@link nameSameCut} for all actions of a run. Undefined if any other links, or only some of these, were cut at any time. */
export function nameOnlyCut(actions: readonly NotedAction[]): string | undefined {
  return nameSameCut(
    actions.filter(({ action, before: { world }, atUs }) => {
      const { cuts } = changeWorld(world, action, atUs);
      return cuts !== world.cuts && cuts.size > 0;
    }),
  );
}

/** The messages, nodes or regions that a fault has hit. */
function listTargets({ action, before: { world, messages } }: NotedAction): readonly string[] {
  switch (action.type) {
    case 'drop-waiting':
      return [...messages.values()].flatMap((one) => (isWaiting(one) && one.isHeld !== true ? one.messageId : []));
    case 'change-message':
      return [action.messageId];
    case 'power-failure':
      return action.region === undefined ? [] : [action.region];
    case 'set-disk':
    case 'set-handling':
    case 'set-clock':
    case 'jump-clock':
      return (action.nodes ?? world.nodes).filter((id) => findFault({ ...action, nodes: [id] }, world) !== undefined);
    default:
      return 'node' in action ? [action.node] : [];
  }
}

export function wordsOf(
  { action, before, after, atUs, command, whole, absence }: ToldAction,
  name = (id: NodeId): string => id,
): ActionWords {
  if (absence !== undefined) return { clause: plainClause('the page was away'), fault: undefined };
  if (command?.slowMotion !== undefined) {
    return { clause: namedClause(`Slow motion ${command.slowMotion === 'on' ? 'begins' : 'ends'}`), fault: undefined };
  }
  if (whole?.type === 'reload') return { clause: plainClause('the page reloads'), fault: 'the page was reloaded' };
  if (whole !== undefined) {
    return {
      clause: namedClause(`${name(whole.node)} moves to the side of ${listed(whole.side.map(name))}`),
      fault: whole.parts.every((part) => part.action.type === 'heal') ? undefined : 'the partition changed',
    };
  }
  const kind = findFault(action, before.world);
  const fault = kind && faultNames[kind];
  const withoutClause: ActionWords = { clause: undefined, fault };
  const say = (text: string): ActionWords => ({ clause: plainClause(text), fault });
  const sayOf = (subject: string, verb: string): ActionWords => ({ clause: namedClause(`${subject} ${verb}`), fault });
  const onNode = (node: NodeId, present: string, faultOfMany: string): ActionWords => ({
    ...sayOf(name(node), present),
    victim: { node, isLeader: node === workingLeader(before)?.id, faultOfMany },
  });
  if (command?.isNewAddress && (action.type === 'kill' || action.type === 'restart')) {
    const present = action.type === 'kill' ? 'stops for a change of address' : 'restarts at a new address';
    return { ...onNode(action.node, present, 'changed their addresses'), fault: 'changed its address' };
  }
  switch (action.type) {
    case 'kill':
      if (action.reason === 'removed') return sayOf(name(action.node), 'is shut down after its removal');
      return onNode(action.node, 'is killed', 'were killed');
    case 'restart':
      return onNode(action.node, 'restarts', 'were restarted');
    case 'pause':
      return onNode(action.node, 'is paused', 'were paused');
    case 'isolate':
      return onNode(action.node, 'is cut off', 'were cut off');
    case 'crash':
      return action.isUnreachable === true
        ? { clause: namedClause(`${name(action.node)} becomes unreachable`), fault: undefined }
        : onNode(action.node, 'crashes', 'crashed');
    case 'revive':
      return regainsContact(action, before.world)
        ? say(`the page hears ${name(action.node)} again`)
        : sayOf(name(action.node), 'returns');
    case 'time-out-now':
      return sayOf(name(action.node), 'times out');
    case 'set-by-hand':
      return say(action.isOn ? 'the run goes on by hand' : 'the clock runs again');
    case 'resume':
      return sayOf(name(action.node), 'resumes');
    case 'power-failure':
      return action.region === undefined
        ? say('the power fails')
        : { clause: namedClause(`${action.region} fails`), fault: 'a region failed' };
    case 'power-return':
      return action.region === undefined ? say('the power returns') : sayOf(action.region, 'returns');
    case 'cut':
    case 'split':
    case 'heal': {
      const world = changeWorld(before.world, action, atUs);
      const unhealed = action.type === 'heal' && after !== undefined ? listHoldersOfCuts(after, action) : [];
      if (unhealed.length > 0) return say(`a heal does not reach ${listed(unhealed.map(name))}`);
      if (action.type === 'heal' && listUnhealedNodes(before.world, action).length > 0) return withoutClause;
      if (world.cuts.size === 0) return before.world.cuts.size > 0 ? say('the network is repaired') : withoutClause;
      if (action.type === 'heal') return withoutClause;
      const sides = sortByWeight(sidesOf(world), before);
      const [smallest = []] = sides;
      const apart = `${listed(smallest.map(name))} ${smallest.length === 1 ? 'is' : 'are'} split off`;
      // A cut within one side splits nothing off.
      const isSplit = sides.length > (action.type === 'cut' ? sidesOf(before.world).length : 1);
      const links = action.type === 'cut' ? tellCutLinks(action.links, 'present', name) : undefined;
      return isSplit
        ? {
            clause:
              sides.length === 2 ? namedClause(apart) : plainClause(`the network splits into ${sides.length} parts`),
            fault: 'the network was split',
          }
        : say(links ?? 'links are cut');
    }
    case 'damage-disk':
      return say(`the disk of ${action.node} is damaged`);
    case 'empty-disk':
      return sayOf(name(action.node), 'loses its disk');
    case 'swap-disks':
      return say(`the disks of ${listed([action.node, action.with])} are swapped`);
    case 'set-load':
      return say(action.load === undefined ? 'the load stops' : 'a steady load starts');
    default:
      return withoutClause;
  }
}

/** The side that is split off comes first. It has the fewest voters, and of equal sides it is the one that takes the leader away. */
function sortByWeight(
  sides: readonly (readonly NodeId[])[],
  before: NotedAction['before'],
): readonly (readonly NodeId[])[] {
  const { voters } = presentConfiguration(before);
  const leader = workingLeader(before)?.id;
  const weigh = (side: readonly NodeId[]): number =>
    2 * side.filter((id) => voters.includes(id)).length - (side.some((id) => id === leader) ? 1 : 0);
  return sides.toSorted((one, other) => weigh(one) - weigh(other) || one.length - other.length);
}
