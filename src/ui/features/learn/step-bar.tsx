import type { KeyboardEvent, MouseEvent, ReactNode } from 'react';

interface StepBarProps {
  /** Starts at 0. `count` means the end of the story. */
  readonly step: number;
  readonly count: number;
  readonly onJump: (step: number) => void;
}

/** Shows how far a story is, and jumps to a step. It is one stop for the Tab key, however many steps there are. */
export function StepBar({ step, count, onJump }: StepBarProps): ReactNode {
  const shown = Math.min(step + 1, count);
  const targetsOfKeys: Readonly<Record<string, number>> = {
    ArrowLeft: step - 1,
    ArrowDown: step - 1,
    ArrowRight: step + 1,
    ArrowUp: step + 1,
    Home: 0,
    End: count - 1,
  };
  const press = (event: KeyboardEvent): void => {
    const target = targetsOfKeys[event.key];
    if (target === undefined || event.ctrlKey || event.metaKey || event.altKey || event.shiftKey) return;
    event.preventDefault();
    if (target >= 0 && target < count) onJump(target);
  };
  const click = ({ currentTarget: bar, clientX }: MouseEvent<HTMLElement>): void => {
    const { left, width } = bar.getBoundingClientRect();
    // After a click, Enter and the arrow keys must still play the story.
    bar.blur();
    onJump(Math.max(0, Math.min(count - 1, Math.floor(((clientX - left) / width) * count))));
  };
  return (
    <div
      className="story-steps"
      role="slider"
      tabIndex={0}
      aria-label="Step"
      aria-valuemin={1}
      aria-valuemax={count}
      aria-valuenow={shown}
      aria-valuetext={`${shown} of ${count}`}
      onKeyDown={press}
      onClick={click}
    >
      {Array.from({ length: count }, (_, at) => (
        <i key={at} title={`Go to step ${at + 1}`} data-reached={at <= step ? '' : undefined} />
      ))}
    </div>
  );
}
