import { expect, it } from 'vitest';
import type { Examiner, ExamUpdate } from '../../../../src/exam/browser/examiner.ts';
import { examine, type Outcome } from '../../../../src/exam/core/exam.ts';
import { BuildSession } from '../../../../src/ui/features/build/build-session.ts';
import { edited, example, outcomesOf, programOf } from '../../../exam/subjects.ts';

const checks = ['elects-a-leader', 'votes-once', 'keeps-its-vote', 'commits-a-write', 'remembers-its-term'];
const votesTwice = edited([['isCurrent && isFree &&', 'isCurrent &&']]);

function start() {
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
  return { session, run, state: () => session.store.getState() };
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
  run(example);
  expect(state().verdict).toMatchObject({ kind: 'complete', text: 'All rules hold in 5 scenarios.' });
  await expect.poll(() => state().shown?.isCurrent).toBe(true);
  expect(state().shown?.isFailure).toBe(false);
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
