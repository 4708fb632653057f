import { pluralize } from '../../core/base/text.ts';
import { differenceOnRepeat } from './determinism.ts';
import type { Director } from './director.ts';
import { describeLayout } from './inference/describe-layout.ts';
import { findLogIndexes } from './inference/hidden-no-ops.ts';
import { inferLayout } from './inference/infer-layout.ts';
import { findMisreading } from './inference/misreadings.ts';
import { playProbe } from './inference/probe.ts';
import { collectSamples, type Samples } from './inference/samples.ts';
import { describeGap, type Gap } from './partial/gap.ts';
import { partialSubject } from './partial/subject.ts';
import { Dialect, type Mapping, noShifts } from './program/dialect.ts';
import { type Program, readAnswer } from './program/protocol.ts';
import type { Stage, Subject } from './subject.ts';
import { type Survey, survey } from './survey.ts';

/** All that the exam learns about a program before it judges it. */
export interface Study extends Pick<Survey, 'isCutShort' | 'notes' | 'hint' | 'isLeaderless'> {
  /** A stage whose messages cannot be read gets a partial subject. */
  readonly subjectIn: (stage: Stage) => Subject;
  /** Its play has a finding if the program has failed. */
  readonly director: Director;
  readonly gap?: Gap;
  /** The program is a Go lab that the exam cannot ask for a snapshot. */
  readonly lacksSnapshotInterface: boolean;
  /** Says where two plays with the same inputs have differed. */
  readonly difference?: string | undefined;
}

/** A node has reported its first state within these. */
const FIRST_STEPS = 50;

/** The probe shows what the fields of the messages mean. The survey then reads them, and learns the rest. */
export function studyProgram(program: Program, mapping: Mapping): Study {
  const probe = playProbe(program, mapping);
  const samples = collectSamples(probe);
  const partial = partialSubject(probe, samples, mapping);
  const { finding, steps, exchanges, nodes } = probe.director.play;
  const lacksSnapshotInterface = exchanges
    .slice(0, Math.min(steps.length, FIRST_STEPS))
    .some(({ answer }) => readAnswer(answer, nodes).state?.['lacksSnapshotInterface'] === true);
  const probed = {
    lacksSnapshotInterface,
    subjectIn: () => partial,
    director: probe.failed ?? probe.director,
    isCutShort: finding !== undefined,
    notes: [],
  };
  // Another try would only wait for the same end.
  if (finding !== undefined && (steps.length === 0 || finding.isCostly === true)) return probed;
  const surveyed = surveyWithLayout(partial, mapping, samples);
  const difference = differenceOnRepeat(program, surveyed.director.play.exchanges);
  const { subject } = surveyed;
  const notes = [describeLayout(subject.dialect.layout), describeSharedEntries(subject), ...surveyed.notes].filter(
    (note) => note !== undefined,
  );
  const unknowns = [surveyed.unknown, findMisreading(subject, probe, samples)].filter((one) => one !== undefined);
  const unknown = unknowns.find(({ kind }) => kind !== 'snapshot') ?? unknowns[0];
  // An error in either play is a failure.
  const director = (surveyed.director.play.finding === undefined ? probe.failed : undefined) ?? surveyed.director;
  const whole = { ...surveyed, subjectIn: () => subject, director, notes, difference, lacksSnapshotInterface };
  if (unknown === undefined) return whole;
  const gap = describeGap(unknown, mapping, probe.director.play.machineOf('n1').reportsRole);
  if (unknown.kind !== 'snapshot') return { ...probed, gap, difference };
  const withoutSnapshots = { ...subject, has: { ...subject.has, snapshots: false } };
  return { ...whole, gap, subjectIn: (stage) => (stage === 'snapshots' ? partial : withoutSnapshots) };
}

/** If the service counts differently from the log, the first inference has expected wrong indexes, and is repeated. */
function surveyWithLayout({ program, electionMs }: Subject, mapping: Mapping, samples: Samples): Survey {
  const named = new Dialect(mapping, noShifts);
  const first = survey(program, mapping, inferLayout(samples, named), electionMs);
  const logIndexes = findLogIndexes(samples, first.subject.dialect);
  if (logIndexes === undefined) return first;
  for (const [write, index] of logIndexes) write.index = index;
  return survey(program, mapping, { ...inferLayout(samples, named), hidesNoOps: true }, electionMs);
}

function describeSharedEntries({ dialect }: Subject): string | undefined {
  const { shared } = dialect.shifts;
  if (shared === undefined) return undefined;
  return `All logs start with ${pluralize(shared, 'shared entry', 'shared entries')}. The reports count from the first new entry.`;
}
