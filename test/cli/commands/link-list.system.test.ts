import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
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

  it('does not take the row of a user whose name looks like a piece', async () => {
    expect(await read(`Ann,${A.slice(0, 99)}\njd42x,${B}`)).toEqual(['1|Ann|cut', '2|jd42x|B']);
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
    ['one name too many', `Ann\n${A}\nBob\n${B}\nCem`],
    ['one name too few', `${A}\nBob\n${B}`],
    ['a title and signatures', `Week 3\n\n${A}\n\nAnn\n\n${B}\n\nBob`],
    ['a title and no last signature', `Week 3\n\n${A}\n\nAnn\n\n${B}`],
    ['a title apart and no last signature', `Raft\n\n${A}\nAnn\n${B}`],
    ['empty cells', `Bob,\n,${A}`],
    ['a short row of cells', `Bob,not submitted\n${A}`],
    ['mails', `From: Ann\nHere is my link:\n${A}\n\nFrom: Bob\nMy solution:\n${B}`],
    ['a chat', `Ann\n10:41 AM\n${A}\nBob\n10:44 AM\n${B}`],
    ['a chat with empty lines', `Ann\n\n10:41 AM\n${A}`],
    ['a name that has another address', `Ann https://play.example/\n${B}`],
  ])('keeps its own row in a list with %s, and one note says why', async (_, text) => {
    const { links, note } = await readLinkList(text);
    expect(links.filter(({ hash, name }) => hash !== undefined && name !== '')).toEqual([]);
    expect(links).toHaveLength(text.split(/\n+/).length);
    expect(note).toMatch(/line number.*one line/);
  });

  it('does not pass over the piece of another link', async () => {
    expect(await read(`Ann\n${wrap(A).split('\n')[1]}\n${B}`)).toEqual(['1|Ann|-', '3||B']);
  });

  it('stays in its row under the heading of a table', async () => {
    expect(await read(`Name,Link\nBob\n${A}`)).toEqual(['2|Bob|-', '3||A']);
  });
});

describe('The lines above the first link', () => {
  it.each([
    `Zeitstempel;Vorname;Nachname;Abgabe\n03.10.2026 09:14:07;Ann;Lee;${A}`,
    `| Name | Surname | Link |\n|---|:-:|---|\n| Ann | Lee | ${A} |`,
    `**Name** | **Link**\n--- | ---\nAnn, Lee | ${A}`,
    `Distributed systems;;\n\nFirst name;Last name;Link\nAnn;Lee;${A}`,
    `Homework 3\nAnn,Lee,${A}`,
    `Übung 3: Raft\nAnn,Lee,${A}`,
  ])('are no students in list %#', async (text) => {
    expect(await readNames(text)).toEqual(['Ann, Lee|A']);
  });

  it.each([
    'Bob: forgot the homework',
    'Bob,no assignment yet',
    'Bob - wrong exercise',
    'Bob (no homework)',
    'Bob forgot the homework',
    'Bob,not submitted,none',
    'Bob,student,',
    'Bob,email',
  ])('keep the row of a student with a remark: %s', async (line) => {
    expect(await read(`${line}\nAnn,2026-10-01 10:00,${A}`)).toEqual([
      expect.stringMatching(/^1\|Bob.*\|-\?$/),
      '2|Ann|A',
    ]);
  });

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

describe('The limit of 10,000 rows', () => {
  it('refuses too many links before it unpacks one', async () => {
    const unpack = vi.spyOn(globalThis, 'atob');
    onTestFinished(() => unpack.mockRestore());
    const { error } = await readLinkList(`Ann ${wrap(A.slice(0, 99))}\n`.repeat(10_001));
    expect([error, unpack.mock.calls.length]).toEqual(['The list has more than the limit of 10,000 rows.', 0]);
  });

  it('refuses too many names', async () => {
    expect((await readLinkList('Ann\n'.repeat(100_000))).error).toContain('10,000 rows');
  });

  it('counts a name above its link as one row', async () => {
    expect((await readLinkList(`Homework 3\n${'Ann\n#run=a.2\n'.repeat(10_000)}`)).links).toHaveLength(10_000);
  });
});

describe('A random class list', () => {
  const names = ['Ann Lee', 'Bob', 'Zoë O’Neil', '李明', 'cem@uni.example', 'dan'];
  type Layout = (name: string, link: string) => readonly string[];
  const inOneRow: readonly Layout[] = [
    (name, link) => [`${name} ${link}`],
    (name, link) => [`${name},${link}`],
    (name, link) => [`"${link}";"${name}"`],
    (name, link) => [`${name}\t${link}`],
    (name, link) => [`| ${name} | ${link} |`],
    (name, link) => [link ? `${name},2026-10-01 10:00,${link}` : `${name},not submitted,none`],
  ];
  const inLines: readonly Layout[] = [
    (name, link) => [name, link],
    (name, link) => [name && `${name}:`, link],
    (name, link) => [link, name],
    (name, link) => [name, '10:41 AM', link],
    (name, link) => (name ? [name, 'Here is my link:', link] : [link]),
  ];
  const lists = fc.record({
    layout: fc.constantFrom(...inOneRow, ...inLines),
    title: fc.constantFrom('', 'Week 3', 'Homework 3', 'Distributed systems'),
    gaps: fc.constantFrom(['\n', '\n'], ['\n', '\n\n'], ['\n\n', '\n\n']),
    missing: fc.array(fc.constantFrom('nothing', 'nothing', 'name', 'link'), { minLength: 1, maxLength: names.length }),
  });

  it('has no link beside a wrong name, and loses no student', async () => {
    const property = fc.asyncProperty(lists, async ({ layout, title, gaps: [within, between], missing }) => {
      const students = missing.map((what, at) => ({
        name: what === 'name' ? '' : (names[at] ?? ''),
        hash: what === 'link' ? '' : `run=link${at}.2`,
      }));
      const entries = students.map(({ name, hash }) =>
        layout(name, hash && `https://play.example/#${hash}`)
          .filter(Boolean)
          .join(within),
      );
      const text = [title, ...entries].filter(Boolean).join(between);
      const { links, note } = await readLinkList(text);

      // A link without a name and a line without a link can give the very text of a complete list. No reader can tell the two apart.
      const lines = text.split(/\n+/).filter((line) => line !== 'Homework 3');
      const shape = lines.map((line) => (/^ ?https\S+$/.test(line) ? 'L' : /https|[,;\t|]|AM/.test(line) ? '?' : 'N'));
      const looksComplete = missing.includes('name') && /^(?:(?:NL)+|(?:LN)+)$/.test(shape.join(''));
      const isClear = inOneRow.includes(layout) || (within !== between && layout('name', 'link').length === 2);

      for (const { name, hash } of students) {
        expect(
          links.some((row) => row.name.includes(name)),
          text,
        ).toBe(true);
        if (hash === '') continue;
        const given = links.filter((row) => row.hash === hash).map((row) => row.name);
        expect(given, text).toHaveLength(1);
        if (given[0] === name) continue;
        // Two lines are a block of their own.
        if (looksComplete && lines.length === 2) continue;
        expect(note, text).toBeDefined();
        if (!looksComplete) expect([given[0], isClear], text).toEqual(['', false]);
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 500 });
  });
});
