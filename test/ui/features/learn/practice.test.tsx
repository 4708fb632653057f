// @vitest-environment happy-dom
import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { drawQuestion } from '../../../../src/learn/practice/draw-question.ts';
import { QUESTIONS_PER_SET, topics } from '../../../../src/learn/practice/question.ts';
import { explainAnswer } from '../../../../src/ui/features/learn/practice/explain-answer.ts';
import { idOfRound, readRound, roundAfter } from '../../../../src/ui/features/learn/practice/practice-address.ts';
import { QuestionSheet } from '../../../../src/ui/features/learn/practice/question-sheet.tsx';
import { NOT_BEGUN, recallRound } from '../../../../src/ui/features/learn/practice/round-progress.ts';
import { webStorage } from '../../../../src/play/control/browser/stored-names.ts';

describe.each(topics)('in each scenario of %s', (topic) => {
  const questions = Array.from({ length: 2 * QUESTIONS_PER_SET }, (_, at) => drawQuestion(topic, 1, at + 1));

  it('the explanation calls the node "you"', () => {
    for (const { checks, effects, gap } of questions.map(explainAnswer)) {
      const text = [...checks.map((check) => check.text), ...effects].join(' ');
      expect(gap).toBeUndefined();
      expect(text).toMatch(/\bYou\b/);
      // The two exceptions are about a log.
      expect(text).not.toMatch(/(?<!(?:longer|shorter), but |stays as )\b(?:it|its|itself)\b/i);
      expect(text).not.toMatch(/\b(?:you|and|then|already) (?!yours|entries)[a-z]+s\b/i);
    }
  });

  it('the screen has the whole sheet, and marks no entry before the answer', () => {
    for (const question of questions) {
      const box = document.createElement('div');
      box.innerHTML = renderToStaticMarkup(<QuestionSheet question={question} isAnswered={false} />);
      const read = (selector: string) => Array.from(box.querySelectorAll(selector), ({ textContent }) => textContent);
      const {
        node,
        role,
        clusterSize,
        variables,
        log,
        matchIndex = [],
        from,
        message,
        answered,
        ...rest
      } = question.sheet;
      // The browser test finds it above the choices.
      expect(Object.keys(rest)).toEqual(['prompt']);
      const matches = matchIndex.map(([peer, index]) => [`${peer}:`, index]);
      expect(read('dl > div')).toEqual(
        [...variables, ...matches, ...(answered?.fields ?? []), ...message.fields].map((field) => field.join(' ')),
      );
      expect(read('li small, .log-term').map(Number)).toEqual(log.flatMap(({ index, term }) => [index, term]));
      expect(read('.practice-disc')).toEqual([node, from]);
      expect(read('h3').join()).toMatch(
        new RegExp(`${role} in a cluster of ${clusterSize}.*${from} sends you .*${message.rpc}$`),
      );
      expect(read('.log-compared')).toEqual([]);
    }
  });
});

it.each(['', '-1', '1.5', '1e3', '1-2', '4294967296'])('refuses the seed %j', (seed) => {
  expect(readRound(`practice-votes-${seed}`)).toHaveProperty('error', expect.stringContaining('not a whole number'));
});

it('the round after the highest seed has an address', () => {
  expect(readRound(idOfRound(roundAfter({ topic: 'votes', seed: 2 ** 32 - 1 })))).toEqual({ topic: 'votes', seed: 0 });
});

it.each(['{', 'null', '{"place":3,"answers":[]}'])('starts a round again if its progress is %s', (stored) => {
  webStorage.practice('votes', 1).write(stored);
  expect(recallRound({ topic: 'votes', seed: 1 })).toEqual(NOT_BEGUN);
});
