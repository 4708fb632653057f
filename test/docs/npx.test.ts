import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { root } from '../../scripts/root.mjs';

// Outside the folder of an installation, npx asks the registry for our name, and runs the package that it gets.
const NPX = /\bnpx\s+(?:-\S+\s+)*whitewater\b/;

function filesIn(folder: string, name: RegExp): readonly string[] {
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => name.test(path))
    .map((path) => join(folder, path));
}

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const pages = ['README.md', 'CONTRIBUTING.md', 'ARCHITECTURE.md', ...filesIn('docs', /\.md$/)];

describe('npx whitewater', () => {
  it('appears on a page only after an install step', () => {
    const early = pages.filter((path) => NPX.test(read(path).split('npm install', 1)[0] ?? ''));
    expect(early).toEqual([]);
  });

  it('is in no script or service file that a page shows', () => {
    const lines = pages.flatMap((path) => read(path).split('\n')).filter((line) => NPX.test(line));
    expect(lines.filter((line) => /\b(?:exec|ExecStart|CMD|ENTRYPOINT|while)\b|command:/.test(line))).toEqual([]);
  });

  it('is in no help text, message, screen or script', () => {
    const sources = ['src', 'bin', 'scripts', 'docs'].flatMap((folder) => filesIn(folder, /\.(?:tsx?|mjs|sh)$/));
    expect(sources.filter((path) => NPX.test(read(path)))).toEqual([]);
  });
});
