import { expect, it } from 'vitest';
import { MAX_VALUE_BYTES, type Operation } from '../../../src/core/kv/command.ts';
import { configurationOf } from '../../../src/core/raft/types.ts';
import { excerptOf, type ExportFilter } from '../../../src/core/timeline/export/excerpt.ts';
import { LiveEpisodes } from '../../../src/play/narration/episodes/live-episodes.ts';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import { createReport } from '../../../src/play/reports/report.ts';
import { finish } from '../../support/reported.ts';
import { nodes, provenance, Recording, set } from './real-recording.ts';

const UNSEEN = 'Other clients of a real cluster can have sent writes that the events do not show.';

const cas = (key: string, expected: string, value: string): Operation => ({
  type: 'compare-and-set',
  key,
  expected,
  value,
});

it('the write of another client has a caption, an episode and a sentence of the summary', () => {
  const page = new Recording().attach().wait(1);
  page
    .answer(page.submit(set('teacher', '1')))
    .wait(8)
    .write(set('student', '1'));
  expect(page.caption).toBe('student=1 is committed.');
  expect(page.listTitles()).toEqual(['teacher=1 is committed', 'student=1 is committed']);
  expect(page.tellWrites()).toBe(
    'teacher=1 was acknowledged, and the cluster still has it. 1 other write, student=1, was committed.',
  );
});

it('a write that a node forwards to the leader is not taken for one of the page', () => {
  const page = new Recording().attach().wait(1);
  const command = page.createCommand(set('student', '1'));
  const message = { type: 'client-request', requestId: 'r1', command } as const;
  const sent = { messageId: 'm1', to: 'n1', dueUs: page.nowUs, delivery: 'sent', isDuplicate: false } as const;
  page.add('n2', { type: 'message-sent', ...sent, message });
  page.commit(command);
  expect(page.listTitles()).toEqual(['student=1 is committed']);
});

function commitFutileEntries(page: Recording): void {
  const command = page.createCommand(set('a', '1'));
  page.commit(command);
  page.commit(command);
  page.write({ type: 'get', key: 'a' }, cas('a', '7', '8'), { type: 'delete', key: 'absent' }, cas('a', '1', '2'));
}

it('only entries that change the store are told, and each of them once', () => {
  const page = new Recording().attach().wait(1);
  commitFutileEntries(page);
  page.write(set('', 'refused')).replay('n2');
  expect(page.listTitles()).toEqual(['a=1 and cas a are committed']);
  expect(page.tellWrites()).toBe('a=1 and cas a were committed.');
});

it('entries from before the recording are not told, also if no node knows yet that they are committed', () => {
  const calm = new Recording().write(set('old', '1')).attach();
  calm.replay('n2');
  const restarted = new Recording().write(set('old', '1'));
  for (const node of nodes) restarted.report(node, 0, 0);
  for (const node of nodes) restarted.replay(node);
  restarted.heard = nodes;
  for (const page of [calm, restarted]) expect(page.write(set('new', '1')).tellWrites()).toBe('new=1 was committed.');
});

it('the writes of a blind spot are only counted', () => {
  const page = new Recording().write(set('b', '1')).attach().wait(10);
  page.loseContact();
  commitFutileEntries(page);
  page
    .write(cas('b', '1', '2'), cas('b', '1', '3'))
    .wait(5)
    .attach();
  expect(page.listTitles()).toEqual([expect.stringMatching(/3 writes are committed$/)]);
  expect(page.tellWrites()).toBe('3 writes were committed.');
});

it('the count is a lower bound if the logs no longer have all missed entries', () => {
  const page = new Recording().attach().wait(1);
  page.answer(page.submit(set('x', '1'))).loseContact();
  page.keepWriting(5).attach(8);
  expect(page.tellWrites()).toContain(`At least 4 other writes were committed. ${UNSEEN}`);
});

it('the writes of the page stay its own after a reload, also one that commits while it is away', () => {
  const page = new Recording().attach().wait(1);
  const command = page.submit(set('x', '1'));
  page.loseContact();
  page.commit(command);
  page
    .wait(2)
    .attach()
    .wait(10)
    .answer(page.submit(set('y', '2'), 'page-2'));
  page.answer(page.submit(set('z', '3'), 'page-2.1'));
  expect(page.createReport().chronicle.otherWrites?.all).toBe(0);
});

it('a write of the page is counted if the timeline has lost its request', () => {
  const page = new Recording().attach().wait(1);
  const own = page.submit(set('x', '1'));
  page.answer(own).loseContact();
  page.commit({ ...own, sequence: own.sequence + 1, operation: set('y', '2') });
  expect(page.wait(2).attach().tellWrites()).toBe(
    'x=1 was acknowledged, and the cluster still has it. 1 other write was committed.',
  );
});

it('a write of the page is its own in a file without messages, and in a time that begins after its message', () => {
  const page = new Recording().attach().wait(1);
  page.answer(page.submit(set('x', '1'), 'page-1', false));
  expect(page.listTitles()).toEqual(['x=1 is committed']);
  const command = page.submit(set('y', '2'));
  const fromUs = page.wait(1).nowUs;
  page.answer(command);
  expect(page.tellWrites({ fromUs })).toBe('y=2 was acknowledged, and the cluster still has it.');
});

