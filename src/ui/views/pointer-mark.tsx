import type { SVGProps } from 'react';
import { POINTER_OUTLINE } from './pointing.ts';
import './emphasis.css';

/** The arrow with which a story points. Its tip is at the top left corner of its box. */
export function PointerMark({ className, ...place }: SVGProps<SVGSVGElement>) {
  return (
    <svg className={`pointer-mark ${className}`} viewBox="0 0 1 1" aria-hidden="true" {...place}>
      <polygon points={POINTER_OUTLINE.join(' ')} />
    </svg>
  );
}
