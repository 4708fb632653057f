import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readEarlierFailure } from '../../../../src/core/check/traces/earlier-exam-failure.ts';
import { readTimeline } from '../../../../src/core/check/traces/timeline-reader.ts';
import { examRules } from '../../../../src/exam/core/rules/exam-rules.ts';

const saved = readFileSync(new URL('../../../promises/fixtures/exam-failure.ndjson', import.meta.url), 'utf8');

it('a failure that an earlier release saved as a remark opens as a failure', () => {
  expect(readTimeline(saved)).toMatchObject({
    trace: {
      examFailure: {
        what: 'n1 votes for itself and then for n3 in term 1.',
        requirement: 'A node votes for at most one candidate in a term. A candidate has voted for itself.',
        source: 'Figure 2, RequestVote, rule 2',
        node: 'n1',
        atUs: 300_000,
      },
    },
  });
});

it.each([undefined, 'The run was recorded in real time.'])('the remark of each rule is read (caveat: %s)', (caveat) => {
  const what = 'n2 fails. It says "x (y)". (Twice.)';
  for (const { rule: requirement, source } of Object.values(examRules)) {
    const remark = `The exam has found: ${what} ${requirement} (${source})${caveat === undefined ? '' : ` ${caveat}`}`;
    const failure = readEarlierFailure(remark, { atUs: 5, actor: 'n2', event: { type: 'note', text: what } });
    expect(failure).toEqual({ what, requirement, source, node: 'n2', atUs: 5, caveat });
  }
});

it('a file that ends before its failure keeps the remark, and has no failure', () => {
  const read = readTimeline(saved.split('\n').slice(0, 10).join('\n'));
  expect(read).toHaveProperty('trace.remark', expect.stringContaining('n1 votes for itself'));
  expect(read).not.toHaveProperty('trace.examFailure');
});
