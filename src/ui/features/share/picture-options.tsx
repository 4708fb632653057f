import type { SyntheticEvent } from 'react';
import { NumberField, numbersOf } from '../../widgets/number-field.tsx';
import { Segmented } from '../../widgets/segmented.tsx';
import type { Theme } from '../../widgets/theme.ts';
import type { Stretch } from './draw-picture.tsx';
import { secondsOf } from '../../../core/base/text.ts';

const themes = [
  { value: 'light', label: 'Light' },
  { value: 'dark', label: 'Dark' },
] as const;

export function ThemeOption({ theme, onChange }: { readonly theme: Theme; readonly onChange: (theme: Theme) => void }) {
  return <Segmented label="Colours" choices={themes} value={theme} onChange={onChange} />;
}

interface StretchFieldsProps {
  readonly initial: Stretch;
  /** The end of the run so far. */
  readonly endUs: number;
  /** Gets undefined while the fields name no stretch. */
  readonly onChange: (stretch: Stretch | undefined) => void;
}

export const NO_STRETCH = 'The end must be after the start.';

export function StretchFields({ initial, endUs, onChange }: StretchFieldsProps) {
  const secondsAt = (us: number): number => Number(secondsOf(us));
  // Rounding would cut off moves by hand, so a field that is unchanged keeps its exact moment.
  const momentOf = (seconds: number, initialUs: number): number =>
    seconds === secondsAt(initialUs) ? initialUs : seconds * 1e6;
  const read = ({ currentTarget }: SyntheticEvent): void => {
    const form = currentTarget.closest('form');
    if (form === null) return;
    const [from, to] = ['from', 'to'].map(numbersOf(form));
    onChange(
      from !== undefined && to !== undefined && from < to
        ? { fromUs: momentOf(from, initial.fromUs), toUs: momentOf(to, initial.toUs) }
        : undefined,
    );
  };
  const max = secondsAt(endUs) + 0.001;
  return (
    <div className="export-option" onInput={read}>
      <NumberField name="from" label="From (s)" initial={secondsAt(initial.fromUs)} min={0} max={max} />
      <NumberField name="to" label="To (s)" initial={secondsAt(initial.toUs)} min={0} max={max} />
    </div>
  );
}
