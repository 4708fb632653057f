import { posix } from 'node:path';
import Slugger from 'github-slugger';
import MarkdownIt from 'markdown-it';
import { escapeHtml } from '../../src/core/base/html.ts';
import { highlight } from './highlight.ts';

const markdown = new MarkdownIt({ html: true });

export type Token = ReturnType<typeof markdown.parse>[number];

/** A heading, and the text up to the next one. */
export interface Section {
  readonly level: number;
  /** The same as on GitHub. */
  readonly anchor: string;
  readonly heading: string;
  readonly texts: string[];
}

export interface MarkdownText {
  readonly tokens: Token[];
  readonly sections: readonly Section[];
  /** The addresses of its links and pictures, as written. */
  readonly links: readonly string[];
}

export function textOf(tokens: readonly Token[]): string {
  return tokens
    .map(({ type, content, children }) => {
      if (type === 'inline') return textOf(children ?? []);
      if (type.endsWith('break')) return ' ';
      return type.startsWith('html') || type === 'image' ? '' : content;
    })
    .join('');
}

export function linkOf(token: Token): string | undefined {
  return (token.attrGet('href') ?? token.attrGet('src'))?.toString();
}

export function parseMarkdown(text: string): MarkdownText {
  const tokens = markdown.parse(text, {});
  const slugger = new Slugger();
  const sections: Section[] = [];
  for (const [at, token] of tokens.entries()) {
    const before = tokens[at - 1];
    const words = textOf([token]);
    if (before?.type === 'heading_open') {
      const anchor = slugger.slug(words);
      before.attrSet('id', anchor);
      sections.push({ level: Number(before.tag.slice(1)), anchor, heading: words, texts: [] });
    } else if (words !== '') sections.at(-1)?.texts.push(words);
  }
  const links = tokens.flatMap(({ children }) => children ?? []).flatMap((token) => linkOf(token) ?? []);
  return { tokens, sections, links };
}

/** Finds the file that a link in the file `from` names. Returns undefined for a link to another site. */
export function resolveLink(from: string, link: string): { path: string; anchor: string } | undefined {
  if (URL.canParse(link)) return undefined;
  const [path = '', anchor = ''] = link.split('#').map(decodeURIComponent);
  return { path: path === '' ? from : posix.join(posix.dirname(from), path, '.'), anchor };
}

function renderCode(tokens: readonly Token[], at: number): string {
  const { content = '', info = '' } = tokens[at] ?? {};
  const [, file] = /^<!-- file: (\S+) -->/.exec(tokens[at - 1]?.content ?? '') ?? [];
  const caption = file === undefined ? '' : `<figcaption>${escapeHtml(file)}</figcaption>`;
  const language = info.trim();
  return `<figure class="code">${caption}<pre tabindex="0"><code class="language-${escapeHtml(language)}">${highlight(content, language)}</code></pre></figure>\n`;
}

/** The length of a cell that no longer fits beside others on a phone. */
const LONG_CELL = 48;

/** A table with long cells becomes a list on a phone, so each cell needs the name of its column. */
function renderTableStart(tokens: readonly Token[], at: number): string {
  const rest = tokens.slice(at);
  const table = rest.slice(
    0,
    rest.findIndex(({ type }) => type === 'table_close'),
  );
  const textsOf = (opening: string): readonly string[] =>
    table.filter((_, place) => table[place - 1]?.type === opening).map((cell) => textOf([cell]));
  const columns = textsOf('th_open');
  for (const [place, cell] of table.filter(({ type }) => type === 'td_open').entries()) {
    cell.attrSet('data-column', columns[place % columns.length] ?? '');
  }
  const isWordy = textsOf('td_open').some(({ length }) => length >= LONG_CELL);
  return `<div class="table${isWordy ? ' wordy' : ''}" tabindex="0"><table>`;
}

/** A line must not break at the hyphens of an option. */
function renderInlineCode(tokens: readonly Token[], at: number): string {
  const code = escapeHtml(tokens[at]?.content ?? '');
  return `<code>${code.replaceAll(/(?<!\S)--?[\w-]*/g, '<span class="option">$&</span>')}</code>`;
}

const { rules } = markdown.renderer;
rules['fence'] = renderCode;
rules['code_block'] = renderCode;
rules['code_inline'] = renderInlineCode;
rules['table_open'] = renderTableStart;
rules['table_close'] = () => '</table></div>';
rules['heading_close'] = (tokens, at) => {
  const opening = tokens[at - 2];
  return `<a class="anchor" href="#${opening?.attrGet('id')}" aria-hidden="true" tabindex="-1"></a></${opening?.tag}>\n`;
};

/** Changes the links in `tokens`, so each text is rendered once. */
export function renderMarkdown(tokens: Token[], changeLink: (link: string) => string): string {
  for (const token of tokens.flatMap(({ children }) => children ?? [])) {
    const link = linkOf(token);
    if (link !== undefined) token.attrSet(token.type === 'image' ? 'src' : 'href', changeLink(link));
  }
  return markdown.renderer.render(tokens, markdown.options, {});
}
