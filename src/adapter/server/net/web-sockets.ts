import type { WebSocket, WebSocketServer } from 'ws';
import { TurnQueue } from './turn-queue.ts';
import { CLOSE_TIMEOUT_MS, MAX_MESSAGE_CHUNKS, MAX_MESSAGE_FRAGMENTS } from '../config/limits.ts';
import { Problem, refuseUpgrade } from './problem.ts';

/** The frames of all clients and pages that one turn reads have about this size. An empty frame takes time too. */
const TURN_BYTES = 131_072;
const FRAME_OVERHEAD_BYTES = 256;
const frames = new TurnQueue();

/**
 * Passes on the frames of a WebSocket in order. The socket is not read while a frame waits for its turn, or while `isFull`.
 * Returns a function to call when the result of `isFull` may have changed.
 */
export function readFrames(
  socket: WebSocket,
  onFrame: (data: Buffer, isBinary: boolean) => void,
  isFull = (): boolean => false,
): () => void {
  let waiting: readonly [data: Buffer, isBinary: boolean] | undefined;
  const update = (): void => {
    if (waiting !== undefined || isFull()) socket.pause();
    else if (socket.isPaused) socket.resume();
  };
  const handleWaiting = (): number => {
    const frame = waiting;
    waiting = undefined;
    // More frames can arrive while the connection is being closed.
    if (frame !== undefined && socket.readyState === socket.OPEN) onFrame(...frame);
    update();
    return ((frame?.[0].length ?? 0) + FRAME_OVERHEAD_BYTES) / TURN_BYTES;
  };
  socket.on('message', (data: Buffer, isBinary) => {
    const earlier = waiting;
    waiting = [data, isBinary];
    // Only the last frame of a read waits, because thousands of short ones would need much memory.
    if (earlier === undefined) frames.run(handleWaiting);
    else if (socket.readyState === socket.OPEN) onFrame(...earlier);
    update();
  });
  return update;
}

/** Answers upgrade requests that break the WebSocket protocol as other invalid requests. */
export function refuseMalformedUpgrades(server: WebSocketServer): void {
  server.on('wsClientError', (error, socket) => refuseUpgrade(socket, new Problem('bad-request', `${error.message}.`)));
}

/** The settings of all WebSocket servers. Each fragment and each chunk of a message costs memory, however small it is. */
export const webSocketSettings = {
  noServer: true,
  perMessageDeflate: false,
  closeTimeout: CLOSE_TIMEOUT_MS,
  maxFragments: MAX_MESSAGE_FRAGMENTS,
  maxBufferedChunks: MAX_MESSAGE_CHUNKS,
};

/** WebSocket close code for an invalid frame or a refused page (RFC 6455, 7.4.1). */
export const POLICY_VIOLATION = 1008;
