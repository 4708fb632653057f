import { exportTimeline } from '../src/play/reports/formats.ts';
import { playRun } from '../src/core/sim/simulator.ts';
import type { TimedAction } from '../src/core/timeline/run/action.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../src/core/timeline/run/run.ts';
import type { AnyMessage, EventBody, TimelineEvent } from '../src/core/timeline/events/event.ts';
import { fold, initialView } from '../src/core/timeline/view/fold.ts';
import { Timeline } from '../src/core/timeline/timeline.ts';
import { median, type Report } from './report.ts';

const EVENTS = 200_000;
const BATCH = 100;

/** Measures how fast events are folded into a view. Five nodes replicate one command after the other. */
export function run(report: Report): void {
  const events = createEvents(EVENTS);
  const batches = Array.from({ length: EVENTS / BATCH }, (_, batch) =>
    events.slice(batch * BATCH, (batch + 1) * BATCH),
  );
  const rates = [1, 2, 3].map(() => {
    const startedMs = performance.now();
    batches.reduce(fold, initialView(defaultRunConfig));
    return EVENTS / ((performance.now() - startedMs) / 1_000);
  });
  report(`5 nodes, batches of ${BATCH}`, Math.round(Math.max(...rates)), 'events/s');

  const timeline = new Timeline(defaultRunConfig);
  for (const batch of batches) timeline.append(batch);
  const startedMs = performance.now();
  const views = 200;
  // The stride is large, so that no view uses the cached block of the previous one.
  for (let view = 0; view < views; view++) timeline.viewAfter((view * 77_777) % EVENTS);
  report('viewAfter at a random event', (performance.now() - startedMs) / views, 'ms');

  // The first turn warms up the code.
  const turns = [0, 1, 2, 3, 4, 5].map(() => [measureExport(450), measureExport(900)] as const).slice(1);
  const [fewMs, manyMs] = [median(turns.map(([ms]) => ms)), median(turns.map(([, ms]) => ms))];
  report('playing and exporting 900 waiting messages', manyMs, 'ms');
  report('900 waiting messages, of the time of 450', manyMs / fewMs, 'ratio');
}

/** Plays a run by hand with that many copies of one vote request, and exports it. Returns the processor time in milliseconds. */
function measureExport(copies: number): number {
  const duplicate = (_: unknown, place: number): TimedAction => ({
    atUs: 10_000,
    action: {
      type: 'change-message',
      messageId: 'n1.1.1',
      from: 'n1',
      to: 'n2',
      change: { type: 'duplicate', byMs: 1, copy: place + 2 },
    },
  });
  const actions: readonly TimedAction[] = [
    { atUs: 0, action: { type: 'set-by-hand', isOn: true } },
    { atUs: 0, action: { type: 'time-out-now', node: 'n1' } },
    ...Array.from({ length: copies }, duplicate),
  ];
  const config = defaultRunConfig;
  const played: Run = { format: 'whitewater-run', version: RUN_VERSION, seed: 1, config, actions, untilUs: 20_000 };
  const before = process.cpuUsage();
  const timeline = new Timeline(config);
  timeline.append(playRun(played));
  const pieces = [...exportTimeline(timeline, { format: 'ndjson', seed: played.seed })];
  const { user, system } = process.cpuUsage(before);
  if (timeline.view.messages.size < copies || pieces.length === 0) throw new Error('The copies do not wait.');
  return (user + system) / 1_000;
}

/** Creates the events of rounds that replicate one command each, from the request to the reply. */
function createEvents(count: number): readonly TimelineEvent[] {
  const events: TimelineEvent[] = [];
  for (let index = 1; events.length < count; index++) addRound(events, index);
  return events.slice(0, count);
}

const followers = ['n2', 'n3', 'n4', 'n5'];

function addRound(events: TimelineEvent[], index: number): void {
  const startUs = index * 50_000;
  const add = (afterMs: number, actor: string, event: EventBody): void => {
    events.push({ atUs: startUs + afterMs * 1_000, actor, event });
  };
  const send = (afterMs: number, from: string, to: string, message: AnyMessage): void => {
    const dueUs = startUs + (afterMs + 20) * 1_000;
    const messageId = `${from}.1.${index}.${to}`;
    add(afterMs, from, { type: 'message-sent', messageId, to, dueUs, delivery: 'sent', isDuplicate: false, message });
  };
  const receive = (afterMs: number, from: string, to: string, messageType: AnyMessage['type']): void =>
    add(afterMs, to, { type: 'message-received', messageId: `${from}.1.${index}.${to}`, from, messageType });
  const write = (afterMs: number, node: string): void => {
    const dueUs = startUs + (afterMs + 3) * 1_000;
    add(afterMs, node, { type: 'disk-write-started', sequence: index, dueUs });
  };
  const durable = { type: 'durable', sequence: index, term: 1, votedFor: 'n1', durableIndex: index } as const;

  const operation = { type: 'set', key: `k${index % 1_000}`, value: String(index) } as const;
  const command = { client: 'c1', sequence: index, firstUnanswered: index, operation };
  const entry = { type: 'command', index, term: 1, command } as const;
  const before = { term: 1, prevLogIndex: index - 1 };
  const append = {
    ...before,
    type: 'append-entries',
    prevLogTerm: 1,
    entries: [entry],
    leaderCommit: index - 1,
  } as const;
  const match = { success: true, matchIndex: index, conflictIndex: 0, conflictTerm: undefined };
  const reply = { ...before, ...match, type: 'append-entries-reply' } as const;
  const result = { type: 'ok', value: operation.value } as const;

  add(0, 'c1', { type: 'request-submitted', requestId: `r${index}`, operation });
  add(0, 'n1', { type: 'entries-appended', entries: [entry], from: undefined });
  for (const node of followers) send(0, 'n1', node, append);
  write(0, 'n1');
  add(3, 'n1', durable);
  for (const node of followers) {
    receive(20, 'n1', node, 'append-entries');
    add(20, node, { type: 'append-accepted', from: 'n1', matchIndex: index, entries: 1, rule: 'log-matches' });
    add(20, node, { type: 'entries-appended', entries: [entry], from: 'n1' });
    add(20, node, { type: 'timer-set', deadlineUs: startUs + 220_000 });
    write(20, node);
  }
  for (const node of followers) {
    add(23, node, durable);
    send(23, node, 'n1', reply);
  }
  for (const node of followers) {
    receive(43, node, 'n1', 'append-entries-reply');
    const next = { nextIndex: index + 1, matchIndex: index, inFlight: { messages: 0, bytes: 0 } };
    add(43, 'n1', { type: 'progress-changed', state: 'replicate', peer: node, ...next, rule: 'match-index' });
  }
  for (const node of ['n1', ...followers]) {
    const change = { key: operation.key, value: operation.value };
    add(45, node, { type: 'commit-advanced', commitIndex: index, from: index - 1, rule: 'commit-majority' });
    add(45, node, { type: 'applied', entry, result, change, isDuplicate: false });
  }
  add(46, 'c1', { type: 'request-ended', requestId: `r${index}`, outcome: { type: 'committed', index, result } });
}
