export interface Example {
  readonly id: string;
  readonly title: string;
  readonly text: string;
  /** Further words under which people look for it. */
  readonly keywords: readonly string[];
}

/** The figures are those of "In Search of an Understandable Consensus Algorithm" by Ongaro and Ousterhout. */
export const examples: readonly Example[] = [
  {
    id: 'figure-7',
    title: 'Figure 7',
    text: [
      'leader: 1 1 1 4 4 5 5 6 6 6 down',
      'a: 1 1 1 4 4 5 5 6 6',
      'b: 1 1 1 4',
      'c: 1 1 1 4 4 5 5 6 6 6 6',
      'd: 1 1 1 4 4 5 5 6 6 6 7 7',
      'e: 1 1 1 4 4 4 4',
      'f: 1 1 1 2 2 2 3 3 3 3 3',
    ].join('\n'),
    keywords: ['log inconsistencies', 'divergent logs', 'who can win', 'election restriction', 'paper'],
  },
  {
    id: 'figure-8',
    title: 'Figure 8 (c)',
    text: 'n1: 1 2 4\nn2: 1 2\nn3: 1 2\nn4: 1\nn5: 1 3',
    keywords: ['previous term', 'earlier term', 'majority is not enough', 'overwritten', 'commit rule', 'paper'],
  },
  {
    id: 'figure-8-e',
    title: 'Figure 8 (e)',
    text: 'n1: 1 2 4\nn2: 1 2 4\nn3: 1 2 4\nn4: 1\nn5: 1 3',
    keywords: ['previous term', 'current term', 'safe', 'commit rule', 'paper'],
  },
  {
    id: 'too-few-votes',
    title: 'Logs that look right',
    text: 'n1: 1\nn2: 2\nn3: 3',
    keywords: ['impossible', 'can this happen', 'quiz', 'exam'],
  },
  {
    id: 'two-of-five',
    title: 'Two logs of five',
    text: 'n1: 1 1 3 3 3 5\nn2: 1 1 6 6 6 6 6\nn3: ?\nn4: ?\nn5: ?',
    keywords: ['unknown logs', 'can this happen', 'quiz', 'exam'],
  },
  {
    id: 'two-elections',
    title: 'Lost after two elections',
    text: 'n1: 1 1 3\nn2: 1 4\nn3: 1 4\nn4: 2\nn5: -',
    keywords: ['safe', 'lost entry', 'overwritten', 'quiz', 'exam'],
  },
];
