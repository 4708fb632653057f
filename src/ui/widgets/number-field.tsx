import { useId } from 'react';

interface NumberFieldProps {
  /** The key of the value in {@link numbersOf}. */
  readonly name: string;
  readonly label: string;
  readonly initial: number | undefined;
  readonly min: number;
  readonly max: number;
  readonly step?: number | 'any';
  /** The meaning of an empty field. Without a placeholder the field is required. */
  readonly placeholder?: string;
  /** Why the value cannot be changed. */
  readonly unsupported?: string | undefined;
}

/** A number with its label, as two cells of a grid of class `fields`. */
export function NumberField({
  name,
  label,
  initial,
  min,
  max,
  step = 'any',
  placeholder,
  unsupported,
}: NumberFieldProps) {
  const id = useId();
  return (
    <>
      <label htmlFor={id} title={unsupported}>
        {label}
      </label>
      <input
        id={id}
        name={name}
        className="field-input"
        type="number"
        inputMode="decimal"
        required={placeholder === undefined}
        placeholder={placeholder}
        min={min}
        max={max}
        step={step}
        defaultValue={initial}
        disabled={unsupported !== undefined}
        title={unsupported}
      />
    </>
  );
}

/** Returns a function that reads the number fields of a form by name; an empty field is undefined. */
export function numbersOf(form: HTMLFormElement): (name: string) => number | undefined {
  const fields = new FormData(form);
  return (name) => {
    const text = fields.get(name);
    return typeof text === 'string' && text !== '' ? Number(text) : undefined;
  };
}
