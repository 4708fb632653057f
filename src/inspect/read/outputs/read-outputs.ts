import type { Quote } from '../../model/answer.ts';
import { quoteLine } from '../../model/quote-line.ts';
import type { LogLine } from '../../model/evidence.ts';
import { type ClientError, readClientError } from './read-client-error.ts';
import { hasMask, isMasked } from './masked-rows.ts';
import { commandIn, commands, failureIn, MAX_MEMBERS, type Observation, type Output, type Row } from './observation.ts';
import { type Block, BORDER, readBlock } from './read-blocks.ts';
import { serverAskedBy } from './read-self.ts';
import { tlsFaultIn } from './tls-fault.ts';

/** What commands have printed, in the order of the files and their lines. */
export interface Printed {
  readonly outputs: readonly Output[];
  readonly errors: readonly ClientError[];
  /** Rows that are cut off or masked, or have an unknown form. */
  readonly unread: readonly Quote[];
  /** The products that the command lines name. */
  readonly products: readonly string[];
}

const PROMPT =
  /^(?:(?:\[[^\]]*@[^\]]*\]|(?:[\w.-]+|I have no name!)@[^\s$#]+(?: \S+)?|[\w.:~/-]*|PS [^>]+) ?[$#%>❯➜](?: |$)|\+ |(?:sudo |[A-Z_]+=\S+ )*(?:\S*\/)?(?:etcdctl|kubectl|(?:vault|consul|nomad) (?:operator|server|members|status|info|agent-info))\s?(?!\S*[:|]))/;
/** The client library logs each failed attempt before etcdctl prints its result. */
const RETRY = /^\{"level":"warn".*(?:retrying of unary invoker failed|"ETCDCTL_API=3")/;
/** A format that the client lacks says nothing about the cluster. */
const ERROR = /^Error: (?!\w+ not supported as output format)/;
/** A server of Vault is a client of its seal service. So the errors after this, up to the next command, are not about the cluster. */
const SEAL_ERROR = /rror (?:parsing Seal configuration|configuring seal)/;
/** What people write in place of the lines that they leave out. */
const OMISSION =
  /^[[(<]? ?(?:\. ?\.(?!\/)|…|⋮)|^[[(<-][^:=]*\b(?:snip(?:ped)?|cut|omitted|skipped|truncated|redacted|more)\b[^:=]*$/i;
// oxlint-disable-next-line no-control-regex
const COLOUR = /\u001B\[[\d;]*[A-Za-z]/g;

const clean = ({ text }: LogLine): string =>
  text
    .replaceAll(COLOUR, '')
    .replaceAll('\u00A0', ' ')
    .replaceAll('│', '|')
    .replace(/^\s*(?:> )*`*/, '')
    .trimEnd()
    .replace(/`{1,3}$/, '')
    .replace(/^[┌├└][─┬┼┴┐┤┘]+$/, '---');

/** Finds the outputs of commands among consecutive lines. `taken` are the numbers of their lines, which no server has logged. */
export function readOutputs(
  path: string,
  source: readonly LogLine[],
): Printed & { readonly taken: ReadonlySet<number> } {
  const lines = source.map(clean);
  const [outputs, errors, unread, products]: [Output[], ClientError[], Quote[], string[]] = [[], [], [], []];
  const taken = new Set<number>();
  const quoteAt = (at: number): Quote =>
    quoteLine(path, { number: source[at]?.number ?? 0, text: (lines[at] ?? '').replaceAll(/\s+/g, ' ') });
  let typed = '';
  let open: Output | undefined;
  /** Rows are missing since the last command line or table began. */
  let isAfterCut = false;
  /** The first of the lines that belong to an output only if one follows. */
  let from = 0;
  const takeUpTo = (end: number): void => {
    for (const { number } of source.slice(from, end)) taken.add(number);
    from = end;
  };
  const add = (row: Observation, isInBlock = false): void => {
    const { command } = row;
    if (
      open?.command !== command ||
      (!isInBlock && !open.asksAll && open.rows.some((other) => isRepeated(other, row)))
    ) {
      const own = commandIn(typed) === command ? typed : '';
      open = {
        command,
        rows: [],
        asksAll: /--cluster(?:=true)?(?: |$)/.test(own),
        isFiltered: hasFilter(own),
        isDamaged: false,
      };
      outputs.push(open);
    }
    open.rows.push(row);
    open.isDamaged ||= isAfterCut;
  };
  let isInSealError = false;
  let retries: string[] = [];
  for (let at = 0; at < lines.length; at += 1) {
    const line = lines[at] ?? '';
    if (RETRY.test(line)) retries.push(line);
    if (line === '' || BORDER.test(line) || RETRY.test(line)) continue;
    const block = readBlock(lines, at, commandIn(typed));
    isInSealError ||= SEAL_ERROR.test(line);
    const error =
      block === undefined && !isInSealError ? readClientError(line, `${typed} ${retries.at(-1) ?? ''}`) : undefined;
    const followsOutput = taken.has(source[from - 1]?.number ?? 0);
    if (block !== undefined) {
      // The endpoints that fail are printed before the table of the others.
      if (block.isWhole && open?.rows.some(({ failure }) => failure === undefined) === true) open = undefined;
      const cuts = findCuts(lines, at, block);
      isAfterCut = cuts.length > 0 || (isAfterCut && !block.isWhole);
      unread.push(...cuts.map(quoteAt));
      for (const [count, { at: place, row }] of block.rows.entries()) {
        if (row !== undefined) {
          add({ ...explainRow(row, typed, retries, lines[place] ?? ''), quote: quoteAt(place) }, count > 0);
        } else if (open !== undefined) open.isDamaged = true;
      }
      // The next output can be of another server.
      if (open?.command === 'self') typed = '';
      takeUpTo(block.end);
      at = block.end - 1;
    } else if (error !== undefined || (open !== undefined && line === 'Error: unhealthy cluster')) {
      if (error !== undefined) errors.push({ ...error, quote: quoteAt(at) });
      takeUpTo(at + 1);
    } else if (ERROR.test(line) && followsOutput) {
      unread.push(quoteAt(at));
      takeUpTo(at + 1);
    } else if (PROMPT.test(line)) {
      [from, typed, open, retries, isAfterCut, isInSealError] = [at, line, undefined, [], false, false];
      while (typed.endsWith('\\') && at + 1 < lines.length) typed = `${typed.slice(0, -1).trim()} ${lines[++at]}`;
      products.push(...productsIn(typed));
      if (isEmptyAlarmList(typed, lines, at, outputs)) {
        add({ command: 'alarms', alarms: [], quote: quoteAt(at) });
        takeUpTo(at + 1);
      }
    } else [from, retries] = [at + 1, []];
  }
  const unmasked = outputs.map((output) => {
    if (isHuge(output)) return { ...output, rows: output.rows.slice(0, 1), isHuge: true };
    const masked = new Set(output.rows.filter((row) => isMasked(row, output)));
    unread.push(...[...masked].map(({ quote }) => quote));
    // Rows with the same mask would count as one member.
    const rows = output.rows.map((row) => (masked.has(row) ? { ...row, id: undefined } : row));
    return { ...output, rows, isDamaged: output.isDamaged || masked.size > 0 };
  });
  return {
    outputs: unmasked,
    errors,
    unread: [...new Map(unread.map((quote) => [quote.line, quote])).values()],
    products,
    taken,
  };
}

/** Returns the lines that show that rows of a block are missing. */
function findCuts(lines: readonly string[], start: number, { rows, end, isWhole, isFramed }: Block): readonly number[] {
  const unread = rows.flatMap(({ at, row }) => (row === undefined ? at : []));
  if (isFramed === true) return unread;
  let [first, last] = [isWhole ? start : Math.max(0, start - 1), end];
  while (first > 0 && lines[first] === '') first -= 1;
  while (lines[last] === '') last += 1;
  return [...unread, ...lines.slice(first, last + 1).flatMap((line, at) => (OMISSION.test(line) ? first + at : []))];
}

const isHuge = ({ rows }: Output): boolean =>
  new Set(rows.map(({ id, name, endpoints }) => id ?? name ?? endpoints?.[0])).size > MAX_MEMBERS;

const isRepeated = (one: Row, other: Row): boolean =>
  one.command === 'members' || (one.id !== undefined && hasMask(one.endpoints?.[0]))
    ? one.id === other.id
    : one.endpoints !== undefined && one.endpoints[0] === other.endpoints?.[0];

/** These keep every row. */
const NO_FILTER = /2>&1|\| *(?:jq(?: ['"]?\.['"]?)?|tee \S+)$/g;

/** The prompt before the command can have a `>`, too. */
function hasFilter(typed: string): boolean {
  const command = commandIn(typed);
  if (command === undefined) return false;
  return /[|>]/.test(typed.slice(typed.search(commands[command].pattern)).replaceAll(NO_FILTER, ''));
}

function productsIn(typed: string): readonly string[] {
  if (typed.includes('/etc/kubernetes/pki/etcd')) return ['kubeadm'];
  return /(?<=\/rancher\/)(?:k3s|rke2)|\b(?:vault|consul|nomad)(?= [a-z])/.exec(typed) ?? [];
}

/** Without an alarm, the command prints nothing. */
function isEmptyAlarmList(typed: string, lines: readonly string[], at: number, before: readonly Output[]): boolean {
  if (commandIn(typed) !== 'alarms' || hasFilter(typed)) return false;
  const next = lines.slice(at + 1).find((line) => line !== '');
  // A paste that ends here can be cut off, so it ends no alarm.
  return next === undefined
    ? !before.some(({ rows }) => rows.some(({ alarms = [] }) => alarms.length > 0))
    : PROMPT.test(next);
}

/** Adds what only the lines before a row tell. */
function explainRow(row: Row, typed: string, retries: readonly string[], line: string): Row {
  if (row.command === 'self') return { ...serverAskedBy(typed), ...row };
  // The header has the current revision, whichever was hashed.
  if (row.hash !== undefined) return { ...row, revision: Number(/--rev[= ](\d+)/.exec(typed)?.[1]) || row.revision };
  if (row.failure === 'credentials') return { ...row, tlsFault: tlsFaultIn(line) };
  // This command prints the alarms that it has cleared.
  if (row.command === 'alarms' && typed.includes('alarm disarm')) return { ...row, alarms: [] };
  if (row.failure !== 'no-answer') return row;
  const address = row.endpoints?.[0]?.replace(/^\w+:\/\//, '');
  const retry = retries
    .toReversed()
    .find((line) => line.includes(line.includes('dial tcp ') ? `dial tcp ${address}:` : `/${address}"`));
  return { ...row, failure: failureIn(retry ?? ''), tlsFault: tlsFaultIn(retry ?? '') };
}
