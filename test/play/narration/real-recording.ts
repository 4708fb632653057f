import { expect } from 'vitest';
import type { KvCommand, Operation } from '../../../src/core/kv/command.ts';
import { KvStateMachine } from '../../../src/core/kv/state-machine.ts';
import { configurationOf, type Entry, type NodeId } from '../../../src/core/raft/types.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import type { EventBody, NodeStateReport } from '../../../src/core/timeline/events/event.ts';
import { excerptOf, type ExportFilter } from '../../../src/core/timeline/export/excerpt.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { LiveEpisodes } from '../../../src/play/narration/episodes/live-episodes.ts';
import { captionOf } from '../../../src/play/narration/moment/caption.ts';
import { createReport, type Report } from '../../../src/play/reports/report.ts';
import { narratedOf } from '../../support/narrated.ts';
import { finish } from '../../support/reported.ts';

export const nodes = ['n1', 'n2', 'n3'];
export const provenance = { origin: 'real' } as const;

export const set = (key: string, value: string): Operation => ({ type: 'set', key, value });

/** Writes the events that a page records of three real nodes, of which n1 leads. */
export class Recording {
  readonly timeline = new Timeline({ ...defaultRunConfig, nodes: 3 });
  /** The nodes whose events the page gets. */
  heard: readonly NodeId[] = [];
  nowUs = 0;
  readonly #store = new KvStateMachine();
  readonly #log: Entry[] = [{ type: 'no-op', index: 1, term: 1 }];
  #sequence = 0;

  add(actor: string, event: EventBody): void {
    this.nowUs += 100;
    this.timeline.append([{ atUs: this.nowUs, actor, event }]);
  }

  wait(seconds: number): this {
    this.nowUs += seconds * 1_000_000;
    return this;
  }

  /** The reports leave out the entries up to `baseIndex`. */
  attach(baseIndex = 0): this {
    this.heard = nodes;
    for (const node of nodes) this.report(node, baseIndex);
    return this;
  }

  report(node: NodeId, baseIndex = 0, commitIndex = this.#log.length): void {
    const report: NodeStateReport = {
      role: node === 'n1' ? 'leader' : 'follower',
      term: 1,
      votedFor: 'n1',
      leader: 'n1',
      votes: {},
      configuration: configurationOf(nodes),
      base: { index: baseIndex, term: Math.min(baseIndex, 1) },
      entries: this.#log.slice(baseIndex),
      snapshot: undefined,
      receiving: undefined,
      durableIndex: this.#log.length,
      disk: { term: 1, votedFor: 'n1' },
      commitIndex,
      lastApplied: commitIndex,
      progress: {},
      deadlineUs: 0,
      transferTo: undefined,
      waitingReads: 0,
      lease: { heldUntilUs: undefined, promisedUntilUs: undefined, waitUntilUs: undefined },
      store: [...this.#store.entries()],
      halted: undefined,
      omitted: { entries: baseIndex, keys: 0 },
    };
    this.add(node, { type: 'state-report', report });
  }

  /** The node applies its whole log, as after a restart. */
  replay(node: NodeId): void {
    const store = new KvStateMachine();
    for (const entry of this.#log) this.add(node, { type: 'applied', entry, ...store.apply(entry) });
  }

  loseContact(): void {
    this.heard = [];
    for (const node of nodes) this.add(node, { type: 'stream-changed', state: 'lost' });
  }

  createCommand(operation: Operation, client = 'student'): KvCommand {
    this.#sequence += 1;
    return { client, sequence: this.#sequence, firstUnanswered: this.#sequence, operation };
  }

  commit(command: KvCommand | string): number {
    const index = this.#log.length + 1;
    const entry: Entry = { type: 'command', index, term: 1, command };
    this.#log.push(entry);
    const applied = this.#store.apply(entry);
    for (const node of this.heard) {
      const from = node === 'n1' ? undefined : 'n1';
      this.add(node, { type: 'entries-appended', from, entries: [entry] });
      const rule = from === undefined ? 'commit-majority' : 'commit-from-leader';
      this.add(node, { type: 'commit-advanced', from: index - 1, commitIndex: index, rule });
      this.add(node, { type: 'applied', entry, ...applied });
    }
    return index;
  }

  write(...operations: readonly Operation[]): this {
    for (const operation of operations) this.commit(this.createCommand(operation));
    return this;
  }

  /** Another client writes twice a second. */
  keepWriting(seconds: number): this {
    for (let count = 0; count < 2 * seconds; count += 1) this.wait(0.5).write(set('k', String(count)));
    return this;
  }

  /** The page sends a write. */
  submit(operation: Operation, name = 'page-1', hasMessage = true): KvCommand {
    const command = this.createCommand(operation, name);
    const requestId = `r${command.sequence}`;
    this.add('c1', { type: 'request-submitted', requestId, operation });
    const message = { type: 'client-request', requestId, command } as const;
    const sent = { messageId: requestId, to: 'n1', dueUs: this.nowUs, delivery: 'sent', isDuplicate: false } as const;
    if (hasMessage) this.add('c1', { type: 'message-sent', ...sent, message });
    return command;
  }

  answer(command: KvCommand, index = this.commit(command)): this {
    const outcome = { type: 'committed', index, result: { type: 'ok', value: undefined } } as const;
    this.add('c1', { type: 'request-ended', requestId: `r${command.sequence}`, outcome });
    return this;
  }

  act(type: 'kill' | 'revive', node: NodeId): this {
    this.add('cluster', { type: 'action', action: { type, node } });
    this.heard = type === 'kill' ? this.heard.filter((one) => one !== node) : nodes;
    return this;
  }

  createReport(filter: ExportFilter = {}): Report {
    return finish(createReport(excerptOf(this.timeline, filter, { seed: 0, provenance })));
  }

  /** The titles after that of the start. Without a filter, they must be those of Timeline. */
  listTitles(filter?: ExportFilter): readonly string[] {
    const titles = this.createReport(filter).episodes.map(({ title }) => title);
    const live = new LiveEpisodes(this.timeline, provenance);
    live.advance(() => true);
    if (filter === undefined) expect(live.list().map((one) => live.tell(one, false).title)).toEqual(titles);
    return titles.slice(1);
  }

  tellWrites(filter?: ExportFilter): string | undefined {
    return this.createReport(filter).facts.find(({ subject }) => subject === 'Writes')?.text;
  }

  get caption(): string {
    const narrated = narratedOf(this.timeline, this.timeline.config, this.nowUs);
    const file = {
      name: 'lesson',
      format: 'timeline',
      names: {},
      isPartial: false,
      origin: 'real',
      invariants: ['election-safety'],
    } as const;
    return captionOf({ ...narrated, clock: { ...narrated.clock, file } }).text;
  }
}
