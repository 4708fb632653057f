import { expect, test } from 'vitest';
import { describe } from '../../../src/core/timeline/describe/describe.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import { describeOnScreen } from '../../../src/play/narration/names/event-words.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';
import { readRecordedEvents } from '../../support/recorded-events.ts';

async function eventsOfWrite(key: string, value: string): Promise<readonly TimelineEvent[]> {
  const control = createSimulatedCluster({ seed: 7 });
  await control.reset({ seed: 7, config: { forwarding: true } });
  await control.advanceTo(1_000);
  void control.set(key, value);
  void control.get(key);
  await control.advanceTo(2_000);
  await control.kill('n1');
  await control.advanceTo(2_001);
  const events = await readRecordedEvents(control);
  await control.dispose();
  return events;
}

const onScreen = (event: TimelineEvent): string => describeOnScreen(event, { isFile: false }).text;

test('no text on the screen calls the person c1', async () => {
  const texts = (await eventsOfWrite('x', '5')).map(onScreen);
  expect(texts.filter((text) => /c1|\p{Cc}|^you|^You \w+s\b/u.test(text))).toEqual([]);
  expect(texts).toEqual(expect.arrayContaining(['You request: set x to 5', 'You kill n1']));
});

test('keys and values that look like the person stay as they are', async () => {
  const texts = (await eventsOfWrite('c1', "c1's\u0001")).map(onScreen);
  expect(texts).toContain(String.raw`You submit request r1: set c1 to "c1's\u0001"`);
});

test('the clients and actions of an opened file keep their names', async () => {
  for (const event of await eventsOfWrite('x', '5')) {
    expect(describeOnScreen(event, { isFile: true })).toEqual(describe(event));
  }
});
