import { escapeHtml, htmlHead } from '../../core/base/html.ts';
import { pluralize } from '../../core/base/text.ts';
import { writeRunComment } from '../../core/run-input/report-run.ts';
import { hueOf, type TermHues } from '../../core/timeline/view/term-hues.ts';
import { EventLists } from '../../core/timeline/export/event-list.ts';
import { EventTables, openBody } from '../../core/timeline/export/event-table.ts';
import { describeRow, type Excerpt, type RowPieces } from '../../core/timeline/export/excerpt.ts';
import { HiddenTexts } from '../../core/timeline/export/hidden-texts.ts';
import { findFinalLogs, type LogRow } from './final-logs.ts';
import { drawDiagram } from './html-diagram.ts';
import { movesStyle, reportStyle } from './html-style.ts';
import { createReport, type Report } from './report.ts';
import type { ReportExcerpt, ToldEpisode } from './report-episodes.ts';
import { embedTimeline } from './embedded-timeline.ts';

/** A report with more events lists them as text, so that it opens quickly. */
export const MAX_TABLE_EVENTS = 20_000;

const LANES_LEGEND =
  'In the tables of events, a mark shows the term of its node, an arrow is a message, a thick lane is a leader, and a node without a lane is down or unreachable.';
const LOGS_LEGEND =
  'The logs are those at the end of each episode. The small number is the term of an entry. A filled entry is committed, and a bar is the commit index of a node.';

/** The report as one HTML page, with the events of each episode folded below it. It contains no script and loads nothing. */
export function* writeHtmlReport(
  excerpt: ReportExcerpt,
  pieces: RowPieces,
  onRemark: (remark: string) => void,
): Generator<string, void, void> {
  const report = yield* createReport(excerpt);
  const { episodes } = report;
  const columns = { time: 'Time (ms)', timeWidth: 96, lanes: [...excerpt.nodes, 'clients'] };
  yield (
    htmlHead(
      [report.runName ?? [], report.title, 'Whitewater timeline'].flat().join(' · '),
      reportStyle + (report.moves === undefined && excerpt.handMessages.length === 0 ? '' : movesStyle),
    ) + openBody(columns)
  );
  yield writeHead(report, excerpt) + drawDiagram(report, excerpt) + writeMoves(report);
  if (report.leftOut !== undefined) yield `<p>${escapeHtml(report.leftOut)}</p>\n`;
  const hasTables = episodes.reduce((sum, { events }) => sum + events, 0) <= MAX_TABLE_EVENTS;
  const tables = hasTables ? new EventTables(columns) : new EventLists();
  let opened = 0;
  /** Ends the open episode and starts the next ones, up to the one with that event. */
  const advanceTo = (index: number): string => {
    let text = '';
    for (let next = episodes[opened]; next !== undefined && next.firstIndex <= index; next = episodes[opened]) {
      text += closeEpisode() + openEpisode(next, excerpt);
      opened += 1;
    }
    return text;
  };
  const closeEpisode = (): string => {
    const open = episodes[opened - 1];
    return open === undefined ? '' : `${tables.close()}${open.events > 0 ? '</details>' : ''}</article>\n`;
  };
  const texts = excerpt.provenance.origin === 'real' ? new HiddenTexts() : undefined;
  for (const rows of pieces) {
    let piece = '';
    for (const row of rows) {
      if (!row.isExported) continue;
      const { index, event } = row;
      const time = (event.atUs / 1_000).toFixed(3);
      piece += advanceTo(index);
      // Its episode is left out.
      if (index >= (episodes[opened - 1]?.endIndex ?? 0)) continue;
      piece +=
        tables instanceof EventTables
          ? tables.add(index, time, event, row.before, row.after)
          : tables.add(index, time, describeRow(row));
      texts?.noteListed(row);
    }
    yield piece;
  }
  const embedded = texts && (yield* embedTimeline(excerpt, texts));
  if (embedded !== undefined) onRemark(embedded.remark);
  const notes = [
    ...report.notes,
    ...(embedded === undefined ? [] : [embedded.remark]),
    LOGS_LEGEND,
    ...(hasTables ? [LANES_LEGEND] : []),
  ].map((note) => `<p>${escapeHtml(note)}</p>`);
  yield `${advanceTo(Infinity)}${closeEpisode()}<footer>${notes.join('')}</footer>\n${embedded?.comment ?? writeRunComment(excerpt)}</body>\n</html>\n`;
}

