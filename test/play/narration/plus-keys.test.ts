import { expect, it } from 'vitest';
import { nameOperation } from '../../../src/core/timeline/describe/name-operation.ts';
import { printCommand } from '../../../src/play/control/commands/print.ts';
import { offerAppend, parseBoxLine } from '../../../src/play/control/commands/typed-line.ts';
import { chipLabel } from '../../../src/play/narration/names/followed-writes.ts';
import { nameRequest } from '../../../src/play/narration/names/report-names.ts';
import { narrateSteps } from '../../support/narrated.ts';

const operation = { type: 'set', key: 'y+', value: '1' } as const;

const { view } = narrateSteps('wait 1ms');

function findOffer(line: string): string | undefined {
  const parsed = parseBoxLine(line, view);
  if ('error' in parsed) throw new Error(parsed.error);
  return offerAppend(line, parsed.command);
}

it('a write to the key y+ never looks like an append to y', () => {
  const names = [chipLabel(operation), nameRequest(operation), nameOperation(operation, (text) => text)];
  expect(new Set(names)).toEqual(new Set(['"y+"=1']));
  expect(chipLabel({ type: 'append', key: 'y', value: '1' })).toBe('y+=1');
});

it('y+=1 keeps its meaning, and is printed with quotes', () => {
  const command = { type: 'operation', operation } as const;
  for (const line of ['y+=1', '"y+"=1']) expect(parseBoxLine(line, view)).toMatchObject({ command });
  expect(printCommand(command)?.line).toBe('"y+"=1');
});

it('y+=1 gets a note that offers append, unless its key is quoted', () => {
  expect(findOffer('y+=1')).toBe('The key is “y+”. To append to y, type append y 1.');
  expect(findOffer('y+=a b')).toContain('type append y "a b".');
  expect(findOffer('y+=1 on 2')).toContain('type append y 1 on n2.');
  for (const line of ['"y+"=1', 'y=+1', '+=1', 'y="a+=1"']) expect(findOffer(line)).toBeUndefined();
});
