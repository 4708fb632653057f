// A follower keeps what it has acknowledged, however its log changes and wherever it crashes.
//
// The next AppendEntries hides most mistakes of this kind, because it brings the entries again or causes the missing save.
// So the follower gets exactly one message that changes its log. It crashes in a save or right after its answer, and must
// then name its last entry while it is cut off. `saves-before-it-acknowledges` has the crash in the save of a new entry.

import type { NodeId } from '../../../core/raft/types.ts';
import { type Director, type MessageFilter, NotApplicable } from '../director.ts';
import { lastIndexIn } from '../program/rpc.ts';
import type { Send } from '../program/step.ts';
import {
  crashWhileSaving,
  type LogChange,
  newEntries,
  replacingEntries,
  resentEntries,
  restartAfterAcknowledging,
} from '../situations/log-changes.ts';
import { logAfter } from '../situations/logs.ts';
import { commit, crashInSave, elect, is, patienceMsOf, restart, sends, showLogs, until, writeAlone } from './moves.ts';
import { accepts } from './repair.ts';
import type { Scenario } from './scenario.ts';

/** A change of the log of a follower, and the script that brings it about. */
interface Arrival {
  readonly change: LogChange;
  /** Returns the message that makes the change. It is held, and no other AppendEntries reaches its receiver. */
  readonly prepare: (director: Director) => Send;
}

/** `prompt` gives the leader a reason to send the message. */
function holdChange(director: Director, change: LogChange, leader: NodeId, follower: NodeId, prompt: () => void): Send {
  const isAppend = is('append', leader, follower);
  const makesChange: MessageFilter = (message) =>
    isAppend(message) &&
    message.rpc.kind === 'append' &&
    change.isMadeBy(message.rpc, logAfter(director.play.steps.filter(({ node }) => node === follower)));
  const held = director.hold(makesChange);
  prompt();
  if (held.messages.length === 0) director.waitFor(sends(makesChange), patienceMsOf(director.subject));
  held.end();
  const [message] = held.messages;
  if (message === undefined) throw new NotApplicable(`the leader does not send a follower ${change.words}`);
  director.drop(isAppend);
  director.wait(director.latencyMs + 1);
  return message;
}

/** Delivers the held message, and plays until the follower has acknowledged it. */
function deliver(director: Director, message: Send): void {
  const { from, to, rpc } = message;
  const acknowledges = accepts(from, to, rpc.kind === 'append' ? lastIndexIn(rpc) : Infinity);
  const steps = director.watch();
  director.release([message]);
  if (steps().some(acknowledges)) return;
  // Some programs answer from a timer.
  director.runClocks(from, to);
  until(director, acknowledges, `${to} did not acknowledge the entries of ${from}`);
  director.runClocks(from);
}

const appending: Arrival = {
  change: newEntries,
  prepare: (director) => {
    elect(director, 'n1', ['n2']);
    return holdChange(director, newEntries, 'n1', 'n2', () => director.write('n1'));
  },
};

const resending: Arrival = {
  change: resentEntries,
  prepare: (director) => {
    const first = appending.prepare(director);
    director.drop(is('append-reply', 'n2'));
    deliver(director, first);
    director.endInterceptions();
    return holdChange(director, resentEntries, 'n1', 'n2', () => director.write('n1'));
  },
};

const replacing: Arrival = {
  change: replacingEntries,
  prepare: (director) => {
    // The majority for the first write needs the copy of n1, so n1 must keep it.
    elect(director, 'n1', ['n2']);
    commit(director, 'n1', 1);
    writeAlone(director, 'n1', 1);
    elect(director, 'n2', ['n3']);
    commit(director, 'n2', 1);
    return holdChange(director, replacingEntries, 'n2', 'n1', () => director.connect(director.nodes));
  },
};

function restartAtOnce(director: Director, message: Send): void {
  deliver(director, message);
  director.connect();
  restart(director, message.to);
}

function crashInChange(director: Director, message: Send): void {
  const revive = crashInSave(director, message.to);
  director.release([message]);
  director.connect();
  // Some programs save from a timer.
  director.runClocks(message.to);
  revive();
}

const afterAnswer = { situationOf: restartAfterAcknowledging, crash: restartAtOnce };
const inSave = { situationOf: crashWhileSaving, crash: crashInChange };

const table = [
  ['restarts-after-new-entries', 'Remembers entries right after it acknowledges them', appending, afterAnswer],
  ['restarts-after-a-repair', 'Remembers a repair right after it acknowledges it', replacing, afterAnswer],
  ['crashes-in-resent-entries', 'Survives a crash while it saves entries that were sent again', resending, inSave],
  ['crashes-in-a-repair', 'Survives a crash while it saves a repair', replacing, inSave],
] as const;

export const acknowledgementScenarios: readonly Scenario[] = table.map(
  ([id, title, { change, prepare }, { situationOf, crash }]) => ({
    id,
    title,
    section: 'Figure 2',
    aim: 'log-not-saved',
    situation: situationOf(change),
    nodes: 3,
    needsWrites: true,
    play: (director) => {
      const message = prepare(director);
      crash(director, message);
      showLogs(director, message.to);
    },
  }),
);
