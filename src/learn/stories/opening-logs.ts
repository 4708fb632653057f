import { analyze } from '../../typed-logs/analyze.ts';
import { tellAnalysis } from '../../typed-logs/answer-words.ts';
import { runOfHistory } from '../../typed-logs/history-run.ts';
import { readLogs } from '../../typed-logs/read-logs.ts';
import type { Run } from '../../timeline/run/run.ts';

/** Returns the run that leads to the `logs` of a story or a challenge, or why there is none. */
export function openWithLogs(text: string, seed: number): Run | { readonly error: string } {
  const read = readLogs(text);
  if ('error' in read) return { error: `logs cannot be read. ${read.error}` };
  const { position } = read;
  const renamed = position.nodes.find(({ name }, node) => name !== `n${node + 1}`);
  if (renamed !== undefined) {
    return { error: `logs must name its nodes n1, n2 and so on, in order, but has ${renamed.name}.` };
  }
  const analysis = analyze(position);
  const { possibility } = analysis;
  if (possibility.type === 'possible') return runOfHistory(position, possibility.history, seed);
  const { headline, possible } = tellAnalysis(position, analysis);
  return { error: `${headline}. ${possible.sentences.join(' ')}` };
}
