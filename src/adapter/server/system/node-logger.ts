import type { Writable } from 'node:stream';
import { type DestinationStream, type Logger, pino } from 'pino';

export const logLevels: readonly string[] = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'];

/**
 * Logs JSON lines to stderr. Log calls must not pass values or tokens; the redaction removes them all the same. Any other `level`
 * means info.
 */
export function createNodeLogger(
  node: string,
  level: string | undefined,
  destination: DestinationStream = new LogOutput(process.stderr),
): Logger {
  return pino(
    {
      level: level !== undefined && logLevels.includes(level) ? level : 'info',
      base: { node },
      redact: {
        paths: ['headers', '*.headers', 'body', '*.body', 'token', '*.token', 'value', '*.value'],
        remove: true,
      },
    },
    destination,
  );
}

/** While more bytes wait for the reader of the log, new lines are left out. */
const MAX_WAITING_BYTES = 1_048_576;

/** Writes log lines to a stream. If its reader stops reading, the node continues: later lines are left out, and their number is logged. */
class LogOutput implements DestinationStream {
  readonly #stream: Writable;
  #omitted = 0;

  constructor(stream: Writable) {
    this.#stream = stream;
  }

  write(line: string): void {
    if (this.#stream.writableLength > MAX_WAITING_BYTES) {
      this.#omitted += 1;
      return;
    }
    if (this.#omitted > 0) {
      const msg = `${this.#omitted} log lines are missing, because the log was not read in time.`;
      this.#stream.write(`${JSON.stringify({ level: 40, time: Date.now(), msg })}\n`);
      this.#omitted = 0;
    }
    this.#stream.write(line);
  }
}
