import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { encodeLink, encodeStory } from '../../../src/play/control/run/run-link.ts';
import { parseChallenge } from '../../../src/learn/challenges/challenge.ts';
import { solutionRun } from '../../../src/learn/challenges/play-challenge.ts';
import { runInProcess } from '../run-in-process.ts';

const readSource = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const [, yaml = '', table = ''] =
  /## Set homework.*?```yaml\n(.*?)```.*?```text\n(.*?)```/s.exec(readSource('docs/guides/learn.md')) ?? [];
const folder = mkdtempSync(join(tmpdir(), 'whitewater-homework-'));
const task = join(folder, 'task.yaml');
writeFileSync(task, yaml);
afterAll(() => rmSync(folder, { recursive: true }));

async function solve(challenge: string): Promise<string> {
  return `http://localhost/#${encodeLink(solutionRun(parseChallenge(challenge)), { challenge })}`;
}
const link = await solve(yaml);

async function mark(args: readonly string[], input?: string | Uint8Array): Promise<unknown> {
  const { code, out } = await runInProcess(['check', task, ...args, '--json'], input);
  return [code, JSON.parse(out)];
}

it('prints the table of the guide', async () => {
  const edited = await solve(yaml.replace('[kill, pause]', 'kill').replace('isolate 1', 'pause 1'));
  const { code, out, note } = await runInProcess(
    ['check', task, '-'],
    `Name,Link\nAnn,${link}\nBob,${edited}\nCem,${link.slice(0, 200)}\n`,
  );
  expect(out.replaceAll('input', 'links.csv').split(/ +/)).toEqual(table.split(/ +/));
  expect([code, note]).toEqual([
    1,
    'Note: input:1 is read as a heading: Name, Link\nNote: input: The names are from the column “Name”. The links are from the column “Link”.\n',
  ]);
});

it.each([
  ['a typed list', `Zoë Lee: <${link}>.\n\n`],
  [
    'the CSV of a form',
    `\uFEFF"Timestamp","Name","Your link"\r\n"2026/03/01 9:15:02 AM GMT+1","Zoë\r\nLee","${link}"\r\n`,
  ],
  ['the CSV of Excel', `\uFEFFsep=;\r\n${link};Zoë Lee\r\n;\r\n`],
  ['UTF-16', Buffer.from(`\uFEFFZoë Lee\t${link}\r\n`, 'utf16le')],
  ['a link that a mail program has wrapped', `Zoë Lee http://localhost/?url=${encodeURIComponent(link)}&data=1`],
])('reads %s', async (_, input) => {
  expect(await mark(['-'], input)).toMatchObject([0, { valid: true, rows: [{ name: 'Zoë Lee', moves: 1 }] }]);
});

it('refuses a class list in Windows-1252', async () => {
  expect(await mark(['-'], Buffer.from(`Zoë Lee,${link}\n`, 'latin1'))).toMatchObject([
    expect.any(Number),
    { rows: [{ description: 'This file is not UTF-8 text: save it as CSV in UTF-8.' }] },
  ]);
});

it('prints no tally if a file is unreadable', async () => {
  const list = `Zoë Lee,${link}\n`;
  const print = async (input: Buffer) => (await runInProcess(['check', task, link, '-'], input)).out;
  expect(await print(Buffer.from(list))).toContain('Solved: 2 of 2.');
  expect(await print(Buffer.from(list, 'latin1'))).not.toContain('Solved:');
});

it('shows the other cells of a row: whole in JSON, and shortened in the table', async () => {
  const comment = 'I worked with Ann. '.repeat(40).trim();
  const list = `Email,Name (lab partner),Link,Comment:\nbob@uni.example,Ann,${link},${comment}\n`;
  const cells = [
    { title: 'Email', text: 'bob@uni.example' },
    { title: 'Name (lab partner)', text: 'Ann' },
    { title: 'Comment:', text: comment },
  ];
  const notes = ['input: The names are from the column “Email”. The links are from the column “Link”.'];
  expect(await mark(['-'], list)).toMatchObject([0, { rows: [{ name: 'bob@uni.example', cells }], notes }]);
  const { out } = await runInProcess(['check', task, '-'], list);
  expect(out).toMatch(/ \[Name \(lab partner\)\] +\[Comment\]\n/);
  expect(out).toContain(` [${comment.slice(0, 39)}…]\n`);
});

