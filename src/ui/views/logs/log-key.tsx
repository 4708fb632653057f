import { Popover } from 'radix-ui';
import { useState } from 'react';
import { keepMovedFocus, useShown } from '../../shell/hooks.ts';
import { logMarks, Swatch } from './log-marks.tsx';

export function LogKey() {
  const [isOpen, setOpen] = useState(false);
  useShown('log-key', () => setOpen(true));
  return (
    <Popover.Root open={isOpen} onOpenChange={setOpen}>
      <Popover.Trigger className="key-button">Key</Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          className="popover key"
          onCloseAutoFocus={keepMovedFocus}
          side="top"
          align="start"
          sideOffset={4}
        >
          <ul>
            {logMarks.map(({ swatch, meaning }) => (
              <li key={swatch}>
                <Swatch of={swatch} />
                {meaning}
              </li>
            ))}
            <li>
              <span aria-hidden="true" />
              Colour and number: the term.
            </li>
          </ul>
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}
