import { expect, it } from 'vitest';
import { readOpenedFile } from '../../../../src/play/control/files/open-file.ts';
import type { Examiner, ExamUpdate } from '../../../../src/exam/browser/examiner.ts';
import { checks as allChecks } from '../../../../src/exam/core/checks.ts';
import { examine, type Outcome } from '../../../../src/exam/core/exam.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { BuildSession } from '../../../../src/ui/features/build/build-session.ts';
import { findBlamedMessage } from '../../../../src/ui/views/diagram/draw-numbered.ts';
import { edited, example, outcomesOf, programOf } from '../../../exam/subjects.ts';

const someChecks = ['elects-a-leader', 'votes-once', 'keeps-its-vote', 'commits-a-write', 'remembers-its-term'];
const votesTwice = edited([['isCurrent && isFree &&', 'isCurrent &&']]);

function start(checks = someChecks) {
  let [source, listener]: [string, (update: ExamUpdate) => void] = ['', () => undefined];
  const explain = async (id: string) =>
    outcomesOf(programOf(source), { checks: [id], picturesAll: true })[id] as Outcome;
  const session = new BuildSession({
    subscribe: (given) => {
      listener = given;
      return () => undefined;
    },
    explain,
  } as Examiner);
  const run = (code: string): void => {
    source = code;
    listener({ type: 'started', checks });
    const options = { seed: 1, mapping: {}, checks, randomRuns: 1, budgetMs: 1, explained: [] };
    for (const event of examine(programOf(code), options, () => 0)) listener(event);
    listener({ type: 'ended' });
  };
  return { session, run, send: listener, state: () => session.store.getState() };
}

it('shows the first failure, and gets the picture of a later one when it is picked', async () => {
  const { session, run, state } = start();
  run(votesTwice);
  expect(state().verdict).toMatchObject({
    kind: 'failed',
    pictured: 'votes-once',
    source: 'Figure 2, RequestVote, rule 2',
  });
  expect(session.failing).toBe('votes-once');
  const first = state().shown?.picture;
  session.pick('keeps-its-vote');
  expect(state().shown).toMatchObject({ picture: first, isCurrent: false });
  await expect.poll(() => state().shown?.isCurrent).toBe(true);
  expect(state().shown?.picture).not.toBe(first);
});

it('says that the exam is passed only if no stage is left, and then shows a run that passes', async () => {
  const { run, state } = start();
  run(edited([['this.host.save({ currentTerm, votedFor, log, snapshot });', '']]));
  expect(state().verdict.title).toBe('Elections and replication pass. Next: crashes');
  expect(state().verdict.text).toContain('. To do: save the term');
  run(example);
  expect(state().verdict).toMatchObject({ kind: 'complete', text: 'All rules hold in 5 scenarios.' });
  await expect.poll(() => state().shown?.isCurrent).toBe(true);
  expect(state().shown?.blame).toBeUndefined();
});

it('drops a picture that arrives after the code has changed', async () => {
  const { session, run, state } = start();
  run(example);
  session.abandon();
  await Promise.resolve();
  await Promise.resolve();
  await Promise.resolve();
  expect(state().shown).toBeUndefined();
});

it('shows a failure in the scenario that aims at its rule, with the wrong message', async () => {
  const { run, state } = start(allChecks.filter(({ stage }) => stage === 'elections').map(({ id }) => id));
  run(votesTwice);
  await expect.poll(() => state().verdict.pictured).toBe('votes-once');
  expect(state().shown?.isCurrent).toBe(true);
  expect(state().shown?.blame?.messageId).toBeDefined();
  const picture = state().shown?.picture;
  if (picture === undefined) throw new Error('No picture is shown.');
  const opened = await readOpenedFile(new File([picture.timeline], 'run'));
  const timeline = new Timeline(picture.run.config);
  if ('recorded' in opened) timeline.append(await opened.recorded.events());
  expect(findBlamedMessage(timeline, state().shown?.blame?.messageId)).toMatchObject({
    isWrong: true,
    from: 'n1',
    event: { to: 'n3' },
  });
  expect(findBlamedMessage(timeline, undefined)).toMatchObject({ isWrong: false, from: 'n3', event: { to: 'n1' } });
});

it('the picture of a candidate that never leads ends in the first term that it wins', () => {
  const { run, state } = start(['elects-a-leader']);
  run(edited([['this.votes.size', 'this.votes.length']]));
  expect(state().verdict.title).toContain('in term 1,');
  expect(state().shown?.picture.timeline).not.toContain('"term":2');
});

it.each([false, true])('a late failure replaces the pass (its picture has arrived: %s)', async (hasPicture) => {
  const id = 'random-faults';
  const { run, send, state } = start([]);
  const failed = outcomesOf(programOf(votesTwice), { checks: ['votes-once'] })['votes-once'] as Outcome;
  run(example);
  send({ type: 'started', checks: [id] });
  const outOfTime = { runsLeft: 8, nextSeed: 2 };
  send({ type: 'result', id, outcome: { type: 'passed', runs: 1, plannedRuns: 9, outOfTime } });
  send({ type: 'running', id, run: 2 });
  const { verdict } = state();
  expect(`${verdict.title} ${verdict.remark}`).toMatch(/passes .* so far .* plays the rest now/);
  send({ type: 'running', id, run: 3 });
  expect(state().verdict).toEqual(verdict);
  if (hasPicture) await expect.poll(() => state().shown?.isCurrent).toBe(true);
  send({ type: 'result', id, outcome: failed });
  await new Promise((resolve) => setImmediate(resolve));
  expect(state()).toMatchObject({ verdict: { kind: 'failed' }, shown: { blame: { type: 'failed' } } });
});
