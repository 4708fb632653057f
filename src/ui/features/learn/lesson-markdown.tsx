import MarkdownIt, { type Token } from 'markdown-it';
import type { ReactNode } from 'react';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { Translatable } from '../../widgets/translatable.tsx';

const markdown = new MarkdownIt('zero', { linkify: true }).enable([
  'list',
  'code',
  'fence',
  'backticks',
  'link',
  'autolink',
  'linkify',
]);
markdown.validateLink = (address) => /^https?:\/\//i.test(address);
// A file name such as raft.rs is not an address.
markdown.linkify.set({ fuzzyLink: false });

/** A line break, with the end of a sentence or of a bold heading before it. */
const LINE_END = /(?:[.!?:…。！？][)”’"'»]*|\*\*)?\n/g;

/** Paragraphs, lists, code and links. A lesson can come from anyone, so its tokens become elements and never HTML. */
export function LessonMarkdown({ text }: { readonly text: string }) {
  return <>{renderTokens(markdown.parse(text, {}))}</>;
}

/** Takes tokens from the queue, up to the one that closes their parent. */
function renderTokens(queue: Token[], isInLink = false): ReactNode[] {
  const nodes: ReactNode[] = [];
  for (let token = queue.shift(); token !== undefined && token.nesting !== -1; token = queue.shift()) {
    const children = renderTokens(token.nesting === 1 ? queue : (token.children ?? []), token.type === 'link_open');
    nodes.push(isInLink && token.type === 'text' ? token.content : renderToken(token, children, nodes.length));
  }
  return nodes;
}

function renderToken(token: Token, children: ReactNode, key: number): ReactNode {
  switch (token.type) {
    case 'inline':
      return children;
    case 'paragraph_open':
      return (
        <Translatable as="p" key={key}>
          {children}
        </Translatable>
      );
    case 'bullet_list_open':
      return <ul key={key}>{children}</ul>;
    case 'ordered_list_open':
      return (
        <ol key={key} start={Number(token.attrGet('start') ?? 1)}>
          {children}
        </ol>
      );
    case 'list_item_open':
      return <li key={key}>{children}</li>;
    case 'link_open':
      return (
        <a key={key} href={String(token.attrGet('href'))} target="_blank" rel="noreferrer">
          {children}
        </a>
      );
    case 'code_inline':
      return <code key={key}>{token.content}</code>;
    case 'code_block':
    case 'fence':
      return (
        <pre key={key}>
          <code>{token.content}</code>
        </pre>
      );
    default:
      // A break within a sentence only wraps the file. After one it stays, because YAML's `>` makes it of an empty line.
      return <ExplainedText key={key} text={token.content.replaceAll(LINE_END, (end) => (end === '\n' ? ' ' : end))} />;
  }
}