function writeHead({ runName, about, title, facts, caveat }: Report, { link }: Excerpt): string {
  const opener = link === undefined ? '' : `<a href="${escapeHtml(link)}">Open in the playground</a>`;
  const list = facts.map(
    ({ subject, text, isBroken }) =>
      `<dt>${subject}</dt><dd${isBroken ? ' class="broken"' : ''}>${escapeHtml(text)}</dd>`,
  );
  return `<header><div><span>${escapeHtml(['Whitewater timeline', ...about].join(' · '))}</span>${opener}</div>
<h1>${escapeHtml(title)}</h1>${caveat === undefined ? '' : `<p>${escapeHtml(caveat)}</p>`}
<dl>${runName === undefined ? '' : `<dt>Run</dt><dd>${escapeHtml(runName)}</dd>`}${list.join('')}</dl></header>
`;
}

function writeMoves({ moves }: Report): string {
  if (moves === undefined) return '';
  const lists = moves.lists.map(
    (list) => `<ol start="${list.start}">${list.moves.map((move) => `<li>${escapeHtml(move)}</li>`).join('')}</ol>`,
  );
  const notes = moves.notes.map((note) => `<p>${escapeHtml(note)}</p>`);
  return `<section class="moves"><h2>Moves by hand</h2>${[...lists, ...notes].join('\n')}</section>\n`;
}

function openEpisode(episode: ToldEpisode, excerpt: Excerpt): string {
  const { number, title, time, sentences, events } = episode;
  const fold = events > 0 ? `<details><summary>${pluralize(events, 'event')}</summary>\n` : '';
  const story = sentences.length === 0 ? '' : `<p>${escapeHtml(sentences.join(' '))}</p>\n`;
  return `<article><h2><span class="number">${number}</span> ${escapeHtml(title)} <small>${time}</small></h2>
${story}${drawLogs(episode, excerpt)}${fold}`;
}

function drawLogs({ after }: ToldEpisode, excerpt: Excerpt): string {
  const logs = findFinalLogs(after, excerpt);
  if (logs === undefined) return '';
  const { indexes, rows } = logs;
  const heads = indexes.map((index) => `<span class="index">${index}</span>`).join('');
  const lines = rows.map((row) => `<div>${drawLog(row, indexes, excerpt.termHues)}</div>`);
  return `<div class="logs" role="group" aria-label="Logs at the end" style="--columns: ${indexes.length}"><div><span></span>${heads}</div>${lines.join('')}</div>\n`;
}

const CROWN =
  '<svg viewBox="0 0 16 14" role="img" aria-label="leader"><path d="M1 3l4 3.5L8 1l3 5.5L15 3l-1.5 9h-11z"/></svg>';

function drawLog(row: LogRow, indexes: readonly number[], hues: TermHues): string {
  const { node, state, term, cells, commitIndex, lastIndex } = row;
  const colorOf = (one: number): string => `h${hueOf(one, hues) ?? 'none'}`;
  // The column of the names has no room for a longer word.
  const word = state === 'unreachable' ? 'silent' : state;
  const mark = state === 'leader' ? CROWN : word === undefined ? '' : `<small>${word}</small>`;
  const name = `<span class="node ${colorOf(term)}">${escapeHtml(node)} ${mark}</span>`;
  const isBehind = lastIndex > 0 && lastIndex < (indexes[0] ?? 0);
  if (isBehind) return `${name}<span class="behind">ends at entry ${lastIndex}</span>`;
  const entries = cells.map((cell, place) => {
    if (cell === undefined) return '';
    const bar = indexes[place] === commitIndex ? ' commit' : '';
    if (typeof cell === 'string') return `<span class="entry snapshot${bar}"><code>${cell}</code></span>`;
    const text = escapeHtml(cell.text);
    const look = `entry ${colorOf(cell.term)}${cell.isCommitted ? ' committed' : ''}${bar}`;
    return `<span class="${look}" title="${text}"><small>${cell.term}</small> <code>${text}</code></span>`;
  });
  return name + entries.join('');
}
