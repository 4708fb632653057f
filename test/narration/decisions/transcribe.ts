import type { Decision } from '../../../src/narration/decisions/decision.ts';
import { wordDecision } from '../../../src/narration/words/decision-words.ts';
import type { Provenance } from '../../../src/timeline/export/provenance.ts';
import type { RunConfig } from '../../../src/timeline/run/run.ts';

export const simulated: Provenance = { origin: 'simulator' };

const signs = { passed: '+', failed: '-', noted: 'o', broken: '!' };

/** All words of a decision. `>` marks the deciding check. */
export function transcribe(decision: Decision, config: RunConfig, provenance = simulated): string {
  const { title, input, checks, effects, gap } = wordDecision(decision, { provenance, config }, false);
  const lines = checks.map(({ mark, text, section, isDeciding, broken, sabotage }) =>
    [`${isDeciding ? '>' : ' '}${signs[mark]}`, text, broken, `(${section})`, sabotage && `[${sabotage}]`]
      .filter(Boolean)
      .join(' '),
  );
  return `${[title, input, ...lines, gap, effects.join(' ')].filter(Boolean).join('\n  ')}\n`;
}
