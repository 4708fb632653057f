import { readFileSync } from 'node:fs';
import { countOf } from '../../src/core/base/text.ts';
import * as limits from '../../src/adapter/server/config/limits.ts';
import { startServer } from '../adapter/server/api/running-server.ts';
import { fetchAsUser } from '../adapter/server/api/as-user.ts';

type Rows = readonly (readonly string[])[];

/** Returns the name, the value and the comment of each limit, under the headings of its file. */
export function listLimits(): readonly { readonly heading: string; readonly rows: Rows }[] {
  const values: Readonly<Record<string, unknown>> = limits;
  const [, ...parts] = readFileSync('src/adapter/server/config/limits.ts', 'utf8').split(/\n\n\/\/ (?=[^\n.]+\n\n)/);
  const sections = parts.map((part) => ({
    heading: part.slice(0, part.indexOf('\n')),
    rows: [...part.matchAll(/\/\*\*(.*?)\*\/\nexport const (\w+)/gs)].map(([, comment = '', name = '']) => [
      `\`${name}\``,
      formatLimit(name, Number(values[name])),
      comment.replaceAll(/\s+(?:\*\s+)?/g, ' ').trim(),
    ]),
  }));
  const listedCount = sections.flatMap(({ rows }) => rows).length;
  if (listedCount !== Object.keys(values).length) throw new Error('Each limit needs a heading and a comment.');
  return sections;
}

export function formatLimit(name: string, value: number): string {
  if (name.endsWith('_MS')) return value % 1_000 === 0 ? `${countOf(value / 1_000)} s` : `${countOf(value)} ms`;
  if (name.endsWith('_SHARE')) return `${countOf(value * 100)} %`;
  if (!name.endsWith('_BYTES')) return countOf(value);
  const power = [3, 2, 1].find((one) => value % 1_024 ** one === 0) ?? 0;
  return `${countOf(value / 1_024 ** power)} ${['bytes', 'KiB', 'MiB', 'GiB'][power]}`;
}

/** Returns the name and the help of each of its own metrics that a running node sends. */
export async function listMetrics(): Promise<Rows> {
  const { url, close } = await startServer();
  try {
    const text = await (await fetchAsUser(`${url}/metrics`)).text();
    return [...text.matchAll(/^# HELP (whitewater_\w+) (.*)$/gm)].map(([, name, help = '']) => [`\`${name}\``, help]);
  } finally {
    await close();
  }
}
