import { pluralize, withoutBreaks } from '../../core/base/text.ts';
import { writeRunComment } from '../../core/run-input/report-run.ts';
import { describeRow, type Excerpt, type RowPieces } from '../../core/timeline/export/excerpt.ts';
import type { Stretch } from '../narration/episodes/stretches.ts';
import { findFinalLogs, type LogRow } from './final-logs.ts';
import { chooseEpisodes } from './episode-markers.ts';
import { type EpisodeText, findShare, fitEpisodes } from './markdown-room.ts';
import { createReport, type Report } from './report.ts';
import type { ReportExcerpt, ToldEpisode } from './report-episodes.ts';
import { laterOutages } from '../narration/episodes/outage-summary.ts';
import { nameNode } from '../narration/names/report-names.ts';
import { toSpaced } from '../../core/timeline/view/spacing.ts';
import { listMoves } from '../../core/timeline/view/move-columns.ts';
import { describeMissingTimeline } from './embedded-timeline.ts';

/** GitHub takes no longer issue or comment. */
export const MAX_MARKDOWN_LENGTH = 65_536;
/** A longer run would leave too little room for the events, so it comes on top of that limit. */
const MAX_RUN_LENGTH = MAX_MARKDOWN_LENGTH / 2;
/** The most bars of the diagram in one row. Of more, the longest are drawn. */
const MAX_BARS = 12;
const MAX_EPISODE_BARS = 24;

/** The report as Markdown, with a Mermaid diagram. It has as much as fits into an issue on GitHub, and says what it leaves out. */
export function* writeMarkdownReport(excerpt: ReportExcerpt, pieces: RowPieces): Generator<string, void, void> {
  const report = yield* createReport(excerpt);
  const { episodes } = report;
  const leftOut = report.leftOut === undefined ? '' : `${report.leftOut}\n\n`;
  const head = writeHead(report, excerpt) + drawGantt(report, excerpt) + writeMoves(report) + leftOut;
  const foot = ['---', ...report.notes.map(escapeMarkdown), describeMissingTimeline(excerpt) ?? [], LOGS_LEGEND]
    .flat()
    .join('\n\n');
  const comment = writeRunComment(excerpt);
  const counted = comment.length > MAX_RUN_LENGTH ? '' : comment;
  const { texts, eventRoom, note } = fitEpisodes(
    episodes.map((episode) => writeEpisode(episode, excerpt)),
    MAX_MARKDOWN_LENGTH - `${head}${foot}\n${counted}`.length,
  );
  const lists = yield* listEvents(episodes, pieces, eventRoom ?? 0);
  const folds = episodes.map((episode, at) => (eventRoom === undefined ? '' : foldEvents(episode, lists[at] ?? [])));
  yield `${head}${note}${texts.map((text, at) => text + folds[at]).join('')}${foot}\n${comment}`;
}

/** The lines of the first events of each episode. They fit into that many characters, and only the longest lists are cut. */
function* listEvents(
  episodes: readonly ToldEpisode[],
  pieces: RowPieces,
  room: number,
): Generator<string, readonly (readonly string[])[], void> {
  const lists = episodes.map(() => ({ lines: [] as string[], length: 0 }));
  const shareSoFar = (): number =>
    Math.min(
      room,
      findShare(
        lists.map(({ length }) => length),
        room,
      ),
    );
  // Each further list can only lower the share, so no line beyond it is needed.
  let [place, share] = [0, room];
  for (const rows of pieces) {
    for (const row of rows) {
      while (row.index >= (episodes[place]?.endIndex ?? Infinity)) [place, share] = [place + 1, shareSoFar()];
      const list = lists[place];
      const isListed = row.isExported && row.index >= (episodes[place]?.firstIndex ?? Infinity);
      if (!isListed || list === undefined || list.length > share) continue;
      const line = `${(row.event.atUs / 1_000).toFixed(3).padStart(10)} ms  ${withoutBreaks(describeRow(row).text)}\n`;
      list.lines.push(line);
      list.length += line.length;
    }
    yield '';
  }
  share = shareSoFar();
  return lists.map(({ lines }) => {
    let length = 0;
    return lines.filter((line) => (length += line.length) <= share);
  });
}

/** Returns a remark if the run can make the report too long for GitHub. */
export function describeLongRun(excerpt: Excerpt): string | undefined {
  if (writeRunComment(excerpt).length <= MAX_RUN_LENGTH) return undefined;
  return 'The last line holds the run, which is long. Leave that line out if you paste the report into an issue on GitHub.';
}

