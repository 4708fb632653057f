import { expect, it, onTestFinished } from 'vitest';
import { Room } from '../../adapter/hosted/room.ts';
import { describeInEngines, PHONE, withoutTrust } from './engines.ts';
import { goBack, leaveForManual } from './navigation.ts';

async function host(...args: readonly string[]): Promise<Room> {
  const room = new Room();
  onTestFinished(() => room.end());
  await room.host(...args);
  return room;
}

const statuses = `globalThis.whitewater?.status().then(({ nodes }) => nodes.map(({ status }) => status).join())`;
const ownNode = `globalThis.whitewater?.status().then(({ nodes, clock }) => nodes.find(({ id }) => id === clock.real?.member))`;

/** A page that was too busy for its connections gives another reason. */
const unreached = `whitewater.events().then((events) => events.flatMap(({ event: { action } }) =>
  action?.type === 'crash' && action.node !== 'n1' && action.reason.includes('cannot be reached') ? action.reason : []))`;

const submitted = `whitewater.events().then((events) =>
  events.flatMap(({ event }) => (event.type === 'request-submitted' ? event.requestId : [])))`;

const outcomes = `globalThis.whitewater?.events().then((events) =>
  events.flatMap(({ event }) => (event.type === 'request-ended' ? event.requestId + ' ' + event.outcome.type : [])))`;

const absenceCount = `whitewater.events().then((events) => events.filter(({ event }) => event.isPageAway).length)`;

const lastStoredMs = `new Promise((resolve) => {
  indexedDB.open('whitewater/recordings').onsuccess = ({ target: { result: database } }) => {
    const reading = database.transaction('recordings').objectStore('recordings').getAll(IDBKeyRange.bound('head/', 'head0'));
    reading.onsuccess = () => resolve(Math.max(0, ...reading.result.map(({ savedMs }) => savedMs)));
    database.close();
  };
})`;

const missingParts = `fetch('lesson-parts.json').then((list) => list.json()).then((paths) =>
  paths.filter((path) => performance.getEntriesByName(new URL(path, location).href).length === 0))`;

