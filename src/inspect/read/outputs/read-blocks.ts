import { type Command, failureIn, healthRow, readErrors, type Row } from './observation.ts';
import { commandOfHeader, readBareRow, readCells, zipCells } from './read-cells.ts';
import { readJson } from './read-json.ts';
import { readAgentInfo, readVaultStatus } from './read-self.ts';

/** Lines of one output, up to the one before `end`. A row is undefined if it is cut off or has an unknown form. */
export interface Block {
  readonly end: number;
  readonly rows: readonly { readonly at: number; readonly row: Row | undefined }[];
  /** False for a single row, which belongs to the output before it. */
  readonly isWhole: boolean;
  /** Its form has a beginning and an end, so a mark of omission beside it is about other lines. */
  readonly isFramed?: boolean;
}

export const BORDER = /^[+|]? ?-{3}[-+| ]*$/;

/** Reads the output that begins at line `at`, if one does. The lines are trimmed. `typed` is the command before it. */
export function readBlock(lines: readonly string[], at: number, typed: Command | undefined): Block | undefined {
  return (
    readTable(lines, at) ??
    readColumns(lines, at) ??
    readAutopilot(lines, at) ??
    readVaultTable(lines, at, typed) ??
    readSections(lines, at) ??
    readDocument(lines, at, typed) ??
    readHash(lines, at, typed) ??
    readLine(lines, at)
  );
}

const splitAtBars = (line: string): string[] =>
  line
    .split('|')
    .slice(1, -1)
    .map((cell) => cell.trim());

/** Reads a table of etcdctl, in which a long cell goes on in the next lines. */
function readTable(lines: readonly string[], start: number): Block | undefined {
  if (lines[start]?.startsWith('|') !== true) return undefined;
  const titles = splitAtBars(lines[start].toLowerCase());
  const command = commandOfHeader(titles);
  if (command === undefined && readBareRow(splitAtBars(lines[start])) === undefined) return undefined;
  const records: { at: number; values: string[] }[] = [];
  let end = command === undefined ? start : start + 1;
  for (let line = lines[end]; line !== undefined; line = lines[++end]) {
    if (line === '' || BORDER.test(line)) continue;
    if (!line.startsWith('|') || commandOfHeader(splitAtBars(line.toLowerCase())) !== undefined) break;
    const values = splitAtBars(line);
    const last = records.at(-1);
    if (last === undefined || values[0] !== '') records.push({ at: end, values });
    else last.values = last.values.map((value, column) => `${value} ${values[column] ?? ''}`.trim());
  }
  const rows = records.map(({ at, values }) => ({
    at,
    row: command === undefined ? readBareRow(values) : readCells(command, zipCells(titles, values)),
  }));
  const last = records.at(-1)?.at ?? start;
  // The border above the next header is not that of this table.
  const isClosed = lines
    .slice(last, lines[end]?.startsWith('|') === true ? end - 1 : end)
    .some((line) => BORDER.test(line));
  const isCropped = !lines[start].endsWith('|') || records.some(({ values }) => values.length < titles.length);
  const isCut = command === undefined || !isClosed || isCropped;
  return { end, rows: isCut ? [...rows, { at: last, row: undefined }] : rows, isWhole: true, isFramed: true };
}

/** Reads a table of HashiCorp's programs. A web page can have reduced the gaps between its columns to one space. */
function readColumns(lines: readonly string[], start: number): Block | undefined {
  const header = lines[start] ?? '';
  if (!/^(?:Node|Name)\s/.test(header)) return undefined;
  const titles = header.toLowerCase().match(/raft version|commit index|trails leader by|\S+/g) ?? [];
  const command = commandOfHeader(titles);
  if (command === undefined) return undefined;
  const rows: Block['rows'][number][] = [];
  let end = start + 1;
  for (let line = lines[end]; line !== undefined; line = lines[++end]) {
    if (line === '' || BORDER.test(line)) continue;
    const cells = zipCells(titles, line.split(/\s+/));
    const row = readCells(command, cells);
    const hasState = /^(?:leader|follower|alive|failed|left)$/.test(cells.state ?? cells.status ?? '');
    if (row === undefined && !hasState && !/^[\w.-]+:\d{4,5}$|^\d+(?:\.\d+){3}$/.test(cells.address ?? '')) break;
    if (cells.type !== 'client') rows.push({ at: end, row });
  }
  return { end, rows, isWhole: true };
}

