import { printReport } from '../../../../support/reported.ts';
import type { Situation } from './situation.ts';
import type { Span } from './true-run.ts';
import type { Watched } from './watch.ts';

export function nameSpan({ fromMs, toMs }: Span): string {
  return `${Math.round(fromMs)} to ${Math.round(toMs)} (${Math.round(toMs - fromMs)} ms)`;
}

/** Lists the faults and true outages beside the page's words. */
export function tellStory(
  { run, faults, troubles, aheadMs }: Situation,
  { headlines, page, reopened }: Watched,
): string {
  const { nodes, preVote, checkQuorum } = run.config;
  const shapeOf = (text = ''): string => text.replaceAll(/\d+\.\d s/g, '');
  const lines: (readonly [number, string])[] = [
    ...run.actions.map(({ atUs, action }) => [atUs / 1_000, `FAULT    ${JSON.stringify(action)}`] as const),
    ...troubles.map((one) => {
      const lateness = one.type === 'late' ? ` by ${one.byMs} ms` : '';
      return [one.fromMs, `STREAM   ${one.node} is ${one.type}${lateness}, ${nameSpan(one)}`] as const;
    }),
    ...run.outages.map((one) => {
      const leader = run.listStates({ fromMs: one.toMs, toMs: one.toMs })[0]?.leader;
      return [
        one.fromMs,
        `OUTAGE   ${nameSpan(one)}, then ${leader} ${one.hasElection ? 'is elected' : 'stays'}`,
      ] as const;
    }),
    ...page.outages.map((one) => [one.fromMs, `status   ${nameSpan(one)}`] as const),
    ...reopened.outages.map((one) => [one.fromMs, `export   ${nameSpan(one)}`] as const),
    ...headlines
      .filter(({ text }, place) => shapeOf(text) !== shapeOf(headlines[place - 1]?.text))
      .map(({ atMs, text }) => [atMs, `headline ${text}`] as const),
  ];
  return [
    JSON.stringify({ seed: run.seed, nodes, preVote, checkQuorum, faults, aheadMs }),
    `Times are milliseconds of the run. The page counts from ${run.attachMs}.`,
    ...lines.sort(([one], [other]) => one - other).map(([atMs, text]) => `${atMs.toFixed(0).padStart(6)} ${text}`),
    `\nThe episodes on the screen:\n${page.episodes.map((one) => `${nameSpan(one)}: ${one.text}`).join('\n')}\n`,
    printReport(page.report),
  ].join('\n');
}
