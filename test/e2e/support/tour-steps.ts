import { expect } from 'vitest';

/** A person with a mouse and keys, or with a finger, in any browser. The clock runs, and nothing calls `whitewater.*`. */
export interface Visitor {
  /** Waits for the elements with these words, and presses the one at that place. */
  press(selector: string, words: RegExp, place?: number): Promise<void>;
  pressButton(name: string | RegExp): Promise<void>;
  reload(): Promise<unknown>;
  countRowHeaders(name: RegExp): Promise<number>;
  evaluate(expression: string): Promise<unknown>;
}

/** The page notes each caption, so that a slow test misses none. */
export const noteCaptions = `(() => {
  globalThis.captions = new Set();
  new MutationObserver(() => captions.add(document.querySelector('.caption')?.textContent))
    .observe(document, { subtree: true, childList: true, characterData: true });
})()`;

const nodes = (status: string) => `.stage [data-node][data-status=${status}]`;
const pressNode = (visitor: Visitor, status: string) => visitor.press(`${nodes(status)} .node-name`, /n\d/);
const pressHint = (visitor: Visitor, words: RegExp) => visitor.press('.first-step [aria-disabled=false]', words);
const expectNode = (visitor: Visitor, status: string) =>
  expect.poll(() => visitor.evaluate(`document.querySelector('${nodes(status)}') !== null`)).toBe(true);
const readCaption = (visitor: Visitor, words: RegExp) =>
  expect.poll(() => visitor.evaluate('[...captions].join("\\n")')).toMatch(words);

/** Waits until that many logs have committed the index. A further election adds a no-op, so they can be ahead. */
async function expectCommitted(visitor: Visitor, index: number, logs: number): Promise<void> {
  const name = new RegExp(` ([${index}-9]|\\d\\d) committed`);
  await expect.poll(() => visitor.countRowHeaders(name), { interval: 250 }).toBe(logs);
}

/** The steps of the first tour in the README, by heading. */
export const steps: Readonly<Record<string, (visitor: Visitor) => Promise<void>>> = {
  'Watch the first election.': async (visitor) => {
    await readCaption(visitor, /won the election with 3 of 5 votes, and wrote a no-op/);
    await expectCommitted(visitor, 1, 5);
  },
  'Write a key.': async (visitor) => {
    await pressHint(visitor, /1 of 4\s*Write x=5/);
    await readCaption(visitor, /x=5 is safe/);
    await expectCommitted(visitor, 2, 5);
  },
  'Partition the network.': async (visitor) => {
    await pressHint(visitor, /2 of 4\s*Cut off n\d and n\d/);
    await expectCommitted(visitor, 3, 3);
  },
  'Write to both leaders.': async (visitor) => {
    await pressHint(visitor, /3 of 4\s*Write to both leaders/);
    await expectCommitted(visitor, 4, 3);
  },
  'Heal the network.': async (visitor) => {
    await pressHint(visitor, /4 of 4\s*Heal the network/);
    await expect
      .poll(() => visitor.evaluate(`document.querySelector('.first-step')?.textContent`))
      .toContain('Only one side can have a majority, so only one side can commit.');
    await expectCommitted(visitor, 4, 5);
    // Only three captions can wait, so those of the heal would displace one of the next election.
    await readCaption(visitor, /x=6 was overwritten/);
  },
  'Kill the leader.': async (visitor) => {
    await pressNode(visitor, 'leader');
    await visitor.pressButton('Kill');
    await readCaption(visitor, /The leader n\d is down/);
    await expectCommitted(visitor, 5, 4);
  },
  'Revive the killed node.': async (visitor) => {
    await pressNode(visitor, 'down');
    await visitor.press('[role=toolbar] button', /^Revive/);
    await expectCommitted(visitor, 5, 5);
  },
  'Watch it again.': async (visitor) => {
    await visitor.press('[role=tab]', /Timeline/);
    await visitor.press('[aria-label=Episodes] button', /is killed, and n\d takes/);
    await visitor.pressButton('Replay');
    await expectNode(visitor, 'down');
    await visitor.pressButton('Back to live');
    await expectCommitted(visitor, 5, 5);
  },
  'Reload the page.': async (visitor) => {
    await visitor.reload();
    await readCaption(visitor, /power failure/);
    await expectCommitted(visitor, 6, 5);
  },
  // The caller saves the file, because each browser does that in its own way.
  'Export the timeline.': async (visitor) => {
    await visitor.pressButton(/^Share/);
    await visitor.press('[role=tab]', /^Event timeline/);
    await visitor.press('[role=radio]', /Markdown/);
  },
};
