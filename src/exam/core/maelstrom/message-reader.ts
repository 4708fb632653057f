import { isRecord } from '../../../core/base/guards.ts';
import type { Entry, LogPlace } from '../../../core/raft/types.ts';
import { omittedFields } from '../message-fields.ts';
import { Dialect, type Mapping } from '../program/dialect.ts';
import { ProgramError } from '../program/protocol.ts';
import { commandIn, logStart, readRpc, type Rpc, shapeOf } from '../program/rpc.ts';
import { formatWrite } from '../program/service-data.ts';
import type { Body } from './envelope.ts';

// Reads the messages of Maelstrom nodes, so that the first entry has index 1.
//
// These nodes do not tell the exam what they apply, so their numbering must follow from the messages. The survey begins with empty logs.
// So the lowest value of each index field stands for "no entry", and each field is shifted to make that 0. For example, the first entry
// travels with prevLogIndex -1 and leaderCommit 0. The log then counts from 0 and is shifted by 1. leaderCommit counts entries, so
// `commitExcess` takes that shift back.
//
// The survey ends with an election, whose requests must name the last entry that was sent. If they do not, that field is not read.

/** The names and the numbering of a node's messages. */
export interface Numbering {
  readonly dialect: Dialect;
  /** Is subtracted from leaderCommit, which can count entries while the other fields count from 0. */
  readonly commitExcess: number;
  /** False: the last entry in RequestVote is numbered in a way that is not understood. */
  readonly knowsLastEntry: boolean;
  /** The place of the term in an entry that is a list. Undefined: no single place has the terms of leaders. */
  readonly termPlace: number | undefined;
}

/** The survey reads all indexes this much higher, so that an index of -1 stays visible. */
const MARGIN = 2;

export function surveyNumbering(mapping: Mapping): Numbering {
  const dialect = new Dialect(mapping, { log: MARGIN, vote: MARGIN, apply: 0 });
  return { dialect, commitExcess: 0, knowsLastEntry: false, termPlace: 0 };
}

/** Learns from all messages of a cluster that has begun with empty logs, and has ended with an election after its last write. */
export function learnNumbering(mapping: Mapping, bodies: readonly Body[]): Numbering {
  const first = surveyNumbering(mapping).dialect;
  const omitted = omittedFields(bodies.map((body) => shapeOf(body, first)));
  const dialect = new Dialect(mapping, { ...first.shifts, omitted });
  const termPlace = findTermPlace(bodies, dialect);
  const rpcs = bodies.map((body) => readKnown(withTermsFirst(body, dialect, termPlace), dialect));
  const appends = rpcs.filter((rpc) => rpc?.kind === 'append');
  const lasts = rpcs.flatMap((rpc) =>
    rpc?.kind === 'vote' || rpc?.kind === 'pre-vote' ? (rpc.last?.index ?? []) : [],
  );
  // An entry that is older than all leaders is a placeholder.
  const firstTerm = lowest(appends.map(({ term }) => term)) ?? 0;
  const indexes = appends.flatMap(({ entries }) =>
    entries.filter(({ term }) => term >= firstTerm).map(({ index }) => index),
  );
  const start =
    lowest(indexes.map((index) => index - 1)) ?? lowest(appends.flatMap(({ prev }) => prev?.index ?? [])) ?? MARGIN;
  const voteStart = lowest(lasts) ?? MARGIN;
  return {
    dialect: new Dialect(mapping, { log: MARGIN - start, vote: MARGIN - voteStart, apply: 0, omitted }),
    commitExcess: Math.max(0, (lowest(appends.flatMap(({ commit }) => commit ?? [])) ?? 0) - start),
    termPlace,
    // If the highest lastLogIndex is not the end of the log, the field may mean something else.
    knowsLastEntry: indexes.length === 0 || (highest(lasts) ?? 0) - voteStart === (highest(indexes) ?? 0) - start,
  };
}

function findTermPlace(bodies: readonly Body[], dialect: Dialect): number | undefined {
  const appends = bodies.map((body) => shapeOf(body, dialect)).filter(({ kind }) => kind === 'append');
  const terms = new Set(appends.map(({ fields }) => fields.term));
  const lists = appends
    .flatMap(({ fields }) => listOf(fields.entries) ?? [])
    .flatMap((entry) => [listOf(entry) ?? []])
    .filter(({ length }) => length > 0);
  const places = [...(lists[0] ?? [0]).keys()].filter((place) => lists.every((list) => terms.has(list[place])));
  return places.length === 1 ? places[0] : undefined;
}

