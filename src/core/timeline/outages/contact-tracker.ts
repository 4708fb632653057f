import { rulesOf } from '../../raft/rules.ts';
import type { Configuration, NodeId } from '../../raft/types.ts';
import type { LeaderContact, TimelineEvent } from '../events/event.ts';
import { EVENT_WINDOW_MS } from '../events/event-window.ts';
import { leadershipEvents } from '../view/fold-outages.ts';
import { isQuorum, tallyVoters } from '../view/quorum.ts';
import type { View } from '../view/view.ts';

interface TrackedNode {
  /** The time of its last event. */
  heardUs: number;
  /** The time of its last state report, unless that ended a silence. Events before a report can be missing. */
  reportedUs: number;
  /** The end of its last silence: 0 if it had none, and Infinity while it lasts. */
  silentUntilUs: number;
  /** When it last accepted an append of the leader, and when the leader last received its reply. */
  acceptedUs: number;
  repliedUs: number;
  configuration?: Configuration;
}

/** A busy node drops events for at most this long before it sends some again. */
const DROP_US = EVENT_WINDOW_MS * 1_000;

const unheard: TrackedNode = { heardUs: 0, reportedUs: 0, silentUntilUs: 0, acceptedUs: 0, repliedUs: 0 };

/** Returns true for an event that can start an outage. */
export function canStartOutage({ event }: TimelineEvent): boolean {
  return event.type === 'action' ? event.action.type !== 'request' : leadershipEvents.has(event.type);
}

/**
 * Finds when the newest leader of a real cluster last had contact with a majority, and notes that on each event that can start an
 * outage. The note is part of the event, because an export can leave out the heartbeats from which it follows.
 *
 * Contact with a follower needs both directions: the follower accepts an append, and the leader receives a reply. So it ends at the
 * earlier of the last two such events. That covers a link that fails one way, and a node that reads old messages after a freeze.
 *
 * But a missing event proves something only while the page gets that node's events. If the page has not heard one side since the
 * other side's event, that event alone counts. For the same reason, a side's evidence is never older than its last state report, or
 * than the end of its last silence. While a majority is silent, it may have another leader. So the result is the latest possible
 * contact. After a silence, a report or a long gap between the sides, the note also has the latest contact that the events prove.
 */
export class ContactTracker {
  readonly #nodes = new Map<NodeId, TrackedNode>();
  #leader: { readonly id: NodeId; readonly term: number; readonly sinceUs: number } | undefined;
  /** The members of etcd report no heartbeats, so their silence means nothing. */
  #hasHeartbeats = false;

  /** Returns a tracker for the events after that view. */
  static after({ atUs, nodes }: View): ContactTracker {
    const tracker = new ContactTracker();
    for (const { id, term, leader, configuration, silence } of Object.values(nodes)) {
      if (term === 0) continue;
      const silentUntilUs = silence === undefined ? 0 : Infinity;
      tracker.#nodes.set(id, { ...unheard, heardUs: atUs, reportedUs: atUs, silentUntilUs, configuration });
      tracker.#noteLeader(leader, term, atUs);
    }
    return tracker;
  }

