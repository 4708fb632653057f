import { Copy, Download } from 'lucide-react';
import { useState } from 'react';
import { useShown } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { copyWhenReady } from '../../widgets/clipboard.ts';
import { download } from '../../widgets/download.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { Translatable } from '../../widgets/translatable.tsx';

interface CodeShareDialogProps {
  readonly name: string;
  /** Undefined for a program on the disk. */
  readonly getCode: (() => string) | undefined;
}

/** Offers the code in the editor, because a link has none. */
export function CodeShareDialog({ name, getCode }: CodeShareDialogProps) {
  const [isOpen, setOpen] = useState(false);
  useShown('share-page', () => setOpen(true));
  const advice = getCode ? 'To hand it in, send the file.' : `To hand in ${name}, send its files from your disk.`;
  return (
    <ModalDialog
      isOpen={isOpen}
      setOpen={setOpen}
      title="Share your code"
      lead={`No link contains your code. ${advice}`}
    >
      {getCode && <CodeButtons name={name} getCode={getCode} />}
    </ModalDialog>
  );
}

function CodeButtons({ name, getCode }: { readonly name: string; readonly getCode: () => string }) {
  const [status, setStatus] = useState<string>();
  const copy = async (): Promise<void> => {
    const isCopied = await copyWhenReady(Promise.resolve(getCode()));
    setStatus(isCopied ? 'Code copied.' : 'The browser refuses to copy. Save the file instead.');
  };
  return (
    <div className="code-share">
      <Button look="primary" icon={Download} onClick={() => download(name, 'application/octet-stream', [getCode()])}>
        Save {name}
      </Button>
      <Button icon={Copy} onClick={() => void copy()}>
        Copy code
      </Button>
      <p className="note" role="status">
        <Translatable>
          {status ?? (
            <>
              Others can open it in Build, or run <span className="notranslate">whitewater test {name}</span>.
            </>
          )}
        </Translatable>
      </p>
    </div>
  );
}
