import { htmlReport } from './html-report.ts';
import { redact } from './redact.ts';
import type { Report } from './report.ts';
import { traceOf } from './trace.ts';
import { describeEvidence, nameOfGroup } from './describe-report.ts';

/** The report as text and as an HTML page, and a Raft trace of each group. */
interface Explanation {
  readonly report: string;
  readonly html: string;
  readonly groups: readonly { readonly name: string; readonly trace: string }[];
}

/** `redacted` has pseudonyms for names, IDs and keys. */
export interface Explained extends Explanation {
  readonly redacted: Explanation;
}

/** Prepares a report for the page. `unread` says in a sentence each which files were left out, or read only in part. */
export function explain(report: Report, unread: readonly string[]): Explained {
  const hidden = unread.map(() => 'A file could not be read, or only in part.');
  return { ...explainOnce(report, unread), redacted: explainOnce(redact(report), hidden) };
}

function explainOnce(report: Report, unread: readonly string[]): Explanation {
  return {
    report: [describeEvidence(report), ...unread].join('\n\n'),
    html: htmlReport(report, unread),
    groups: report.groups.map((group) => ({ name: nameOfGroup(group), trace: traceOf(group) })),
  };
}
