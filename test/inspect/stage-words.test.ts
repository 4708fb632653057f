import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { readTrace } from '../../src/core/check/traces/read-content.ts';
import { describe } from '../../src/core/timeline/describe/describe.ts';
import { excerptOf } from '../../src/core/timeline/export/excerpt.ts';
import { headerOf } from '../../src/core/timeline/export/ndjson.ts';
import { Timeline } from '../../src/core/timeline/timeline.ts';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { explain } from '../../src/inspect/report/explain.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { RecordedCluster } from '../../src/play/control/files/recorded-cluster.ts';
import { createReport } from '../../src/play/reports/report.ts';
import { headlineOf } from '../../src/play/narration/moment/headline.ts';
import { narratedOf } from '../support/narrated.ts';
import { finish } from '../support/reported.ts';
import { fixtures } from './sample-files.ts';

async function showOnStage(sample: string, ...members: readonly string[]) {
  const files = members.map((member) =>
    memoryFile(`${member}.log`, gunzipSync(readFileSync(`${fixtures}etcd/${sample}/${member}.log.gz`))),
  );
  const read = readTrace(explain(readEvidence(files) ?? expect.unreachable()).groups[0]?.trace ?? '');
  if (read === undefined || 'error' in read) throw new Error(read?.error);
  const { trace } = read;
  const timeline = new Timeline(trace.config);
  timeline.append(trace.events);
  const { clock } = await new RecordedCluster(sample, trace, timeline).status();
  const headline = headlineOf({ ...narratedOf(timeline, trace.config, timeline.view.atUs), clock });
  return { trace, timeline, headline };
}

it('a member with the name n2 is n2 on the stage, also beside members that have only an ID', async () => {
  const { trace } = await showOnStage('leader-killed-3.5.30', 'n2');
  expect(trace.names['n2'] ?? 'n2').toBe('n2');
});

it('the stage does not claim that all members run, which logs do not prove', async () => {
  const { headline } = await showOnStage('leader-killed-3.5.30', 'n1', 'n2', 'n3');
  expect(headline).toMatchObject({ title: 'n1 is the leader', detail: 'Term 4.' });
});

it('the export of a lost quorum invents no disk, no sender and no missing election', async () => {
  const { trace, timeline } = await showOnStage('lost-quorum-pre-vote-3.4.16', 'n3');
  const texts = trace.events.map((timed) => describe(timed).text);
  expect(texts).toContain('n3 moves to term 2');
  expect(texts.filter((text) => /empty disk|seen in a message/.test(text))).toEqual([]);
  const provenance = { origin: trace.origin, invariants: trace.invariants };
  const excerpt = excerptOf(timeline, {}, { seed: 0, untilUs: timeline.view.atUs, provenance });
  expect(finish(createReport(excerpt)).title).toBe('No leader is known at the end');
});

it('a killed leader is down from the next election until its start, and does not step down', async () => {
  const { trace } = await showOnStage('leader-killed-3.5.30', 'n1', 'n2', 'n3');
  const story = trace.events.flatMap(({ atUs, actor, event }) => {
    const what = event.type === 'action' ? event.action.type : `${actor} ${event.type}`;
    return /kill|revive|n1 became-follower|n3 became-(?:candidate|leader)/.test(what)
      ? [[what, Math.round(atUs / 1_000)]]
      : [];
  });
  expect(story).toEqual([
    ['kill', 2_135],
    ['n3 became-candidate', 2_135],
    ['n3 became-leader', 2_138],
    ['revive', 2_260],
  ]);
});

it('logs do not show when a leader stopped or whether a vote arrived, so the export does not claim either', async () => {
  const { trace, timeline } = await showOnStage('leader-killed-3.5.30', 'n1', 'n2', 'n3');
  const provenance = { origin: trace.origin, invariants: trace.invariants };
  const excerpt = excerptOf(timeline, {}, { seed: 0, untilUs: timeline.view.atUs, provenance });
  const { facts } = finish(createReport(excerpt));
  expect(Object.fromEntries(facts.map(({ subject, text }) => [subject, text]))).toMatchObject({
    Faults: 'n1 was down for at least 125 ms.',
    Outages: 'The file shows an outage, but not when it began.',
  });
  const texts = trace.events.map((timed, at) => describe(timed, timeline.viewAfter(at - 1)).text);
  expect(texts).toContain('n2 gives n1 its vote in term 2; the file does not show that it arrives');
});

it('an export that begins later than its trace gives only lower bounds too, when it is opened again', async () => {
  const { trace, timeline } = await showOnStage('leader-killed-3.5.30', 'n1', 'n2', 'n3');
  const context = {
    seed: 0,
    untilUs: timeline.view.atUs,
    provenance: { origin: trace.origin, invariants: trace.invariants },
  };
  const part = excerptOf(timeline, { fromUs: 2_100_000 }, context);
  const read = readTrace([headerOf(part), ...part.events].map((line) => JSON.stringify(line)).join('\n'));
  if (read === undefined || 'error' in read) throw new Error(read?.error);
  const opened = new Timeline(read.trace.config);
  opened.append(read.trace.events);
  const { facts } = finish(createReport(excerptOf(opened, {}, context)));
  expect(facts.find(({ subject }) => subject === 'Faults')?.text).toBe('n1 was down for at least 125 ms.');
});