function listOf(value: unknown): readonly unknown[] | undefined {
  return Array.isArray(value) ? value : undefined;
}

/** Gives entries that are lists the form that {@link readRpc} expects. */
function withTermsFirst(body: Body, dialect: Dialect, place = 0): Body {
  if (place === 0) return body;
  const turn = (entry: unknown): unknown => {
    const list = listOf(entry);
    return list === undefined ? entry : [list[place], list.filter((_, other) => other !== place)];
  };
  const change = ([name, value]: readonly [string, unknown]): readonly [string, unknown] => {
    if (dialect.fieldOf(name) === 'entries') return [name, listOf(value)?.map(turn) ?? value];
    return [
      name,
      isRecord(value) && !Array.isArray(value) ? Object.fromEntries(Object.entries(value).map(change)) : value,
    ];
  };
  return Object.fromEntries(Object.entries(body).map(change));
}

function lowest(numbers: readonly number[]): number | undefined {
  return numbers.length === 0 ? undefined : numbers.reduce((one, other) => Math.min(one, other));
}

function highest(numbers: readonly number[]): number | undefined {
  return numbers.length === 0 ? undefined : numbers.reduce((one, other) => Math.max(one, other));
}

/** Undefined for a message of Raft whose content cannot be read. */
function readKnown(body: Body, dialect: Dialect): Rpc | undefined {
  try {
    const rpc = readRpc(body, dialect);
    if (rpc.kind === 'other') return shapeOf(body, dialect).kind === 'other' ? rpc : undefined;
    if (rpc.kind !== 'append' || rpc.prev !== undefined) return rpc;
    // A redirect has a term and a leader, too. Only the name tells it from a bare heartbeat.
    const { name = 'a message' } = shapeOf(body, dialect);
    return /append|heartbeat/.test(dialect.typeOf(name)) ? rpc : { kind: 'other', term: rpc.term, name };
  } catch (error) {
    if (error instanceof ProgramError) return undefined;
    throw error;
  }
}

/** Reads the messages of one cluster. */
export class MessageReader {
  readonly #numbering: Numbering;
  /** By `index/term`. Nodes can write one command in several ways, so the first one counts. */
  readonly #entries = new Map<string, Entry>();

  constructor(numbering: Numbering) {
    this.#numbering = numbering;
  }

  /** Returns undefined for a message of Raft whose content cannot be read. */
  read(body: Body): Rpc | undefined {
    const { dialect, commitExcess, knowsLastEntry, termPlace } = this.#numbering;
    const rpc = readKnown(withTermsFirst(body, dialect, termPlace), dialect);
    if (rpc?.kind === 'vote' || rpc?.kind === 'pre-vote') {
      return { ...rpc, last: knowsLastEntry ? rpc.last : undefined };
    }
    if (rpc?.kind !== 'append') return rpc;
    const commit = rpc.commit === undefined ? undefined : Math.max(0, rpc.commit - commitExcess);
    return { ...rpc, commit, prev: placeOrStart(rpc.prev), entries: rpc.entries.map((entry) => this.#known(entry)) };
  }

  #known(entry: Entry): Entry {
    const { index, term } = entry;
    const command = commandIn(entry);
    const known =
      this.#entries.get(`${index}/${term}`) ??
      (command === undefined ? entry : { type: 'command', index, term, command: shortCommand(command) });
    this.#entries.set(`${index}/${term}`, known);
    return known;
  }
}

/** No leader has term 0, so such a place stands for an empty log. */
function placeOrStart(place: LogPlace | undefined): LogPlace | undefined {
  return place?.term === 0 ? logStart : place;
}

const MAX_COMMAND_LENGTH = 40;

/** An entry often has the whole message of the client. The picture has room only for its request. */
function shortCommand(command: string): string {
  let value: unknown;
  try {
    value = JSON.parse(command);
  } catch {
    return command.slice(0, MAX_COMMAND_LENGTH);
  }
  const request = [value, ...(isRecord(value) ? Object.values(value) : [])].find(
    (one) => isRecord(one) && 'key' in one,
  );
  if (!isRecord(request)) return command.slice(0, MAX_COMMAND_LENGTH);
  const [key, written] = [JSON.stringify(request['key']), request['to'] ?? request['value']];
  return written === undefined || written === null ? `read ${key}` : formatWrite(key, JSON.stringify(written));
}
