import { isRecord } from '../../core/base/guards.ts';
import { oneLine } from '../../core/base/text.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { type Program, ProgramError } from './program/protocol.ts';
import { examRules } from './rules/exam-rules.ts';

/** One step as the program sees it. The answer of a step that fails is the kind of its error. */
export interface Exchange {
  readonly node: NodeId;
  readonly line: string;
  readonly answer: string;
}

/** Gives the inputs of a play to new nodes, and names the first step in which they answer otherwise. */
export function differenceOnRepeat(program: Program, exchanges: readonly Exchange[]): string | undefined {
  const repeated: Exchange[] = [];
  program.renew?.();
  for (const first of exchanges) {
    const again = { ...first, answer: answerOf(program, first) };
    repeated.push(again);
    if (firstDifference([first], [again]) !== undefined) return firstDifference(exchanges, repeated);
  }
  return undefined;
}

function answerOf(program: Program, { node, line }: Exchange): string {
  try {
    return program.step(node, line).answer;
  } catch (error) {
    if (error instanceof ProgramError) return error.kind;
    throw error;
  }
}

/** Names the first step in which two plays got different answers, if all inputs were the same until then. */
export function firstDifference(first: readonly Exchange[], second: readonly Exchange[]): string | undefined {
  for (const [place, { node, line, answer }] of first.entries()) {
    const again = second[place];
    if (again?.node !== node || differs(line, again.line)) return undefined;
    if (answer === again.answer) continue;
    const found = differenceIn(parsed(answer), parsed(again.answer), '');
    if (found === undefined) continue;
    const input = [...(fieldsOf(parsed(line))?.keys() ?? [])].at(-1) ?? 'input';
    return `${node} is not deterministic: in step ${place + 1}, its answer to the same "${input}" ${found}. The usual cause: ${examRules['not-deterministic'].cause}`;
  }
  return undefined;
}

/** The order of fields does not count. */
function differs(line: string, other: string): boolean {
  return line !== other && differenceIn(parsed(line), parsed(other), '') !== undefined;
}

/** The text itself if it is no JSON. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Names the first field that differs, with both values. Notes are left out, because they may have the real time. */
function differenceIn(one: unknown, other: unknown, path: string): string | undefined {
  if (/^\.do\[\d+\]\.note$/.test(path) || JSON.stringify(one) === JSON.stringify(other)) return undefined;
  const [fields, otherFields] = [fieldsOf(one), fieldsOf(other)];
  if (fields === undefined || otherFields === undefined) {
    const [first, second] = [one, other].map((value) =>
      value === undefined ? 'missing' : oneLine(JSON.stringify(value)),
    );
    return `${path === '' ? 'is' : `has ${oneLine(path.replace(/^\./, ''))}`} first ${first} and in a second run ${second}`;
  }
  for (const key of new Set([...fields.keys(), ...otherFields.keys()])) {
    const found = differenceIn(
      fields.get(key),
      otherFields.get(key),
      Array.isArray(one) ? `${path}[${key}]` : `${path}.${key}`,
    );
    if (found !== undefined) return found;
  }
  return undefined;
}

function fieldsOf(value: unknown): ReadonlyMap<string, unknown> | undefined {
  return isRecord(value) || Array.isArray(value) ? new Map(Object.entries(value)) : undefined;
}