describeInEngines((open) => {
  it('a paused node keeps neither the page nor its node from the others, and is noticed when it resumes', async () => {
    const room = await host('--nodes', '3');
    const tab = await open(room.invitation);
    await tab.pressButton('Join as a node');
    await tab.poll(statuses).toBe('up,up,up,up');
    await tab.poll('Object.keys(localStorage).join()').toContain('whitewater.seats.');
    await room.runUntilDone('lectern', 'put', 'x', '5');
    await tab.poll(ownNode).toMatchObject({ store: { x: '5' } });
    await tab.script(`await whitewater.pauseNode('n1');`);
    await tab.reload();
    await tab.poll(statuses).toBe('paused,up,up,up');
    await tab.poll(`whitewater.set('y', '6').then(({ type }) => type)`).toBe('committed');
    await tab.poll(ownNode).toMatchObject({ store: { x: '5', y: '6' } });
    expect(await tab.evaluate(unreached)).toEqual([]);

    await tab.script(`await whitewater.resumeNode('n1');`);
    await tab.expectKeys({ x: '5', y: '6' }, 4);
    await tab.expectNoErrors();
  });

  it('the node of a tab that was left runs in a second tab, and again in the first after Back', async () => {
    const room = await host();
    const first = await open(room.invitation);
    await first.pressButton('Join as a node');
    await room.runUntilDone('lectern', 'put', 'x', '5');
    await first.poll(ownNode).toMatchObject({ store: { x: '5' } });
    await first.poll('Object.keys(localStorage).join()').toContain('whitewater.seats.');
    const { id } = (await first.evaluate(ownNode)) as { id: string };
    await leaveForManual(first);

    const second = await open(room.invitation);
    await room.runUntilDone('lectern', 'put', 'y', '6');
    await second.poll(ownNode).toMatchObject({ id, store: { x: '5', y: '6' } });
    await leaveForManual(second);

    await goBack(first);
    await room.runUntilDone('lectern', 'put', 'z', '7');
    await first.poll(ownNode).toMatchObject({ id, store: { x: '5', y: '6', z: '7' } });
    await first.expectNoErrors();
  });

  it('a phone joins without a secure context, stores a write, and is the same node after a reload', async () => {
    const room = await host();
    const tab = await open(withoutTrust(room.invitation), PHONE);
    expect(await tab.evaluate('isSecureContext')).toBe(false);
    await tab.pressButton('Join as a node');
    await room.runUntilDone('lectern', 'put', 'x', '5');
    await tab.poll(ownNode).toMatchObject({ store: { x: '5' } });
    const { id } = (await tab.evaluate(ownNode)) as { id: string };
    await tab.poll('Object.keys(localStorage).join()').toContain('whitewater.seats.');
    await tab.reload();
    await room.runUntilDone('lectern', 'put', 'y', '6');
    await tab.poll(ownNode).toMatchObject({ id, store: { x: '5', y: '6' } });
    await tab.expectNoErrors();
  });

  it.each([
    ['on this machine', (address: string) => address],
    ['over plain HTTP', withoutTrust],
  ])('three reloads %s keep the timeline, and the report has all of it', async (_, addressOf) => {
    const room = await host('--nodes', '3');
    const tab = await open(addressOf(room.invitation));
    await tab.pressButton('Only watch');
    await tab.poll(`whitewater.set('x', '5').then(({ type }) => type)`).toBe('committed');
    await tab.script(`await whitewater.kill('n3');`);
    await tab.poll(statuses).toBe('up,up,down');
    for (const count of [1, 2, 3]) {
      await tab.poll(`whitewater.set('x', '${count}').then(({ type }) => type)`).toBe('committed');
      await tab.reload();
      await tab.poll(statuses).toBe('up,up,down');
    }

    await tab.script(`await whitewater.revive('n3');`);
    await tab.poll(`whitewater.set('y', '6').then(({ type }) => type)`).toBe('committed');
    await tab.expectKeys({ x: '3', y: '6' }, 3);
    const requestIds = (await tab.evaluate(submitted)) as string[];
    expect(requestIds).toEqual(requestIds.map((_id, place) => `r${place + 1}`));
    await tab.pressButton(/^Share/);
    await tab.press('[role=tab]', /^Event timeline/);
    const report = await tab.saveReport();
    expect(/<title>[^<]*/.exec(report)?.[0]).toContain('was killed');
    const phrases = [
      'set x to 5',
      'Kill n3',
      'The page was away, and did not hear n1',
      'set y to 6',
      ...[1, 2, 3].map((count) => `set x to ${count}`),
    ];
    expect(phrases.filter((phrase) => !report.includes(phrase))).toEqual([]);
    await tab.expectNoErrors();
  });

  it('a request keeps its outcome if the page is left as soon as it has it, by a reload or for another page', async () => {
    const room = await host();
    const tab = await open(room.invitation);
    await tab.pressButton('Only watch');
    await tab.poll(statuses).toBe('up');
    const expected: string[] = [];
    for (const exit of ['reload', 'reload', 'back', 'reload']) {
      const leave = exit === 'reload' ? 'location.reload()' : `location.assign('manual/')`;
      await tab.evaluate('globalThis.isOld = true');
      await tab.leave(`whitewater.set('x', '1').then(() => ${leave});`, '!globalThis.isOld');
      if (exit === 'back') await goBack(tab);
      expected.push(`r${expected.length + 1} committed`);
      await tab.poll(outcomes).toEqual(expected);
      await tab.poll(statuses).toBe('up');
    }
    expect(await tab.evaluate(absenceCount)).toBe(4);
    await tab.poll('Object.keys(sessionStorage).join()').not.toContain('tail');
    await tab.expectNoErrors();
  });

  it('over plain HTTP, Runs lists the recording of another tab once that is left, and opens it', async () => {
    const room = await host();
    const first = await open(withoutTrust(room.invitation));
    await first.pressButton('Only watch');
    await first.poll(`whitewater.set('x', '5').then(({ type }) => type)`).toBe('committed');
    const writtenMs = await first.evaluate('Date.now()');
    await first.poll(lastStoredMs).toBeGreaterThan(Number(writtenMs) + 2_000);
    const second = await open(withoutTrust(room.invitation));
    await second.command('runs');
    const entries = `(dispatchEvent(new Event('focus')), document.querySelector('section.runs')?.querySelectorAll('li').length)`;
    await second.poll(entries).toBe(0);
    await leaveForManual(first);
    await second.poll(`document.querySelector('section.runs li') !== null || ${entries}`).toBe(true);
    await second.pressButton('Open');
    await second.poll(submitted).toContain('r1');
    await second.pressButton('Back to the real cluster');
    await second.poll(submitted).toEqual([]);
    await second.expectNoErrors();
  });

  it('the host’s local page writes, is the host’s again at its bare address, and keeps the lesson after Start over', async () => {
    const room = await host();
    const tab = await open(room.localPage);
    await tab.poll(`globalThis.whitewater?.set('x', '5').then(({ type }) => type)`).toBe('committed');
    await tab.poll(`document.querySelector('.join-line textarea')?.value`).toContain(room.invitation);
    const writtenMs = await tab.evaluate('Date.now()');
    await tab.poll(lastStoredMs).toBeGreaterThan(Number(writtenMs) + 2_000);
    await tab.reload();
    expect(await tab.evaluate('location.href')).toBe(new URL('/', room.localPage).href);
    await tab.pressButton('Start over');
    await tab.poll(`document.querySelector('.join-line textarea')?.value.includes('${room.secret}')`).toBe(false);
    await tab.pressButton('Close the invitation');
    await tab.command('runs');
    await tab.pressButton('Open');
    await tab.poll(submitted).toContain('r1');
    await tab.expectNoErrors();
  });

  it('a phone joins with the copy that it keeps of its worker', async () => {
    const room = await host();
    const tab = await open(room.invitation, PHONE);
    await tab.evaluate('performance.setResourceTimingBufferSize(5000)');
    await tab.poll(missingParts).toEqual([]);
    await tab.pressButton('Join as a node');
    await tab.poll(statuses).toBe('up,up');
  });

  it('a phone opens the diagram after its host has stopped', async () => {
    const room = await host();
    const tab = await open(room.invitation, PHONE);
    await tab.evaluate('performance.setResourceTimingBufferSize(5000)');
    await tab.pressButton('Only watch');
    await tab.poll(missingParts).toEqual([]);
    await room.stop('lectern');
    await tab.pressButton('More panels');
    await tab.press('[role=menuitem]', /^Diagram/);
    await tab.poll(`document.querySelector('.diagram, .load-failure') !== null`).toBe(true);
    expect(await tab.evaluate('document.body.innerText')).not.toContain('could not be loaded');
  });
});
