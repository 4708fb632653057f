import { InvalidArgumentError } from 'commander';
import { type EventKind, eventKinds } from '../../../core/timeline/describe/describe.ts';
import {
  describeSize,
  type FormatName,
  formatNames,
  formatOf,
  prepareExport,
  readForExport,
} from '../../../play/reports/formats.ts';
import { Timeline } from '../../../core/timeline/timeline.ts';
import type { ReadOptions } from '../../../core/check/traces/trace.ts';
import { readInput, readInputBytes, recordingOf, timeUnitOption } from '../../files/recording.ts';
import {
  type AddCommand,
  EXIT,
  type OutputOptions,
  printResult,
  reportError,
  type Terminal,
} from '../../terminal/terminal.ts';
import { finishSteps } from '../../../core/base/steps.ts';
import { countOf, listed, pluralize } from '../../../core/base/text.ts';
import { writeOutput } from '../../files/output-files.ts';
import { checkTimeline } from '../../../core/check/check-timeline.ts';
import { encodeLink } from '../../../play/control/run/run-link.ts';
import type { Run } from '../../../core/run/run.ts';
import { DEFAULT_PAGE_PORT } from '../../page/page-errors.ts';
import { describeEmptyRange, describeLongRange, findAbsentActors } from './export-selection.ts';
import { helpText } from '../../help/help-text.ts';
import { splitList } from '../../terminal/shell-words.ts';
import { expandNodeNumber } from '../../option-parsers.ts';
import { formatOption, inferFormat } from './export-format.ts';
import { explainRefusal } from '../../files/right-command.ts';
import { recoverRequestRecords } from '../../../core/sim/recover-records.ts';
import { withoutTurn } from '../../../core/timeline/events/event.ts';
import { huesByNumber } from '../../../core/timeline/view/term-hues.ts';

/** The most events of an export with all their heartbeats. Of longer runs, these are the last ones up to --to. */
const MAX_EXPORTED_EVENTS = 1_000_000;

interface ExportFlags extends OutputOptions, ReadOptions {
  readonly format: FormatName;
  readonly output?: string;
  readonly from?: number;
  readonly to?: number;
  readonly actors?: readonly string[];
  readonly kinds?: readonly EventKind[];
  readonly heartbeats?: boolean;
  readonly key?: string;
  readonly node?: string;
  readonly playground: string;
}

const NO_FORMAT =
  'Choose a format with --format, or an --output whose name shows it, such as report.html, report.md or events.csv.';

const help = `
Formats:
${formatNames.map((name) => `  ${name.padEnd(10)}${labelOf(formatOf(name))}. ${formatOf(name).hint}`).join('\n')}

md is short for markdown. An output that ends in .html, .md, .csv, .mmd, .ndjson or .edn needs no --format.

Kinds of events:
${eventKinds.map(({ id, meaning }) => `  ${id.padEnd(13)}${meaning}`).join('\n')}

A run is played again. Before its last ${countOf(MAX_EXPORTED_EVENTS)} events, routine heartbeats are left out. Times are virtual milliseconds since the start.
If the replay will take more than a minute, a note on standard error says how long.`;

