import { deflateSync } from 'node:zlib';
import { expect, it, onTestFinished, vi } from 'vitest';
import { readFile } from '../../../src/core/check/read-file.ts';
import { hasTooManyActions } from '../../../src/core/run-input/action-count.ts';
import { MAX_ACTIONS_IN_ALL } from '../../../src/core/run/run.ts';

const runOf = (count: number, action = '{}'): string =>
  `{"format":"whitewater-run","version":2,"actions" : [${`${action},`.repeat(count - 1)}${action}],"untilUs":0}`;
const tooLong = runOf(MAX_ACTIONS_IN_ALL + 1);

it.each([
  ['a file', tooLong],
  ['a file with other lines', `My run\n${tooLong}\nThe end\n`],
  ['a link', `http://localhost/#run=${deflateSync(`{"run":${tooLong}}`).toString('base64url')}.2\n`],
])('%s with too many actions is refused before they take memory', (_name, text) => {
  const parse = vi.spyOn(JSON, 'parse');
  onTestFinished(() => parse.mockRestore());
  const read = readFile(new TextEncoder().encode(text));
  expect(parse.mock.calls.filter(([json]) => json.length >= tooLong.length).length).toBe(0);
  expect(read).toHaveProperty('error', expect.stringContaining('actions must have at most 110,000 actions.'));
});

it('counts only the actions, and not their fields, their strings or what follows them', () => {
  const action = JSON.stringify({ links: [1, 2], value: '"],[{\\', key: '}],' });
  expect(hasTooManyActions(runOf(MAX_ACTIONS_IN_ALL, action))).toBe(false);
  expect(hasTooManyActions(runOf(MAX_ACTIONS_IN_ALL + 1, action))).toBe(true);
  expect(hasTooManyActions(JSON.stringify({ value: tooLong, actions: [] }))).toBe(false);
});