it('shows the cells of a name that is shortened', async () => {
  const list = `Address,Who are you?,Link\n${'b'.repeat(60)}@uni.example,Bob Ray,${link}\n`;
  expect((await runInProcess(['check', task, '-'], list)).out).toMatch(/\[Who are you\?\]\n.*\[Bob Ray\]\n/);
});

it('shows each of many cells of a row without a name', async () => {
  const questions = Array.from({ length: 14 }, (_, at) => `Q${at + 1}`).join();
  const list = `Your name,${questions},Partner name,Link\n,${'yes,'.repeat(14)}Bob Ray,${link}\n`;
  expect((await runInProcess(['check', task, '-'], list)).out).toMatch(
    /\[Q14\] \[Partner name\]\n.*\[yes\] \[Bob Ray\]\n/,
  );
});

it('wraps results and notes in a terminal, and prints the same JSON there', async () => {
  const list = `Name,Link,Why is this safe? Explain it in two sentences.\nAnn,${link},Because.\nBob,${link},I do not know.\n`;
  const { out, note } = await runInProcess(['check', task, '-'], list, 50);
  expect(out).toContain('Ann\n    n1 leads term 1 and n5 leads term 2.\n    [Because.]\n');
  expect((out + note).split('\n').filter((line) => line.length > 50)).toEqual([]);
  const json = await runInProcess(['check', task, '-', '--json'], list, 50);
  expect([json.code, JSON.parse(json.out)]).toEqual(await mark(['-'], list));
});

it('has a row for each line without a link, and for each link of a line', async () => {
  const rows = ['1', '2', '3', '3'].map((line) => ({ source: `input:${line}` }));
  expect(await mark(['-'], `"Ann, no link yet\nBob\nCem ${link} ${link.slice(0, 90)}`)).toMatchObject([
    1,
    { solved: 1, rows },
  ]);
});

it('marks a link without a name by its line, and says so once', async () => {
  const list = `Name,Link\nBob Ray,\n,${link}\n,${link}\n`;
  const rows = [
    { name: 'Bob Ray', result: 'unreadable' },
    { source: 'input:3', name: '', result: 'solved' },
    { source: 'input:4', name: '', result: 'solved' },
  ];
  expect(await mark(['-'], list)).toMatchObject([
    1,
    { rows, notes: [expect.stringContaining('line number'), expect.stringContaining('“Name”')] },
  ]);
  expect((await runInProcess(['check', task, '-'], list)).note.match(/line number/g)).toHaveLength(1);
});

it('goes on after links that it cannot read', async () => {
  const bad = ['http://localhost/', link.slice(0, -2), `#run=${'A'.repeat(70_000)}`, `#${encodeStory(yaml)}`];
  const rows = [...bad.map(() => ({ result: 'unreadable' })), { source: 'link 5', result: 'solved' }];
  expect(await mark([...bad, link])).toMatchObject([1, { rows }]);
});

it.each([
  ['a missing file', [task, join(folder, 'none.csv'), link], ''],
  ['an empty list', [task, '-'], 'Name,Link\n'],
  ['too many rows', [task, '-'], 'Ann\n'.repeat(10_001)],
  ['a workbook', [task, '-'], 'PK\u0003\u0004\0\0'],
  ['a link without a task', [link], ''],
  ['a task with errors', ['-', link], 'goal: two leeders'],
])('exits with 2 for %s', async (_, args, input) => {
  expect((await runInProcess(['check', ...args], input)).code).toBe(2);
});

it('lets no name control the terminal or add a row', async () => {
  const { out } = await runInProcess(['check', task, '-'], '"Eve\u001b[2K\u009b\u202e\ninput:2  solved",none');
  expect(out.match(/[\p{Cc}\p{Cf}]/gu)).toEqual(['\n', '\n', '\n']);
});

it('marks the links of earlier releases', async () => {
  const links = ['fixtures/challenge.link', 'fixtures/run.link', 'version-1/link.txt'].map((name) =>
    readSource(`test/promises/${name}`),
  );
  const rows = [{ result: 'solved', moves: 2, differs: [], notes: [] }, { result: 'unsolved' }, { result: 'unsolved' }];
  expect(await mark(links)).toMatchObject([1, { rows }]);
});
