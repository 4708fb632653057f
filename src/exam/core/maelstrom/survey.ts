import { listed, oneLine } from '../../../core/base/text.ts';
import { NotReached } from '../director.ts';
import { PlayEnded } from '../exam-play.ts';
import { explainUnknownName, findUnknown, hasEntryList, hasNumbers, type Unknown } from '../message-fields.ts';
import type { Mapping } from '../program/dialect.ts';
import { nameRpc, shapeOf } from '../program/rpc.ts';
import { CannotExamine, Cluster, type Traits } from './cluster.ts';
import { othersThan } from './envelope.ts';
import type { Host } from './host.ts';
import { learnNumbering, MessageReader, type Numbering, surveyNumbering } from './message-reader.ts';
import { asksForVotes, next, patienceMs, react, serve, start, write } from './moves.ts';
import { withNamesFromZero } from './names-from-zero.ts';

export interface Survey {
  /** It gives the nodes the names that they expect. */
  readonly host: Host;
  readonly notes: readonly string[];
  /** The things that went wrong although there was no fault, as sentences. The names can be the reason. */
  readonly troubles: readonly string[];
  readonly traits: Traits;
  /** It has a finding if a node has ended. */
  readonly cluster: Cluster;
  /** Why the nodes do not start, as a sentence. */
  readonly startFault: string | undefined;
  /** Why their messages cannot be judged. */
  readonly unknown: Unknown | undefined;
  /** They have served a write, or sent one to each other. */
  readonly hasWrites: boolean;
}

/** Stands for the election timeout until it is measured, and if it cannot be. */
const ASSUMED_ELECTION_MS = 2_000;
const MIN_ELECTION_MS = 75;

/** Learns the traits of the nodes. If they have trouble with names from n1, it tries names from n0. */
export async function survey(host: Host, mapping: Mapping): Promise<Survey> {
  const first = await watch(host, mapping);
  const [trouble] = first.troubles;
  // Names cannot be the reason if no node has done anything.
  const isMute = first.cluster.finding === undefined && first.cluster.starting.length === first.cluster.nodes.length;
  if (trouble === undefined || isMute) return first;
  try {
    const second = await watch(withNamesFromZero(host), mapping);
    if (!worksBetter(second, first)) return first;
    return {
      ...second,
      notes: [`With names from n1, ${trouble} So the nodes get names from n0, and n1 in this report is their n0.`],
    };
  } catch (error) {
    if (error instanceof CannotExamine) return first;
    throw error;
  }
}

/** Nodes that start with only one numbering expect that one, even if they fail later. */
function worksBetter(one: Survey, other: Survey): boolean {
  if (one.startFault === undefined && other.startFault !== undefined) return true;
  return one.cluster.finding === undefined && one.troubles.length < other.troubles.length;
}

function troublesOf({ finding, hasStrayName, nodes, sent }: Cluster, hasServed: boolean): readonly string[] {
  const silent = nodes.find((node) => !sent.some(({ from }) => from === node));
  return [
    finding?.what,
    hasStrayName && 'a message goes to a node that does not exist.',
    silent !== undefined && `${silent} sends nothing to the other nodes.`,
    !hasServed && 'the nodes serve no write.',
  ].filter((trouble) => typeof trouble === 'string');
}

