import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { RemoteNodes } from '../../../../src/play/control/remote/remote-nodes.ts';
import { defaultRun } from '../../../../src/core/driver/real-node-config.ts';

function watchNodes(nowUs: () => number, hasParent: boolean, events: TimelineEvent[] = []): RemoteNodes {
  const nodes = new RemoteNodes({
    address: 'ws://127.0.0.1:1',
    token: 'secret',
    hosted: { cluster: 'room', config: { ...defaultRun, nodes: 3 }, unsupported: {} },
    hasParent: () => hasParent,
    openSocket: () => expect.fail('No node has an address.'),
    nowUs,
    onEvents: (_, more) => void events.push(...more),
    onReply: () => undefined,
    onNodesChanged: () => undefined,
    onProblem: (message) => expect.fail(message),
  });
  onTestFinished(() => nodes.close());
  return nodes;
}

/** n2 hears n1 for three seconds. */
function hearUntil(nodes: RemoteNodes, nowUs: number): void {
  nodes.addMemberEvents(
    'n2',
    [3, 2, 1, 0].map((agoS) => ({
      atUs: nowUs - agoS * 1_000_000,
      actor: 'n2',
      event: { type: 'message-received', messageId: `n1.1.${agoS}`, from: 'n1', messageType: 'append-entries' },
    })),
  );
}

it.each([
  ['stays down if a page that has slept reads its old messages', 10, false, undefined],
  ['stays down while its parent says so', 14, true, undefined],
  ['is unreachable if its parent is, and others hear from it again', 14, false, true],
])('a killed node %s', (_, heardUntilS, hasParent, isUnreachable) => {
  let nowUs = 0;
  const nodes = watchNodes(() => nowUs, hasParent);
  nowUs = 10_000_000;
  nodes.updateProcesses([{ node: 'n1', status: 'down' }]);
  nowUs = heardUntilS * 1_000_000;
  hearUntil(nodes, nowUs);
  const machine = nodes.world?.machines['n1'];
  expect([machine?.status, machine?.isUnreachable]).toEqual(['down', isUnreachable]);
});

it('a node that its parent has started is back once others hear it, also before the page connects', () => {
  let nowUs = 0;
  const nodes = watchNodes(() => nowUs, true);
  nodes.updateProcesses([{ node: 'n1', status: 'down' }]);
  nodes.updateProcesses([{ node: 'n1', status: 'up' }]);
  nowUs = 4_000_000;
  hearUntil(nodes, nowUs);
  expect(nodes.world?.machines['n1']?.status).toBe('up');
});

describe('a node that acts before the page reaches it', () => {
  /** n2 hears the first process of n1, which is then killed. Its parent starts the second one at 1 s. */
  function restart() {
    vi.useFakeTimers({ now: 0 });
    onTestFinished(() => void vi.useRealTimers());
    const nowUs = (): number => Date.now() * 1_000;
    const events: TimelineEvent[] = [];
    const nodes = watchNodes(nowUs, true, events);
    const hear = (messageId: string): void =>
      nodes.addMemberEvents('n2', [
        {
          atUs: nowUs(),
          actor: 'n2',
          event: { type: 'message-received', messageId, from: 'n1', messageType: 'request-vote-reply' },
        },
      ]);
    const listReturnsUs = (): readonly number[] =>
      events.flatMap(({ atUs, event }) => (event.type === 'action' && event.action.type === 'revive' ? atUs : []));
    hear('n1.100.7');
    nodes.updateProcesses([{ node: 'n1', status: 'down', sinceUs: 0 }]);
    vi.advanceTimersByTime(1_000);
    nodes.updateProcesses([{ node: 'n1', status: 'up' }]);
    vi.advanceTimersByTime(500);
    return { nodes, hear, listReturnsUs };
  }

  it('returns before its first message, and the view waits for that', () => {
    const { nodes, hear, listReturnsUs } = restart();
    hear('n1.200.1');
    vi.advanceTimersByTime(50);
    hear('n1.200.2');
    nodes.updateProcesses([{ node: 'n1', status: 'up', sinceUs: 1_550_000 }]);
    expect(nodes.findCompleteUs()).toBe(1_499_999);
    vi.advanceTimersByTime(2_000);
    expect(listReturnsUs()).toEqual([1_499_999]);
    expect(nodes.findCompleteUs()).toBe(Infinity);
  });

  it.each(['down', 'paused'] as const)('returns although it is %s again before the page reaches it', (status) => {
    const { nodes, hear, listReturnsUs } = restart();
    hear('n1.200.1');
    vi.advanceTimersByTime(100);
    nodes.updateProcesses([{ node: 'n1', status, sinceUs: 1_600_000 }]);
    vi.advanceTimersByTime(2_000);
    expect([listReturnsUs(), nodes.world?.machines['n1']?.status]).toEqual([[1_499_999], status]);
  });

  it('does not return and end again if a slower stream repeats its last end', () => {
    const { nodes, hear, listReturnsUs } = restart();
    hear('n1.200.1');
    nodes.updateProcesses([{ node: 'n1', status: 'down', sinceUs: 0 }]);
    expect(listReturnsUs()).toEqual([]);
  });

  it.each(['n1.100.8', 'n1.50.8'])('does not return with the late message %s of a former process', (messageId) => {
    const { nodes, hear, listReturnsUs } = restart();
    hear(messageId);
    expect(nodes.findCompleteUs()).toBe(Infinity);
    vi.advanceTimersByTime(500);
    nodes.updateProcesses([{ node: 'n1', status: 'up', sinceUs: 2_000_000 }]);
    vi.advanceTimersByTime(2_000);
    expect(listReturnsUs()).toEqual([2_000_000]);
  });
});
