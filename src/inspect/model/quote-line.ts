import { oneLine } from '../../core/base/text.ts';
import type { Quote } from './answer.ts';
import type { LogLine } from './evidence.ts';

/** The error is often at the end of a line of JSON. */
const MAX_QUOTED = 500;

export function quoteLine(path: string, { number, text }: LogLine, count = 1): Quote {
  return { path, line: number, text: shorten(text.trim()), count };
}

/** The last cause of a Java exception is its reason. */
function shorten(text: string): string {
  const at = text.length > MAX_QUOTED ? text.lastIndexOf('Caused by: ') : -1;
  if (at < MAX_QUOTED / 2) return oneLine(text, MAX_QUOTED);
  return `${oneLine(text.slice(0, at), MAX_QUOTED / 2)} ${oneLine(text.slice(at), MAX_QUOTED / 2)}`;
}