/** `whitewater export FILE --format NAME`: writes a run or a trace as a report, or for other tools. */
export const addExportCommand: AddCommand = (program, terminal, exit) => {
  program
    .command('export')
    .description('Write a run or a trace as a report, or in the format of another tool')
    .argument('<file>', 'run, timeline, Raft trace or ShiViz log; - for standard input')
    .addOption(formatOption())
    .option('-o, --output <path>', 'file to write (default: standard output)')
    .option('--from <ms>', 'leave out earlier events', parseMoment)
    .option('--to <ms>', 'leave out later events', parseMoment)
    .option('--actors <names>', 'only events of these nodes and clients, such as n1,n2,clients', parseNames)
    .option('--kinds <names>', 'only events of these kinds (default: those that suit the format)', parseKinds)
    .option('--heartbeats', 'include heartbeats and timers (default: if they suit the format)')
    .option('--no-heartbeats', 'leave them out')
    .option('--key <key>', 'key for the format knossos (default: that with the most requests and no append)')
    .option('--node <name>', 'node for the formats logs, metadata and dump (default: the first)', expandNodeNumber)
    .option(
      '--playground <url>',
      'page that the link in a report opens',
      parsePage,
      `http://localhost:${DEFAULT_PAGE_PORT}/`,
    )
    .addOption(timeUnitOption())
    .option('--json', 'print the result as JSON; needs --output')
    .addHelpText('after', helpText(help))
    .action(async (file: string, flags: Omit<ExportFlags, 'format'> & { readonly format?: FormatName }) => {
      const format = flags.format ?? inferFormat(flags.output ?? '');
      if (format === undefined) exit(reportError(terminal, flags, NO_FORMAT, EXIT.invalid));
      else exit(await exportFile(file, { ...flags, format }, terminal));
    });
};

const NO_EVENTS = 'The file is neither a run, a timeline, a Raft trace nor a ShiViz log.';

/** Says which option does not go with the others. */
function findConflict({ format, json, output, key, node, actors, from, kinds }: ExportFlags): string | undefined {
  const { hasOneKey = false, hasOneNode = false, isState = false } = formatOf(format);
  if (json === true && output === undefined) {
    return '--json needs --output, because the export itself goes to standard output.';
  }
  if (key !== undefined && !hasOneKey) return '--key needs --format knossos.';
  if (node !== undefined && !hasOneNode) return '--node needs --format logs, metadata or dump.';
  if (actors !== undefined && hasOneNode) return `--format ${format} takes --node in place of --actors.`;
  if ((from ?? kinds) !== undefined && isState) {
    return `--format ${format} is the state at the time of --to, so it takes neither --from nor --kinds.`;
  }
  return undefined;
}

/** Returns a sentence if the file has no events. The bytes of the file are free afterwards. */
async function readEvents(
  file: string,
  options: ReadOptions,
  terminal: Terminal,
): Promise<Parameters<typeof recordingOf>[0] | string> {
  const input = await readInputBytes(file, terminal);
  const read = readInput(input, options);
  if (read.type === 'run' || read.type === 'trace') return read;
  const error = read.type === 'error' ? read.error : NO_EVENTS;
  return explainRefusal({ command: 'export', file, error }, input, read);
}

