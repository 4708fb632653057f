import { describe, expect, it } from 'vitest';
import { listErrors, readYaml } from '../../../src/core/yaml/yaml-file.ts';

function errorsOf(text: string): string {
  const file = readYaml(text, () => false);
  return 'errors' in file ? listErrors(file.errors, ({ line, message }) => `${line}: ${message}`) : 'none';
}

const nestings: Readonly<Record<string, (depth: number) => string>> = {
  'flow lists': (depth) => `${'['.repeat(depth)}${']'.repeat(depth)}`,
  'flow objects': (depth) => `${'{a: '.repeat(depth)}1${'}'.repeat(depth)}`,
  'block lists': (depth) => `${'- '.repeat(depth)}1`,
  'block objects': (depth) => Array.from({ length: depth }, (_, at) => `${' '.repeat(at % 99)}a:`).join('\n'),
};

describe('A YAML file', () => {
  it.each(Object.entries(nestings))('can have 32 levels of %s, and no more', (_, nest) => {
    expect(errorsOf(nest(32))).toBe('none');
    for (const depth of [33, 20_000]) {
      expect(errorsOf(nest(depth))).toMatch(/^(1|33): Lists and objects are nested deeper than the limit of 32\.$/);
    }
  });

  it('can have 100 aliases, and no more', () => {
    expect(errorsOf(`a: &a 1\nb: [${'*a,'.repeat(100)}]`)).toBe('none');
    expect(errorsOf(`a: &a 1\nb: [${'*a,'.repeat(101)}]`)).toBe('2: The aliases expand to more than the limit of 100.');
  });

  it.each([
    ['a: &a [*a]', '1: The alias a has no anchor that ends before it.'],
    ['a: 1\nb: *bold*', '2: The alias "bold*" has no anchor'],
    ['a: 1\nb: Note: this', '2: invalid YAML: Nested mappings are not allowed in compact mappings. Put a string'],
    ['a: 1\n---\nb: 2', '2: A second YAML document starts here.'],
    ['a:\n  - b: 1\n\t- b: 2', '3: A tab indents this line.'],
    ['a:\u00A01\nb: 2', '1: This line has a no-break space.'],
    ['```yaml\na: 1\n```', '1: This line belongs to Markdown.'],
    ['a: 1\nb: ]]]', '2: invalid YAML'],
    ['a: {{b}}', '1: The name of a field must be a string'],
    ['a\0:\0 \0b\0', '1: This is UTF-16 without a byte order mark.'],
  ])('is refused with the line and the cause: %j', (text, error) => expect(errorsOf(text)).toContain(error));

  it('lists 50 errors, and counts the others', () => {
    const lines = errorsOf('a: 1\n'.repeat(61)).split('\n');
    expect(lines.slice(49)).toEqual([
      '51: invalid YAML: Map keys must be unique, but a is repeated.',
      'The file has 10 more errors.',
    ]);
  });
});
