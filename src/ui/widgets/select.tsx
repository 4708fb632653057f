import { Check, ChevronDown } from 'lucide-react';
import { Select as RadixSelect } from 'radix-ui';

export interface Choice<Value extends string> {
  /** Never empty. */
  readonly value: Value;
  readonly label: string;
  readonly isDisabled?: boolean | undefined;
  /** In a list, the heading of the choices that have it. */
  readonly group?: string;
}

interface SelectProps<Value extends string> {
  readonly choices: readonly Choice<Value>[];
  readonly value: Value;
  readonly onChange: (value: Value) => void;
  /** For a `label` element. */
  readonly id?: string;
  /** The name for screen readers, if there is no `label` element. */
  readonly label?: string;
  /** The key of the value in the data of a form. */
  readonly name?: string;
  readonly isDisabled?: boolean;
}

/** One choice from a list that opens. */
export function Select<Value extends string>({
  choices,
  value,
  onChange,
  id,
  label,
  name,
  isDisabled = false,
}: SelectProps<Value>) {
  return (
    <RadixSelect.Root
      value={value}
      onValueChange={(next) => onChange(next as Value)}
      disabled={isDisabled}
      {...(name !== undefined && { name })}
    >
      <RadixSelect.Trigger id={id} className="button select" aria-label={label}>
        <RadixSelect.Value />
        <ChevronDown size={16} aria-hidden="true" />
      </RadixSelect.Trigger>
      <RadixSelect.Portal>
        <RadixSelect.Content className="menu select-list" position="popper" sideOffset={4} collisionPadding={8}>
          <RadixSelect.Viewport>
            {[...new Set(choices.map(({ group }) => group))].map((group) => {
              const items = choices.filter((choice) => choice.group === group).map(drawChoice);
              if (group === undefined) return items;
              return (
                <RadixSelect.Group key={group}>
                  <RadixSelect.Label className="menu-label">{group}</RadixSelect.Label>
                  {items}
                </RadixSelect.Group>
              );
            })}
          </RadixSelect.Viewport>
        </RadixSelect.Content>
      </RadixSelect.Portal>
    </RadixSelect.Root>
  );
}

function drawChoice(choice: Choice<string>) {
  return (
    <RadixSelect.Item
      key={choice.value}
      className="menu-item"
      value={choice.value}
      disabled={choice.isDisabled === true}
    >
      <RadixSelect.ItemText>{choice.label}</RadixSelect.ItemText>
      <RadixSelect.ItemIndicator asChild>
        <Check size={16} />
      </RadixSelect.ItemIndicator>
    </RadixSelect.Item>
  );
}
