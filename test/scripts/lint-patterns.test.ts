import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Glob, globIterateSync } from 'glob';
import { expect, it } from 'vitest';

interface LintConfig {
  readonly ignorePatterns: readonly string[];
  readonly overrides: readonly { readonly files: string[] }[];
}

const root = new URL('../..', import.meta.url);
const text = readFileSync(new URL('.oxlintrc.json', root), 'utf8');
const { ignorePatterns, overrides } = JSON.parse(text.replaceAll(/^\s*\/\/.*/gm, '')) as LintConfig;

it('each pattern of the lint rules, and each choice in its braces, matches a file', () => {
  const options = { cwd: fileURLToPath(root), nodir: true, ignore: ignorePatterns.map((folder) => `${folder}/**`) };
  const patterns = overrides.flatMap(({ files }) => new Glob(files, {}).patterns.map((one) => one.globString()));
  expect(patterns.filter((pattern) => globIterateSync(pattern, options).next().done === true)).toEqual([]);
  expect(patterns).toContain('src/learn/typed-logs/**');
});
