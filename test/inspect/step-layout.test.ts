import { expect, it } from 'vitest';
import type { Step } from '../../src/inspect/model/step.ts';
import { sectionHtml } from '../../src/inspect/report/html-answer.ts';
import { layOutSteps } from '../../src/inspect/report/step-layout.ts';

const check = { text: 'Compare the indexes.', commands: ['show-indexes'] };
const reset: Step = {
  risk: 'destroys',
  text: 'Begin with one member.',
  commands: ['reset-to <img>'],
  manual: 'https://example.com/reset',
  requires: { fact: 'member-has-newest-data', text: 'It is the newest.', check },
  copy: { text: 'Save its folder.', commands: ['save-folder'] },
  loses: 'Newer writes.',
};

const htmlOf = (...steps: readonly Step[]): string =>
  sectionHtml({ rows: [{ kind: 'later', label: 'Steps', statements: [{ laterSteps: layOutSteps(steps) }] }] });

it('puts the condition, its check, the copy and the loss before a destructive command', () => {
  expect(htmlOf(reset)).toMatch(
    /can destroy data.*the newest.*show-indexes.*Newer writes.*save-folder.*Begin with.*reset-to.*&lt;img&gt;.*href="https:/,
  );
});

it('refers to a check that is an earlier step', () => {
  expect(htmlOf({ risk: 'looks', ...check }, reset)).toContain('See step 1.');
});