const LOGS_LEGEND =
  'The logs are those at the end of each episode. The term of an entry is in brackets, and a bold entry is committed.';

function foldEvents({ events }: ToldEpisode, kept: readonly string[]): string {
  if (events === 0) return '';
  const rest = events - kept.length;
  const note = rest === 0 ? '' : `${pluralize(rest, 'more event')} did not fit. The HTML report has all of them.\n\n`;
  // Each line begins with its time, so no text of the run can end the fence.
  const list = kept.length === 0 ? '' : `\`\`\`text\n${kept.join('')}\`\`\`\n\n`;
  return `<details><summary>${pluralize(events, 'event')}</summary>\n\n${list}${note}</details>\n\n`;
}

function writeHead({ runName, title, about, caveat, facts }: Report, { link }: Excerpt): string {
  const opener = link === undefined ? [] : [`[Open in the playground](<${link}>)`];
  const items = runName === undefined ? facts : [{ subject: 'Run', text: runName }, ...facts];
  return [
    `# ${escapeMarkdown(title)}`,
    ['Whitewater timeline', ...about, ...opener].join(' · '),
    ...(caveat === undefined ? [] : [caveat]),
    items.map(({ subject, text }) => `- **${subject}:** ${escapeMarkdown(text)}`).join('\n'),
    '',
  ].join('\n\n');
}

function writeMoves({ moves }: Report): string {
  if (moves === undefined) return '';
  const lists = moves.lists.map((list) =>
    list.moves.map((move, place) => `${list.start + place}. ${escapeMarkdown(move)}`).join('\n'),
  );
  return [
    '## Moves by hand',
    lists.join('\n\nThe clock ran, and then:\n\n'),
    ...moves.notes.map(escapeMarkdown),
    '',
  ].join('\n\n');
}

function writeEpisode(
  { number, rank, title, time, sentences, after, events }: ToldEpisode,
  excerpt: Excerpt,
): EpisodeText {
  return {
    rank,
    heading: `## ${number}. ${escapeMarkdown(title)}\n\n`,
    story: `${[`_${time}._`, ...sentences.map(escapeMarkdown)].join(' ')}\n\n`,
    table: writeLogs(after, excerpt),
    hasEvents: events > 0,
  };
}

function writeLogs(after: ToldEpisode['after'], excerpt: Excerpt): string {
  const logs = findFinalLogs(after, excerpt);
  if (logs === undefined) return '';
  const { indexes, rows } = logs;
  const table = [
    ['Log', ...indexes],
    ['---', ...indexes.map(() => '---')],
    ...rows.map((row) => cellsOf({ ...row, node: nameNode(excerpt, row.node) })),
  ];
  return `${table.map((cells) => `| ${cells.join(' | ')} |\n`).join('')}\n`;
}

function cellsOf({ node, state, cells }: LogRow): readonly string[] {
  const entries = cells.map((cell) => {
    if (cell === undefined || typeof cell === 'string') return cell ?? '';
    const text = `${escapeMarkdown(cell.text)} (${cell.term})`.trim();
    return cell.isCommitted ? `**${text}**` : text;
  });
  return [escapeMarkdown(state === undefined ? node : `${node}, ${state}`), ...entries];
}

/**
 * Keys and values stay text: no markup, formula, emoji, link or mention. GitHub looks for mentions, issues, emoji and formulas after it
 * has removed the backslashes. A zero-width space breaks the first two. For the others, a span splits the text and lets a person copy it.
 */
