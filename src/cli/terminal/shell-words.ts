// Arguments that mean the same in bash, PowerShell and cmd.

const PLAIN = /^[\p{L}\d_./:+-]+$/u;
/** The characters that one of the shells still interprets between double quotes. */
const SPECIAL_IN_QUOTES = /["“”„$`!%]|\\\\|\\$/;

/** Quotes an argument of a command that we print. If no form suits all shells, it is that of bash: add {@link describeOtherShells}. */
export function quoteWord(word: string): string {
  if (PLAIN.test(word)) return word;
  return SPECIAL_IN_QUOTES.test(word) ? quoteForPosix(word) : `"${word}"`;
}

export function quoteForPosix(word: string): string {
  return `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

/** A line for each shell that needs another form than {@link quoteWord}. Each begins with a line break. Most words need none. */
export function describeOtherShells(word: string): string {
  if (!SPECIAL_IN_QUOTES.test(word)) return '';
  // A backslash escapes only before a quote. cmd can escape a percent sign only outside quotes.
  const forCmd = word
    .replaceAll(/\\+(?=["%]|$)/g, '$&$&')
    .replaceAll('"', '""')
    .replaceAll('%', '"^%"');
  const posix = quoteForPosix(word);
  return Object.entries({ PowerShell: `'${word.replaceAll(/['‘’]/g, '$&$&')}'`, cmd: `"${forCmd}"` })
    .filter(([, form]) => form !== posix)
    .map(([shell, form]) => `\nIn ${shell}, write ${form} instead of ${posix}.`)
    .join('');
}

/** Splits a list of names that have no spaces. PowerShell passes `a,b` to npm's launcher as an array, which arrives as `a b`. */
export function splitList(text: string): string[] {
  return text.trim().split(/\s*,\s*|\s+/);
}

/**
 * As {@link splitList}, for names that can have spaces. If the commas are gone, it takes the longest known name at each word.
 * Unknown words in a row stay together, so that an error can quote them.
 */
export function splitNames(text: string, isKnown: (name: string) => boolean): readonly string[] {
  if (text.includes(',')) return text.split(',').map((name) => name.trim());
  const words = text.trim().split(/\s+/);
  const names: string[] = [];
  let isAfterUnknown = false;
  while (words.length > 0) {
    const length = words.map((_, last) => isKnown(words.slice(0, last + 1).join(' '))).lastIndexOf(true) + 1;
    const name = words.splice(0, Math.max(1, length)).join(' ');
    names.push(length === 0 && isAfterUnknown ? `${names.pop()} ${name}` : name);
    isAfterUnknown = length === 0;
  }
  return names;
}
