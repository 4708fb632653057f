import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { createSimulatedCluster } from '../../../../src/play/control/run/simulated-engine.ts';
import { parseChallenge } from '../../../../src/learn/challenges/challenge.ts';
import { startingRun } from '../../../../src/learn/challenges/play-challenge.ts';
import { type ChallengePage, ChallengeSession } from '../../../../src/ui/features/learn/challenge/challenge-session.ts';

function openSession() {
  const yaml = readFileSync('src/learn/ladder/01-no-leader.yaml', 'utf8');
  const challenge = parseChallenge(yaml);
  const start = startingRun(challenge);
  const control = createSimulatedCluster({ seed: start.seed, config: start.config, recording: start });
  const page = { store: createStore(() => ({ control })), actions: { attempt: (work: () => unknown) => void work() } };
  const session = new ChallengeSession(page as unknown as ChallengePage, { yaml, challenge, start }, 'own');
  onTestFinished(() => {
    session.end();
    return control.dispose();
  });
  return { start, control, session };
}

it('keeps refused changes of the members out of the run until it ends', () => {
  const { control, session } = openSession();
  expect(control.recordsRefusals).toBe(false);
  session.end();
  expect(control.recordsRefusals).toBe(true);
});

it('has the result of an Undo or Redo ready for a reload as soon as it is pressed', async () => {
  const { start, control, session } = openSession();
  await control.advanceTo(start.untilUs / 1_000 + 50);
  await control.kill('n1');
  await control.advanceTo(start.untilUs / 1_000 + 100);

  for (const press of [() => control.takeBack(), () => control.redo()]) {
    const pressed = press();
    const kept = session.run;
    expect(await pressed).toMatchObject({ type: 'kill' });
    expect(kept).toEqual(await control.run());
  }
  await control.kill('n2');
  const run = await control.run();
  expect(session.run).toEqual(run);
});
