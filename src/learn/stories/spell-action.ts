import type { Operation } from '../../kv/command.ts';
import type { MembershipChange } from '../../raft/membership-change.ts';
import type { Action, Delay, DirectedLink, DiskDamage, LinkQuality } from '../../timeline/run/action.ts';
import type { View } from '../../timeline/view/view.ts';
import { quoteWord } from '../../cluster/commands/arguments.ts';

/** Characters that a block of YAML or an editor would not keep. */
const unprintable = /[\p{Cc}\p{Cs}\u2028\u2029\ufeff\ufffe\uffff]/gu;

/** The line that means exactly this action. */
export function spellAsJson(action: Action): string {
  const json = JSON.stringify(action);
  return `action ${json.replace(unprintable, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`)}`;
}

/** The command that a person would type for an action. Commands cannot say everything, so the caller checks its meaning. */
export function spellAsCommand(action: Action, view: View): string {
  const nodes = 'nodes' in action && action.nodes !== undefined ? ['on', ...action.nodes] : [];
  return (regionWords(action) ?? [...wordsOf(action, view), ...nodes])
    .filter((word) => word !== undefined)
    .join(' ')
    .replace(unprintable, '');
}

type Words = readonly (string | number | undefined)[];

const nodeVerbs: Readonly<Partial<Record<Action['type'], string>>> = {
  'time-out-now': 'timeout',
  'empty-disk': 'wipe',
  'copy-disk': 'copy',
  'restore-copy': 'restore',
};
const diskWrites = { kept: 'ok', 'fail-next': 'fails', full: 'full' } as const;

const regionVerbs = { 'power-failure': 'fail', 'power-return': 'revive', cut: 'cut off', heal: 'reconnect' } as const;

function regionWords(action: Action): Words | undefined {
  if (action.type === 'move') return ['move', action.actor, quoteWord(action.region)];
  return 'region' in action ? [regionVerbs[action.type], quoteWord(action.region)] : undefined;
}

function wordsOf(action: Action, view: View): Words {
  switch (action.type) {
    case 'request':
      return [
        action.client === 'c1' ? undefined : `${action.client}:`,
        ...operationWords(action.operation),
        ...option('on', action.operation.node),
      ];
    case 'set-load': {
      const { load } = action;
      return load
        ? [
            'load',
            load.clients,
            'every',
            load.intervalMs,
            'reads',
            spellShare(load.readShare),
            ...option('via', load.reads),
          ]
        : ['load off'];
    }
    case 'transfer':
      return ['transfer', action.to];
    case 'change-membership':
      return [...changeWords(action.change), action.change.force && 'force'];
    case 'change-message': {
      const { messageId, from, to, change } = action;
      const by = option('by', change.type === 'drop' ? undefined : change.byMs);
      return [change.type, view.messages.get(messageId)?.message.type, `${from.slice(1)}>${to.slice(1)}`, ...by];
    }
    case 'split':
      return ['split', action.groups.map((group) => group.join(' ')).join(' | ')];
    case 'cut':
    case 'heal':
      return [action.type, spellLink(action.links) ?? action.links?.[0]?.from];
    case 'set-links':
      return [...qualityWords(action.quality), ...option('on', spellLink(action.links))];
    case 'clog':
      return ['clog', action.forMs, ...option('on', spellLink(action.links))];
    case 'flap':
      return ['flap', action.downMs, action.upMs, ...option('on', spellLink(action.links))];
    default:
      return machineWords(action);
  }
}

function machineWords(action: Action): Words {
  switch (action.type) {
    case 'set-disk':
      return [
        'disk',
        spellDelay(action.latency),
        action.writes && diskWrites[action.writes],
        ...option('lies', action.unsynced),
      ];
    case 'damage-disk':
      return ['damage', action.node, ...damageWords(action.damage)];
    case 'swap-disks':
      return ['swap', action.node, action.with];
    case 'set-handling':
      return ['slow', spellDelay(action.delay)];
    case 'set-timing': {
      const range = action.electionTimeoutMs;
      return [
        'timing',
        range && `${range.min}-${range.max}`,
        ...option('heartbeat', action.heartbeatMs),
        ...option('lease', action.leaseMs),
      ];
    }
    case 'set-clock':
      return ['drift', action.driftPpm];
    case 'jump-clock':
      return ['jump', action.byMs];
    default:
      return 'node' in action ? [nodeVerbs[action.type] ?? action.type, action.node] : [];
  }
}

function operationWords(operation: Operation): Words {
  const key = quoteWord(operation.key);
  if (operation.type === 'delete') return ['del', key];
  if (operation.type === 'get') {
    return ['get', key, ...option('via', operation.mode), ...option('not-before', operation.notBefore)];
  }
  const value = quoteWord(operation.value);
  if (operation.type === 'set') return [`${key}=${value}`];
  if (operation.type === 'append') return ['append', key, value];
  return ['cas', key, operation.expected === undefined ? 'none' : quoteWord(operation.expected), value];
}

function changeWords(change: MembershipChange): Words {
  if (change.type === 'leave-joint') return ['leave'];
  if (change.type === 'set-voters') return ['members', ...change.voters, change.autoLeave ? undefined : 'joint'];
  if (change.type === 'add-learner') return ['add learner', change.node];
  return [change.type === 'add-voter' ? 'add' : change.type, change.node];
}

function qualityWords({ latency, loss, duplication, reordering, replay }: Partial<LinkQuality>): Words {
  if (latency !== undefined) return ['latency', spellDelay(latency)];
  if (loss !== undefined) return ['loss', spellShare(loss)];
  if (duplication !== undefined) return ['duplicate', spellShare(duplication)];
  const late = reordering ?? replay;
  return late ? [reordering ? 'reorder' : 'replay', spellShare(late.chance), spellDelay(late.delay)] : [];
}

function damageWords(damage: DiskDamage): Words {
  if (damage.type === 'flip-byte') return [damage.record, damage.index];
  return damage.type === 'torn-write' ? ['torn'] : ['lost', damage.from, damage.to];
}

function option(name: string, value: string | number | undefined): Words {
  return value === undefined ? [] : [name, value];
}

function spellLink([first, second, third]: readonly DirectedLink[] = []): string | undefined {
  if (first === undefined || third !== undefined) return undefined;
  return `${first.from}${second === undefined ? '>' : ' '}${first.to}`;
}

function spellDelay(delay: Delay | undefined): string | undefined {
  return delay && `${delay.meanMs} ${delay.spreadMs}`;
}

function spellShare(share: number): string {
  return `${Number((share * 100).toFixed(6))}%`;
}
