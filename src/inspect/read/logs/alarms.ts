import type { LogFile, LogLine } from '../../model/evidence.ts';

/** Lines that differ only in their times, numbers and IDs. */
export interface Alarm {
  /** The last of them. */
  readonly line: LogLine;
  readonly count: number;
  /** They were counted in a sample of a large log. */
  readonly isEstimate: boolean;
}

export type FatalKind =
  'killed' | 'exit-code' | 'panic' | 'assertion' | 'signal' | 'out-of-memory' | 'exception' | 'fatal';

/** Begins a stack of Python. The exception is named after the indented lines. */
export const TRACEBACK = 'Traceback (most recent call last)';

const MAX_FATAL = 5;
const MAX_SHAPES = 2000;
/** The level and the message are in this many characters at the start of a line. */
const HEAD = 600;

const anyOf = (...patterns: readonly RegExp[]): RegExp => new RegExp(patterns.map(({ source }) => source).join('|'));

/** A shell names the signal on a line of its own, or between the job and its command. */
const inShell = (signals: RegExp): RegExp =>
  new RegExp(
    String.raw`(?:^\s*|:\d\d\S* )(?:${signals.source})(?:: \d+)?\s*$|(?:line \d+: +\d+|^\[\d+\][ +-]*\d*|^zsh:) +(?:${signals.source})\b`,
  );

/** Compose, Docker and kubectl add 128 to the number of a signal. Nomad tells of its tasks in such words, but later in a line. */
const inContainer = (codes: RegExp): RegExp =>
  new RegExp(
    String.raw`^\s*(?:\S+ exited with code |"?[Ee]xit ?Code"?: +|(?:[\da-f]{12} .*)?Exited \()(?:${codes.source})\b`,
  );

/** How runtimes, shells, containers, the kernel and systemd say that a process has died. Each line that matches has one of the words. */
const deaths: readonly { readonly kind: FatalKind; readonly words: readonly string[]; readonly pattern: RegExp }[] = [
  {
    kind: 'out-of-memory',
    words: ['ut of memory', 'oom-kill', 'OOMKilled', 'OOM killer', 'OutOfMemoryError', 'Cannot allocate'],
    pattern:
      /[Oo]ut of memory: Kill|(?:runtime|fatal error): out of memory|\boom-kill[:']|[Rr]eason"?: +"?OOMKilled|"OOMKilled": ?true|killed by the OOM killer|\.OutOfMemoryError|_alloc: Cannot allocate/,
  },
  {
    kind: 'killed',
    words: ['Killed', 'killed', 'status=137', 'exited with code', 'Exit Code', 'xitCode', 'Exited ('],
    pattern: anyOf(
      inShell(/[Kk]illed/),
      inContainer(/137/),
      /code=killed, (?:status=9\/|signal=)KILL|code=exited, status=137\b/,
    ),
  },
  {
    kind: 'assertion',
    words: ['ssertion', 'Assert fail', 'Check failed'],
    pattern: /(?<!type )\b[Aa]ssertion\b.{0,300}\bfailed\b|\bAssertionError\b|\bAssert failure|(?:^|\] )Check failed: /,
  },
  {
    kind: 'panic',
    words: ['panic: ', 'panicked at', 'fatal error: '],
    // Kubernetes survives some of the panics that it observes, but not one with a fatal line.
    pattern: /(?:^|[\d\]Z]:? )\s*(?:panic|fatal error): |Observed a panic: \W{0,2}F\d{4} |' (?:\(\d+\) )?panicked at /,
  },
  {
    kind: 'signal',
    words: [
      'SIGSEGV',
      'SIGABRT',
      'SIGBUS:',
      ' SIGBUS',
      'SIGILL:',
      ' SIGILL',
      'SIGFPE:',
      ' SIGFPE',
      'egmentation fault',
      'segfault at',
      'core dumped',
      'code=killed',
      'code=dumped',
      'Aborted',
      'Bus error',
      'Illegal instruction',
      'exited with code',
      'Exit Code',
      'xitCode',
      'Exited (',
    ],
    pattern: anyOf(
      inShell(/Aborted|Bus error|Illegal instruction/),
      inContainer(/13[24569]/),
      /\bSIG(?:SEGV|ABRT|BUS|ILL|FPE)(?::| \()|(?:signal|by|eceived|aught):? SIG(?:SEGV|ABRT|BUS|ILL|FPE)|[Ss]egmentation fault|\bsegfault at |\(core dumped\)|code=(?:killed|dumped), (?:status=\d+\/|signal=)(?!TERM|INT|HUP)/,
    ),
  },
  {
    kind: 'exception',
    words: [
      'Exception in thread',
      'ncaught exception',
      'nhandled exception',
      'terminate called',
      'fatal exception',
      'fatal fault',
      'Fatal error',
      'Kernel pid terminated',
      'BOOT FAILED',
    ],
    pattern:
      /Exception in thread |[Uu]n(?:caught|handled) exception|terminate called |(?<!non-)fatal (?:exception|fault)|\bFatal error |Kernel pid terminated|BOOT FAILED/,
  },
  {
    kind: 'exit-code',
    words: ['code=exited', 'exited with code'],
    // Jobs such as etcd-backup fail in the same words. 130 and 143 follow a request to stop.
    pattern:
      /\b(?:etcd|k3s|rke2|consul|nomad|vault|nats|kafka|rabbitmq|ovsdb|keeper)(?:-server)?[\d_-]*(?:\.service: [Mm]ain process exited, code=exited, status=| exited with code )(?!0|130|143)\d/,
  },
];
const ANY_DEATH = anyOf(...deaths.map(({ pattern }) => pattern));

