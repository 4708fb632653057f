import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { listEntries } from '../../scripts/manual/contents.ts';
import { parseMarkdown } from '../../scripts/manual/markdown.ts';
import { CONTENTS } from '../../scripts/manual/sources.ts';
import { root } from '../../scripts/root.mjs';
import { findBrokenLinks, listPaths } from './broken-links.ts';

const folders = ['bench', 'bin', 'docs', 'examples', 'public', 'scripts', 'src', 'test', 'workers'];
const paths = [
  ...readdirSync(root),
  ...folders.flatMap((folder) => listPaths(root + folder).map((path) => `${folder}/${path}`)),
];
const read = (path: string): string => readFileSync(root + path, 'utf8');

it('every link in the Markdown of the repository leads to a file, and to a heading if it names one', () => {
  expect(findBrokenLinks(root, paths, /\.md$/)).toEqual([]);
});

it('every page that the code names exists', () => {
  const named = paths
    .filter((path) => /^src\/.*\.tsx?$/.test(path))
    .flatMap((path) => read(path).match(/(?<![\w/])docs\/[\w/-]+\.md/g) ?? []);
  expect(named.filter((path) => !paths.includes(path))).toEqual([]);
});

it('the navigation has every page but the decisions, which the architecture lists', () => {
  const listed = new Set(listEntries(parseMarkdown(read(CONTENTS)).tokens).map(({ path }) => path));
  expect(paths.filter((path) => /^docs\/(?!internals\/decisions).*\.md$/.test(path) && !listed.has(path))).toEqual([
    CONTENTS,
  ]);
});

it('headings have the anchors that GitHub gives them', () => {
  const { sections } = parseMarkdown('# What is `cluster.yml`?\n## A & [B](b.md)\n## Again\n## Again');
  expect(sections.map(({ anchor }) => anchor)).toEqual(['what-is-clusteryml', 'a--b', 'again', 'again-1']);
});
