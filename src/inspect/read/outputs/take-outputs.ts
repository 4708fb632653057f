import type { LogFile, LogLine } from '../../model/evidence.ts';
import type { LeftOut } from '../../model/left-out.ts';
import { type Printed, readOutputs } from './read-outputs.ts';
import { restoreIds } from './rounded-ids.ts';

/** Parts of outputs that no server logs. They show an output in the middle of a large log, where its other rows are not kept. */
export const outputWords = [
  'IS LEADER',
  'PEER ADDRS',
  '| HEALTH |',
  '"raftIndex"',
  '{"header":{"cluster_id"',
  ', started, ',
  'B, true, ',
  'B, false, ',
  'B |      true |',
  'B |     false |',
  'Failed to get the status of endpoint',
  'is healthy: successfully',
  'is unhealthy: failed to',
  'RaftProtocol',
  'Raft Version  ',
  '    Voter',
  'Failure Tolerance:',
  'Seal Type  ',
  'last_log_index = ',
];

/** Separates what commands have printed from what servers have logged, so that a client is not taken for a member. */
export function takeOutputs(texts: readonly LogFile[]): {
  readonly printed: Printed;
  /** The files with an output that is not read. */
  readonly buried: readonly LeftOut[];
  readonly rest: readonly LogFile[];
} {
  const reads = texts.map((log) => ({ log, parts: endsOf(log.lines).map((lines) => readPart(log, lines)) }));
  const all = reads.flatMap(({ parts }) => parts);
  return {
    printed: {
      outputs: restoreIds(all.flatMap(({ outputs }) => outputs)),
      errors: all.flatMap(({ errors }) => errors),
      unread: all.flatMap(({ unread }) => unread),
      products: all.flatMap(({ products }) => products),
    },
    buried: texts.filter(hasBuriedOutput).map(({ path }) => ({ path, reason: 'buried-output' })),
    rest: reads.flatMap(({ log, parts }) => {
      if (parts.every(({ taken }) => taken.size === 0)) return log;
      const lines = log.lines.filter(({ number }) => !parts.some(({ taken }) => taken.has(number)));
      return lines.some(({ text }) => text.trim() !== '') ? { ...log, lines } : [];
    }),
  };
}

const MAX_END_LINES = 10_000;

/** Of a large log, only the first and the last lines are kept without gaps. */
function endsOf(lines: readonly LogLine[]): readonly (readonly LogLine[])[] {
  const isAfterGap = ({ number }: LogLine, at: number): boolean => number > (lines[at - 1]?.number ?? number) + 1;
  const head = lines.findIndex((line, at) => isAfterGap(line, at) || at >= MAX_END_LINES);
  if (head === -1) return [lines];
  const tail = Math.max(lines.map(isAfterGap).lastIndexOf(true), lines.length - MAX_END_LINES);
  return [lines.slice(0, head), lines.slice(Math.max(head, tail))];
}

const OUTPUT_WORD = new RegExp(outputWords.map((word) => word.replaceAll(/[|{]/g, '\\$&')).join('|'));

function hasBuriedOutput({ lines }: LogFile): boolean {
  const [head = [], tail = []] = endsOf(lines);
  return lines.slice(head.length, lines.length - tail.length).some(({ text }) => OUTPUT_WORD.test(text));
}

/** An output that touches a gap can have more rows in it. */
function readPart({ path, lines }: LogFile, part: readonly LogLine[]): ReturnType<typeof readOutputs> {
  const read = readOutputs(path, part);
  const edges = new Set([0, -1].flatMap((at) => (part.at(at) === lines.at(at) ? [] : [part.at(at)?.number])));
  const cut = read.outputs.flatMap(({ rows }) => rows.map(({ quote }) => quote)).filter(({ line }) => edges.has(line));
  const outputs = read.outputs.map((output) =>
    output.rows.some(({ quote }) => cut.includes(quote)) ? { ...output, isDamaged: true } : output,
  );
  return { ...read, outputs, unread: [...read.unread, ...cut] };
}
