/** The parts of a WebSocket that a page uses. */
export interface PageSocket {
  readonly readyState: number;
  send(text: string): void;
  close(): void;
  addEventListener(type: 'open' | 'close' | 'error', listener: () => void): void;
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void;
}

export type OpenSocket = (url: string) => PageSocket;

/** The `readyState` of a socket that can send. */
export const OPEN = 1;
