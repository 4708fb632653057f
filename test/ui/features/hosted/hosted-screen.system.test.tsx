// @vitest-environment happy-dom
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { HostedStatus } from '../../../../src/play/control/hosted-cluster.ts';
import type { RealTime } from '../../../../src/play/control/real-status.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { HostedCard } from '../../../../src/ui/features/hosted/hosted-card.tsx';
import { describeOwnNode, warnOfPromotion } from '../../../../src/ui/features/hosted/hosted-words.ts';
import { OwnNode } from '../../../../src/ui/features/hosted/own-node.tsx';
import { captionOf } from '../../../../src/play/narration/moment/caption.ts';
import { namesIn } from '../../../../src/play/narration/names/devices.ts';
import { headlineOf } from '../../../../src/play/narration/moment/headline.ts';
import { itemOfKey } from '../../../../src/ui/views/actions/action-list.ts';
import { Stage, StageDrawing } from '../../../../src/ui/views/stage/stage.tsx';
import { act } from '../../act.ts';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { contextOf } from '../../../../src/play/narration/narrated.ts';

await StageDrawing.load();

const hosted: HostedStatus = {
  devices: {
    n1: { kind: 'machine', machineId: 'm1', name: 'lectern', isReachable: true },
    n2: { kind: 'machine', machineId: 'm2', name: '<i>lab</i>', isReachable: true },
    n3: { kind: 'machine', machineId: 'm3', name: 'raspberrypi', isReachable: false },
    n4: { kind: 'tab', name: 'Blue phone' },
    n5: { kind: 'tab', name: 'Red phone' },
  },
  invitation: 'http://192.0.2.1:4101/#join=0',
  isHost: true,
  isHostReachable: true,
  hasEnded: false,
  isClosed: false,
  isSlowMotion: false,
  pages: 3,
};

describe('the warning beside "Become a voter"', () => {
  it.each([
    [['n1'], true],
    [['n1', 'n2'], false],
    [['n1', 'n2', 'n4'], true],
    [['n1', 'n2', 'n3', 'n4'], false],
  ])('for the voters %j is shown: %s', (voters, isShown) => {
    expect(warnOfPromotion(hosted, voters) !== undefined).toBe(isShown);
  });
});

it('calls nodes by their ids if their devices have the same name', () => {
  const twin = { kind: 'tab', name: 'Phone' } as const;
  const name = namesIn({ devices: { ...hosted.devices, n4: twin, n5: twin } });
  expect(['n1', 'n4', 'n5'].map(name)).toEqual(['lectern', 'n4', 'n5']);
});

