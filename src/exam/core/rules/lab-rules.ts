import { fieldNames } from '../../../core/check/traces/field-names.ts';
import type { EncodingFlaw, Located } from '../program/protocol.ts';
import type { Step } from '../program/step.ts';
import { inSentences } from './clues.ts';
import { type ExamRuleId, examRules, type Finding } from './exam-rules.ts';
import { placed } from './places.ts';

const ofVotes: readonly ExamRuleId[] = [
  'refuses-vote',
  'never-leads',
  'split-votes',
  'votes-twice',
  'two-leaders',
  'no-leader',
];
const ofProgress: readonly ExamRuleId[] = [
  'never-replicates',
  'never-backs-off',
  'refuses-matching-entries',
  'never-catches-up',
  'stuck-inside-snapshot',
  'never-commits',
  'never-applies',
  'no-progress',
];
const ofLogs: readonly ExamRuleId[] = [
  ...ofProgress,
  'refuses-vote',
  'vote-for-older-log',
  'wrong-last-entry',
  'wrong-snapshot-term',
  'wrong-previous-entry',
  'accepts-gap',
  'drops-matching-entries',
  'logs-differ',
  'applies-other-command',
  'log-not-saved',
];

const paperNames: ReadonlySet<string> = new Set(
  Object.entries(fieldNames)
    .flat(2)
    .map((name) => name.toLowerCase()),
);

const isOfPaper = (field: string): boolean =>
  paperNames.has(
    field
      .replaceAll(/^.*\.|_/g, '')
      .toLowerCase()
      .replace('idx', 'index'),
  );

/** The failures that the loss of a field can explain, by its name. A field for debugging explains none. */
const consequences: readonly (readonly [field: RegExp, rules: readonly ExamRuleId[]])[] = [
  [/\.\w*(?:vote|grant|candidate)\w*$/i, [...ofVotes, 'vote-not-saved']],
  [/vote\w*\.\w*success\w*$/i, ofVotes],
  [/\.\w*(?:success|commit)\w*$/i, ofProgress],
  [/\.\w*term$/i, [...ofVotes, ...ofLogs, 'ignores-higher-term', 'term-not-saved', 'timer-not-reset']],
  [/\.\w*(?:index|idx|entr|log|command|cmd)\w*$/i, ofLogs],
  [
    /\.\w*(?:snapshot|included|data)\w*$/i,
    [
      'wrong-snapshot-data',
      'wrong-snapshot-term',
      'snapshot-not-saved',
      'snapshot-not-restored',
      'never-sends-snapshot',
      'never-catches-up',
      'stuck-inside-snapshot',
      'refuses-matching-entries',
    ],
  ],
];

/** The rules of the Go lab's encoding and of its tester. They read no message. */
export class LabRules {
  readonly #warn: (warning: Finding) => void;
  readonly #commands = new Set<string | undefined>();
  readonly #unexported = new Map<string, EncodingFlaw & Located>();

  constructor(warn: (warning: Finding) => void) {
    this.#warn = warn;
  }

  see({ node, input, outputs }: Step): void {
    if (input.type === 'propose') this.#commands.add(input.command);
    for (const output of outputs) {
      if (output.type === 'apply' && output.skipsNothing === true && !this.#commands.has(output.command)) {
        const what = `${node} applies entry ${output.index}, whose command did not come from Start.`;
        this.#warn({ rule: 'no-op-in-lab', node, what });
      }
      if (output.type !== 'flaw') continue;
      if (output.flaw === 'unexported-field') this.#unexported.set(output.field, output);
      const what = {
        'unexported-field': `${node} sets ${output.field}, but that field is not exported, so its value is lost.`,
        'reused-reply': `${node} decodes into a value in which ${output.field} is already set.`,
        'applies-again': `${node} sends an entry on applyCh that its service already has.`,
      }[output.flaw];
      this.#warn(placed({ rule: output.flaw, node, what }, output.at));
    }
  }

  /** Names an unexported field as the cause of a failure, if it can explain it. */
  explain(failure: Finding): Finding {
    const flaw = [...this.#unexported.values()].find(
      ({ field }) =>
        isOfPaper(field) &&
        consequences.some(([pattern, rules]) => pattern.test(field) && rules.includes(failure.rule)),
    );
    if (flaw === undefined) return failure;
    const title = `${flaw.field} is not exported, so its value is lost`;
    // The words of a stall rest on messages, which the nodes have read otherwise than they were meant.
    const explained: Finding =
      examRules[failure.rule].kind === 'stuck'
        ? { ...failure, rule: 'lost-field-stalls', ...inSentences(title, 'The cluster makes no progress.') }
        : { ...failure, rule: 'lost-field', ...inSentences(title, failure.what) };
    return placed(explained, flaw.at);
  }
}
