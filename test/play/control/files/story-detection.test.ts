import { expect, it } from 'vitest';
import { detectStory, readOpenedFile } from '../../../../src/play/control/files/open-file.ts';

it.each([
  ['pod.yaml', 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n    - image: web\n'],
  ['compose.yml', 'services:\n  web:\n    config: a\n    start: now\n'],
  ['values.yaml', 'config:\n  port: 80\n'],
  ['list.yaml', '- one\n- two\n'],
])('%s is no story, and is refused as other unknown files are', async (name, text) => {
  const file = new File([text], name);
  expect(await detectStory(file)).toBe('no');
  await expect(readOpenedFile(file)).rejects.toThrow(`${name}: This is neither a log or data file`);
});

it.each([
  'titel: Mine',
  'seed: 1\nstep:\n  - sya: Hello.\n',
  'Title: Mine\r\nSummary: Short.\r\nSteps:\r\n',
  '# Mine\n  title: Mine\n  summary: Short.\n',
  '- say: Hello.\n',
  'title: Mine\nsteps: [',
])('a story with a mistake goes to the reader of stories: %j', async (text) => {
  expect(await detectStory(new File([text], 'mine.yaml'))).not.toBe('no');
});
