import { Check } from 'lucide-react';
import { Checkbox as RadixCheckbox } from 'radix-ui';
import { type ComponentProps, type ReactNode, useId } from 'react';

interface CheckboxProps extends Omit<ComponentProps<typeof RadixCheckbox.Root>, 'onChange'> {
  readonly onChange?: (isChecked: boolean) => void;
  /** The label. */
  readonly children: ReactNode;
}

/** A checkbox with its label. With a `name` it is part of the data of its form. */
export function Checkbox({ onChange, children, ...props }: CheckboxProps) {
  const id = useId();
  return (
    <div className="checkbox">
      <RadixCheckbox.Root id={id} onCheckedChange={(state) => onChange?.(state === true)} {...props}>
        <RadixCheckbox.Indicator asChild>
          <Check size={14} strokeWidth={3} />
        </RadixCheckbox.Indicator>
      </RadixCheckbox.Root>
      <label htmlFor={id}>{children}</label>
    </div>
  );
}
