import { X } from 'lucide-react';
import { Dialog } from 'radix-ui';
import { type ReactNode, useRef } from 'react';
import { IconButton } from './button.tsx';
import { useCloseOnBack } from './use-close-on-back.ts';
import { Translatable } from './translatable.tsx';

interface ModalDialogProps {
  readonly isOpen: boolean;
  readonly setOpen: (isOpen: boolean) => void;
  readonly title: string;
  readonly lead: string;
  /** Mounted again each time the dialog opens. */
  readonly children: ReactNode;
}

export function ModalDialog({ isOpen, setOpen, title, lead, children }: ModalDialogProps) {
  useCloseOnBack(isOpen, () => setOpen(false));
  const opener = useRef<Element | null>(null);
  return (
    <Dialog.Root open={isOpen} onOpenChange={setOpen}>
      <Dialog.Portal>
        <Dialog.Overlay className="scrim" />
        <Dialog.Content
          className="dialog"
          onOpenAutoFocus={() => {
            opener.current = document.activeElement;
          }}
          // Radix returns the focus only to its own trigger, and these dialogs have none.
          onCloseAutoFocus={() => {
            if (document.activeElement === document.body && opener.current instanceof HTMLElement) {
              opener.current.focus({ preventScroll: true });
            }
          }}
        >
          <Dialog.Title>{title}</Dialog.Title>
          <Dialog.Description className="lead">
            <Translatable>{lead}</Translatable>
          </Dialog.Description>
          {children}
          {/* Last, so that the dialog first gives the focus to its content. */}
          <Dialog.Close asChild>
            <IconButton className="dialog-close" icon={X} label="Close" />
          </Dialog.Close>
        </Dialog.Content>
      </Dialog.Portal>
    </Dialog.Root>
  );
}