async function exportFile(file: string, flags: ExportFlags, terminal: Terminal): Promise<number> {
  const { format, output, from, to, actors, kinds, heartbeats, key, node } = flags;
  const fail = (message: string): number => reportError(terminal, flags, message, EXIT.invalid);
  const conflict = findConflict(flags);
  if (conflict !== undefined) return fail(conflict);
  const read = await readEvents(file, flags, terminal);
  if (typeof read === 'string') return fail(read);
  const { isReport = false } = formatOf(format);
  const toUs = to === undefined ? undefined : to * 1_000;
  // A report explains the run as the page does, so it needs the records of the requests. It reads none of a turn.
  const recording =
    isReport && read.type === 'trace'
      ? { ...read.trace, events: [finishSteps(recoverRequestRecords(read.trace))] }
      : recordingOf(read, terminal, { recordsTurns: isReport, toUs });
  if (recording.remark !== undefined) terminal.note(`Note: ${recording.remark}\n`);
  const names = Object.entries(recording.names).map(([node, name]) => `${node} is ${name}`);
  if (names.length > 0) terminal.note(`Note: ${listed(names)}.\n`);
  const timeline = new Timeline(recording.config, {
    maxEvents: MAX_EXPORTED_EVENTS,
    ...(recording.origin === 'real' && { termHues: huesByNumber }),
  });
  const seen = new Set<string>();
  for (const part of recording.events) {
    for (const { actor, atUs } of part) if (atUs <= (toUs ?? Infinity)) seen.add(actor);
    timeline.append(part.map(withoutTurn));
    if (toUs !== undefined && (part.at(-1)?.atUs ?? 0) > toUs) break;
  }
  const filter = { fromUs: from === undefined ? undefined : from * 1_000, toUs, actors, kinds, heartbeats, key, node };
  const run = read.type === 'run' ? read.run.run : undefined;
  const emptyRange = describeEmptyRange(filter, run?.untilUs ?? timeline.view.atUs, isReport);
  if (emptyRange !== undefined) return fail(emptyRange);
  const absent = findAbsentActors(filter, new Set([...timeline.view.world.nodes, ...seen]));
  if (absent?.areAll === true) return fail(absent.message);
  if (absent !== undefined) terminal.note(`Note: ${absent.message}\n`);
  const whole = finishSteps(readForExport(timeline, { format, filter }));
  const prepared = prepareExport(whole, {
    format,
    filter,
    seed: recording.seed,
    provenance: recording,
    untilUs: run?.untilUs,
    ...(isReport && {
      checked: finishSteps(checkTimeline(whole, { file: recording })),
      run,
      link: run && linkTo(run, flags, terminal),
    }),
  });
  if ('error' in prepared) return fail(prepared.error);
  if (prepared.missingUntilUs !== undefined) {
    return fail(describeLongRange(format, prepared.missingUntilUs));
  }
  if (prepared.remark !== undefined) terminal.note(`Note: ${prepared.remark}\n`);
  let events = 0;
  let bytes = 0;
  const texts = function* (): Generator<string, void, void> {
    let remark: string | undefined;
    for (const piece of prepared.pieces) {
      ({ events, remark } = piece);
      bytes += Buffer.byteLength(piece.text);
      yield piece.text;
    }
    if (remark !== undefined) terminal.note(`Note: ${remark}\n`);
  };
  if (output === undefined) for (const text of texts()) terminal.out(text);
  else {
    const problem = writeOutput({ path: output, inputs: [file] }, texts());
    if (problem !== undefined) return fail(problem);
    printResult(
      terminal,
      flags,
      { events, bytes, output, note: recording.remark },
      `${output}: ${describeSize(format, events, bytes)}\n`,
    );
  }
  const { slowFrom = Infinity } = formatOf(format);
  if (events > slowFrom) {
    terminal.note(
      `Note: ${pluralize(events, 'event')} can take very long to open. ${labelOf(formatOf(format))}: choose fewer with --from and --to.\n`,
    );
  }
  return EXIT.ok;
}

function linkTo(run: Run, { playground }: ExportFlags, terminal: Terminal): string | undefined {
  const link = encodeLink(run, { moment: { atUs: run.untilUs } });
  if (link === undefined) {
    terminal.note('Note: The run is too long for a link, so the report has none. Open its file in the playground.\n');
  }
  return link && `${playground}#${link}`;
}

function parsePage(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url.origin + url.pathname;
  throw new InvalidArgumentError('It must be an address that begins with http:// or https://.');
}

function parseMoment(text: string): number {
  const moment = Number(text);
  if (text.trim() !== '' && Number.isFinite(moment)) return moment;
  throw new InvalidArgumentError('It must be a number of milliseconds.');
}

function parseNames(text: string): readonly string[] {
  const names = splitList(text);
  if (names.every((name) => /^(?:[nc][1-9]\d*|cluster|clients)$/.test(name))) return names;
  throw new InvalidArgumentError('It must be a list such as n1,n2,clients.');
}

function parseKinds(text: string): readonly EventKind[] {
  return splitList(text).map((name) => {
    const kind = eventKinds.find(({ id }) => id === name);
    if (kind === undefined) {
      throw new InvalidArgumentError(`It must be a list of ${eventKinds.map(({ id }) => id).join(', ')}.`);
    }
    return kind.id;
  });
}

function labelOf({ subject, encoding }: ReturnType<typeof formatOf>): string {
  return encoding === undefined ? subject : `${subject} (${encoding})`;
}
