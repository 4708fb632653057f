import type { LogLine } from '../../model/evidence.ts';

/** A line, with what the tools that collected it have said about it. */
export interface CollectedLine extends LogLine {
  readonly host?: string | undefined;
  /** A service or container. */
  readonly unit?: string | undefined;
  /** The time at which the tool got the line. */
  readonly stamp?: string | undefined;
  /** The container runtime has put the rest into the next line. */
  readonly isPartial?: boolean;
}

const ISO = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?/.source;
/** The name of the month is in the language of the machine. */
const SYSLOG = /[^\s"{[]{1,5} [ \d]?\d \d\d:\d\d:\d\d(?:\.\d+)?/.source;
/** How loggers begin a record. */
export const RECORD_START =
  /(?:\{\\*"+[\w@]|(?:\[\d+\] |\[|raft)?\d{4}[-/.]\d\d[-/.]\d\d[T ]|[A-Z][a-z]{2} [ \d]?\d \d\d:|[IWEF]\d{4,8} \d\d:|(?:time|ts|level)=["\w]|LIBRAFT )/
    .source;
const PROCESS = /(?<host>[\w.-]+) (?<unit>[\w@./()-]+)/.source;

/** How tools and people begin each line. */
const prefixes = [
  // A quote or code in Markdown, and the edge of a table or a window
  /\s*(?:[>＞|│] ?|&gt; ?)+/.source,
  `\\s*(?:\`+|\\*\\*|[-*] |["'“])?(?=${RECORD_START})`,
  // cat -n, grep -n
  `\\s*\\d{1,9}(?:\\t|(?:[:-] ?|\\.? +(?:[|│] +)?)(?=${RECORD_START})|:(?=[A-Za-z[]))`,
  // grep in several files. Rotated files are of one server.
  /(?:\.\/)?(?<host>[\w@./-]+)\.(?:log|txt|out)(?:\.\d+|-\d{8})?(?:\.gz)?(?::\d+:(?!\d\d:)|-\d+-(?!\d\d-)|[:-])/.source,
  `/var/log/[\\w./-]+:(?=${RECORD_START})`,
  // docker compose logs, docker service logs
  /(?<unit>[A-Za-z][\w.@-]+) +\|(?: |$)/.source,
  // kubectl logs --prefix, kail, stern
  /[a-z][\w-]*\/(?<host>[\w.-]+)\[(?<unit>[a-z][\w-]*)\]: /.source,
  /\[pod\/(?<host>[^\s/\]]+)\/(?<unit>[^\s\]]+)\] /.source,
  `(?<host>[a-z][\\w.]*-[\\w.-]+) (?<unit>[a-z][\\w-]*) (?=${RECORD_START})`,
  // The files of containerd and CRI-O
  `(?<stamp>${ISO}) std(?:out|err) (?:F|(?<partial>P))(?: |$)`,
  // syslog, and the forms of journalctl
  `(?<stamp>${SYSLOG}) (?!(?:INFO|WARN|ERROR|DEBUG|FATAL) )${PROCESS}(?:\\[\\d+\\])?:(?: |$)`,
  `(?:[A-Z][a-z]{2} )?(?<stamp>${ISO})(?: [A-Z]{3,4})? ${PROCESS}(?:\\[\\d+\\]|(?<= kernel)):(?: |$)`,
  `\\[ *\\d+\\.\\d+\\] ${PROCESS}\\[\\d+\\]: `,
  // talosctl logs, pdsh
  /(?<host>\d+\.\d+\.\d+\.\d+): /.source,
  `\\[?(?<host>[a-z][\\w.-]*\\d[\\w.-]*)(?::|\\]) +(?=${RECORD_START})`,
  // Log viewers with a column for the pod
  `(?<stamp>${ISO})\\s+(?<host>[a-z][\\w.-]*\\d[\\w.-]*)\\s+(?=${RECORD_START})`,
  // kubectl logs --timestamps, and log viewers
  `(?<stamp>${ISO})[\\s|,]+"?(?=${RECORD_START}|panic: )`,
].map((source) => new RegExp(`^(?:${source})`));

/** Also as syslog, a pager and the clipboard write the escape character. */
// eslint-disable-next-line no-control-regex
const COLOUR = /(?:[\u001B\uFFFD␛]|#033|\^\[|\\x1[bB]|ESC)\[[\d;]*[mK]|[\uFEFF\u200B]/g;
const MAX_PREFIXES = 6;
/** The names under which the lines of a container reach syslog, often twice. */
const FORWARDER = /^(?:dockerd(?:-current)?|journal)$/;

export const removeColours = (text: string): string => text.replaceAll(COLOUR, '');

/** Takes the prefixes off a line. The one next to the message knows best where it is from. */
export function removePrefixes(line: CollectedLine): CollectedLine {
  let text = removeColours(line.text).replaceAll('\u00A0', ' ');
  if (text.startsWith('{')) return text === line.text ? line : { ...line, text };
  if (/^\s*[`|│]/.test(text)) text = text.trimEnd().replace(/(?<=[^`])(?:`{1,3}| [|│])$/, '');
  let { host, unit, stamp, isPartial = false } = line;
  for (let count = 0; count < MAX_PREFIXES; count += 1) {
    const found = findPrefix(text);
    if (found === undefined) break;
    const { groups = {} } = found;
    text = text.slice(found[0].length);
    host = groups['host'] ?? host;
    unit = groups['unit']?.replace(FORWARDER, 'docker') ?? unit;
    stamp = groups['stamp'] ?? stamp;
    isPartial ||= groups['partial'] !== undefined;
  }
  return { ...line, text, host, unit, stamp, isPartial };
}

function findPrefix(text: string): RegExpExecArray | undefined {
  const start = text.slice(0, 300);
  for (const prefix of prefixes) {
    const found = prefix.exec(start);
    if (found !== null && found[0] !== '') return found;
  }
  return undefined;
}
