const logOperation = /(?:^|[ \t\]])(?:\d+|:?nemesis)[ \t]+:(?:invoke|ok|fail|info)(?:\s|$)/;

/** Returns true for a line such as `INFO  jepsen.util - 3 :invoke :write 4`. */
export function isLogOperation(line: string): boolean {
  return logOperation.test(line) && !opensEdn(line) && !isMapAfterPrefix(line);
}

/** The prefix and the texts of a map can have words like those of an operation. After a whole operation, a map is its value. */
function isMapAfterPrefix(line: string): boolean {
  const at = line.indexOf('{');
  if (at === -1 || /(?:\d|nemesis)[ \t]+:(?:invoke|ok|fail|info)[ \t]+:/.test(line.slice(0, at))) return false;
  const map = line.slice(at);
  return /[\s,{]:process[\s,]/.test(map) && /[\s,{]:type[\s,]+:/.test(map);
}

/** Returns true if the text starts with an operation as a vector: [3 :invoke :write 4]. */
export function startsWithVector(text: string): boolean {
  return /^\s*\[\s*(?:\d+|:nemesis)[\s,]+:/.test(text);
}

/** Returns true if the line has a field of an operation as a map. */
export function hasOperationField(line: string): boolean {
  return /(?:^|[\s,{]):(?:process[\s,]|(?:type|f)[\s,]+:)/.test(line);
}

/** Returns true if a trimmed line starts a map of EDN, or a list of operations. A title or a logger's prefix can have brackets too. */
export function opensEdn(line: string): boolean {
  return /^(?:#_|(?:#[a-z][\w./-]*\s*)?(?:\{\s*(?:[:;]|$)|[[(]\s*(?:[[(#;]|\{(?!\s*")|[\])]?$)))/i.test(line);
}

/** Returns true if the line holds an operation in any of the formats, or a part of one. */
export function isHistoryLine(line: string): boolean {
  return (
    logOperation.test(line) ||
    hasOperationField(line) ||
    /\[\s*(?:\d+|:nemesis)[\s,]+:[a-z]|^\s*:(?:key|value)\s/.test(line) ||
    line.includes('jepsen.util')
  );
}

/** Returns true if the text starts with a map of EDN, or is an empty list. */
export function isEdnStart(text: string): boolean {
  return /^(?:(?:[[(]\s*)?\{\s*:|[[(]\s*[\])]$)/.test(text.trim());
}
