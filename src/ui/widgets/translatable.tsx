import { type HTMLAttributes, isValidElement, type ReactNode } from 'react';
import './translatable.css';

interface TranslatableProps extends HTMLAttributes<HTMLElement> {
  readonly as?: 'span' | 'p' | 'li' | 'dt' | 'dd' | 'b' | 'strong' | 'small' | 'h2' | 'h3' | 'h4' | 'legend';
  readonly children: ReactNode;
}

/**
 * Offers a sentence or a paragraph to the browser's translator. The rest of the page is not translated, because `body` has the class
 * `notranslate`.
 *
 * A translator replaces text nodes, and React goes on using the old ones. A later change to one of them leaves the old words on the
 * screen, and an insertion or removal beside one throws. So the children are the key of the element: if they differ in any way, React
 * replaces the element whole, and the translator translates the new one.
 *
 * That argument needs children that are fixed by their props. A component that draws other text later, from its own state or from the
 * store, belongs outside. So do live regions, focused controls and running numbers, because they must outlast a change of the text.
 * Only the terms and links of a sentence are inside, and end with it. Code is never translated. Give the class `notranslate` to keys and to names of controls.
 */
export function Translatable({ as: Element = 'span', className, children, ...attributes }: TranslatableProps) {
  return (
    <Element
      key={JSON.stringify(children, toDrawnPart)}
      className={className === undefined ? 'translate' : `${className} translate`}
      {...attributes}
    >
      {children}
    </Element>
  );
}

/** Leaves out the fields in which React keeps its own data. */
function toDrawnPart(_field: string, value: unknown): unknown {
  if (!isValidElement(value)) return value;
  const { type, key, props } = value;
  return [typeof type === 'string' ? type : type.name, key, props];
}