  copy(): ContactTracker {
    const copy = new ContactTracker();
    for (const [id, node] of this.#nodes) copy.#nodes.set(id, { ...node });
    copy.#leader = this.#leader;
    copy.#hasHeartbeats = this.#hasHeartbeats;
    return copy;
  }

  /** Takes the next events, in the order in which they happened. */
  annotate(events: readonly TimelineEvent[]): readonly TimelineEvent[] {
    return events.map((timed) => {
      const { atUs, actor, event } = timed;
      this.#noteEvidence(timed);
      const leaderContact = canStartOutage(timed) ? this.#findContact(atUs) : undefined;
      if (event.type === 'became-leader') this.#noteLeader(actor, event.term, atUs);
      else if (event.type === 'leader-known') this.#noteLeader(event.leader, event.term, atUs);
      else if (event.type === 'state-report') this.#noteLeader(event.report.leader, event.report.term, atUs);
      return leaderContact === undefined ? timed : { ...timed, leaderContact };
    });
  }

  #noteEvidence({ atUs, actor, event }: TimelineEvent): void {
    if (event.type === 'node-left') this.#nodes.delete(actor);
    if (event.type === 'action' && event.action.type === 'kill') endSilence(this.#nodes.get(event.action.node), atUs);
    if (event.type === 'stream-changed') {
      const node = this.#track(actor);
      if (event.state === 'live') endSilence(node, atUs);
      else node.silentUntilUs = Infinity;
      return;
    }
    const node =
      event.type === 'state-report' || event.type === 'started' ? this.#track(actor) : this.#nodes.get(actor);
    if (node === undefined) return;
    node.heardUs = atUs;
    if (event.type === 'state-report' || event.type === 'started') {
      const isFirst = node.configuration === undefined;
      if (node.silentUntilUs === Infinity) endSilence(node, atUs);
      else if (isFirst || event.type === 'state-report') node.reportedUs = atUs;
      node.configuration = event.type === 'started' ? event.configuration : event.report.configuration;
    } else if (event.type === 'configuration-changed') {
      node.configuration = event.configuration;
    } else if (event.type === 'append-accepted' && event.from === this.#leader?.id) {
      node.acceptedUs = atUs;
      this.#hasHeartbeats = true;
    } else if (event.type === 'message-received' && event.messageType === 'append-entries-reply') {
      if (actor !== this.#leader?.id) return;
      // The page may never have reached the follower itself.
      this.#track(event.from).repliedUs = atUs;
      this.#hasHeartbeats = true;
    }
  }

  #track(id: NodeId): TrackedNode {
    const node = this.#nodes.get(id) ?? { ...unheard };
    this.#nodes.set(id, node);
    return node;
  }

  #noteLeader(id: NodeId | undefined, term: number, sinceUs: number): void {
    if (id !== undefined && term > (this.#leader?.term ?? 0)) this.#leader = { id, term, sinceUs };
  }

  #findContact(nowUs: number): LeaderContact | undefined {
    if (this.#leader === undefined || !this.#hasHeartbeats) return undefined;
    const { id, sinceUs } = this.#leader;
    const leader = this.#nodes.get(id);
    if (leader?.configuration === undefined) return undefined;
    const { configuration, heardUs } = leader;
    /** Returns the latest time that a majority has reached. */
    const findMajorityUs = (timeOfNode: (node: TrackedNode) => number): number => {
      const timesUs = new Map([...this.#nodes].map(([other, node]) => [other, Math.min(nowUs, timeOfNode(node))]));
      const isReached = (atUs: number): boolean =>
        isQuorum(tallyVoters(rulesOf(), configuration, (voter) => (timesUs.get(voter) ?? 0) >= atUs));
      return Math.max(0, ...[...timesUs.values()].filter(isReached));
    };
    // The leader is in contact with itself. That limits a majority only if it needs no other node.
    const isAlone = isQuorum(tallyVoters(rulesOf(), configuration, (voter) => voter === id));
    const ownUs = isAlone ? heardUs : nowUs;
    const contactUs = findMajorityUs((node) => (node === leader ? ownUs : findPossibleContactUs(leader, node)));
    const majorityUs = Math.max(
      sinceUs,
      contactUs,
      findMajorityUs(({ silentUntilUs }) => silentUntilUs),
    );
    const provenUs = findMajorityUs((node) => (node === leader ? ownUs : findProvenContactUs(leader, node)));
    const lacksEvents = [...this.#nodes.values()].some((one) => Math.max(one.silentUntilUs, one.reportedUs) > provenUs);
    // A node that wakes from a freeze reads old messages, so one side's event can be much later than the contact.
    const isOneSided = contactUs - provenUs > DROP_US;
    return { leader: id, majorityUs, ...((lacksEvents || isOneSided) && { provenUs }), heardUs };
  }
}

function endSilence(node: TrackedNode | undefined, atUs: number): void {
  if (node?.silentUntilUs === Infinity) node.silentUntilUs = atUs;
}

function findPossibleContactUs(leader: TrackedNode, follower: TrackedNode): number {
  const acceptedUs = Math.max(follower.acceptedUs, follower.reportedUs);
  const repliedUs = Math.max(follower.repliedUs, leader.reportedUs);
  return Math.max(
    Math.min(Math.max(acceptedUs, follower.silentUntilUs), Math.max(repliedUs, leader.silentUntilUs)),
    leader.heardUs < acceptedUs ? acceptedUs : 0,
    follower.heardUs < repliedUs ? repliedUs : 0,
  );
}

function findProvenContactUs(leader: TrackedNode, follower: TrackedNode): number {
  const extend = (atUs: number, { reportedUs }: TrackedNode): number =>
    atUs === 0 ? 0 : Math.max(atUs, Math.min(reportedUs, atUs + DROP_US));
  return Math.min(extend(follower.acceptedUs, follower), extend(follower.repliedUs, leader));
}
