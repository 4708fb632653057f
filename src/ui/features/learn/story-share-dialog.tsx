import { Copy, Download } from 'lucide-react';
import { useRef, useState } from 'react';
import { errorMessage } from '../../../base/errors.ts';
import { encodeStory } from '../../../cluster/run/run-link.ts';
import { htmlOfStoryFrame } from '../../state/embed-parts.ts';
import { useActions, useShown } from '../../state/hooks.ts';
import { addressOfLink, remarkOnLength } from '../../state/runs/copy-link.ts';
import { Button } from '../../widgets/button.tsx';
import { copyField } from '../../state/copy-field.ts';
import { download } from '../../widgets/download.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';

/** The link, the frame and the file of the story on the screen. A chapter of the course has a short link. */
export function StoryShareDialog({
  yaml,
  chapterId,
}: {
  readonly yaml: string;
  readonly chapterId: string | undefined;
}) {
  const { attempt } = useActions();
  const [isOpen, setOpen] = useState(false);
  const [link, setLink] = useState<string>();
  useShown('share-story', () =>
    attempt(async () => {
      setLink(chapterId === undefined ? await encodeStory(yaml) : `/learn/${chapterId}`);
      setOpen(true);
    }),
  );
  const lead =
    link === undefined
      ? 'This story is too long for a link. Send its file instead.'
      : `The link opens the story, without your answers.${remarkOnLength(addressOfLink(link))}`;
  return (
    <ModalDialog isOpen={isOpen} setOpen={setOpen} title="Share this story" lead={lead}>
      {link !== undefined && (
        <>
          <CopyRow label="Link" action="Copy link" text={addressOfLink(link)} look="primary" />
          <CopyRow label="Frame for a slide or a page" action="Copy HTML" text={htmlOfStoryFrame(link)} />
        </>
      )}
      <Button icon={Download} onClick={() => download(`${chapterId ?? 'story'}.yaml`, 'application/yaml', [yaml])}>
        Save story file
      </Button>
    </ModalDialog>
  );
}

interface CopyRowProps {
  readonly label: string;
  readonly action: string;
  readonly text: string;
  readonly look?: 'primary';
}

function CopyRow({ label, action, text, look }: CopyRowProps) {
  const field = useRef<HTMLInputElement>(null);
  const [outcome, setOutcome] = useState('');
  const copy = (): void =>
    void copyField(field.current)
      .then(() => 'Copied.', errorMessage)
      .then(setOutcome);
  return (
    <div className="story-copy">
      <label>
        {label}
        <input ref={field} className="field-input" readOnly value={text} onFocus={({ target }) => target.select()} />
      </label>
      <Button look={look} icon={Copy} onClick={copy}>
        {action}
      </Button>
      <p className="note" role="status">
        {outcome}
      </p>
    </div>
  );
}
