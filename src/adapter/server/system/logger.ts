/** A node's log. A pino logger fits. Messages never contain clients' values or tokens. */
export type NodeLogger = Readonly<
  Record<'debug' | 'info' | 'warn' | 'error', (fields: object, message: string) => void>
>;

const ignore = (): void => undefined;
export const silentLogger: NodeLogger = { debug: ignore, info: ignore, warn: ignore, error: ignore };