describe('the screen of a hosted cluster', () => {
  let screen: TestScreen;
  const now = () => screen.playground.store.getState();
  beforeEach(async () => {
    screen = await drawScreen(
      <>
        <Stage />
        <OwnNode hosted={hosted} />
        <HostedCard showsNode={false} />
      </>,
    );
    await screen.playTo(1_000);
  });
  afterEach(() => screen.dispose());

  /** Shows the simulated cluster as a hosted one, in which the page has lost these nodes. */
  async function showHosted(
    lost: readonly NodeId[],
    changes: Partial<HostedStatus> = {},
    member?: NodeId,
    isReconnecting = false,
  ): Promise<void> {
    const { clock, liveTimeline, shownUs } = now();
    const real: RealTime = {
      address: 'ws://192.0.2.1:4101',
      cluster: 'hosted',
      behindUs: 0,
      isReconnecting,
      nodes: [],
      rates: { committed: 0, messages: 0 },
      unsupported: {},
      ...(member !== undefined && { member }),
      hosted: { ...hosted, ...changes },
    };
    const crashes = lost.map(
      (node) => ({ type: 'crash', node, reason: 'It is silent.', isUnreachable: true }) as const,
    );
    liveTimeline.append(
      crashes.map((action) => ({ atUs: shownUs, actor: 'cluster', event: { type: 'action', action } })),
    );
    await act(async () =>
      screen.playground.store.setState({
        clock: { ...clock, real },
        view: liveTimeline.view,
        shownUs: shownUs + 6_000_000,
      }),
    );
    await screen.frame();
  }

  it('shows the name of a device as text', async () => {
    await showHosted([]);
    expect(screen.text('[data-node="n2"] desc')).toContain('on <i>lab</i>');
    expect(screen.root.querySelector('i')).toBeNull();
  });

  it('names the device of the leader in the headline, and to the owner of a follower', async () => {
    const { leader = '' } = await screen.control.status();
    await showHosted([]);
    const name = hosted.devices[leader]?.name;
    expect(headlineOf(now()).title).toBe(`${name} is the leader`);
    expect(describeOwnNode(contextOf(now()), leader === 'n4' ? 'n5' : 'n4', namesIn(hosted))[0]).toBe(
      `You follow ${name}`,
    );
  });

  it('says nothing of the role of a leader that the page does not hear', async () => {
    const { leader = '' } = await screen.control.status();
    await showHosted([]);
    const { clock } = now();
    const real = clock.real ?? expect.unreachable();
    const unheard = { ...now(), clock: { ...clock, real: { ...real, unheard: [leader] } } };
    const name = hosted.devices[leader]?.name;
    expect(headlineOf(unheard).title).toBe(`No news from ${name}`);
    expect(captionOf(unheard).text).toBe(`This page does not hear ${name}, so its role is unknown.`);
    expect(headlineOf({ ...unheard, shownUs: clock.nowUs - 1 }).title).toBe(`${name} is the leader`);
  });

  it('calls a silent node unreachable, and does not offer to revive it', async () => {
    await showHosted(['n3']);
    expect(screen.text('[data-node="n3"] desc')).toBe('n3, unreachable for 6 s, on raspberrypi');
    expect(itemOfKey(now().view, 'n3', 'K', now().clock)?.reason).toContain('raspberrypi is unreachable');
  });

  it('says which devices must return, and offers the host to start over', async () => {
    await act(() => screen.control.transfer('n1'));
    await screen.playTo(1_500);
    await showHosted(['n3', 'n4', 'n5']);
    expect(captionOf(now()).text).toContain('no news from raspberrypi, Blue phone and Red phone');
    const card = await screen.until(() => screen.text('.hosted-trouble'));
    expect(card).toContain('Majority unknown. If writes fail, raspberrypi, Blue phone or Red phone must return.');
    expect(card).toContain('Blue phone: Its tab is closed or asleep.');
    expect(card).toContain('Start over');
    expect(card).not.toMatch(/revive/i);
  });

  it('blames no device while the page reconnects', async () => {
    await showHosted(['n1', 'n2', 'n3', 'n4', 'n5'], {}, undefined, true);
    await screen.until(() => screen.root.textContent.includes('Reconnecting…') || undefined);
    expect(headlineOf(now()).title).toBe('Reconnecting');
    expect(screen.root.textContent).not.toMatch(/Start over|Check its network/);
  });

  it('says that this device may be offline if it reaches no machine', async () => {
    await showHosted(['n1', 'n2', 'n3', 'n4', 'n5'], { devices: {} });
    const card = await screen.until(() => screen.text('.hosted-trouble'));
    expect(card).toContain('This device may be offline');
    expect(card).not.toMatch(/majority|Start over|command/i);
  });

  it('does not blame the network if the machines run another version', async () => {
    await showHosted(['n1', 'n2', 'n3', 'n4', 'n5'], { devices: {}, hasOtherVersion: true });
    expect(await screen.until(() => screen.text('.hosted-trouble'))).toContain('another version of Whitewater');
    expect(document.body.textContent).not.toContain('offline');
  });

  it('offers to join again if the host has given up the join of this tab', async () => {
    await showHosted([], {}, 'n6');
    expect(screen.text('.own-membership')).toBe('Join again');
    expect(await screen.until(() => screen.text('.own-words h2'))).toBe('You have not joined');
  });

  it('tells a guest that the host has started a new cluster', async () => {
    await showHosted([], { isHost: false, hasEnded: true });
    expect(screen.text('.hosted-trouble')).toContain('The host has started a new cluster.');
  });
});
