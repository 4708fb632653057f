import { oneLine } from '../base/text.ts';
import type { Program } from './program/protocol.ts';
import type { Finding } from './rules/exam-rules.ts';

interface Exchange {
  readonly node: string;
  readonly line: string;
  readonly answer: string;
}

/** How much of two answers is shown around their first difference. */
const CONTEXT = 30;

/** Lets `play` use the program twice. Returns its result, and the first step in which the answers differ. */
export function playTwice<Result>(
  program: Program,
  play: (program: Program) => Result,
): { readonly result: Result; readonly difference: Finding | undefined } {
  const [first, second]: [Exchange[], Exchange[]] = [[], []];
  const result = play(recording(program, first));
  program.renew?.();
  play(recording(program, second));
  const place = first.findIndex(({ answer }, at) => at < second.length && answer !== second[at]?.answer);
  const [one, other] = [first[place], second[place]];
  if (one === undefined || other === undefined) return { result, difference: undefined };
  let same = 0;
  while (one.answer[same] === other.answer[same]) same += 1;
  const [before, after] = [one, other].map(({ answer }) =>
    oneLine(answer.slice(Math.max(0, same - CONTEXT), same + CONTEXT)),
  );
  const what = `${one.node} is not deterministic: in step ${place + 1}, it answers ${oneLine(one.line)} first with …${before}… and in a second run with …${after}….`;
  return { result, difference: { rule: 'not-deterministic', node: one.node, what } };
}

/** Notes are left out, because they may have the real time. */
function recording(program: Program, exchanges: Exchange[]): Program {
  return {
    step: (node, line) => {
      const output = program.step(node, line);
      exchanges.push({ node, line, answer: output.answer.replaceAll(/"note"\s*:\s*"(?:[^"\\]|\\.)*"/g, '') });
      return output;
    },
  };
}
