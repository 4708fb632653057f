import { basename } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { type FormatName, formatNames, formatOf } from '../../../play/reports/formats.ts';

/** The endings of the playground's downloads come first, because they are more specific. `.json` and `.txt` say too little. */
const endings: readonly (readonly [ending: string, format: FormatName])[] = [
  ...formatNames.map((name) => [formatOf(name).extension, name] as const),
  ['html', 'html'],
  ['htm', 'html'],
  ['md', 'markdown'],
  ['markdown', 'markdown'],
  ['csv', 'csv'],
  ['ndjson', 'ndjson'],
  ['edn', 'jepsen'],
];

export function inferFormat(path: string): FormatName | undefined {
  const name = basename(path).toLowerCase();
  return endings.find(([ending]) => name.endsWith(`.${ending}`) || (name === ending && name.includes('.')))?.[1];
}

export function formatOption(): Option {
  return new Option('--format <name>', 'format, if the name of the output does not show it')
    .choices(formatNames)
    .argParser(parseFormat);
}

function parseFormat(text: string): FormatName {
  const format = text === 'md' ? 'markdown' : formatNames.find((name) => name === text);
  if (format !== undefined) return format;
  throw new InvalidArgumentError(`Allowed choices are ${formatNames.join(', ')}.`);
}
