import { expect, it } from 'vitest';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { explain } from '../../src/inspect/report/explain.ts';
import { htmlReport } from '../../src/inspect/report/html-report.ts';
import { readEvidence, type Report } from '../../src/inspect/report/report.ts';
import { openSample } from './sample-files.ts';

it('writes a page without scripts and links to the network, in which markup in the files stays text', () => {
  const lines = [
    '{"ts":"2026-01-02T03:04:05.000Z","msg":"starting an etcd server","name":"<img-src=x>"}',
    '{"ts":"2026-01-02T03:04:05.100Z","msg":"newRaft a1 [peers: [], term: 1, commit: 0]"}',
    '{"ts":"2026-01-02T03:04:06.100Z","msg":"a1 became leader at term 2 <script>alert(1)</script> http://192.0.2.1"}',
  ].join('\n');
  const report = readEvidence([memoryFile('<b>"n1.log', Buffer.from(lines))]);
  const html = report === undefined ? '' : htmlReport(report);
  expect(html).toContain('&lt;img-src=x&gt;');
  expect(html).not.toMatch(/<(?:script|img|b>")|(?:src|href)="(?!#)/);
  // Each cited line has a link to its text.
  const [, target = ''] = /<a href="#([^"]+)">[^<]*:3<\/a>/.exec(html) ?? [];
  expect(html).toContain(`<li id="${decodeURIComponent(target)}">`);
});

it('gives neighbouring terms different colours, also if their numbers are eight apart', () => {
  const lines = [
    '{"ts":"2026-01-02T03:04:05.000Z","msg":"starting an etcd server","name":"n1"}',
    '{"ts":"2026-01-02T03:04:06.100Z","msg":"a1 became leader at term 2"}',
  ].join('\n');
  const report = readEvidence([memoryFile('n1.log', Buffer.from(lines))]);
  const [group] = report?.groups ?? [];
  if (report === undefined || group === undefined) throw new Error('The log was not understood.');
  const terms = new Map([1, 9, 17, 25].map((term, place) => [place + 1, term]));
  const disk = { term: 25, commit: 4, lastIndex: 4, lastTerm: 25, terms, commandAt: () => 'put', problem: undefined };
  const html = htmlReport({ ...report, groups: [{ ...group, members: [{ label: 'n1', disk }] }] });
  const hues = [...html.matchAll(/<td class="t(\d)">term (\d+) /g)].map(([, hue]) => hue);
  expect(hues).toHaveLength(4);
  expect(new Set(hues).size).toBe(4);
});

it('begins with the state, and quotes fatal lines as text before the details', () => {
  const lines = [
    '{"ts":"2026-01-02T03:04:06.100Z","msg":"7c3e91b04fd2a856 became leader at term 2"}',
    'panic: <img src=x> is broken',
  ].join('\n');
  const report = readEvidence([memoryFile('stdin', Buffer.from(lines))]);
  const [answer] = (report === undefined ? '' : htmlReport(report)).split('<h2>Details</h2>');
  expect(answer).toMatch(/<h2>[^<]*7c3e91b0.*stdin:2.*panic: &lt;img src=x&gt; is broken/s);
  expect(answer).not.toContain('<img');
});

it('shows the recovery from data folders as steps with their risks, on the page and in HTML', async () => {
  const disks = (await openSample('etcd/leader-killed-3.5.30')).filter(({ path }) => path.includes('/member/'));
  const { details, recoveries, html, report } = explain(readEvidence(disks) as Report);
  const statements = recoveries.flatMap(({ rows }) => rows.flatMap((row) => row.statements));
  const steps = statements.flatMap(({ step, laterSteps = [] }) => (step === undefined ? laterSteps : [step]));
  expect(steps.map(({ risk }) => risk)).toEqual(['changes', 'looks', 'destroys']);
  expect(html).toMatch(/class="step destroys".*Only if.*At risk.*Copy first.*<span>restore<\/span>/);
  expect(details).not.toContain('snapshot restore');
  expect(report).toMatch(/can destroy data[^]*snapshot restore/);
});
