import { useRef, useState } from 'react';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import type { Opening } from './log-columns.ts';
import { LogGrid } from './log-grid.tsx';
import './logs.css';
import './plain.css';

/** The logs for a story: in large type, without options, and fitted to their box. */
export function PlainLogs() {
  const panel = useRef<HTMLElement>(null);
  const { height } = useBoxSize(panel);
  const [opening, open] = useState<Opening>();
  return (
    <section ref={panel} className="panel logs plain-logs" aria-label="Logs">
      <LogGrid plainHeight={height} opening={opening} open={open} />
    </section>
  );
}
