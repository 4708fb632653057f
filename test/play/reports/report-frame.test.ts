import MarkdownIt from 'markdown-it';
import { expect, it } from 'vitest';
import { readReportRun } from '../../../src/core/run-input/report-run.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { ScenarioPlayer } from '../../../src/learn/stories/scenario-player.ts';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import { reportOn } from '../../support/reported.ts';

const player = new ScenarioPlayer({ seed: 1, config: { ...defaultRunConfig, nodes: 3 } });
for (const line of ['wait 600ms', 'add', 'wait 400ms']) player.step(line);
const { run } = player;
const { report, timeline } = reportOn(run);

function write(format: 'html' | 'markdown', runName?: string): string {
  return Array.from(exportTimeline(timeline, { format, seed: 1, run, runName }), ({ text }) => text).join('');
}

it('the foot of a report says that its number of nodes is that of the start', () => {
  expect(report.about[0]).toBe('4 nodes');
  expect(report.notes.at(-1)).toMatch(/^The run started with 3 nodes, election timeout /);
});

it('a report has the name of its run as text', () => {
  const name = '<b>*No*</b> [pre](vote) & `x`';
  const escaped = '&lt;b&gt;*No*&lt;/b&gt; [pre](vote) &amp; `x`';
  expect(write('html', name)).toContain(`<title>${escaped} · `);
  expect(write('html', name)).toContain(`<dt>Run</dt><dd>${escaped}</dd>`);
  expect(new MarkdownIt({ html: true }).render(write('markdown', name))).toContain(`<strong>Run:</strong> ${escaped}<`);
  expect(write('html') + write('markdown')).not.toMatch(/>Run<|Run:/);
});

it.each(['html', 'markdown'] as const)('a report in %s opens again, whatever its run is called', (format) => {
  for (const name of [
    'http://localhost/#run=abc',
    'a\nWhitewater timeline · 3 nodes · b',
    '<!-- whitewater-run a -->',
  ]) {
    expect(readReportRun(write(format, name), format)).toEqual(readReportRun(write(format), format));
  }
});
