import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { readLinkList } from '../../../src/cli/commands/check/link-list.ts';
import { wordsOfTitle } from '../../../src/cli/commands/check/list-cells.ts';
import { formatMarks } from '../../../src/cli/commands/check/mark-table.ts';
import { markUnreadable } from '../../../src/learn/challenges/mark-link.ts';
import { encodeLink } from '../../../src/play/control/run/run-link.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';

const run = {
  format: 'whitewater-run',
  version: 2,
  seed: 1,
  config: defaultRunConfig,
  actions: [],
  untilUs: 0,
} as const;
const [a = '', b = ''] = ['a', 'b'].map((name) => encodeLink(run, { name }));
const [A, B] = [`https://play.example/#${a}`, `https://play.example/#${b}`];

const wrap = (text: string, width = 76, end = '\n'): string =>
  text.match(new RegExp(`.{1,${width}}`, 'g'))?.join(end) ?? '';

/** Each row as its line, name and link, and a `?` if it has another note than the line of its name. */
async function read(text: string): Promise<readonly string[]> {
  const { links } = readLinkList(text);
  const letter = (hash: string | undefined): string => ({ [a]: 'A', [b]: 'B' })[hash ?? ''] ?? (hash ? 'cut' : '-');
  return links.map(
    ({ line, name, hash, note }) =>
      `${line}|${name}|${letter(hash)}${/^(?:The name is from line \d+\.)?$/.test(note ?? '') ? '' : '?'}`,
  );
}
const readNames = async (text: string): Promise<readonly string[]> =>
  (await read(text)).map((row) => row.replace(/^\d+\|/, ''));

describe('A table without a sure column of names', () => {
  it.each(['Submitted by,Name of partner,Link', 'Lab partner,Your university e-mail,Link'])(
    'gives no names below %s, and says why',
    async (heading) => {
      const list = `${heading}\nAnn Lee,Bob Ray,${A}\n,Ann Lee,${B}\nCem,Dan,`;
      expect(await read(list)).toEqual(['2||A', '3||B', '4||-']);
      expect(readLinkList(list).note).toMatch(/^No title in line 1 shows which column names the student/);
    },
  );

  it.each(['Partner', 'Lab partner', 'Worked with', 'Reviewer', 'Pari', 'Comment', 'Submitted by (partner)'])(
    'takes no names from its only column of text if that is titled %s',
    async (title) => {
      const heading = `Timestamp,${title},Link\n2026/03/01 9:15:02`;
      const list = `${heading},Bob Ray,${A}\n2026/03/01 9:16:00,Ann Lee,`;
      expect(await read(list)).toEqual(['2||A', '3||-']);
      const { note, links } = readLinkList(list);
      expect(note).toMatch(/^No title in line 1 shows which column names the student/);
      expect(links[0]?.cells).toContainEqual(expect.objectContaining({ title, text: 'Bob Ray', isInName: false }));
      expect(await read(`${heading},Ray, Bob,${A}`)).toEqual(['2||A']);
    },
  );

  it('takes no names from the column of partners if the students have left their own column empty', async () => {
    expect(await read(`Submitted by,Partner,Link\n,Bob Ray,${A}`)).toEqual(['2||A']);
  });

  it.each([
    'Submitted by',
    'Team',
    'Group name',
    'Pupil',
    'Nickname',
    'GitHub username',
    'NetID',
    'Student email',
    'Your email address',
    'Roll no.',
    'Schüler',
    'Étudiant',
    'Alumno',
    '姓名',
  ])('takes the names from its only column of text if that is titled %s', async (title) => {
    const list = `Timestamp,${title},Remark,Link\n2026/03/01 9:15:02,Ann Lee,,${A}`;
    expect(await read(list)).toEqual(['2|Ann Lee|A']);
  });
});

