import type { ReactElement } from 'react';
import type { StageLayout } from '../stage/geometry.ts';
import { arrange } from './arrangement.ts';
import { centerOf } from './stacks.ts';
import { useWaiting } from './use-waiting.ts';
import { ChipMark, CountMark, moveTo, StackMarks } from './waiting-marks.tsx';

/** The waiting messages in a saved picture. */
export function WaitingPicture({ layout }: { readonly layout: StageLayout }): ReactElement | null {
  const { waiting, stacks, slots, counts } = arrange(layout, useWaiting());
  if (waiting.length === 0) return null;
  return (
    <svg className="stage-drawing">
      <StackMarks layout={layout} stacks={stacks} />
      {waiting.map((one) => {
        const box = slots.get(one.sent.messageId);
        return (
          box && (
            <g key={one.sent.messageId} transform={moveTo(centerOf(box))}>
              <ChipMark {...one} />
            </g>
          )
        );
      })}
      {counts.map(({ to, at, total }) => (
        <g key={to} transform={moveTo(at)}>
          <CountMark total={total} />
        </g>
      ))}
    </svg>
  );
}