/** Reads the text of `autopilot state`, in which the ID of each server is followed by its fields. */
function readAutopilot(lines: readonly string[], start: number): Block | undefined {
  if (!/^Healthy:\s+(?:true|false)$/.test(lines[start] ?? '')) return undefined;
  if (!lines.slice(start + 1, start + 3).some((line) => /^Failure ?Tolerance:/.test(line))) return undefined;
  const servers: { at: number; cells: Record<string, string> }[] = [];
  const voters: string[] = [];
  let leader: { at: number; row: Row } | undefined;
  let [section, word, end] = ['', '', start + 1];
  for (let line = lines[end]; line !== undefined; line = lines[++end]) {
    const [, title, value = ''] = /^("[^"]+"|(?!Error)[A-Z][A-Za-z ]+):(?:\s+(.*))?$/.exec(line) ?? [];
    if (title === undefined) {
      if (/[\s{[]/.test(line)) break;
      word = line || word;
      if (section === 'Voters' && line !== '') voters.push(line);
      continue;
    }
    const key = title.replace(/([a-z])([A-Z])/, '$1 $2').toLowerCase();
    if (value === '') section = title;
    if (key === 'leader' && value !== '') {
      leader ??= { at: end, row: { command: 'autopilot', id: value, isLeader: true } };
    }
    if (key === 'name') servers.push({ at: end, cells: { id: word } });
    const cells = servers.at(-1)?.cells ?? {};
    // The next output begins.
    if (key === 'healthy' && key in cells) break;
    cells[key] ??= value;
  }
  const rows = servers.map(({ at, cells }) => ({ at, row: readCells('autopilot', cells) }));
  const isExplained = lines[start]?.endsWith('true') === true || rows.some(({ row }) => row?.isHealthy === false);
  const lostLeader =
    leader === undefined || rows.some(({ row }) => row?.isLeader === true || row?.id === leader.row.id) ? [] : [leader];
  const isCut = lostLeader.length > 0 || servers.length < Math.max(1, voters.length) || !isExplained;
  return { end, rows: isCut ? [...lostLeader, ...rows, { at: start, row: undefined }] : rows, isWhole: true };
}

const VAULT_FIELD =
  /^((?:Recovery )?Seal Type|Initialized|Sealed|Total (?:Recovery )?Shares|Threshold|Unseal (?:Progress|Nonce)|Seal Migration in Progress|Version|Build Date|Storage Type|Cluster (?:Name|ID)|Removed From Cluster|HA (?:Enabled|Cluster|Mode)|Active (?:Since|Node Address)|Performance Standby (?:Node|Last Remote WAL)|Raft (?:Committed|Applied) Index|Last WAL|Warnings)\s+(\S.*)$/;

/** Reads the table of `vault status`. */
function readVaultTable(lines: readonly string[], start: number, typed: Command | undefined): Block | undefined {
  const cells: Record<string, string> = {};
  let [at, end] = [start, /^Key\s+Value$/.test(lines[start] ?? '') ? start + 1 : start];
  for (let line = lines[end]; line !== undefined; line = lines[++end]) {
    if (/^[-\s]*$/.test(line)) continue;
    const [, title, value = ''] = VAULT_FIELD.exec(line) ?? [];
    if (title === undefined || title.toLowerCase() in cells) break;
    cells[title.toLowerCase()] = value;
    if (title === 'Sealed' || (title === 'HA Mode' && cells.sealed === 'false')) at = end;
  }
  if (Object.keys(cells).length < (typed === 'self' ? 1 : 3)) return undefined;
  return { end, rows: [{ at, row: readVaultStatus(cells) }], isWhole: true, isFramed: true };
}

const SECTION = /^(agent|build|client|consul|license|nomad|raft|runtime|serf\w*|vault):?$/;

/** Reads the text of `consul info` or `nomad agent-info`. */
function readSections(lines: readonly string[], start: number): Block | undefined {
  if (!SECTION.test(lines[start] ?? '')) return undefined;
  const sections: Record<string, Record<string, string>> = {};
  let cells: Record<string, string> = {};
  let [at, end, last] = [start, start, ''];
  for (let line = lines[end]; line !== undefined; line = lines[++end]) {
    const title = SECTION.exec(line)?.[1];
    const [, key, value = ''] = /^([\w.]+)\s+=\s*(.*)$/.exec(line) ?? [];
    // The sections are sorted, so an earlier title begins the next output.
    if (title !== undefined && title > last) {
      [cells, last] = [{}, title];
      sections[title] = cells;
    } else if (key !== undefined) {
      cells[key.replaceAll('_', '')] = value;
      if (key === 'state' || key === 'server') at = end;
    } else if (line !== '' && !/Suffrage:|Address:|\]$|^\.{3}$/.test(line)) break;
  }
  const row = readAgentInfo(sections);
  if (row === undefined && sections.raft?.appliedindex === undefined) return undefined;
  return { end, rows: [{ at, row }], isWhole: true, isFramed: true };
}

/** Reads a line of `endpoint hashkv` in the default format, which only its command line or its port tells from other text. */
function readHash(lines: readonly string[], at: number, typed: Command | undefined): Block | undefined {
  const [, endpoint, hash] = /^(\S+:\d+), (\d{1,10})(?:, \d+)?$/.exec(lines[at] ?? '') ?? [];
  if (endpoint === undefined || !(typed === undefined ? endpoint.endsWith(':2379') : typed === 'hashes')) {
    return undefined;
  }
  return { end: at + 1, rows: [{ at, row: readCells('hashes', { endpoint, hash }) }], isWhole: false };
}

const MAX_JSON_LINES = 1000;
const JSON_START =
  /^\[?\s*\{\s*(?:\}|"(?:endpoint|header|members|alarms|servers|healthy|request_id|data|name|addr|failure_?tolerance|index|config|initialized)"|"type": ?"[\w-]+",\s*"initialized")/i;

function readDocument(lines: readonly string[], at: number, typed: Command | undefined): Block | undefined {
  if (!/^[[{]/.test(lines[at] ?? '') || !JSON_START.test(lines.slice(at, at + 5).join(''))) return undefined;
  let [depth, end] = [0, at];
  do {
    for (const [token] of (lines[end++] ?? '').matchAll(/"(?:[^"\\]|\\.)*"?|[[\]{}]/g)) {
      if (!token.startsWith('"')) depth += '[{'.includes(token) ? 1 : -1;
    }
  } while (depth > 0 && end < Math.min(lines.length, at + MAX_JSON_LINES));
  const json = lines.slice(at, end).join('');
  const rows = readJson(json, typed === 'alarms').map((row) => {
    const name = row?.endpoints?.[0] ?? row?.name ?? 'sealed';
    return {
      at:
        at +
        Math.max(
          0,
          lines.slice(at, end).findIndex((line) => line.includes(`"${name}"`)),
        ),
      row,
    };
  });
  if (rows.length > 0) return { end, rows, isWhole: true, isFramed: true };
  return /^\[\s*\{\s*"Endpoint".*"Status"|^\{\s*"header".*"members"/.test(json)
    ? { end: at + 1, rows: [{ at, row: undefined }], isWhole: true }
    : undefined;
}

function readLine(lines: readonly string[], at: number): Block | undefined {
  const row = readSimple(lines[at] ?? '');
  const isCut =
    /^[\da-f]{12,16}, (?:un)?started|^\S+, [\da-f]{12,16}, 3\.|^\S+, (?:un)?started, |^\S+, [^,]+, 3\.\d+\.\d+, |^https?:\/\/\S+:\d+,(?: \w*,?)?$/.test(
      lines[at] ?? '',
    );
  return row === undefined && !isCut ? undefined : { end: at + 1, rows: [{ at, row }], isWhole: false };
}

/** Reads a line in the default format of etcdctl. */
function readSimple(line: string): Row | undefined {
  const [, checked, not, error = ''] =
    /^(\S+) is (un)?healthy: ((?:successfully committed|failed to (?:commit|connect)).*)/.exec(line) ?? [];
  if (checked !== undefined) return healthRow(checked, not === undefined, error);
  const [, asked, silent, reason = ''] = /^Failed to get the (status|hash) of endpoint (\S+) \((.*)/.exec(line) ?? [];
  if (silent !== undefined) {
    return { command: asked === 'hash' ? 'hashes' : 'status', endpoints: [silent], failure: failureIn(reason) };
  }
  if (/^(?:memberID: ?\d+ +)?alarm: ?(?:NOSPACE|CORRUPT)$/.test(line)) {
    return { command: 'alarms', alarms: readErrors(line).alarms };
  }
  // etcdctl 3.3 uses version 2 of the API by default.
  const [, id, unstarted, name, address, urls, leads] =
    /^([\da-f]{8,16})(\[unstarted\])?: (?:name=(\S+) )?peerURLs=([^\s,]+)\S*(?: clientURLs=(\S*))?(?: isLeader=(\w+))?/.exec(
      line,
    ) ?? [];
  if (id !== undefined) {
    const absence = unstarted === undefined ? undefined : 'unstarted';
    const isLeader = leads === undefined ? undefined : leads === 'true';
    return { command: 'members', id, name, address, endpoints: urls?.split(','), isVoter: true, isLeader, absence };
  }
  return /^\S+, /.test(line) ? readBareRow(line.split(/,(?: |$)/).map((value) => value.trim())) : undefined;
}
