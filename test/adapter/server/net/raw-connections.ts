import { connect, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';

/** Connects, sends the text and collects the reply. The connection ends with the test. */
export function sendText(port: number, text: string): { readonly socket: Socket; readonly received: () => string } {
  let received = '';
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  socket.on('data', (data: Buffer) => {
    received += data.toString('latin1');
  });
  if (text !== '') socket.write(text);
  onTestFinished(() => void socket.destroy());
  return { socket, received: () => received };
}
