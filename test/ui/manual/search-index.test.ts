import { expect, it } from 'vitest';
import { createSearch } from '../../../src/ui/manual/search-index.ts';

const passage = (address: string, text: string) => ({ address, page: 'Page', heading: 'Heading', text });
const find = async (question: string, ...passages: readonly object[]): Promise<readonly string[]> =>
  (await createSearch(passages))(question).map(({ address }) => address);

it('does not take a number for the start of a longer one', async () => {
  const table = passage('table', 'Each figure is in ms: 80 82 85.');
  expect(await find('figure 8', table, passage('paper', 'See Figure 8 of the paper.'))).toEqual(['paper']);
});

it('ranks the words in a row above the same words apart, even in a guide', async () => {
  const apart = passage('manual/guides/play.html', 'A majority commits, so no write is lost.');
  const inRow = passage('manual/recovery.html', 'This is how you recover from a lost majority of the nodes.');
  expect(await find('lost majority', apart, inRow)).toEqual([inRow.address, apart.address]);
});

it('begins the excerpt at the words in a row', async () => {
  const text = `A figure is a number. ${'Other words follow. '.repeat(20)}See Figure 8 of the paper.`;
  const [hit] = (await createSearch([passage('paper', text)]))('figure 8');
  expect(hit?.excerpt.join('')).toContain('Figure 8');
});
