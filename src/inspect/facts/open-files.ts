// "Too many open files": the process has used up its file descriptors.
import type { LineFacts, LogFile, LogLine } from '../model/evidence.ts';
import type { KnownMessage } from '../model/known-message.ts';
import { look } from '../model/step.ts';
import { fatalKindOf, isEchoOf } from '../read/logs/alarms.ts';

/** "In system" is the limit of the whole machine. Linux gives the same error at its limit of inotify instances. */
const OTHER_LIMIT = /too many open files in system|inotify|fsnotify|watcher: too many open files/i;
const OF_SOCKET = /\b(?:socket|accept4?(?: tcp[46]? \S+)?): too many open files/i;
/** Consul quotes the error of the server that it has called after these words. */
export const OF_CALLED_SERVER = 'rpc error making call';
const WORDS = 'oo many open files';

export function mentionsLimit(text: string): boolean {
  return text.includes(WORDS) && !OTHER_LIMIT.test(text);
}

/** Returns true if the writer of the line could not open or accept a connection. Any other error of an RPC can be the peer's. */
export function lacksSocket(text: string): boolean {
  return mentionsLimit(text) && OF_SOCKET.test(text) && !text.includes(OF_CALLED_SERVER);
}

export const COMPARE_WITH_LIMIT = look(
  'Compare the number of open files of that server with its limit. PID is the ID of its process. If that has ended, run these commands after its next start.',
  'ls /proc/PID/fd | wc -l',
  "grep 'open files' /proc/PID/limits",
);

export const outOfFiles: KnownMessage = {
  id: 'too-many-open-files',
  words: [WORDS],
  meaning: 'The server has run out of file descriptors.',
  steps: [COMPARE_WITH_LIMIT],
  isFatal: true,
  isGeneric: true,
  weight: 'cause',
};

/**
 * Gives {@link outOfFiles} to the fatal lines with that error, in place of any other message. Such a message names what the server was
 * doing, and would blame a file that it could not even open.
 */
export function markFatalLimits(logs: readonly LogFile[], bySystem: readonly Map<LogLine, LineFacts>[]): void {
  const limited = logs.filter(
    (log) => log.isOfOtherPrograms !== true && log.lines.some(({ text }) => mentionsLimit(text)),
  );
  for (const found of limited.length === 0 ? [] : bySystem) {
    const known = logs.filter(({ lines }) => lines.some((line) => found.has(line)));
    // A file with known lines, such as a journal, can also have the fatal lines of other programs.
    const own = limited.filter((log) => known.includes(log) || !known.some(({ path }) => path === log.path));
    for (const log of own) markLines(log, found);
  }
}

function markLines({ lines }: LogFile, found: Map<LogLine, LineFacts>): void {
  let last: string | undefined;
  for (const line of lines) {
    const { text } = line;
    // The time that a container runtime has added stays in the text.
    const isEcho = last !== undefined && isEchoOf(text.replace(/^.*?(?=panic: )/, ''), last);
    if (!isEcho && !mentionsLimit(text)) {
      if (last !== undefined && fatalKindOf(text) !== undefined) last = undefined;
      continue;
    }
    const known = found.get(line) ?? { facts: [], message: undefined, isTypical: false };
    const isFatal =
      known.message?.isFatal === true ||
      known.facts.some(({ type }) => type === 'fatal') ||
      fatalKindOf(text) !== undefined;
    if (!isFatal) continue;
    found.set(line, { ...known, message: outOfFiles });
    last = isEcho ? undefined : text;
  }
}
