import { Copy } from 'lucide-react';
import { useRef } from 'react';
import { addressOfLink, describeChallengeLink, remarkOnLength } from '../../state/runs/copy-link.ts';
import { useTheme } from '../../widgets/theme.ts';
import { copyField } from '../../state/copy-field.ts';
import { PicturePreview, usePicture } from './picture-preview.tsx';
import { SectionForm, type SectionProps } from './section.tsx';
import { useLink } from './use-link.ts';
import { secondsOf } from '../../../core/base/text.ts';

export function LinkSection({ playground }: SectionProps) {
  const { link, problem } = useLink(playground);
  const { theme } = useTheme();
  const picture = usePicture(playground, 'ring', theme);
  const field = useRef<HTMLInputElement>(null);
  const address = link === undefined ? '' : addressOfLink(link);
  const content =
    playground.challenge === undefined
      ? `this run at ${secondsOf(playground.shownUs)} s`
      : describeChallengeLink(playground.challenge);
  const opens = `It opens ${content}.${remarkOnLength(address)}`;
  const copy = async (): Promise<string> => {
    await copyField(field.current);
    return `Link copied. ${opens}`;
  };
  return (
    <SectionForm
      action="Copy link"
      icon={Copy}
      perform={link === undefined ? undefined : copy}
      subject={link}
      remark={link !== undefined && `The link holds the whole run. ${opens}`}
    >
      <PicturePreview picture={picture} />
      {problem === undefined ? (
        <input
          ref={field}
          className="field-input export-text"
          aria-label="Link to this moment"
          readOnly
          value={address}
          onFocus={({ target }) => target.select()}
        />
      ) : (
        <p>{problem}</p>
      )}
    </SectionForm>
  );
}
