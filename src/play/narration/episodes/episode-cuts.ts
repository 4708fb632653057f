import { type EventBody, timeOf } from '../../../core/timeline/events/event.ts';
import type { Excerpt, Row } from '../../../core/timeline/export/excerpt.ts';
import { findAbsencePart } from '../../../core/timeline/view/absence.ts';
import { CauseFinder } from './cause-finder.ts';
import { isInitialState } from './contact.ts';
import { type Cut, isDuringOutage, type Situation } from './cut.ts';
import { FaultSymptoms } from './fault-symptoms.ts';
import { type ConnectionChange, LostConnections } from './lost-connections.ts';
import { findMemberChange, RealSteps } from './real-steps.ts';

/** Where the reading of events begins. */
export type Start = Pick<Excerpt, 'before' | 'firstIndex' | 'fromUs' | 'config' | 'provenance'>;

/** The most changes of connections in one episode, because a bad link can fail and return without end. */
const MAX_CONNECTION_CHANGES = 1_000;

/** An episode is over for the writes of other clients after this time without progress. A node that returns has caught up by then. */
const REST_US = 3_000_000;
/** The same, while a command or a change of members lacks its last step. That step may never come. */
const UNFINISHED_REST_US = 10_000_000;

const progressEvents: ReadonlySet<EventBody['type']> = new Set([
  'action',
  'started',
  'halted',
  'became-leader',
  'entries-appended',
  'entries-truncated',
  'snapshot-installed',
  'commit-advanced',
  'request-submitted',
  'request-ended',
]);

/**
 * Divides a run into episodes. Each event either begins an episode or continues the current one. Three sets of rules decide that:
 *
 * - {@link FaultSymptoms} keeps the symptoms of one fault from outside together.
 * - {@link RealSteps} keeps the parts of one command, or of one change of members, together.
 * - {@link CauseFinder} decides about all other events: actions, requests and elections.
 *
 * The writes of other clients go on whatever happens. One begins an episode only once the current one is at rest, because it would
 * otherwise part a fault from its consequences. Until then it is counted there, and is no progress of a fault.
 */
export class EpisodeCutter {
  readonly cuts: Cut[];
  #current: Cut;
  readonly #isReal: boolean;
  readonly #causes: CauseFinder;
  readonly #symptoms = new FaultSymptoms();
  /** These two are undefined unless the cluster is real. */
  readonly #steps: RealSteps | undefined;
  readonly #connections: LostConnections | undefined;

  constructor({ before, firstIndex: index, fromUs, config, provenance }: Start) {
    const outages = before.leadership.lostUs === undefined ? 0 : 1;
    this.#current = { cause: 'start', index, fromUs, startedUs: fromUs, before, settledUs: fromUs, events: 0, outages };
    this.cuts = [this.#current];
    this.#isReal = provenance.origin === 'real';
    this.#causes = new CauseFinder(this.#isReal, config.electionTimeoutMs.max);
    this.#steps = this.#isReal ? new RealSteps() : undefined;
    this.#connections = this.#isReal ? new LostConnections(fromUs) : undefined;
  }

  see(row: Row, situation: Situation): void {
    const changes = this.#connections?.see(row) ?? [];
    const cause = this.#findCause(row, situation, changes);
    const beginsEpisode = cause !== undefined;
    if (beginsEpisode) this.#beginEpisode(cause, row, situation);
    this.#countEvent(row, situation);
    if (changes.length > 0) this.#addConnectionChanges(changes);
    this.#symptoms.note(row, this.#current, situation, changes);
    this.#steps?.note(row, beginsEpisode);
    this.#causes.note(row, beginsEpisode);
  }

  /** Returns undefined if the event continues the current episode. The first rule that applies decides. */
  #findCause(row: Row, situation: Situation, changes: readonly ConnectionChange[]): Cut['cause'] | undefined {
    if (situation.isQuiet || isInitialState(row.event.event)) return undefined;
    const part = row.event.event.type === 'action' ? findAbsencePart(row.event.event, row.before.absence) : undefined;
    if (part !== undefined) return part === 'start' ? 'action' : undefined;
    if (this.#symptoms.continuesFault(row, this.#current, situation)) return undefined;
    if (situation.isOtherWrite && this.#isAtRest(row, situation)) return 'request';
    const step = this.#steps?.place(row);
    if (step !== undefined) return step === 'same' ? undefined : step;
    if (this.#symptoms.showsNewFault(row, this.#current, situation, changes)) return 'connections';
    return this.#causes.find(row, this.#current, situation);
  }

  #isAtRest(row: Row, situation: Situation): boolean {
    const current = this.#current;
    if (isDuringOutage(situation) || situation.hasOutage || situation.hasLoad) return false;
    if (this.#symptoms.awaitsSymptom(row, current)) return false;
    const restUs = this.#steps?.isUnfinished === true ? UNFINISHED_REST_US : REST_US;
    if (current.cause !== 'start' && row.event.atUs - current.settledUs < restUs) return false;
    return row.before.traffic.pending === 0;
  }

  #beginEpisode(cause: Cut['cause'], row: Row, { hadOutage }: Situation): void {
    const { index, event, before } = row;
    // An excerpt can begin with an action, and then has no episode before it.
    if (this.#current.index === index) this.cuts.pop();
    const startedUs = timeOf(event);
    const outages = hadOutage ? 1 : 0;
    this.#current = { cause, index, fromUs: event.atUs, startedUs, before, settledUs: startedUs, events: 0, outages };
    if (cause === 'connections' && event.event.type === 'stream-changed') this.#current.silentNode = event.actor;
    this.cuts.push(this.#current);
    this.#symptoms.beginEpisode(row);
  }

  #countEvent(row: Row, situation: Situation): void {
    const { event, isExported } = row;
    const { hadOutage, hasOutage, isInDoubt, isWithdrawn } = situation;
    const current = this.#current;
    const isProgress = this.#isReal ? this.#isRealProgress(row, situation) : progressEvents.has(event.event.type);
    if (isProgress) current.settledUs = Math.max(current.settledUs, timeOf(event));
    if (isExported) current.events += 1;
    const resumesOutage = isInDoubt && current.outages > 0;
    if (hasOutage && !hadOutage && !resumesOutage) current.outages += 1;
    if (isWithdrawn) current.outages = Math.max(0, current.outages - 1);
  }

  /** Entries and commits can be those of any client. The page's own requests have events of their own, and a catch-up has a fact. */
  #isRealProgress(row: Row, { hadOutage, isOtherWrite }: Situation): boolean {
    const { actor, event } = row.event;
    switch (event.type) {
      case 'entries-appended':
        return event.entries.some(({ type }) => type === 'no-op');
      case 'commit-advanced':
        return hadOutage;
      case 'applied':
        return isOtherWrite && this.#current.cause === 'request';
      case 'configuration-changed':
        return findMemberChange(row) !== undefined;
      // A new node can start just before the page learns of it, and its episode begins only then.
      case 'started':
        return row.before.world.nodes.includes(actor);
      default:
        return progressEvents.has(event.type);
    }
  }

  #addConnectionChanges(changes: readonly ConnectionChange[]): void {
    const current = this.#current;
    current.connections ??= [];
    const { connections } = current;
    connections.push(...changes);
    // The middle is dropped, because the first losses and the last changes are told.
    connections.splice(MAX_CONNECTION_CHANGES / 2, Math.max(0, connections.length - MAX_CONNECTION_CHANGES));
    current.settledUs = Math.max(current.settledUs, ...changes.map(({ atUs }) => atUs));
  }
}