function escapeMarkdown(text: string): string {
  return withoutBreaks(text)
    .replaceAll(/[\\`*_[\]<>|~&$#]|:(?=\S)|(?<=www)\./g, '\\$&')
    .replaceAll(/@|(?:#|\bGH-)(?=\d)/gi, '$&&ZeroWidthSpace;')
    .replaceAll(/\\\$|\\:(?=(?:[\w+-]|\\_)+\\?:)/g, '<span>$&</span>');
}

/** A Gantt chart with a row for each node. It has only our own words and the names of nodes, so nothing needs an escape. */
function drawGantt({ chronicle, episodes }: Report, excerpt: Excerpt): string {
  const { fromUs, toUs, spans, knowsRoles, spacing } = excerpt;
  if (toUs <= fromUs) return '';
  const moves = listMoves(spacing, excerpt);
  const placeOf = (atUs: number): number => (moves.length === 0 ? atUs : toSpaced(spacing, atUs));
  const timeOf = (atUs: number): string => clockTimeOf(placeOf(Math.min(Math.max(atUs, fromUs), toUs)));
  const every = Math.ceil(moves.length / MAX_BARS);
  const counted = moves.filter(({ number }) => number > 0 && number % every === 0);
  interface Bar {
    readonly name: string;
    readonly tag: string;
    readonly fromUs: number;
    readonly toUs: number;
  }
  const barOf = (name: string, tag: string, { start, end }: Stretch): Bar => ({
    name,
    tag,
    fromUs: start.atUs,
    toUs: end?.atUs ?? toUs,
  });
  const section = (title: string, bars: readonly Bar[]): readonly string[] => {
    const lengthOf = (bar: Bar): number => placeOf(Math.min(bar.toUs, toUs)) - placeOf(bar.fromUs);
    const longest = new Set(bars.toSorted((one, other) => lengthOf(other) - lengthOf(one)).slice(0, MAX_BARS));
    const lines = bars
      .filter((bar) => longest.has(bar))
      .sort((one, other) => one.fromUs - other.fromUs)
      .map((bar) => `  ${bar.name} :${bar.tag}${timeOf(bar.fromUs)}, ${timeOf(bar.toUs)}`);
    const cut = bars.length > MAX_BARS ? ` (${MAX_BARS} longest of ${bars.length})` : '';
    return lines.length === 0 ? [] : [`  section ${title}${cut}`, ...lines];
  };
  const held = episodes.filter(({ untilUs }) => untilUs >= fromUs);
  const drawn = chooseEpisodes(held, MAX_EPISODE_BARS, placeOf);
  const lines = [
    '---\ndisplayMode: compact\n---\ngantt',
    '  dateFormat YYYY-MM-DDTHH:mm:ss.SSS',
    // Moves are spaced evenly, so times on the axis would be wrong. A row counts the moves.
    `  axisFormat ${moves.length === 0 ? axisFormatOf(toUs) : '.'}`,
    '  todayMarker off',
    ...section(
      'Moves',
      counted.map((move) => ({ ...move, name: String(move.number), tag: 'done, ' })),
    ),
    `  section Episodes${drawn.length < held.length ? ` (${drawn.length} of ${held.length})` : ''}`,
    ...drawn.map((one) => `  ${one.number} :done, ${timeOf(one.fromUs)}, ${timeOf(one.untilUs)}`),
    ...[...spans].flatMap(([node, all]) =>
      section(node, [
        ...all
          .filter(({ role, status }) => role === 'leader' && status === 'up')
          .map((span) => ({ ...span, name: `leads term ${span.term}`, tag: 'active, ' })),
        ...chronicle.stops
          .filter((stop) => stop.node === node)
          .map((stop) =>
            barOf(stop.state, ['unreachable', 'shut down'].includes(stop.state) ? 'done, ' : 'crit, done, ', stop),
          ),
      ]),
    ),
    ...section(
      'Page',
      chronicle.absences.map((one) => barOf('away', 'done, ', one)),
    ),
    ...section(
      'Links',
      chronicle.partitions.map((one) => barOf('cut', 'crit, done, ', one)),
    ),
    ...section(
      'Outages',
      knowsRoles
        ? laterOutages(chronicle).map((one) =>
            barOf(one.isEstimate === true ? 'estimated outage' : 'outage', 'crit, done, ', one),
          )
        : [],
    ),
    ...section(
      'Stalls',
      chronicle.stalls.map((one) => ({ ...one, name: 'stall', tag: 'crit, done, ' })),
    ),
  ];
  return `\`\`\`mermaid\n${lines.join('\n')}\n\`\`\`\n\n`;
}

/** A moment as a date. Mermaid reads and prints it as a local time, so the time zone of the reader does not matter. */
function clockTimeOf(atUs: number): string {
  // oxlint-disable-next-line no-restricted-globals -- It only calculates, and reads neither the clock nor the time zone.
  return new Date(Math.round(atUs / 1_000)).toISOString().slice(0, -1);
}

/** The labels of an axis that ends at `toUs`. Mermaid counts the days from 1, and only within a year, so a longer axis has no times. */
function axisFormatOf(toUs: number): string {
  const hours = toUs / 3_600_000_000;
  if (toUs < 60_000_000) return '%-S.%L s';
  if (hours < 1) return '%-M:%S min';
  if (hours < 24) return '%-H:%M h';
  return hours < 365 * 24 ? 'day %-j, %-H:%M' : '.';
}
