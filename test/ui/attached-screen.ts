import type { ReactNode } from 'react';
import { onTestFinished } from 'vitest';
import type { NodeFrame, PageFrame } from '../../src/adapter/protocol/attach-protocol.ts';
import { configurationOf } from '../../src/core/raft/types.ts';
import type { EventBody } from '../../src/core/timeline/events/event.ts';
import { defaultRunConfig } from '../../src/core/run/run.ts';
import { RemoteCluster } from '../../src/play/control/remote/remote-cluster.ts';
import { eventBodies } from '../core/timeline/samples.ts';
import { FakeSocket } from '../play/control/remote/fake-socket.ts';
import { eventually } from '../support/eventually.ts';
import { drawScreen, type TestScreen } from './screen.tsx';

const APPLIED = { type: 'applied', index: 2, result: { type: 'ok', value: 'yes' } } as const;

interface AttachedScreen {
  readonly control: RemoteCluster;
  readonly screen: TestScreen;
  readonly pass: (milliseconds: number) => void;
  /** Lets 50 ms pass, and draws a frame. */
  readonly frame: () => Promise<void>;
  /** Draws such frames until `find` returns something. */
  readonly until: <Found>(find: () => Found | undefined) => Promise<Found>;
}

/** A page that is attached to one node, which commits each write in 10 ms. Time passes, and frames are drawn, only on request. */
export async function drawAttached(part: ReactNode): Promise<AttachedScreen> {
  let nowUs = 1e12;
  let showFrame = (): void => undefined;
  const socket = new FakeSocket();
  const send = (frame: NodeFrame): void => socket.emit('message', JSON.stringify(frame));
  const emit = (...bodies: readonly EventBody[]): void =>
    send({
      type: 'events',
      events: bodies.map((event) => ({ atUs: nowUs, actor: 'n1', event })),
      complete: { n1: nowUs },
    });
  const answer = (frame: PageFrame): void => {
    if (frame.type === 'ping') send({ type: 'pong', id: frame.id, atUs: nowUs });
    if (frame.type === 'request') {
      nowUs += 10_000;
      const { requestId } = frame.message;
      send({ type: 'reply', messageId: `reply.${requestId}`, requestId, outcome: APPLIED });
    }
    if (frame.type !== 'hello') return;
    const nodes = [{ id: 'n1', addresses: ['n1:1'] }];
    const config = defaultRunConfig;
    send({ type: 'welcome', cluster: 'c', node: 'n1', nodes, config, unsupported: {}, hasTabs: true });
    const { report } = eventBodies['state-report'][0];
    emit({ type: 'state-report', report: { ...report, configuration: configurationOf(['n1']) } });
  };
  socket.send = (text) => queueMicrotask(() => answer(JSON.parse(text) as PageFrame));
  const control = await RemoteCluster.attach({
    address: 'ws://n1:1',
    openSocket: () => {
      setTimeout(() => socket.emit('open'));
      return socket;
    },
    frames: (callback) => {
      showFrame = () => callback(0);
      return () => undefined;
    },
    nowUs: () => nowUs,
    clientName: 'page',
  });
  const screen = await drawScreen(part, control);
  onTestFinished(() => screen.dispose());
  const pass = (milliseconds: number): void => {
    nowUs += milliseconds * 1_000;
    emit();
  };
  const frame = async (): Promise<void> => {
    pass(50);
    showFrame();
    await screen.frame();
  };
  const until = <Found>(find: () => Found | undefined): Promise<Found> =>
    eventually('the screen shows it', async () => {
      await frame();
      return find();
    });
  return { control, screen, pass, frame, until };
}
