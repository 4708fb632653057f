import type { NodeId } from '../../../core/raft/types.ts';
import { findOpenLinks } from '../../../core/timeline/events/open-links.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';
import { findAbsencePart } from '../../../core/timeline/view/absence.ts';
import { type ContactChange, findContactChange } from './contact.ts';
import { type Cut, isDuringOutage, type Situation } from './cut.ts';
import type { ConnectionChange } from './lost-connections.ts';

/** A page notices within this time that its other connections have ended too, or work again. */
const SAME_FAULT_US = 7_000_000;

interface Fault {
  /** The nodes with which the page has lost contact. Their return belongs to this fault, however late it comes. */
  readonly lostNodes: Set<NodeId>;
  lastSymptomUs: number;
}

/**
 * A fault from outside, such as a pulled cable, has no action. The page sees only its symptoms, which can be seconds apart: the
 * events of a node end, an election begins, nodes report lost connections, and the page loses contact with a node. A symptom
 * continues the current episode if it follows the last one closely. Otherwise it shows a new fault.
 */
export class FaultSymptoms {
  /** Undefined unless the current episode is about such a fault. */
  #fault: Fault | undefined;

  continuesFault(row: Row, current: Cut, situation: Situation): boolean {
    const { atUs, event } = row.event;
    // The page finds open links when it reaches a node again, so mostly just after an action or a change of contact.
    if (findOpenLinks(event) !== undefined) {
      return current.cause !== 'request' && this.#followsClosely(atUs, current.fromUs);
    }
    const contact = contactChangeOf(row);
    if (contact === undefined) return false;
    if (this.#followsClosely(atUs, undefined)) return true;
    if (contact.isLoss) return explainsElection(contact.node, row, current, situation);
    return this.#fault?.lostNodes.has(contact.node) === true;
  }

  /** Call it only for an event that does not continue a fault. `changes` are the connections that the event reports. */
  showsNewFault(row: Row, current: Cut, situation: Situation, changes: readonly ConnectionChange[]): boolean {
    if (findOpenLinks(row.event.event) !== undefined) return true;
    if (isDuringOutage(situation)) return false;
    return this.#isNewReport(changes, row, current) || this.#isNewSilence(row, current);
  }

  /** Returns true if a symptom at this event would still continue the current episode. */
  awaitsSymptom(row: Row, { cause, fromUs }: Cut): boolean {
    return this.#followsClosely(row.event.atUs, cause === 'election' ? fromUs : undefined);
  }

  /** Call it with the first event of an episode, before {@link note}. */
  beginEpisode(row: Row): void {
    const { atUs, event } = row.event;
    const isSymptom = event.type === 'stream-changed' || contactChangeOf(row) !== undefined;
    this.#fault = isSymptom ? { lostNodes: new Set(), lastSymptomUs: atUs } : undefined;
  }

  /** Call it for each event, with the episode to which it belongs. */
  note(row: Row, current: Cut, situation: Situation, changes: readonly ConnectionChange[]): void {
    const contact = contactChangeOf(row);
    if (contact === undefined && changes.length === 0) return;
    const { atUs } = row.event;
    const lostNode = contact?.isLoss === true ? contact.node : undefined;
    // A later symptom can show that the episode is about a fault from outside.
    const revealsFault =
      changes.length > 0
        ? current.cause === 'election' || current.cause === 'connections'
        : lostNode !== undefined && explainsElection(lostNode, row, current, situation);
    if (revealsFault) this.#fault ??= { lostNodes: new Set(), lastSymptomUs: atUs };
    if (this.#fault === undefined) return;
    this.#fault.lastSymptomUs = atUs;
    if (lostNode !== undefined) this.#fault.lostNodes.add(lostNode);
  }

  /** A report of connections can come seconds after the election or the loss of contact that the same fault has caused. */
  #isNewReport(changes: readonly ConnectionChange[], row: Row, current: Cut): boolean {
    const { connections = [] } = current;
    const isKnownReturn = ({ ends, isLoss }: ConnectionChange): boolean =>
      !isLoss && connections.some((known) => known.ends.join() === ends.join());
    if (changes.every(isKnownReturn)) return false;
    return !this.awaitsSymptom(row, current);
  }

  /** A fault begins where the events of its node end. The page gives up that node only seconds later. */
  #isNewSilence(row: Row, { cause, fromUs }: Cut): boolean {
    const { atUs, actor, event } = row.event;
    if (event.type !== 'stream-changed' || event.state !== 'lost') return false;
    const canExplainSilence = cause !== 'start' && cause !== 'request';
    if (this.#followsClosely(atUs, canExplainSilence ? fromUs : undefined)) return false;
    // The wait for a node's first report is not a fault.
    return (row.before.nodes[actor]?.term ?? 0) > 0;
  }

  /** Measures from the last symptom. An episode without one has `causeUs`, if its start can explain the event. */
  #followsClosely(atUs: number, causeUs: number | undefined): boolean {
    const lastUs = this.#fault?.lastSymptomUs ?? causeUs;
    return lastUs !== undefined && atUs - lastUs <= SAME_FAULT_US;
  }
}

/** The page's own absence is no symptom. It reads the view only for an action, because a live reader has to fold it first. */
function contactChangeOf(row: Row): ContactChange | undefined {
  const { event } = row.event;
  return event.type === 'action' &&
    event.action.type !== 'request' &&
    findAbsencePart(event, row.before.absence) === undefined
    ? findContactChange(event.action, row.before)
    : undefined;
}

/** The nodes replace a silent leader before the page gives it up. Both are one failure. */
function explainsElection(lostNode: NodeId, row: Row, current: Cut, { hadOutage }: Situation): boolean {
  if (current.cause !== 'election') return false;
  const atStart = current.before.nodes[lostNode];
  const isSilentLeader = atStart?.role === 'leader' && atStart.term === row.before.nodes[lostNode]?.term;
  return hadOutage || isSilentLeader;
}
