import { expect, test } from 'vitest';
import { compareHarm } from '../../../../src/learn/harm/compare-harm.ts';
import { sabotageNames } from '../../../../src/core/raft/rules.ts';
import { describeHarm, describeWithRule } from '../../../../src/ui/features/checks/harm-words.ts';

test('the outcome of each run is told with and without its rule', async () => {
  const lines: string[] = [];
  for (const name of sabotageNames) {
    const comparison = await compareHarm(name);
    const outcomes = comparison && [
      describeHarm(comparison.harm),
      describeWithRule(comparison.harm, comparison.withRule),
    ];
    lines.push(name, ...(outcomes ?? []).map(({ title, text }) => `  ${title}. ${text}`));
  }
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('harm-words.txt');
});
