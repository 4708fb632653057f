import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from '../../scripts/root.mjs';
import { findBlocks, findCommands, guides } from './guide-blocks.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** The text beside each of these says that it is for one system or shell. */
const FOR_ONE_SYSTEM = /^journalctl |whitewater completion /;

/** Whether bash, PowerShell 5.1 and cmd all run the line, with the same meaning. */
function isPortable(line: string): boolean {
  const unquoted = line.replaceAll(/"[^"]*"/g, '""');
  return (
    !/[$`%!]/.test(line) &&
    !/['&;<(){}\\]|\|\|| [#@~]|^npm .* -- /.test(unquoted) &&
    unquoted.split('|').every((part) => /^(?:(?:whitewater|npm|npx|node)\b|echo ""$)/.test(part.trim()))
  );
}

function commandsIn(markdown: string): readonly string[] {
  const fenced = findBlocks(markdown).flatMap((block) => {
    if (block.language === 'console') return findCommands(block).map(({ command }) => command);
    return block.language === 'sh' ? block.text.trim().split('\n') : [];
  });
  const inline = markdown.match(/(?<=`)(?:whitewater|npm|echo) [^`\n]+(?=`)/g) ?? [];
  const indented = markdown.match(/(?<=^ {2,4})(?:whitewater|npm|echo) .+|(?<=^ {2}# .*\n {2})\S.+/gm) ?? [];
  return [...fenced, ...inline, ...indented];
}

// The reference of the commands is generated from their help.
const others = ['README.md', 'docs/reference/commands.md', 'docs/reference/typed-logs.md', 'docs/build/exam.md'];

it.each([...guides, ...others.map((name) => ({ name, markdown: read(name) }))])(
  'the commands of $name can be pasted into bash, PowerShell and cmd',
  ({ markdown }) => {
    const commands = commandsIn(markdown);
    expect(commands).not.toEqual([]);
    expect(commands.filter((line) => !isPortable(line) && !FOR_ONE_SYSTEM.test(line))).toEqual([]);
  },
);

it('no command that the terminal or the page prints has a value in single quotes', () => {
  const sources = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' }).filter((path) =>
    /\.tsx?$/.test(path),
  );
  expect(sources.filter((path) => /whitewater [a-z -]+ '\$?\{/.test(read(join('src', path))))).toEqual([]);
});

it('the install guide names the archive of this version', () => {
  const { version } = JSON.parse(read('package.json')) as { readonly version: string };
  expect(new Set(read('docs/guides/install.md').match(/whitewater-\S+\.tgz/g))).toEqual(
    new Set([`whitewater-${version}.tgz`]),
  );
});

it.each([
  'npm ci && npm pack',
  'npm start -- --port 5174',
  'npm start # serves the page',
  'cp -R examples .',
  'PORT=1 npm start',
  'echo kill leader | whitewater shell',
  "whitewater put a 'b c'",
  'whitewater put a @b',
  'whitewater put a "%b%"',
  'whitewater shell < script.txt',
])('the check refuses %s', (line) => {
  expect(isPortable(line)).toBe(false);
});
