import { DEFAULT_BODY_BYTES, MAX_CONFIG_BYTES, MAX_CREDENTIAL_BYTES } from '../../src/adapter/server/config/limits.ts';
import {
  MAX_LINE_LENGTH as MAX_LIST_LINE_LENGTH,
  MAX_REPEATED_LENGTH,
  MAX_ROWS,
  MAX_WORDS,
} from '../../src/cli/commands/check/link-list.ts';
import { MAX_TEXT_BYTES } from '../../src/cli/commands/machines/read-invitation.ts';
import { MAX_PIPED_LOG_BYTES } from '../../src/cli/commands/open/standard-input.ts';
import { MAX_INPUT_LINE_LENGTH, MAX_SCRIPT_LINE_LENGTH } from '../../src/cli/terminal/limit-lines.ts';
import { countOf } from '../../src/core/base/text.ts';
import { MAX_HISTORY_OPERATIONS } from '../../src/core/check/history/build-history.ts';
import { MAX_HISTORY_BYTES } from '../../src/core/check/history/read-history.ts';
import { MAX_FILE_BYTES } from '../../src/core/check/read-file.ts';
import { MAX_DEPTH, MAX_LINE_LENGTH } from '../../src/core/check/traces/trace.ts';
import { MAX_KEY_BYTES, MAX_VALUE_BYTES } from '../../src/core/kv/command.ts';
import { MAX_REPORT_TIMELINE_BYTES } from '../../src/core/run-input/report-run.ts';
import { MAX_TABLE_BYTES } from '../../src/core/regions/read-table.ts';
import { MAX_NODES } from '../../src/core/run/run-schema.ts';
import { MAX_ACTIONS, MAX_ACTIONS_IN_ALL, MAX_RUN_BYTES, MAX_RUN_US } from '../../src/core/run/run.ts';
import { MAX_EDITED_BYTES, MAX_SOURCE_BYTES } from '../../src/exam/core/program/source-limits.ts';
import { MAX_LINE_BYTES, MAX_LINES } from '../../src/inspect/read/logs/scan-log.ts';
import { MAX_ARCHIVE_LEVELS, MAX_UNPACKED_BYTES } from '../../src/inspect/read/unpack.ts';
import { MAX_STORY_US, MAX_WAIT_MS } from '../../src/learn/stories/scenario-line.ts';
import { MAX_STORY_BYTES } from '../../src/learn/stories/story-file.ts';
import { MAX_TEXT_LENGTH } from '../../src/learn/typed-logs/read-logs.ts';
import {
  MAX_LINE_LENGTH as MAX_TYPED_LINE_LENGTH,
  MAX_ROWS as MAX_TYPED_ROWS,
} from '../../src/learn/typed-logs/read-rows.ts';
import { MAX_PASTED_LINES } from '../../src/play/control/commands/run-lines.ts';
import { MAX_ACTION_BYTES } from '../../src/play/control/run/action-log.ts';
import { MAX_LINKED_BYTES, MAX_READ_LENGTH } from '../../src/play/control/run/run-link.ts';
import { formatLimit } from './server-lists.ts';

const size = (bytes: number): string => formatLimit('_BYTES', bytes);
const characters = (count: number): string => `${countOf(count)} characters`;

/** Each kind of input, and its limit. */
export const inputLimits: readonly (readonly [string, string])[] = [
  ['A file, a pipe or standard input', `${size(MAX_FILE_BYTES)}, unless a row below says otherwise`],
  ['A run', `${size(MAX_RUN_BYTES)}, ${countOf(MAX_ACTIONS_IN_ALL)} actions, ${MAX_NODES} nodes`],
  ['Your actions in one run on the page', `${size(MAX_ACTION_BYTES)}, ${countOf(MAX_ACTIONS)} actions`],
  [
    'The length of a run',
    `${MAX_RUN_US / 86_400_000_000} virtual days, also for \`advanceTo\`. A timeline has no limit of time`,
  ],
  ['A link', `${characters(MAX_READ_LENGTH)} that unpack to ${size(MAX_LINKED_BYTES)}`],
  ['The timeline in a report', size(MAX_REPORT_TIMELINE_BYTES)],
  ['A line of a timeline or a Raft trace', `${characters(MAX_LINE_LENGTH)}, ${MAX_DEPTH} values within each other`],
  ['A history of clients', `${size(MAX_HISTORY_BYTES)}, ${countOf(MAX_HISTORY_OPERATIONS)} operations`],
  [
    '[A story or a challenge](../learn/stories.md#limits)',
    `${size(MAX_STORY_BYTES)}, ${MAX_STORY_US / 86_400_000_000} virtual days, ${countOf(MAX_WAIT_MS)} ms for one \`wait\``,
  ],
  [
    '[A list of homework links](../learn/challenges.md#mark-links)',
    `${countOf(MAX_ROWS)} rows, ${countOf(MAX_WORDS)} words, ${characters(MAX_LIST_LINE_LENGTH)} in a line, ${characters(MAX_REPEATED_LENGTH)} of cells in its results`,
  ],
  [
    '[Typed logs](typed-logs.md)',
    `${characters(MAX_TEXT_LENGTH)}, ${MAX_TYPED_ROWS} lines of ${characters(MAX_TYPED_LINE_LENGTH)}`,
  ],
  ['[A table of round trips](../play/regions.md)', size(MAX_TABLE_BYTES)],
  ['A paste in the write box', `${countOf(MAX_PASTED_LINES)} lines`],
  [
    'The archives of one report, with all that they unpack at any depth',
    `${size(MAX_UNPACKED_BYTES)}, ${MAX_ARCHIVE_LEVELS} archives within each other`,
  ],
  [
    'A log of a server for _Inspect_ and `open`',
    `${size(MAX_PIPED_LOG_BYTES)} on standard input, none for a file. It reads ${size(MAX_LINE_BYTES)} of a line, and keeps at least the last ${countOf(MAX_LINES)} lines about Raft`,
  ],
  [
    'A source file or a mapping for the exam',
    `${size(MAX_SOURCE_BYTES)}. In the editor of _Build_, ${size(MAX_EDITED_BYTES)}`,
  ],
  ['A line of a script for `shell`', characters(MAX_SCRIPT_LINE_LENGTH)],
  ['A line for `maelstrom`, or of a log for `attach`', characters(MAX_INPUT_LINE_LENGTH)],
  ['An invitation for `join -`', size(MAX_TEXT_BYTES)],
  ['[`cluster.yml`](cluster-yml.md)', size(MAX_CONFIG_BYTES)],
  ['A file with certificates, a key or a token', size(MAX_CREDENTIAL_BYTES)],
  ['A backup', 'None for the file, which is read in pieces. Its keys and values must fit in memory'],
  ['A key and a value, through every interface', `${size(MAX_KEY_BYTES)} and ${size(MAX_VALUE_BYTES)}`],
  [
    'The body of an HTTP request',
    `${size(DEFAULT_BODY_BYTES)} by default. [Server limits](server-limits.md) has those of headers and frames`,
  ],
];
