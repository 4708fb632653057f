import { capitalize, listed } from '../../../base/text.ts';
import type { NodeId } from '../../../raft/types.ts';
import { describeAction } from '../../describe/describe-action.ts';
import { sidesOf } from '../../run/links.ts';
import { changeWorld } from '../../run/world.ts';
import { workingLeader } from '../../view/membership.ts';
import type { NotedAction } from './chronicle.ts';

/** The words of a report for one action. */
export interface ActionWords {
  /** For the title of an episode: `n1 is killed`. Undefined if only the command names it. */
  readonly clause: string | undefined;
  /** Set for a fault, for the title of the report: `links were cut`, or only `was killed` if it has a `victim`. */
  readonly fault: string | undefined;
  readonly victim?: { readonly node: NodeId; readonly isLeader: boolean };
}

export function commandOf({ action, before }: NotedAction): string {
  return describeAction(action, before);
}

/** The shortest name, for the diagram. */
export function labelOf(noted: NotedAction): string {
  const { action } = noted;
  if (action.type === 'crash') return `${action.node} ${action.isUnreachable === true ? 'unreachable' : 'crashes'}`;
  return shortLabels[action.type] ?? capitalize(commandOf(noted));
}

const shortLabels: Partial<Record<NotedAction['action']['type'], string>> = {
  split: 'Split',
  cut: 'Cut',
  heal: 'Heal',
  transfer: 'Transfer',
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

export function wordsOf({ action, before, atUs }: NotedAction): ActionWords {
  const leader = workingLeader(before)?.id;
  const onNode = (node: NodeId, present: string, past: string): ActionWords => ({
    clause: `${node} ${present}`,
    fault: past,
    victim: { node, isLeader: node === leader },
  });
  const harmless = (clause: string | undefined): ActionWords => ({ clause, fault: undefined });
  switch (action.type) {
    case 'kill':
      return onNode(action.node, 'is killed', 'was killed');
    case 'restart':
      return onNode(action.node, 'restarts', 'was restarted');
    case 'pause':
      return onNode(action.node, 'is paused', 'was paused');
    case 'isolate':
      return onNode(action.node, 'is cut off', 'was cut off');
    case 'crash':
      return action.isUnreachable === true
        ? onNode(action.node, 'becomes unreachable', 'became unreachable')
        : onNode(action.node, 'crashes', 'crashed');
    case 'revive':
      return harmless(`${action.node} returns`);
    case 'time-out-now':
      return harmless(`${action.node} times out`);
    case 'resume':
      return harmless(`${action.node} resumes`);
    case 'power-failure':
      return action.region === undefined
        ? { clause: 'The power fails', fault: 'the power failed' }
        : { clause: `${action.region} fails`, fault: 'a region failed' };
    case 'power-return':
      return harmless(action.region === undefined ? 'The power returns' : `${action.region} returns`);
    case 'cut':
    case 'split':
    case 'heal': {
      const world = changeWorld(before.world, action, atUs);
      if (world.cuts.size === 0) return harmless(before.world.cuts.size > 0 ? 'The network is repaired' : undefined);
      if (action.type === 'heal') return harmless(undefined);
      const sides = [...sidesOf(world)].sort((one, other) => one.length - other.length);
      const [smallest = []] = sides;
      const apart = `${listed(smallest)} ${smallest.length === 1 ? 'is' : 'are'} split off`;
      return sides.length > 1
        ? {
            clause: sides.length === 2 ? apart : `The network splits into ${sides.length} parts`,
            fault: 'the network was split',
          }
        : { clause: 'Links are cut', fault: 'links were cut' };
    }
    case 'clog':
      return { clause: undefined, fault: action.forMs > 0 ? 'links were clogged' : undefined };
    case 'flap':
      return { clause: undefined, fault: action.downMs > 0 ? 'links went down and up' : undefined };
    case 'set-links':
      return { clause: undefined, fault: (action.quality.loss ?? 0) > 0 ? 'links lost messages' : undefined };
    case 'set-disk': {
      const isFaulty = (action.writes ?? 'kept') !== 'kept' || (action.unsynced ?? 0) > 0;
      return { clause: undefined, fault: isFaulty ? 'a disk was faulty' : undefined };
    }
    case 'damage-disk':
      return { clause: `The disk of ${action.node} is damaged`, fault: 'a disk was damaged' };
    case 'empty-disk':
      return { clause: `${action.node} loses its disk`, fault: 'a disk was lost' };
    case 'swap-disks':
      return { clause: `The disks of ${listed([action.node, action.with])} are swapped`, fault: 'disks were swapped' };
    case 'set-load':
      return harmless(action.load === undefined ? 'The load stops' : 'A steady load starts');
    default:
      return harmless(undefined);
  }
}
