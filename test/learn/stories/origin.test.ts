import { expect, it } from 'vitest';
import { splitSource } from '../../../src/learn/stories/origin.ts';
import { parseStory, readStory } from '../../../src/learn/stories/story.ts';

const fileWith = (fields: string): string => `title: T\nsummary: S\nseed: 1\n${fields}\nsteps: [{ say: A }]`;

it('reads the system, the year and the source of a story', () => {
  const story = parseStory(fileWith('system: etcd\nyear: 2020\nsource: "[A report](https://example.com/a)"'));
  expect(story).toMatchObject({ system: 'etcd', year: 2020, source: '[A report](https://example.com/a)' });
});

it.each([
  ['year: 20', 'year must be a year such as 2020, but is "20".'],
  ['year: November 2020', 'year must be a year such as 2020, but is "November 2020".'],
  ['year:', 'year must be a year such as 2020, but is empty.'],
  ['system: [etcd]', 'system must be a string, but is a list.'],
  ['system: " "', 'system must have some text.'],
  [`system: ${'x'.repeat(41)}`, 'system must have at most 40 characters, but has 41.'],
  [`source: ${'x'.repeat(121)}`, 'source must have at most 120 visible characters, but has 121.'],
  [`source: ${'x'.repeat(1_001)}`, 'source must have at most 1,000 characters, but has 1,001.'],
  [
    'source: "[A](https://example.com), [B](javascript:go())"',
    'source must have only links to http:// or https:// addresses, but has "javascript:go()".',
  ],
  ['source: [A](https://example.com), [B](https://example.org)', 'Put a string that starts with a link in quotes.'],
  ['source: "[A](example.com)"', 'source must have only links to http:// or https:// addresses, but has example.com.'],
])('gives one error with its line for bad value %#', (field, message) => {
  expect(readStory(fileWith(field))).toEqual({ errors: [{ line: 4, message }] });
});

it('does not count the address of a link as visible', () => {
  const source = `[A](https://example.com/${'x'.repeat(200)})`;
  expect(parseStory(fileWith(`source: "${source}"`)).source).toBe(source);
});

it('finds links with a label and bare addresses, without the punctuation around them', () => {
  expect(splitSource('[A](https://example.com/a_(b)) and B (see http://example.com/b.html).')).toEqual([
    { text: 'A', address: 'https://example.com/a_(b)' },
    { text: ' and B (see ' },
    { text: 'http://example.com/b.html', address: 'http://example.com/b.html' },
    { text: ').' },
  ]);
});

it.each(['[A](javascript:go())', '[A](//example.com)', 'data:text/html,A', '<a href="/a">A</a>'])(
  'makes no link of %s',
  (text) => {
    expect(splitSource(text)).toEqual([{ text }]);
  },
);
