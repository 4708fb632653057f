import { aimed, example } from '../test/exam/subjects.ts';
import { type Label, readLabels } from './mutants-labels.ts';
import { drawSample, listMutants, type Mutant } from './mutants-source.ts';
import { createJudge, type Verdict } from './mutants-verdict.ts';
import type { Report } from './report.ts';

const SAMPLE_SIZE = 200;

interface Result {
  readonly mutant: Mutant;
  readonly verdict: Verdict;
  readonly label: Label | undefined;
}

/**
 * Counts the mutants of the example that the targeted scenarios catch, and prints the survivors. Several scenarios were written for the
 * survivors of sample 1, and only one for sample 2, which is the default.
 * `MUTANTS_SAMPLE` chooses another, and `MUTANTS_PRINT=all` prints the caught ones too.
 */
export function run(report: Report): void {
  const { MUTANTS_SAMPLE: sample = '2', MUTANTS_PRINT: printed } = process.env;
  const [all, labels] = [listMutants('examples/raft.ts'), readLabels()];
  const mutants = /^\d+$/.test(sample) ? drawSample(all, Number(sample), SAMPLE_SIZE) : [];
  if (mutants.length === 0) {
    throw new Error(`MUTANTS_SAMPLE must be a number from 1 to ${Math.ceil(all.length / SAMPLE_SIZE)}.`);
  }
  const judge = createJudge(example, aimed);
  const results: Result[] = [];
  for (const mutant of mutants) {
    const result = { mutant, verdict: judge(mutant.source), label: labels.get(mutant.key) };
    results.push(result);
    if (printed === 'all' || result.verdict.type !== 'caught' || result.label?.kind === 'harmless') print(result);
  }
  report(`mutants in sample ${sample}`, mutants.length, `of ${all.length}`);
  reportCounts(report, results);
}

function print({ mutant: { line, key }, verdict: { type, detail }, label }: Result): void {
  const verdict = detail === undefined ? type : `${type} (${detail})`;
  const judgement = label === undefined ? 'unlabelled' : `${label.kind}: ${label.reason}`;
  console.error(`raft.ts:${line} ${key}\n  ${verdict}; ${judgement}`);
}

/** A mutant counts as unsafe or stuck unless its label says harmless. So an unlabelled survivor lowers the share. */
function reportCounts(report: Report, results: readonly Result[]): void {
  const withVerdict = (type: Verdict['type']): readonly Result[] =>
    results.filter(({ verdict }) => verdict.type === type);
  const countHarmful = (some: readonly Result[]): number =>
    some.filter(({ label }) => label?.kind !== 'harmless').length;
  const caught = withVerdict('caught');
  const survivors = results.filter((result) => !caught.includes(result));
  report('caught', caught.length, 'mutants');
  report('caught, but labelled harmless', caught.length - countHarmful(caught), 'mutants');
  report('survivors with an incomplete exam', withVerdict('incomplete').length, 'mutants');
  report('survivors with a warning', withVerdict('warned').length, 'mutants');
  report('survivors with a clean pass', withVerdict('passed').length, 'mutants');
  for (const kind of ['unsafe', 'stuck', 'harmless', undefined]) {
    const count = survivors.filter(({ label }) => label?.kind === kind).length;
    report(`survivors that are ${kind ?? 'unlabelled'}`, count, 'mutants');
  }
  report('caught, of the unsafe or stuck (model-labelled)', (100 * countHarmful(caught)) / countHarmful(results), '%');
}
