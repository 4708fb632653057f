import { type AnswerSection, layOutAnswer, layOutRecoveries } from './answer-layout.ts';
import { answerOf } from './describe-diagnosis.ts';
import { htmlReport } from './html-report.ts';
import { redact } from './redact.ts';
import { type GroupReport, hasDisk, type Report } from './report.ts';
import { traceOf } from './trace.ts';
import { listMembers } from './unlogged-members.ts';
import { answersOf, describeEvidence, nameOfGroup, recoveriesOf } from './describe-report.ts';

/** The report as text and as an HTML page, and a Raft trace of each group. */
interface Explanation {
  readonly report: string;
  /** The report in three parts, for the page. */
  readonly answer: readonly AnswerSection[];
  readonly details: string;
  readonly recoveries: readonly AnswerSection[];
  readonly html: string;
  readonly groups: readonly { readonly name: string; readonly trace: string; readonly hasPicture: boolean }[];
}

/** `redacted` has pseudonyms for names, IDs and keys. */
export interface Explained extends Explanation {
  readonly redacted: Explanation;
  /** The text files in which no line was understood. */
  readonly unusedPaths: readonly string[];
}

/** Prepares a report for the page. */
export function explain(report: Report): Explained {
  const unusedPaths = report.leftOut
    .filter(({ reason }) => reason === 'no-raft-line' || reason === 'not-a-log')
    .map(({ path }) => path);
  return { ...explainOnce(report), redacted: explainOnce(redact(report)), unusedPaths };
}

function explainOnce(report: Report): Explanation {
  return {
    report: describeEvidence(report),
    answer: layOutAnswer(answerOf(report)),
    details: answersOf(report)
      .map((lines) => lines.join('\n'))
      .join('\n\n'),
    recoveries: layOutRecoveries(recoveriesOf(report)),
    html: htmlReport(report),
    groups: report.groups.map((group) => ({
      name: nameOfGroup(group),
      trace: traceOf(group),
      hasPicture: hasPicture(group),
    })),
  };
}

/** A part of one log can name only some of the members. A picture of fewer than three would probably show a wrong majority. */
function hasPicture(group: GroupReport): boolean {
  return hasDisk(group) || new Set(group.events.map(({ member }) => member)).size > 1 || listMembers(group).size >= 3;
}