it('a report on entries without our commands, as those of etcd, says that other clients can have written', () => {
  const page = new Recording().attach().wait(1);
  page.answer(page.submit(set('x', '1')), page.commit('x=1')).commit('y=2');
  expect(page.tellWrites()).toBe(`x=1 was acknowledged, and the cluster still has it. ${UNSEEN}`);
});

it('a busy cluster has one episode of writes between two faults, and the faults keep their own times', () => {
  const page = new Recording().attach().keepWriting(10).act('kill', 'n3').keepWriting(20).act('kill', 'n2');
  expect(page.listTitles()).toEqual([
    '20 writes are committed',
    'n3 is killed; 5 writes are committed',
    '35 writes are committed',
    expect.stringContaining('n2 is killed'),
  ]);
  expect(page.createReport().episodes[2]?.time).toBe('10.02 s');
});

it('the title names a write of the page among many others', () => {
  const page = new Recording().attach().wait(1);
  page.answer(page.submit(set('x', '1'))).keepWriting(5);
  expect(page.listTitles()).toEqual(['x=1 and 10 other writes are committed']);
});

it('the caption of a fault or of an own request stays while other clients write', () => {
  const page = new Recording().attach().keepWriting(2);
  const command = page.submit(set('x', '1'));
  expect(page.keepWriting(6).caption).toContain('x=1');
  expect(page.answer(command).keepWriting(4).caption).toContain('x=1');
  expect(page.keepWriting(2).caption).toBe('k=3 is committed.');
  expect(page.act('kill', 'n3').keepWriting(4).caption).toContain('n3');
});

it.each([{ kinds: ['election'] }, { actors: ['clients'] }] as const)(
  'a report with the filter %j only counts them',
  (filter) => {
    const page = new Recording().attach().wait(1).write(set('secret', '1'));
    expect(page.listTitles(filter)).toEqual(['1 write is committed']);
    expect(page.tellWrites(filter)).toBe('1 write was committed.');
    expect(page.createReport(filter).episodes[1]?.label).toBe('1 write');
  },
);

it('a node that starts just before the page learns of it does not stretch the episode before', () => {
  const page = new Recording().attach().wait(1).act('kill', 'n3').wait(200);
  const empty = { term: 0, votedFor: undefined, lastIndex: 0, lastTerm: 0, deadlineUs: 0 };
  page.add('n4', { type: 'started', ...empty, configuration: configurationOf([]) });
  page.add('cluster', { type: 'action', action: { type: 'start-node', node: 'n4' } });
  expect(page.createReport().episodes[1]?.time).toBe('1.00 s');
});

it('a filtered report only counts those of an episode whose events were dropped', () => {
  const { timeline, nowUs } = new Recording().attach().wait(9).write(set('secret', '1'));
  const live = new LiveEpisodes(timeline, provenance);
  live.advance(() => true);
  const tellLast = (filter: ExportFilter): string => {
    const excerpt = excerptOf(timeline, { fromUs: nowUs + 1 }, { seed: 0, provenance, untilUs: nowUs + 1 });
    const dropped = { filter, dropped: timeline.length, missingUntilUs: nowUs, kept: live.keep() };
    const last = finish(createReport({ ...excerpt, ...dropped })).episodes.at(-1);
    return [last?.title, last?.label, last?.sentences].join();
  };
  expect(tellLast({})).toMatch(/^secret=1 is committed/);
  expect(tellLast({ kinds: ['fault'] })).toMatch(/^(?!.*secret).*write/);
});

it('entries without our commands still leave other writes open after a blind spot', () => {
  const page = new Recording().attach().wait(1);
  page.answer(page.submit(set('x', '1')), page.commit('x=1')).loseContact();
  page.commit('y=2');
  expect(page.wait(5).attach().tellWrites()).toContain(UNSEEN);
});

it('a write that the store has refused in a blind spot is not counted', () => {
  const page = new Recording().attach().wait(1);
  page.loseContact();
  page.write(set('', 'no key'), set('a', 'v'.repeat(MAX_VALUE_BYTES)), { type: 'append', key: 'a', value: 'v' });
  expect(page.wait(5).attach().tellWrites()).toBe('1 write was committed.');
});

it.each(['html', 'markdown'] as const)('the logs of a report as %s name no write that its filter hides', (format) => {
  const { timeline } = new Recording().attach().wait(1).write(set('secret', '1'));
  const write = (filter: ExportFilter): string =>
    Array.from(exportTimeline(timeline, { format, filter, seed: 0, provenance }), ({ text }) => text).join('');
  expect(write({ actors: ['n2'] })).toContain('secret=1');
  expect(write({ kinds: ['election'] })).not.toContain('secret');
  expect(write({ actors: ['clients'] })).not.toContain('secret');
});

it('a title names reads and the writes of several clients in their order', () => {
  const page = new Recording().attach().wait(1);
  const send = (operation: Operation): Recording => page.answer(page.submit(operation)).wait(5);
  send(set('a', '1')).write(set('b', '1')).wait(5);
  send({ type: 'get', key: 'b' }).act('kill', 'n3').wait(5);
  send(set('a', '2'));
  send({ type: 'get', key: 'a' }).write(set('b', '2')).wait(5).act('revive', 'n3');
  expect(page.listTitles()).toEqual([
    'a=1 and b=1 are committed, and get b is answered',
    'n3 is killed',
    'a=2 is committed, and get a is answered; b=2 is committed',
    'n3 returns',
  ]);
});
