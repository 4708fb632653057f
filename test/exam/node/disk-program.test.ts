import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { chooseProgram } from '../../../src/exam/node/disk-program.ts';

it.each([
  ['.', basename(process.cwd())],
  ['./', basename(process.cwd())],
  ['src/ops', 'src/ops'],
])('gives the folder %s a name that a person can read', (folder, name) => {
  expect(chooseProgram([folder], false).name).toBe(name);
});

it('takes a path that leads through a file for a command', () => {
  expect(chooseProgram([join('package.json', 'node')], false).kind).toBe('A command');
});
