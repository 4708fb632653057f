import { X } from 'lucide-react';
import { Dialog } from 'radix-ui';
import type { ReactNode } from 'react';
import { IconButton } from './button.tsx';
import { useCloseOnBack } from './use-close-on-back.ts';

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
  return (
    <Dialog.Root open={isOpen} onOpenChange={setOpen}>
      <Dialog.Portal>
        <Dialog.Overlay className="scrim" />
        <Dialog.Content className="dialog">
          <Dialog.Title>{title}</Dialog.Title>
          <Dialog.Description className="lead">{lead}</Dialog.Description>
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
