import { parser } from '@lezer/javascript';
import { firstWhere } from '../../core/base/first-where.ts';
import { AWAIT_NAME } from './later-work.ts';
import { TRACKER_NAME } from './line-tracker.ts';
import { GUARD_NAME } from './loop-guard.ts';

type SyntaxNode = ReturnType<typeof parser.parse>['topNode'];
type Wrapping = readonly [before: string, after: string];

const LINE = `${TRACKER_NAME}.line`;
const LOOP = /^(?:While|For|Do)Statement$/;
const FUNCTION = /^(?:Function(?:Declaration|Expression)|ArrowFunction|MethodDeclaration|Property)$/;

/** A function gives the line back to its caller. */
const functionBody: Wrapping = [
  `{const __caller=${LINE};try`,
  `catch(error){throw ${TRACKER_NAME}.pass(error)}finally{${LINE}=__caller}}`,
];

/** Makes JavaScript code report the rounds of its loops and each `await`, and with `tracksLines` each statement. Every line keeps its number. */
export function addGuards(code: string, tracksLines: boolean): string {
  const breaks = [...code.matchAll(/\n/g)].map(({ index }) => index);
  const lineOf = ({ from }: SyntaxNode): number =>
    1 + firstWhere(breaks.length, (place) => (breaks[place] ?? 0) >= from);
  const parts: string[] = [];
  const closers: string[] = [];
  let copied = 0;
  const insert = (at: number, text: string): void => {
    if (text === '') return;
    parts.push(code.slice(copied, at), text);
    copied = Math.max(copied, at);
  };
  parser.parse(code).iterate({
    enter: ({ node, name, from }) => {
      const { parent } = node;
      const isDirective = name === 'ExpressionStatement' && /['"]/.test(code.charAt(from));
      let [before, after] = (tracksLines && !isDirective ? trackingOf(node, lineOf(node)) : undefined) ?? ['', ''];
      if (parent !== null && LOOP.test(parent.name) && isStatement(node)) {
        [before, after] = [`{${GUARD_NAME}(${lineOf(parent)});${before}`, `${after}}`];
      }
      insert(from, before);
      if (name === 'AwaitExpression') insert(from + 'await'.length, ` ${AWAIT_NAME}(`);
      closers.push(name === 'AwaitExpression' ? `)${after}` : after);
    },
    leave: ({ to }) => insert(to, closers.pop() ?? ''),
  });
  return parts.join('') + code.slice(copied);
}

function isStatement({ type, name, parent, prevSibling }: SyntaxNode): boolean {
  return (
    type.is('Statement') ||
    name === 'Block' ||
    (name === ';' && (parent?.name !== 'DoStatement' || prevSibling?.name === 'do'))
  );
}

function trackingOf(node: SyntaxNode, line: number): Wrapping | undefined {
  const owner = node.parent?.name ?? '';
  const mark = `${LINE}=${line}`;
  if (node.name === 'Block') return FUNCTION.test(owner) ? functionBody : undefined;
  if (owner === 'PropertyDeclaration' && node.type.is('Expression')) return [`(${mark},`, ')'];
  // A loop comes back to its condition from the last line of its body.
  if (node.name === 'ParenthesizedExpression' && LOOP.test(owner)) return [`(${mark},`, ')'];
  if (owner === 'ForSpec' && node.type.is('Expression')) return [`(${mark},`, ')'];
  if (!node.type.is('Statement')) return undefined;
  if (owner === 'IfStatement' || LOOP.test(owner)) return [`{${mark};`, '}'];
  return ['Script', 'Block', 'SwitchBody'].includes(owner) ? [`${mark};`, ''] : undefined;
}
