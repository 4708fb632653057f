import { afterEach, expect, it, vi } from 'vitest';
import { createManualFiles } from '../../../../scripts/manual/files.ts';
import { loadManualSearch } from '../../../../src/ui/features/palette/manual-search.ts';
import { loadAnswerSearch } from '../../../../src/ui/features/palette/answers.ts';
import { studentQueries } from './student-queries.ts';

const files = createManualFiles({ script: 'manual.js', style: 'manual.css' }, '# Licenses');
const serve = async (address: string): Promise<Response> => new Response(String(files.get(address)));

afterEach(() => void vi.unstubAllGlobals());

// This test comes first, because a loaded manual is kept.
it('fails without the manual, tries again, and then needs the server no more', async () => {
  const offline = (): Promise<never> => Promise.reject(new TypeError('Failed to fetch'));
  for (const broken of [offline, async () => new Response('Not found', { status: 404 })]) {
    vi.stubGlobal('fetch', broken);
    await expect(loadManualSearch()).rejects.toBeInstanceOf(Error);
  }
  vi.stubGlobal('fetch', serve);
  const find = await loadManualSearch();
  vi.stubGlobal('fetch', offline);
  expect(await loadManualSearch()).toBe(find);
});

it.each([
  ['one-way', 'One-way links'],
  ['asymmetric partition', 'One-way links'],
  ['out of order', 'One-way links'],
  ['corrupt', 'Slow disks'],
  ['slow disk', 'Slow disks'],
  ['straggler', 'stragglers'],
  ['snapshot loop', 'slow links or disks'],
  ['joint consensus', 'Membership and snapshots'],
  ['write failed but committed later', 'What does a client learn about its request?'],
  ['log.html', 'dump'],
  ['Byzantine', 'What does it not do?'],
  ['Paxos', 'What does it not do?'],
  ['sharding', 'What does it not do?'],
])('finds for “%s” the passage “%s”', async (question, title) => {
  vi.stubGlobal('fetch', serve);
  const find = await loadManualSearch();
  expect(
    find(question)
      .slice(0, 5)
      .map(({ label }) => label)
      .join('\n'),
  ).toContain(title);
});

async function listFirstHits(question: string): Promise<string> {
  vi.stubGlobal('fetch', serve);
  const [findAnswers, findInManual] = await Promise.all([loadAnswerSearch(), loadManualSearch()]);
  return findAnswers(question, findInManual(question))
    .slice(0, 4)
    .map(({ group, label, excerpt = [] }) => `${group}: ${label} ${group === 'Manual' ? '' : excerpt.join('')}`)
    .join('\n');
}

it.each([
  ['tuning', 0],
  ['control', 1],
])('has a useful hit among the first four for at least 24 of the 30 %s queries', async (_half, parity) => {
  const missed: string[] = [];
  for (const [query, useful] of studentQueries.filter((_query, at) => at % 2 === parity)) {
    if (!useful.test(await listFirstHits(query))) missed.push(query);
  }
  expect(missed.length, missed.join('\n')).toBeLessThanOrEqual(6);
});

it.each(['upgrading', 'TLS certificate', 'restore a backup', 'HTTP API', 'install'])(
  'keeps the manual in view for “%s”',
  async (question) => {
    expect(await listFirstHits(question)).toContain('Manual: ');
  },
);
