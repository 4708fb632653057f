// @vitest-environment happy-dom
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it } from 'vitest';
import { LessonMarkdown } from '../../../../src/ui/features/learn/lesson-markdown.tsx';

const render = (text: string): string => renderToStaticMarkup(<LessonMarkdown text={text} />);

it.each(['It ends.', 'It says “no.”', '(It ends.)', '**Part one**', '结束。'])(
  'keeps the line break after %s',
  (line) => {
    expect(render(`${line}\nNext`)).toContain('\nNext');
  },
);

it('joins the lines of one sentence', () => {
  expect(render('One\nand `two`\nmore')).toBe('<p class="translate">One and <code>two</code> more</p>');
});

it.each(['<b>one</b>', '[one](javascript:two)', '<data:text/html,one>', 'a[i](x) * 2_000 \\* &amp;', '# one'])(
  'shows %s as it was typed',
  (text) => {
    expect(render(text)).toBe(renderToStaticMarkup(<p className="translate">{text}</p>));
  },
);
