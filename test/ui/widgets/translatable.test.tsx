// @vitest-environment happy-dom
import { act, type ReactNode } from 'react';
import { createRoot } from 'react-dom/client';
import { expect, it } from 'vitest';
import { ExplainedText } from '../../../src/ui/widgets/explained-text.tsx';
import { Translatable } from '../../../src/ui/widgets/translatable.tsx';

Object.assign(globalThis, { IS_REACT_ACT_ENVIRONMENT: true });

function keepsElement(before: ReactNode, after: ReactNode): boolean {
  const box = document.createElement('div');
  const root = createRoot(box);
  const [first, second] = [before, after].map((text) => {
    act(() => root.render(<Translatable>{text}</Translatable>));
    return box.firstChild;
  });
  act(() => root.unmount());
  return first === second;
}

it.each<[string, ReactNode, ReactNode]>([
  ['a word', 'n1 leads.', 'n2 leads.'],
  ['a word in markup', <b key="a">n1</b>, <b key="a">n2</b>],
  ['only the markup', <b key="a">n1</b>, <i key="a">n1</i>],
  ['only the division into text nodes', ['n1 ', 'leads.'], ['n1', ' leads.']],
  ['the props of a component', <ExplainedText key="a" text="A leader." />, <ExplainedText key="a" text="A log." />],
])('a translatable text is replaced whole if %s changes', (_what, before, after) => {
  expect(keepsElement(before, after)).toBe(false);
});

it('a translatable text keeps its element if it is drawn again with the same content', () => {
  const draw = () => <ExplainedText text="A leader." />;
  expect(keepsElement(draw(), draw())).toBe(true);
});