/** Watches three nodes without judging them, to learn their timeouts and their numbering. */
async function watch(host: Host, mapping: Mapping): Promise<Survey> {
  const assumed = { numbering: surveyNumbering(mapping), electionMs: ASSUMED_ELECTION_MS, areMessagesJudged: false };
  const cluster = new Cluster(host, 'survey', 3, assumed);
  const seen = { hasStarted: false, hasServed: false, electionMs: ASSUMED_ELECTION_MS, missing: '' };
  try {
    await start(cluster, cluster.nodes);
    seen.hasStarted = true;
    seen.hasServed = await servesWrites(cluster);
    seen.electionMs = (await measureTimeouts(cluster)) ?? ASSUMED_ELECTION_MS;
  } catch (error) {
    if (!(error instanceof NotReached || error instanceof PlayEnded)) throw error;
    seen.missing = error.message;
  } finally {
    cluster.close();
  }
  const bodies = cluster.sent.map(({ body }) => body);
  const numbering = learnNumbering(mapping, bodies);
  const unknown = explainUnknown(cluster, numbering, seen.hasServed);
  const advice =
    cluster.unreadInitReply === undefined
      ? 'A node must flush its standard output after each message.'
      : `A node prints ${oneLine(cluster.unreadInitReply)}, but a message is one line of JSON with src, dest and body.`;
  return {
    host,
    notes: [],
    troubles: troublesOf(cluster, seen.hasServed),
    traits: { numbering, electionMs: seen.electionMs, areMessagesJudged: unknown === undefined },
    cluster,
    startFault: seen.hasStarted ? undefined : (cluster.finding?.what ?? `${seen.missing}. ${advice}`),
    unknown,
    hasWrites: seen.hasServed || cluster.sent.some(({ rpc }) => rpc.kind === 'append' && rpc.entries.length > 0),
  };
}

async function servesWrites(cluster: Cluster): Promise<boolean> {
  try {
    const { node } = await serve(cluster, write);
    await serve(cluster, write);
    // The followers need the last entry, because their vote requests must show it.
    await react(cluster, node);
    return true;
  } catch (error) {
    if (error instanceof NotReached) return false;
    throw error;
  }
}

/** Cuts all nodes off, and returns a little more than the longest time until a follower asks for votes. */
async function measureTimeouts(cluster: Cluster): Promise<number | undefined> {
  const { nodes, recording, sent } = cluster;
  if (!sent.some(asksForVotes)) return undefined;
  const followers = othersThan(nodes, ...nodes.filter((node) => recording.stateOf(node).role === 'leader'));
  const fromMs = cluster.nowMs;
  cluster.connect();
  const requests = followers.map((node) => next(sent, (message) => message.from === node && asksForVotes(message)));
  const timesMs = await Promise.all(
    requests.map((find) => cluster.waitFor(() => find() && cluster.nowMs - fromMs, patienceMs(cluster))),
  );
  const known = timesMs.filter((ms) => ms !== undefined);
  return known.length === 0 ? undefined : Math.ceil(Math.max(MIN_ELECTION_MS, 1.4 * Math.max(...known)));
}

function explainUnknown(
  { sent, traits, finding }: Cluster,
  learned: Numbering,
  hasServed: boolean,
): Unknown | undefined {
  const { dialect } = traits.numbering;
  const shapes = sent.map(({ body }) => shapeOf(body, dialect));
  const observed = { shapes, appliers: hasServed ? 2 : 0, isCutShort: finding !== undefined, isReadByNames: true };
  const reason = explainUnknownName(observed, dialect);
  if (reason !== undefined) return { ...findUnknown(observed, dialect), reason };
  const reader = new MessageReader(learned);
  const unread = sent.find(({ body }) => shapeOf(body, dialect).kind === 'append' && reader.read(body) === undefined);
  if (unread !== undefined || learned.termPlace === undefined) {
    if (unread === undefined || !hasEntryList([shapeOf(unread.body, dialect)])) {
      return { reason: 'The entries of AppendEntries cannot be read. They must be a list, and each needs a term.' };
    }
    return {
      reason: 'The entries of AppendEntries cannot be read. Each needs a term, which a mapping file can name.',
      fields: ['term'],
    };
  }
  if (sent.some(asksForVotes) || (sent.length === 0 && !hasServed)) return undefined;
  if (sent.length === 0) return { reason: 'The nodes serve writes without a message to each other.' };
  const names = [...new Set(sent.map(({ rpc }) => nameRpc(rpc)))].slice(0, 4);
  if (!hasNumbers(shapes)) {
    return { reason: `The nodes send ${listed(names)}, without a number that could be the term.` };
  }
  return {
    reason: `The nodes send ${listed(names)}, without the fields of Figure 2. A mapping file can name them.`,
    fields: ['term'],
    types: ['RequestVote'],
  };
}