const LEVELS =
  'trace|debug|dbg|info|information|inf|notice|warn|warning|wrn|error|erro|err|fatal|fata|ftl|panic|critical|crit|emer';
/** The first level in a line is its own. A later one is a part of the message. */
const LEVEL = new RegExp(
  [
    /(?:level|severity|lvl)"? ?[:=] ?"?([A-Za-z]+)/.source,
    `[[<\\t](${LEVELS}|Trace|Debug|Information|Warning|Error|Fatal)[\\]>\\t]`,
    `(?:^|[\\s[|])(${LEVELS.toUpperCase()})[\\s\\][|:]`,
    // glog, and etcd up to 3.4
    /\b([IWEF])(?:\d{4}){1,2} \d\d:/.source,
    /\d ([DINWEC]) \| /.source,
  ].join('|'),
);

/** The levels as loggers write them. The shortest word sets the speed of the search, so `WARN` is listed with what is around it. */
const spell = (...levels: readonly string[]): readonly string[] =>
  levels.flatMap((level) => {
    const upper = level.toUpperCase();
    return [
      `:"${level}"`,
      `: "${level}"`,
      `:"${upper}"`,
      `level=${level} `,
      `level=${upper} `,
      `[${level}] `,
      `[${upper}] `,
      `Z\t${level}\t`,
      `0\t${level}\t`,
      ...(upper === 'WARN' ? ['] WARN ', 'Z WARN ', '  WARN ', ' WARN  ', ' WARN ['] : [` ${upper} `]),
    ];
  });

/** Parts of the lines of glog with a level. It has only a letter, before the month and the day or before the year. */
export function spellInGlog(letter: string): readonly string[] {
  const pad = (number: number): string => String(number).padStart(2, '0');
  const days = Array.from({ length: 12 * 31 }, (_, at) => `${pad(Math.floor(at / 31) + 1)}${pad((at % 31) + 1)} `);
  const years = Array.from({ length: 40 }, (_, at) => `${2020 + Math.floor(at / 2)}${at % 2}`);
  return [...days, ...years].map((date) => letter + date);
}

const spellInOldEtcd = (letter: string): readonly string[] =>
  ['etcd', 'embed', 'raft', 'mvcc', 'wal', 'snap', 'pkg'].map((name) => ` ${letter} | ${name}`);

const spellInOvsdb = (level: string): readonly string[] =>
  ['raft', 'ovsdb', 'util', 'rpc', 'connect', 'timeval', 'unix', 'ssl'].map((name) => `${name}|${level}|`);

/** Parts of fatal lines and of warnings, which find them in a large log. */
export const fatalWords: readonly string[] = [
  ...deaths.flatMap(({ words }) => words),
  TRACEBACK,
  'Reason for termination',
  ...spell('fatal', 'panic', 'critical'),
  '<Fatal>',
  ' [FTL] ',
  ...spellInOvsdb('EMER'),
  ' FATAL:',
  ...spellInOldEtcd('C'),
];
export const warningWords: readonly string[] = [
  ...spell('warn', 'warning', 'error'),
  ...['W', 'E'].flatMap(spellInOldEtcd),
  '<Warning>',
  '<Error>',
  ' [WRN] ',
  ' [ERR] ',
  ...['WARN', 'ERR'].flatMap(spellInOvsdb),
];