it('A row that does not fit its heading gets no name if another column can name a partner', async () => {
  expect(await read(`Name,Partner,Link\nLee, Ann,Bob,${A}\nBob,Ann,${B}`)).toEqual(['2||A', '3|Bob|B?']);
});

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
    expect(readLinkList(text).skipped[0]).toMatchObject({ line: 2, kind: 'piece' });
  });

  it('names each line that it takes for such a piece, because a user name can look like one', async () => {
    const { skipped } = readLinkList(`Bob ${B}\n${wrap(A).split('\n')[1]}\njd42x\nCem ${A}`);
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
    [`Ann\n\n${A}\nBob\n\n${B}`, ['3|Ann|A', '6|Bob|B']],
    [`${A}\n\nAnn\n${B}\n\nBob`, ['1|Ann|A', '4|Bob|B']],
    [`Ann\n${A}\n\nCem\n\nBob\n${B}`, ['2|Ann|A', '4|Cem|-', '7|Bob|B']],
    [`From Ann:\n\t${A}\nFrom Bob:\n\t${B}`, ['2|From Ann|A', '4|From Bob|B']],
    [`Name: Ann\nLink: ${A}\nName: Bob\nLink: ${B}`, ['2|Name: Ann|A', '4|Name: Bob|B']],
    [`Ann\n- ${A}\nBob\n- ${B}`, ['2|Ann|A', '4|Bob|B']],
    [`Links\nAnn\n${A}\nBob\n${B}`, ['3|Ann|A', '5|Bob|B']],
    [`Week 3\nAnn\n${A}\nBob\n${B}`, ['1|Week 3|-?', '3|Ann|A', '5|Bob|B']],
  ])('belongs to its link in list %#, and one note says why', async (text, rows) => {
    expect(await read(text)).toEqual(rows);
    expect(readLinkList(text).note).toMatch(/its name\. That is wrong if .*Save the list/);
  });

  it('can be a sentence, so the row shows the line and the note names that doubt', async () => {
    const { links, note } = readLinkList(`From: Bob\n\nI worked with Ann\n${B}`);
    expect(links.at(-1)).toMatchObject({ line: 4, note: 'The name is from line 3.' });
    expect(note).toContain('a sentence');
  });

  it.each([
    ['one name too many', `Ann\n${A}\nBob\n${B}\nCem`],
    ['one name too few', `${A}\nBob\n${B}`],
    ['a title and signatures', `Week 3\n\n${A}\n\nAnn\n\n${B}\n\nBob`],
    ['a title that the blocks take for a name', `Week 3\n${A}\n\nAnn\n${B}\n\nBob`],
    ['a title of two lines', `Raft\nWeek 3\n${A}\n\nAnn\n${B}\n\nBob`],
    ['a title, and empty lines within the pairs', `Week 3\n\nAnn\n\n${A}\nBob\n\n${B}`],
    ['titles in the first column', `Name:\tAnn\nLink:\t${A}\nName:\tBob\nLink:\t${B}`],
    ['empty cells between tabs', `Bob\t\n\t${A}`],
    ['empty cells', `Bob,\n,${A}`],
    ['a short row of cells', `Bob,not submitted\n${A}`],
    ['mails', `From: Ann\nHere is my link:\n${A}\n\nFrom: Bob\nMy solution:\n${B}`],
    ['a chat', `Ann\n10:41 AM\n${A}\nBob\n10:44 AM\n${B}`],
    ['a chat with empty lines', `Ann\n\n10:41 AM\n${A}`],
    ['a name that has another address', `Ann https://play.example/\n${B}`],
  ])('keeps its own row in a list with %s, and one note says why', async (_, text) => {
    const { links, note } = readLinkList(text);
    expect(links.filter(({ hash, name }) => hash !== undefined && name !== '')).toEqual([]);
    expect(links).toHaveLength(text.split(/\n+/).length);
    expect(note).toMatch(/line number.*in each line/);
  });

  it('is not taken from above after a title, if another link has text beside it', async () => {
    expect(await readNames(`Week 3\nAnn\n${A}\nBob ${B}\nCem\n${A}`)).toEqual([
      'Week 3|-',
      'Ann|-',
      '|A',
      'Bob|B',
      'Cem|-',
      '|A',
    ]);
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

describe('A table', () => {
  it.each([
    `Email,How?,Link,Name\nb@uni.example,"As Ann, but later",${B},Bob`,
    `How?;Link;Your name:\nAs Ann, but later;${B};Bob`,
    `How?\tWhat is your name?\tLink\nAs Ann; later, though\tBob\t${B}\t`,
    `Name,Link 1,Remark 1,Link 2,Remark 2\nBob,,As Ann,${B},`,
    `Name,Student ID,How?,Link\n,Bob,As Ann,${B}`,
    `Timestamp,Name,Link\nBob,${B}`,
  ])('shows the column of names in list %#', async (text) => {
    expect(await read(text)).toEqual(['2|Bob|B']);
    expect(readLinkList(text).note).toBeUndefined();
  });

  it.each(['Name;Link;;Name;Link', 'Name;Work;;Name 2;Work 2;', 'Group A;Link;;Group B;Link'])(
    'gives no name to a link under %s',
    async (heading) => {
      const text = `${heading}\nCem;;;Ann;${A}`;
      expect(await read(text)).toEqual(['2||A']);
      expect(readLinkList(text).note).toContain('several students');
    },
  );

  it.each([`Cem;;;Ann;${A}`, `Bob;${B};Ann;${A}`, `Ann;${A};;Cem;`])(
    'has a note if row %# can have several students, and no heading says so',
    async (text) => {
      expect(readLinkList(text).note).toContain('several students');
    },
  );

  it.each(['Student ID,Link', 'ID,Work', 'Matrikelnummer,URL'])('has the heading %s', async (heading) => {
    expect(await read(`${heading}\n104233,${A}`)).toEqual(['2|104233|A']);
  });
});

it.each(['a', 'a,', 'a '])('A line of 16 MB of “%s” is refused', async (part) => {
  const { error } = readLinkList(`Ann,${A}\n${part.repeat(16_000_000 / part.length)}`);
  expect(error).toMatch(/^Line 2 has more than the limit of 500,000 characters/);
});

it('A row of 15 MB in short lines is refused', async () => {
  expect(readLinkList('"a\n",'.repeat(3_000_000)).error).toContain('limit of 2,000,000 words');
});

it('The entities of HTML are characters', async () => {
  const text = `Ann &amp; Al,${A.replace('#', '?a&amp;x=1#')}\nZo&euml; O&#39;Neil;${B}&amp;utm_source=lms`;
  expect(await read(text)).toEqual(['1|Ann & Al|A', "2|Zoë O'Neil|B"]);
});

it.each([
  ['a quote in a quoted cell', `Name,Text\nAnn,"I asked &quot;why&quot;, and\nBob said ${A}"`, 'Ann'],
  ['quotes around a separator', `Name,Link\n&quot;Ann,${A}&quot;`, '"Ann'],
  ['a comma', `Name,Link\nLee&#44;Ann,${A}`, 'Lee,Ann'],
  ['a semicolon', `Name;Link\nLee&semi;Ann;${A}`, 'Lee;Ann'],
  ['a bar', `| Name | Link |\n| Ann &vert; Al | ${A} |`, 'Ann | Al'],
  ['a backslash before a bar', `| Name | Link |\n| Ann &bsol;| ${A} |`, 'Ann \\'],
  ['a tab and a line break', `Name\tLink\nAnn&#9;B.&#13;&#10;Lee\t${A}`, 'Ann B. Lee'],
])('The entity of %s neither ends a cell nor extends it', async (_, text, name) => {
  expect(await read(text)).toEqual([`2|${name}|A`]);
});

describe('The link of the task', () => {
  const task = 'https://play.example/#story=task.2';

  it.each([
    [`Bob,2,${task}\nAnn,1,${A}`, ['Bob|cut', 'Ann|A']],
    ['Bob,2,\nAnn,1,', ['Bob|-', 'Ann|-']],
  ])('can be in the title of a column (%#)', async (body, rows) => {
    expect(await readNames(`Name,ID,Solve ${task} and paste your link\n${body}`)).toEqual(rows);
  });

  it.each([
    `Homework 3: ${task}`,
    task,
    `Solve this: ${task},,`,
    `Homework 3, due on Friday,${task}`,
    `Raft\n${task}\n`,
    `Week 3,${task}`,
    `Week 3;Task;${task}`,
    `Link,${task}`,
    'Links',
    'Email,teacher@uni.example',
    'Name,Raft in week 3',
  ])('can be in a title line, which changes no name (%#)', async (title) => {
    const table = `Name,Partner,Link\nCem ${task}\nAnn,Bob,${A}\nBob,Ann,${task}`;
    expect(await readNames(`${title}\n${table}`)).toEqual(await readNames(table));
    const { skipped } = readLinkList(`${title}\n${table}`);
    expect(skipped.map(({ line }) => line)).toEqual(title.startsWith('Raft') ? [1, 2, 4] : [1, 2]);
  });

  it.each(['Partner,Name,Work', 'Partner,Email,Link', `Partner,Name,Solve ${task} and paste your link`])(
    'hides no heading from a title of two cells: %s',
    async (heading) => {
      expect(await read(`Week 3,${task}\n${heading}\nBob,Ann,${A}`)).toEqual(['3|Ann|A']);
    },
  );

  it('is left out of the titles in notes, unless it is the whole title', async () => {
    const [own, other] = [`Open ${task} and paste your link`, `Partner: ${task}`];
    const { links } = readLinkList(`Name,${own},${other}\nAnn,${A},\nBob,,${B}`);
    expect(links.map(({ column, note }) => [column, note])).toEqual([
      [own, 'The link is from the column “Open and paste your link”.'],
      [other, 'The link is from the column “Partner:”.'],
    ]);
    expect(wordsOfTitle(task)).toBe(task);
  });

  it('is left out of the titles in the table of marks', () => {
    const cell = { title: `Open ${task} and name your partner`, place: { index: 1, repeat: 0 }, isInName: false };
    const rows = ['Ann', 'Bob'].map((name) => ({
      ...markUnreadable(''),
      source: name,
      name,
      cells: [{ ...cell, text: name }],
    }));
    expect(formatMarks(rows)).toContain('[Open and name your partner]');
  });

  it.each([
    `Bob ${task}\nAnn ${A}`,
    `Homework of Bob: ${task}\nHomework of Ann: ${A}`,
    `Bob ${task}\nName\nAnn ${A}`,
    `Bob,${task}\nCem,Link\nAnn,${A}`,
    `Bob,${task}\nAnn,${A}`,
    `Bob,${task},name\nAnn,${A},ok`,
    `Bob,Student,${task}\nCem,Student,Here: ${task},email\nAnn,Auditor,${A}`,
    `Name:\tBob\nLink:\tHere: ${task}\nName:\tAnn\nLink:\t${A}`,
  ])('costs no student a row who hands it in (%#)', async (text) => {
    expect(await read(text)).toHaveLength(text.split('\n').length);
  });
});

it('No character of a list passes for a decoded quote', async () => {
  expect(await read(`A\uFDD0n&#xFDD0;n,${A}`)).toEqual(['1|A\uFFFDn\uFFFDn|A']);
});

it('A row of totals keeps its row, and adds no column to the note on the names', async () => {
  const { links, columnNotes } = readLinkList(`Name,Link,Group,Score\nAnn,${A},Red,3\n,,Total,3`);
  expect(links.map(({ name }) => name)).toEqual(['Ann', 'Total, 3']);
  expect(columnNotes).toEqual(['The names are from the column “Name”. The links are from the column “Link”.']);
});

it('A fence of Markdown is no student', async () => {
  expect(await read(`\`\`\`csv\nAnn,${A}\n\`\`\`\n`)).toEqual(['2|Ann|A']);
});

describe('The limit of 10,000 rows', () => {
  it('refuses too many links before it unpacks one', async () => {
    const unpack = vi.spyOn(globalThis, 'atob');
    onTestFinished(() => unpack.mockRestore());
    const { error } = readLinkList(`Ann ${wrap(A.slice(0, 99))}\n`.repeat(10_001));
    expect([error, unpack.mock.calls.length]).toEqual(['The list has more than the limit of 10,000 rows.', 0]);
  });

  it('refuses too many names', async () => {
    expect(readLinkList('Ann\n'.repeat(100_000)).error).toContain('10,000 rows');
  });

  it('counts a name above its link as one row', async () => {
    expect(readLinkList(`Homework 3\n${'Ann\n#run=a.2\n'.repeat(10_000)}`).links).toHaveLength(10_000);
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
  const inTwoLines: readonly Layout[] = [
    (name, link) => [name, link],
    (name, link) => [name && `${name}:`, link],
    (name, link) => [name, link && `Link: ${link}`],
    (name, link) => [link, name],
  ];
  const withSentences: readonly Layout[] = [
    (name, link) => [name, '10:41 AM', link],
    (name, link) => [name, 'Here is my link:', link],
    (name, link) => [name, link && `I worked with Eve: ${link}`],
    (name, link) => [link, 'Thanks, and see you', name],
  ];
  const layouts = fc.oneof(
    ...[inOneRow, inTwoLines, inTwoLines, withSentences].map((group) => fc.constantFrom(...group)),
  );
  const student = fc.record({
    ownLayout: layouts,
    missing: fc.constantFrom('nothing', 'nothing', 'name', 'link'),
    indent: fc.constantFrom('', '', '  ', '\t'),
    gaps: fc.array(fc.constantFrom('\n', '\n', '\n\n', '\n\n', '\n \n\n'), { minLength: 3, maxLength: 3 }),
  });
  const lists = fc.record({
    /** Without one, each student has their own. */
    layout: fc.option(layouts, { nil: undefined, freq: 3 }),
    title: fc.constantFrom('', '', '', 'Week 3', 'Homework 3', 'Distributed systems', 'Raft\nWeek 3'),
    hasOmissions: fc.boolean(),
    drawn: fc.array(student, { minLength: 1, maxLength: names.length }),
  });

  it('has a link beside a wrong name only with a note on that doubt, and never if it has only names and links', async () => {
    const property = fc.property(lists, async ({ layout, title, hasOmissions, drawn }) => {
      const students = drawn.map(({ ownLayout, missing, indent, gaps }, at) => {
        const name = hasOmissions && missing === 'name' ? '' : (names[at] ?? '');
        const hash = hasOmissions && missing === 'link' ? '' : `run=link${at}.2`;
        const form = layout ?? ownLayout;
        const written = form(name, hash && `https://play.example/#${hash}`)
          .filter(Boolean)
          .map((line, index) => `${gaps[index]}${line.includes('https') ? indent : ''}${line}`);
        return { name, hash, form, written: written.join('') };
      });
      const text = title + students.map(({ written }) => written).join('');
      const isComplete =
        title === '' && students.every(({ name, hash, form }) => name && hash && !withSentences.includes(form));
      const { links, note = '' } = readLinkList(text);

      for (const { name, hash, form } of students) {
        expect(
          links.some((row) => row.name.includes(name)),
          text,
        ).toBe(true);
        if (hash === '') continue;
        const [row, ...others] = links.filter((each) => each.hash === hash);
        if (row === undefined || others.length > 0) throw new Error(`${hash} needs one row in:\n${text}`);
        const lines = text.split('\n');
        if (!lines[row.line - 1]?.includes(row.name)) {
          const from = Number(/^The name is from line (\d+)\.$/.exec(row.note ?? '')?.[1]);
          expect(lines[from - 1], text).toContain(row.name);
          expect(note, text).toMatch(/its name\. That is wrong if such a line is a title, a sentence, or the name of/);
        }
        if (row.name === name) continue;
        if (row.name === '') {
          expect(inOneRow.includes(form) || (isComplete && layout !== undefined), text).toBe(false);
          expect(note, text).toContain('marked by its line number');
        } else {
          expect(isComplete, text).toBe(false);
          expect(note, text).toContain(row.note === undefined ? 'wrong if it is a sentence' : 'wrong if such a line');
        }
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 3_000 });
  });
});

describe('A table that does not fit its heading', () => {
  it.each([
    `Name,Link,Student,Link\nAnn,,Bob,${B}\nCem,${A},Dan,`,
    `Name,Link,Partner,Link\nAnn,,Bob,${B}`,
    `Name,Link,,,\nAnn,,,Bob,${B}`,
  ])('gives no result to the neighbour in the row, and has a note (%#)', async (text) => {
    expect((await readNames(text))[0]).toBe('|B');
    expect(JSON.stringify(readLinkList(text))).toContain('can have several students');
  });

  it.each([
    [`Name,Link,Comment\nLee, Ann,${A}`, 'Lee, Ann'],
    [`Nr,Name,Comment,Link\nBob,with Ann,${A}`, 'Bob, with Ann'],
    [`First name,Last names,Link\nAnn,Lee,${A}`, 'Ann, Lee'],
    [`Student,Name,Link\nAnn,Split vote,${A}`, 'Ann, Split vote'],
    [`Timestamp,Email,Name,Link,Email\n1,a@b.example,Ann,${A},a@b.example`, 'Ann'],
    [`Name,Link,Name (partner)\nAnn,${A},Bob`, 'Ann'],
    [`Who are you?,Link,Comment,Link 2,Comment 2\nAnn,${A},,,`, 'Ann'],
  ])('keeps the name (%#)', async (text, name) => {
    expect(await readNames(text)).toEqual([`${name}|A`]);
  });
});

describe('A column that can name another person', () => {
  it.each([
    [`Email,Name (lab partner),Link\nann@uni.example,Bob,${A}`, ['ann@uni.example|A']],
    [`Email,Name [lab partner],Link\nann@uni.example,Bob,${A}`, ['ann@uni.example|A']],
    [`Email,Who helped you?,Link\nann@uni.example,Bob,${A}`, ['ann@uni.example|A']],
    [`Student,Student (reviewer),Link\nAnn,Bob,${A}`, ['Ann|A']],
    [`Name,Name (lab partner),Link,Comment\n,Bob,${A}\nLee, Ann,Cem,${B},late`, ['|A?', '|B']],
    [`Name,Name (lab partner),Link\nAnn,Bob,${A}\nAnn,Cem,${B}\n,Dan,${B}`, ['Ann|A', 'Ann|B', '|B']],
    [`Name,Email (partner),Link\n,bob@uni.example,${A}`, ['|A']],
    [`ID,Name,Partner name,Link\n1,,Bob,${A}`, ['1|A']],
    [`Your name,Partner's name,Your link,Partner's link\nBob,Ann,${B},${A}`, ['Bob|B?', 'Bob|A?']],
  ])('is no part of the name in list %#', async (text, rows) => {
    expect(await readNames(text)).toEqual(rows);
  });

  it.each(['Name (lab partner)', 'Name (first) of your partner', 'Name (同伴)', 'Student [reviewer]'])(
    'leaves only line numbers if no other column names the student, and the note quotes %s',
    async (title) => {
      const text = `${title},Link\nBob,${A}\nCem,`;
      expect(await read(text)).toEqual(['2||A', '3||-']);
      const { note, links } = readLinkList(text);
      expect(note).toContain(`“${title}” in line 1 can name another person`);
      expect(links[0]?.cells).toMatchObject([{ title, text: 'Bob', isInName: false }]);
    },
  );
});

it.each([
  'Name (first and last)',
  '**Name** (First & Last):',
  '"Name (last, first)"',
  'Full name (required)',
  'Name [first name]',
  'Name (Vor- und Nachname)',
  'Your first and last name',
  'Name of student',
  'Student’s name',
  'Forename',
])('The column %s gives the name', async (title) => {
  const text = `Email,${title},Partner,Link (paste it here)\na@uni.example,Ann,Bob,${A}`;
  expect(await read(text)).toEqual(['2|Ann|A']);
  expect(readLinkList(text).note).toBeUndefined();
});

it('A link of a run above the heading keeps its row, and does not hide the heading', async () => {
  expect(await read(`Example,${B}\nPartner,Name,Link\nBob,Ann,${A}`)).toEqual(['1|Example|B', '3|Ann|A?']);
});

it('A student whose link was exported as the word “Link” is no heading', async () => {
  expect(await readNames(`Ann,${A}\nBob,Link\nCem,${B}`)).toEqual(['Ann|A', 'Bob, Link|-', 'Cem|B']);
});

it('A link in another column than the others names that column, and its row keeps its titles', async () => {
  const heading = 'Name,Your link,Link that you reviewed';
  const { links } = readLinkList(`${heading}\nAnn,${A},\nBob,,${A}`);
  expect(links.map(({ column }) => column)).toEqual(['Your link', 'Link that you reviewed']);
  expect(links[1]?.cells).toMatchObject([{ title: 'Name', text: 'Bob' }]);
  expect(readLinkList(`${heading}\nBob,,${A}`).columnNotes).toEqual([
    'The names are from the column “Name”. The links are from the column “Link that you reviewed”.',
  ]);
});

it.each(['Who,Own run,Reviewed run', 'Name,Link'])(
  'Two links without titles are numbered under %s',
  async (heading) => {
    const { links, columnNotes } = readLinkList(`${heading}\nAnn,${A},${B}`);
    expect(links.at(-1)?.note).toBe('This is link 2 of 2 in its row.');
    expect(columnNotes?.at(-1)).toContain('another student’s work');
  },
);

it.each([
  [`Name\tAnswer\nAnn\t<p><a href="${A}">run</a></p><p>late, sorry</p>`, '<p><a href="">run</a></p><p>late, sorry</p>'],
  [`| Name | Link | Answer |\n| Ann | <${A}> | split 1 \\| 2 |`, 'split 1 \\| 2'],
])('A cell keeps its text in HTML and in Markdown (%#)', async (list, text) => {
  expect(readLinkList(list).links[0]?.cells).toMatchObject([{ text: 'Ann' }, { title: 'Answer', text }]);
});

it('A bar separates a link from its name in a line without the separator of the heading', async () => {
  expect(await readNames(`Name,Link\nAnn | ${A}\nBob | ${B}`)).toEqual(['Ann|A', 'Bob|B']);
});

it('Each of two links in a row names its column, and one note says whose work they can be', async () => {
  const { links, columnNotes } = readLinkList(
    `Name,Link to your run,Link that you reviewed\nAnn,${A},${B}\nBob,${B},${B}`,
  );
  expect(links.map(({ column }) => column)).toEqual(['Link to your run', 'Link that you reviewed', 'Link to your run']);
  expect(links[1]?.note).toBe('The link is from the column “Link that you reviewed”.');
  expect(columnNotes?.[1]).toBe('A row with two different links, such as line 2, can hold another student’s work.');
});

it('A list whose results would repeat too much text is refused', async () => {
  const links = Array.from({ length: 1_000 }, (_, at) => `#run=link${at}.2`).join(' ');
  expect(readLinkList(`Name,Link,Comment\nAnn,${links},${'x'.repeat(200_000)}`).error).toContain('100,000,000');
});

it('In a random table, each cell that is no link appears with each result of its row', async () => {
  const titles = [
    'Name',
    'Name (lab partner)',
    'Surname',
    'Forename',
    'Partner’s name',
    'Submitted by',
    'Email',
    'ID',
    'Timestamp',
    'Kuka',
    'Score [points]',
    'Comment',
  ];
  const linkTitles = ['Link', 'Your link', 'Partner’s link', 'Palautus'];
  const texts = [
    '',
    '',
    'Ann Lee',
    'Lee',
    'Lee',
    'Zoë O’Neil',
    'anonymous',
    '7',
    '2026-10-01 10:00',
    'split 1 2 | 3 4 5',
    'As Ann, but later; "sorry"',
    'https://code.example/ann',
    'What is "isolate", Bob; why?',
    'Ann & Al | Bob\\',
  ];
  /** Each character of a text that has a role in a list, as a course's site can write it. */
  const escape = (cell: string): string =>
    cell.replaceAll(
      /[",;|\\& ]/g,
      (one) => ({ '"': '&quot;', '&': '&amp;', ' ': '&#10;' })[one] ?? `&#${one.charCodeAt(0)};`,
    );
  const tables = fc.record({
    separator: fc.constantFrom(',', ';', '\t'),
    heading: fc
      .tuple(
        fc.subarray(titles, { minLength: 1, maxLength: 5 }),
        fc.subarray(linkTitles, { minLength: 1, maxLength: 2 }),
      )
      .chain((parts) => fc.shuffledSubarray(parts.flat(), { minLength: parts.flat().length })),
    entities: fc.constantFrom('none', 'none', 'quoted', 'bare'),
    picks: fc.array(fc.array(fc.nat(texts.length - 1), { minLength: 7, maxLength: 7 }), { minLength: 1, maxLength: 4 }),
  });
  const met = { titled: 0, pairs: 0, namelessRows: 0, quotedEntities: 0 };
  const property = fc.property(tables, async ({ separator, heading, entities, picks }) => {
    const rows = picks.map((row, at) =>
      heading.map((title, column) => {
        const pick = row[column] ?? 0;
        if (!linkTitles.includes(title)) return texts[pick] ?? '';
        return pick < 3 ? '' : `https://play.example/#run=link${at}-${column}.2`;
      }),
    );
    const quote = (cell: string): string => (/[,;"]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell);
    const write = (cell: string): string =>
      entities === 'none' || escape(cell) === cell
        ? quote(cell)
        : entities === 'bare'
          ? escape(cell)
          : `"${escape(cell)}"`;
    const text = [heading.map(quote), ...rows.map((cells) => cells.map(write))]
      .map((cells) => cells.join(separator))
      .join('\n');
    if (entities === 'quoted' && text.includes('&quot;')) met.quotedEntities += 1;
    const { links, skipped } = readLinkList(text);
    const hasHeading = skipped.some(({ line }) => line === 1);
    for (const [at, row] of rows.entries()) {
      const results = links.filter(({ line }) => line === at + 2);
      const hashes = row.flatMap((cell) => /run=.*/.exec(cell)?.[0] ?? []);
      expect(
        results.flatMap(({ hash }) => hash ?? []),
        text,
      ).toEqual(hashes);
      for (const { name, cells = [], column, hash = '' } of results) {
        for (const [place, cell] of row.entries()) {
          if (cell === '' || cell.includes('run=')) continue;
          const found = cells.filter((one) => one.text === cell).map(({ title }) => title);
          // Without a known heading, a bar can separate cells, and a line of one cell is its own name.
          const isInName =
            !hasHeading && cell.split(' | ').every((part) => name.includes(part.replace(/^https.*/, '')));
          expect(found.includes(hasHeading ? (heading[place] ?? '') : '') || isInName, `${cell} in\n${text}`).toBe(
            true,
          );
        }
        if (cells.some(({ title }) => title !== '')) met.titled += 1;
        if (hasHeading && name === '') met.namelessRows += 1;
        if (hasHeading && hashes.length > 1) expect(column, text).toBeDefined();
        if (column === undefined) continue;
        met.pairs += 1;
        expect(row[heading.indexOf(column)], text).toContain(hash);
      }
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 1_500 });
  expect(Math.min(...Object.values(met))).toBeGreaterThan(20);
});
