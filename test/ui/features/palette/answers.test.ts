import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { course, ladder } from '../../../../src/learn/library.ts';
import { loadAnswerSearch } from '../../../../src/ui/features/palette/answers.ts';
import { challengeKeywords, chapterKeywords } from '../../../../src/ui/features/palette/keywords.ts';
import { commonQuestions } from '../../../../src/learn/common-questions.ts';
import {
  lessonsOfDefinitions,
  lessonsOfRules,
  lessonsOfSheet,
} from '../../../../src/ui/features/palette/rule-lessons.ts';

const findAnswers = await loadAnswerSearch();
const find = (question: string): readonly string[] =>
  findAnswers(question).map(({ group, label }) => `${group}: ${label}`);

describe('The search for answers', () => {
  it.each([
    ['split brain', 'Chapter 5: Partitions'],
    ['Split-brain', 'Challenge: Two leaders'],
    ['partition', 'Chapter 5: Partitions'],
    ['stale read', 'Chapter 15: Stale reads'],
    ['stale reads', 'Challenge: A stale read'],
    ['figure 8', 'Chapter 11: Why counting copies is not enough'],
    ['fig8', 'Example of logs: Figure 8 (c)'],
    ['What happens when the leader dies?', 'Chapter 4: Failures'],
    ['what is in a snapshot', 'See chapter 13: What is in a snapshot?'],
    ['log compac', 'Chapter 13: Snapshots'],
  ])('finds for “%s” the answer “%s” among the first five', (question, answer) => {
    expect(find(question).slice(0, 5)).toContain(answer);
  });

  it.each([
    ['why does the leader send empty messages', 'What are heartbeats for?'],
    ['leader keeps sending messages when idle', 'What are heartbeats for?'],
    ['is the client told when its write is rolled back', 'Is a client told when its write is rolled back?'],
    ['does the client know that its entry was overwritten', 'Is a client told when its write is rolled back?'],
    ['write failed but committed later', 'Can a request take effect although it timed out?'],
    ['was a write that timed out applied?', 'Can a request take effect although it timed out?'],
    ['no leader after removing a node', 'Why is there no leader after a node was removed?'],
    ['lost quorum after removing a member', 'Why is there no leader after a node was removed?'],
    ['does Whitewater support multi-raft', 'Multi-Raft'],
    ['what does a snapshot contain', 'What is in a snapshot?'],
    ['can a learner vote', 'Can a learner vote?'],
    ['follower loses its leader with two nodes', 'What if one of two nodes fails?'],
    ['two node cluster', 'What if one of two nodes fails?'],
    ['how does a leader find the other servers', 'How does a node find the other nodes?'],
    ['peer discovery', 'How does a node find the other nodes?'],
    ['how does a client find the leader', 'How does a client find the leader?'],
    ['duplicate votes', 'Does a duplicated vote count twice?'],
    ['how long does a term last', 'How long does a term last?'],
    ['how long is a term', 'How long does a term last?'],
    ['when does a term end', 'How long does a term last?'],
    ['how many seconds is a term', 'How long does a term last?'],
    ['how many nodes make a majority?', 'What is a majority?'],
    ['what is a majority', 'What is a majority?'],
    ['what does majority mean', 'What is a majority?'],
    ['why is a majority enough', 'Why is a majority enough?'],
    ['what is a term for', 'What is a term for?'],
  ])('answers “%s” first with “%s”', (question, label) => {
    expect(findAnswers(question)[0]?.label).toBe(label);
  });

  it.each([
    ['apendEntries rejected', 'AppendEntries rejected'],
    ['reqestVote denied', 'RequestVote denied'],
    ['node rebot', 'node reboot'],
    ['primray dies', 'primary dies'],
  ])('answers “%s” as it answers “%s”', (typo, question) => {
    expect(find(typo)).not.toEqual([]);
    expect(find(typo)).toEqual(find(question));
  });

  it('finds a broken rule by its name, and tells Figure 7 from Figure 8', () => {
    expect(find('figure 8').join()).toContain('Broken rule');
    expect(find('figure 7')[0]).toBe('Example of logs: Figure 7');
    expect(find('old-votes-counted')[0]).toBe('Broken rule: Show the bug old-votes-counted');
  });

  it.each([
    '',
    'x=5',
    'asdfgh',
    'banana bread recipe',
    'What is the weather in Paris?',
    'best pizza',
    'constructor',
    'what is',
    '(((',
  ])('finds nothing for “%s”', (question) => {
    expect(find(question)).toEqual([]);
  });

  it('leads only to chapters and pages that exist', () => {
    const ids = course.flatMap(({ chapters }) => chapters.map(({ id }) => id));
    const lessons = [
      ...Object.keys({ ...lessonsOfRules, ...lessonsOfDefinitions }),
      ...Object.values(lessonsOfSheet),
      ...commonQuestions.map(({ chapter }) => chapter),
    ];
    expect(lessons.filter((lesson) => !ids.includes(lesson) && !existsSync(`docs/${lesson}.md`))).toEqual([]);
  });

  it('has keywords for exactly the chapters and challenges that exist', () => {
    expect(Object.keys(chapterKeywords)).toEqual(course.flatMap(({ chapters }) => chapters.map(({ id }) => id)));
    expect(Object.keys(challengeKeywords)).toEqual(ladder.map(({ id }) => id));
  });
});
