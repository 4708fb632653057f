import highlighter from 'highlight.js/lib/core';
import go from 'highlight.js/lib/languages/go';
import javascript from 'highlight.js/lib/languages/javascript';
import json from 'highlight.js/lib/languages/json';
import python from 'highlight.js/lib/languages/python';
import typescript from 'highlight.js/lib/languages/typescript';
import yaml from 'highlight.js/lib/languages/yaml';
import { escapeHtml } from '../../src/core/base/html.ts';

for (const [name, language] of Object.entries({ go, javascript, json, python, typescript, yaml })) {
  highlighter.registerLanguage(name, language);
}

/** A command with its continuation lines, or one line of output. */
const CONSOLE_LINE = /^(?:\$ (?:.*\\\n)*)?.*\n/gm;
/** A row of a table must not wrap, because its columns would no longer line up. */
const TABLE_ROW = /\S {2,}\S|^[+|]/;

function renderConsoleLine(line: string): string {
  if (line.startsWith('$ ')) return `<span class="command">${escapeHtml(line.slice(2))}</span>`;
  return `<span${TABLE_ROW.test(line) ? ' class="row"' : ''}>${escapeHtml(line)}</span>`;
}

/** Returns HTML. In the language `console`, it sets the commands apart from their output. */
export function highlight(code: string, language: string): string {
  if (language === 'console') return `<samp>${code.match(CONSOLE_LINE)?.map(renderConsoleLine).join('') ?? ''}</samp>`;
  if (highlighter.getLanguage(language) === undefined) return escapeHtml(code);
  return highlighter.highlight(code, { language }).value;
}
