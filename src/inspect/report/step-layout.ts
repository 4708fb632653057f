import type { Destruction, Step } from '../model/step.ts';

/** A safeguard of a step, or its commands. */
export interface StepPart {
  readonly label?: string;
  readonly text?: string;
  readonly commands?: readonly string[];
  readonly manual?: string | undefined;
}

/** A step as the terminal, the HTML report and the page show it. None of them can put a command before its safeguards. */
export interface ShownStep {
  /** Counts from 1. */
  readonly number: number;
  readonly risk: Step['risk'];
  readonly riskLabel: string;
  readonly text: string;
  readonly parts: readonly StepPart[];
}

const riskLabels = { looks: 'only looks', changes: 'changes something', destroys: 'can destroy data' };

export function layOutSteps(steps: readonly Step[]): readonly ShownStep[] {
  return steps.map((step, place) => {
    const { risk, text, commands = [], manual } = step;
    const head = { number: place + 1, risk, riskLabel: riskLabels[risk] };
    if (step.risk !== 'destroys') {
      return { ...head, text, parts: commands.length === 0 && manual === undefined ? [] : [{ commands, manual }] };
    }
    // The text also follows the safeguards, because it can tell the reader to empty a folder.
    const parts = [...layOutSafeguards(step, steps.slice(0, place)), { label: 'Then', text, commands, manual }];
    return { ...head, text: 'Read this whole step before you begin.', parts };
  });
}

function layOutSafeguards(
  { requires, copy, loses }: Destruction<string>,
  earlier: readonly Step[],
): readonly StepPart[] {
  const { text, check } = requires;
  const checkedAt = earlier.findIndex(
    (step) => step.text === check.text && step.commands?.join('\n') === check.commands?.join('\n'),
  );
  return [
    { label: 'Only if', text },
    { label: 'Find out', ...(checkedAt < 0 ? check : { text: `See step ${checkedAt + 1}.` }) },
    { label: 'At risk', text: loses },
    { label: 'Copy first', ...copy },
  ];
}
