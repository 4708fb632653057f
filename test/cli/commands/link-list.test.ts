import { describe, expect, it } from 'vitest';
import { readLinkList } from '../../../src/cli/commands/check/link-list.ts';
import { encodeLink } from '../../../src/play/control/run/run-link.ts';
import { defaultRunConfig } from '../../../src/core/timeline/run/run.ts';

const run = {
  format: 'whitewater-run',
  version: 2,
  seed: 1,
  config: defaultRunConfig,
  actions: [],
  untilUs: 0,
} as const;
const [a = '', b = ''] = await Promise.all(['a', 'b'].map((name) => encodeLink(run, { name })));
const [A, B] = [`https://play.example/#${a}`, `https://play.example/#${b}`];

const wrap = (text: string, width = 76, end = '\n'): string =>
  text.match(new RegExp(`.{1,${width}}`, 'g'))?.join(end) ?? '';

/** Each row as its line, name and link, and a `?` if it has a note. */
async function read(text: string): Promise<readonly string[]> {
  const { links } = await readLinkList(text);
  const letter = (hash: string | undefined): string => ({ [a]: 'A', [b]: 'B' })[hash ?? ''] ?? (hash ? 'cut' : '-');
  return links.map(({ line, name, hash, note }) => `${line}|${name}|${letter(hash)}${note === undefined ? '' : '?'}`);
}
const readNames = async (text: string): Promise<readonly string[]> =>
  (await read(text)).map((row) => row.replace(/^\d+\|/, ''));

describe('A link that mail has wrapped', () => {
  it('is joined at any width, and the next student keeps the line number', async () => {
    for (const width of [12, 24, 25, 40, 72, 76, 78, A.length - 2, A.length - 1]) {
      const first = `Ann ${wrap(A, width)}\n`;
      const rows = ['1|Ann|A', `${first.split('\n').length}|Bob|B`];
      expect(await read(`${first}Bob ${wrap(B, width)}`), `width ${width}`).toEqual(rows);
    }
  });

  it.each([
    ['a quoted mail', `> Ann\n> ${wrap(A, 70, '\n> ')}\n>\n`],
    ['angle brackets', `Ann <${wrap(A, 70, ' \n')}>.`],
    ['a cell of a CSV', `"${wrap(A)}",Ann`],
    ['one line with spaces', `Ann,${wrap(A, 76, ' ')}`],
    [
      'the link of a mail filter',
      `Ann ${wrap(`https://safe.example/?url=${encodeURIComponent(A)}&data=${'05%7C'.repeat(40)}`)}`,
    ],
  ])('is joined in %s', async (_, text) => {
    expect(await readNames(text)).toEqual(['Ann|A']);
  });

  it('gives one row with a note if a piece is missing', async () => {
    const pieces = wrap(A).split('\n');
    expect(await readNames(`Ann ${pieces.filter((_, at) => at !== 2).join('\n')}\nBob\nCem ${B}`)).toEqual([
      'Ann|cut?',
      'Bob|-',
      'Cem|B',
    ]);
    expect(await readNames(`Ann ${pieces.slice(0, 3).join('\n')}\nBob\nCem ${B}`)).toEqual([
      'Ann|cut?',
      'Bob|-',
      'Cem|B',
    ]);
  });

  it('gives no row for pieces whose start is missing', async () => {
    const text = `Bob ${B}\n${wrap(A).split('\n').slice(1).join('\n')}`;
    expect(await read(text)).toEqual(['1|Bob|B']);
    expect((await readLinkList(text)).skipped[0]).toMatchObject({ line: 2, kind: 'piece' });
  });

  it('names each line that it takes for such a piece, because a user name can look like one', async () => {
    const { skipped } = await readLinkList(`Bob ${B}\n${wrap(A).split('\n')[1]}\njd42x\nCem ${A}`);
    expect(skipped.map(({ line }) => line)).toEqual([2, 3]);
  });

  it('does not take the next line of a list', async () => {
    expect(await read(`Ann ${A}\nJSmith2\nBob ${B.slice(0, 99)}\n2. Cem`)).toEqual([
      '1|Ann|A',
      '2|JSmith2|-',
      '3|Bob|cut',
      '4|2. Cem|-',
    ]);
  });
});

describe('A name on a line of its own', () => {
  it.each([
    [`Ann\n${A}\n\nBob:\n${B}\n`, ['2|Ann|A', '5|Bob|B']],
    [`Ann\n${A}\nBob\n${B}`, ['2|Ann|A', '4|Bob|B']],
    [`Ann\n\n${A}\n\nBob\n\n${B}`, ['3|Ann|A', '7|Bob|B']],
    [`Ann\n${A}\n\nCem\n\nBob\n${B}\n\nDan`, ['2|Ann|A', '4|Cem|-', '7|Bob|B', '9|Dan|-']],
    [`${A}\nAnn\n\n${B}\nBob`, ['1|Ann|A', '4|Bob|B']],
    [`Ann ${A}\n\nBob\n${B}`, ['1|Ann|A', '4|Bob|B']],
  ])('belongs to its link in list %#', async (text, rows) => {
    expect(await read(text)).toEqual(rows);
  });

  it.each([
    [`Ann\n${A}\nBob\n${B}\nCem`, ['2|Ann|A?', '4|Bob|B?', '5|Cem|-']],
    [`${A}\nBob\n${B}`, ['1||A', '2|Bob|-?', '3||B']],
    [`Ann,${A}\nBob,\n,${B}`, ['1|Ann|A', '2|Bob|-?', '3||B']],
  ])('gets a note in the ambiguous list %#', async (text, rows) => {
    expect(await read(text)).toEqual(rows);
  });
});

describe('The lines above the first link', () => {
  it.each([
    `Zeitstempel;Vorname;Nachname;Abgabe\n03.10.2026 09:14:07;Ann;Lee;${A}`,
    `Aikaleima;Etunimi;Sukunimi;Palautus\n03.10.2026 09:14:07;Ann;Lee;${A}`,
    `Distributed systems;;\n\nFirst name;Last name;Link\nAnn;Lee;${A}`,
    `Homework 3\nAnn,Lee,${A}`,
    `Übung 3: Raft\nAnn,Lee,${A}`,
  ])('are no students in list %#', async (text) => {
    expect(await readNames(text)).toEqual(['Ann, Lee|A']);
  });

  it.each(['Bob: forgot the homework', 'Bob,no assignment yet', 'Bob - wrong exercise', 'Bob (no homework)'])(
    'keep the row of a student with a remark: %s',
    async (line) => {
      expect(await read(`${line}\nAnn,${A}`)).toEqual([expect.stringMatching(/^1\|Bob.*\|-\?$/), '2|Ann|A']);
    },
  );

  it('keep a row if they can be students, with a note', async () => {
    expect(await read(`Kuka,Palautus\nAnn,${A}`)).toEqual(['1|Kuka, Palautus|-?', '2|Ann|A']);
    expect(await read(`Name,Link\nBob,\nAnn,${A}`)).toEqual(['2|Bob|-', '3|Ann|A']);
  });
});

it('The entities of HTML are characters', async () => {
  const text = `Ann &amp; Al,${A.replace('#', '?a&amp;x=1#')}\nZo&euml; O&#39;Neil;${B}&amp;utm_source=lms`;
  expect(await read(text)).toEqual(['1|Ann & Al|A', "2|Zoë O'Neil|B"]);
});

it('A fence of Markdown is no student', async () => {
  expect(await read(`\`\`\`csv\nAnn,${A}\n\`\`\`\n`)).toEqual(['2|Ann|A']);
});
