import type { HTMLAttributes } from 'react';
import { lazyPart } from '../../state/lazy-part.tsx';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import './lesson-text.css';

const LessonMarkdown = lazyPart(
  'The lesson’s layout',
  async () => (await import('./lesson-markdown.tsx')).LessonMarkdown,
);

/** An author's text, after the `children` that lead into it. A plain paragraph does not load the parser. */
export function LessonText({ text, children, ...box }: { readonly text: string } & HTMLAttributes<HTMLElement>) {
  if (!/[\n`]|https?:\/\//i.test(text)) {
    return (
      <Translatable as="p" {...box}>
        {children}
        <ExplainedText text={text} />
      </Translatable>
    );
  }
  return (
    <div {...box} data-markdown="">
      {children !== undefined && <Translatable>{children}</Translatable>}
      <LessonMarkdown text={text} placeholder={<p>{text}</p>} />
    </div>
  );
}

/** For a question or a choice, which can hold code, but no block and no link. */
export function LessonLabel({ text }: { readonly text: string }) {
  return text.split(/`([^`]+)`/).map((part, position) => {
    const key = `${position} ${part}`;
    return position % 2 === 0 ? part : <code key={key}>{part}</code>;
  });
}