/** Returns the first letter of the level, in lower case. */
function levelOf(head: string): string {
  const level = LEVEL.exec(head)?.slice(1).find(Boolean)?.toLowerCase() ?? '';
  return /^(?:emer|c$|crit)/.test(level) ? 'f' : level.slice(0, 1);
}

/** Tells how a process died, if the line says that it did. */
export function fatalKindOf(text: string): FatalKind | undefined {
  const head = text.slice(0, HEAD);
  const level = levelOf(head);
  // A process that lives can tell of another one, or quote a request.
  if (/[tdinw]/.test(level)) return undefined;
  if (ANY_DEATH.test(head)) return deaths.find(({ pattern }) => pattern.test(head))?.kind;
  return level === 'p' ? 'panic' : level === 'f' ? 'fatal' : undefined;
}

/** A journal can lack the levels, and a program that fails to start has no logger yet. */
export function isError(text: string): boolean {
  const head = text.slice(0, HEAD);
  const level = levelOf(head);
  return level === '' ? /(?:^|\s)(?:[Ee]rror[ :=]|[Ff]ailed to )/.test(head) : /[efp]/.test(level);
}

/** Go repeats the message of the fatal line that the logger has just written, without its other fields. */
export function isEchoOf(text: string, fatalLine: string): boolean {
  return text.startsWith('panic: ') && fatalLine.includes(text.slice('panic: '.length).replace(/ \[recovered.*/, ''));
}

/** Every fatal line, and every error that is not explained. */
export type Failures = ReadonlyMap<LogLine, 'fatal' | 'error'>;

/** Finds the fatal lines of any system, in their order, and the warnings and errors that are not explained, the most frequent first. */
export function findAlarms(
  { lines }: LogFile,
  isExplained: (line: LogLine) => boolean,
): { readonly fatal: readonly Alarm[]; readonly warnings: readonly Alarm[]; readonly failures: Failures } {
  const failures = new Map<LogLine, 'fatal' | 'error'>();
  const [fatal, warnings] = [new Map<string, Alarm>(), new Map<string, Alarm>()];
  let lastFatal = '';
  let isTraceback = false;
  for (const line of lines) {
    const { text } = line;
    const isException = isTraceback && /^[\w.]+(?:Error|Exception)\b/.test(text);
    isTraceback = text.startsWith(TRACEBACK) || (isTraceback && text.startsWith(' '));
    if (isException || fatalKindOf(text) !== undefined) {
      if (!isEchoOf(text, lastFatal)) count(fatal, line);
      failures.set(line, 'fatal');
      lastFatal = text.startsWith('panic: ') ? '' : text;
    } else if (!isExplained(line)) {
      const level = levelOf(text.slice(0, HEAD));
      if (level === 'w' || level === 'e') count(warnings, line);
      if (level === 'e') failures.set(line, 'error');
    }
  }
  return {
    failures,
    // The first ones tell how it began, and the last ones how it ended.
    fatal: [...fatal.values()].filter((_, at) => at < 2 || at >= fatal.size - (MAX_FATAL - 2)),
    warnings: [...warnings.values()].sort((one, other) => other.count - one.count),
  };
}

function count(alarms: Map<string, Alarm>, line: LogLine): void {
  const shape = shapeOf(line.text.slice(0, HEAD));
  const { count: before = 0, isEstimate = false } = alarms.get(shape) ?? {};
  if (before === 0 && alarms.size >= MAX_SHAPES) {
    const byCount = [...alarms].sort(([, one], [, other]) => other.count - one.count);
    for (const [rare] of byCount.slice(MAX_SHAPES / 2)) alarms.delete(rare);
  }
  const { weight = 1 } = line;
  alarms.set(shape, { line, count: before + weight, isEstimate: isEstimate || weight > 1 });
}

/** Returns the first words of the message, without values. */
function shapeOf(head: string): string {
  const message = /(?:msg|message)"?[:=] ?"((?:[^"\\]|\\.)*)/.exec(head)?.[1] ?? head;
  const words = message.replaceAll(/=(?:"[^"]*"?|\S*)|\S*\/\S*/g, ' ').match(/[\p{L}\d_.-]+/gu) ?? [];
  return words
    .filter((word) => !/\d/.test(word))
    .slice(0, 14)
    .join(' ');
}
