import type { Tallies } from '../../../core/base/tally.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { listReached } from '../../cluster-state/network.ts';
import { isReload } from '../../../core/timeline/describe/action-groups.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';
import type { TimedAction } from '../../../core/run/action.ts';
import { listHealable } from '../../../core/run/links.ts';
import { regainsContact } from '../../../core/run/world.ts';
import { findAbsencePart } from '../../../core/timeline/view/absence.ts';
import { isOutOfSight } from '../../../core/timeline/view/contact.ts';
import { workingLeader } from '../../../core/timeline/view/membership.ts';
import { tally } from '../../../core/timeline/view/quorum.ts';
import { termAt, type View } from '../../../core/timeline/view/view.ts';
import type { FactOf, Harm, NoteFact } from './fact.ts';
import { CommandParts } from './command-parts.ts';
import { findOpenLinks } from '../../../core/timeline/events/open-links.ts';

/** Finds the actions, and what they did to the nodes. */
export class ActionReader {
  readonly #note: NoteFact;
  readonly #parts = new CommandParts();
  #last: (TimedAction & { readonly index: number }) | undefined;
  /** The view before the first action at the moment of the last one. */
  #momentStart: View | undefined;
  /** The nodes that actions have started at the moment of the last one. */
  readonly #started = new Set<NodeId>();
  readonly #askedForSnapshot = new Set<NodeId>();
  /** The last committed entry before a restart of all nodes, until a leader has committed it again. */
  #restart: { readonly index: number; readonly upTo: number; readonly term: number } | undefined;

  constructor(note: NoteFact) {
    this.#note = note;
  }

  see(row: Row): void {
    const { actor: node, event } = row.event;
    switch (event.type) {
      case 'action': {
        const open = findOpenLinks(event);
        if (open !== undefined) return this.#note({ type: 'open-links', ...open });
        // The kill and the revive of a restart each have a meaning, unlike one node's share of a partition.
        const whole = 'node' in event.action ? undefined : this.#parts.see(row);
        if (typeof whole === 'object') this.#seeAction(row, whole.action, whole.before);
        else if (whole === undefined && event.action.type !== 'request') this.#seeAction(row, event.action, row.before);
        return;
      }
      case 'snapshot-taken':
        this.#askedForSnapshot.delete(node);
        return;
      case 'snapshot-refused':
        // A node also starts snapshots by itself, and drops those that have become useless.
        if (this.#askedForSnapshot.delete(node) || event.reason === 'too-large') {
          this.#note({ type: 'refusal', node, event });
        }
        return;
      case 'membership-refused':
      case 'transfer-refused':
        this.#note({ type: 'refusal', node, event });
        return;
      case 'halted':
        this.#note({ type: 'halt', node, reason: event.reason });
        return;
      case 'commit-advanced': {
        if (this.#restart === undefined || event.rule !== 'commit-majority') return;
        const { index, upTo, term } = this.#restart;
        const leader = row.after.nodes[node];
        // A lying disk can have lost the entries.
        const isKept = leader !== undefined && termAt(leader, upTo) === term;
        if (isKept && event.from < upTo && event.commitIndex >= upTo) {
          this.#note({ type: 'recovery', leader: node, upTo }, [index]);
        }
        this.#restart = undefined;
        return;
      }
      default:
    }
  }

  #seeAction({ index, event: { atUs, event }, after }: Row, action: FactOf<'action'>['action'], before: View): void {
    const isContact = regainsContact(action, before.world);
    const sent = 'messageId' in action ? before.messages.get(action.messageId) : undefined;
    const message = sent?.delivery === 'sent' && sent.dueUs >= atUs ? sent.message : undefined;
    if (action.type === 'snapshot') this.#askedForSnapshot.add(action.node);
    if (this.#momentStart === undefined || this.#last?.atUs !== atUs) this.#momentStart = before;
    const harm = findHarm(this.#momentStart, before, after);
    const heal = action.type === 'heal' && { healed: listHealable(before.world, action.links, atUs) };
    const away = findAbsencePart(event, before.absence) && ({ isPageAway: true } as const);
    this.#note({ type: 'action', action, isContact, message, harm, ...heal, ...away });
    const last = this.#last;
    this.#last = { atUs, action, index };
    if (last?.atUs !== atUs) this.#started.clear();
    const { nodes } = after.world;
    const started = isContact ? [] : nodes.filter((id) => hasStarted(before, after, id));
    if (started.length === 0) return;
    for (const id of started) this.#started.add(id);
    const wasReloaded = last !== undefined && isReload([last, { atUs, action }]);
    const isFresh = (id: NodeId): boolean =>
      after.world.machines[id]?.status === 'down' ? wasReloaded : this.#started.has(id);
    if (!nodes.every(isFresh)) return;
    this.#note({ type: 'restart-of-all', isReload: wasReloaded }, wasReloaded ? [last.index] : []);
    const committed = after.committed.at(-1);
    this.#restart = committed && { index, upTo: committed.to, term: committed.term };
  }
}

function hasStarted(before: View, after: View, id: NodeId): boolean {
  const [was, is] = [before.world.machines[id], after.world.machines[id]];
  return was !== undefined && is?.status === 'up' && (was.status === 'down' || was.incarnation !== is.incarnation);
}

function findHarm(momentStart: View, before: View, after: View): Harm | undefined {
  const led = workingLeader(before);
  if (led === undefined || isOutOfSight(after, led.id)) return undefined;
  const { id: leader, term, configuration } = led;
  if (after.world.machines[leader]?.status !== 'up' || hasStarted(before, after, leader)) {
    return { leader, term, reach: 'stopped' };
  }
  if (after.world.nodes.some((id) => isOutOfSight(after, id))) return undefined;
  const countIn = (view: View): Tallies => {
    const reached = listReached(view, leader);
    return tally({ view }, configuration, (id) => reached.includes(id) && (view.nodes[id]?.term ?? 0) <= term);
  };
  const [had, reach] = [countIn(workingLeader(momentStart)?.id === leader ? momentStart : before), countIn(after)];
  return reach.some(({ count }, row) => count < (had[row]?.count ?? 0)) ? { leader, term, reach } : undefined;
}
