import type { ReactNode } from 'react';
import type { ShownValue } from '../../state/inspection.ts';
import '../emphasis.css';
import './changed-value.css';

/** `3`, or `2 → 3` with a mark. */
export function ChangedValue({ value, former }: ShownValue): ReactNode {
  if (former === undefined) return value;
  return (
    <mark className="changed-value">
      {former} → <b>{value}</b>
    </mark>
  );
}
