import { type SyntheticEvent, use, useEffect, useState } from 'react';
import { Button } from '../../widgets/button.tsx';
import { errorMessage, secondsOf } from '../../../timeline/words.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { NumberField, numbersOf } from '../../widgets/number-field.tsx';
import { download } from '../../widgets/download.ts';
import { PlaygroundContext, type PlaygroundContextValue, useActions, useShown } from '../../shell/hooks.ts';
import type { Playground } from '../../shell/store.ts';
import { createDrawer, type Stretch, type Subject } from './draw-picture.tsx';
import { type Picture, savePicture, urlOf } from '../../widgets/picture.ts';
import './pictures.css';

/** Saves a picture of the moment shown, or an animation. */
export function PictureDialog() {
  const context = use(PlaygroundContext);
  const [isOpen, setOpen] = useState(false);
  useShown('picture', () => setOpen(true));
  return (
    <ModalDialog
      isOpen={isOpen}
      setOpen={setOpen}
      title="Save a picture"
      lead="Shows the present moment in the colours of the page."
    >
      {context !== undefined && <PictureForm context={context} close={() => setOpen(false)} />}
    </ModalDialog>
  );
}

type Format = 'svg' | 'png' | 'gif';

/** The first stretch of time that a diagram and an animation show. */
const STRETCH_US = { diagram: 3_000_000, gif: 500_000 };

interface PictureFormProps {
  readonly context: PlaygroundContextValue;
  readonly close: () => void;
}

function PictureForm({ context, close }: PictureFormProps) {
  const actions = useActions();
  // The cluster can run on behind the dialog.
  const [playground] = useState(() => context.store.getState());
  const { seed, shownUs } = playground;
  const [subject, setSubject] = useState<Subject>('ring');
  const [format, setFormat] = useState<Format>('png');
  const isAnimation = format === 'gif';
  const [stretch, setStretch] = useState<Stretch>({ fromUs: 0, toUs: shownUs });
  const [share, setShare] = useState<number>();
  const [problem, setProblem] = useState<string>();
  const [cancellation] = useState(() => new AbortController());
  const picture = usePicture(context, playground, subject, stretch);
  useEffect(() => () => cancellation.abort(), [cancellation]);

  const startWith = (lengthUs: number): void => setStretch({ fromUs: Math.max(0, shownUs - lengthUs), toUs: shownUs });
  const chooseSubject = (next: Subject): void => {
    setSubject(next);
    if (next === 'diagram') startWith(STRETCH_US.diagram);
  };
  const chooseFormat = (next: Format): void => {
    setFormat(next);
    if (next !== 'gif') return;
    setSubject('ring');
    startWith(STRETCH_US.gif);
  };
  const animate = async (name: string, speed: number): Promise<void> => {
    setProblem(undefined);
    setShare(0);
    const drawer = createDrawer(context);
    try {
      const { animateRing } = await import('./animate.ts');
      const gif = await animateRing(drawer, playground, { ...stretch, speed }, setShare, cancellation.signal);
      download(name, 'image/gif', [gif]);
      close();
    } catch (error) {
      setShare(undefined);
      setProblem(errorMessage(error));
    } finally {
      drawer.dispose();
    }
  };
  const save = (event: SyntheticEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const name = `whitewater-${seed}-${subject}-${secondsOf(shownUs)}s.${format}`;
    if (isAnimation) {
      void animate(name, numbersOf(event.currentTarget)('speed') ?? 1);
    } else if (picture !== undefined) {
      actions.attempt(() => savePicture(name, format, picture));
      close();
    }
  };
  return (
    <form className="picture-form" onSubmit={save}>
      {/* Its place is there before it is drawn. */}
      <div className="picture-preview">{picture !== undefined && <img src={urlOf(picture)} alt="Preview" />}</div>
      <div className="fields">
        <label htmlFor="picture-subject">Show</label>
        <select
          id="picture-subject"
          className="field-input"
          value={subject}
          disabled={isAnimation}
          onChange={({ target }) => chooseSubject(target.value as Subject)}
        >
          <option value="ring">Ring</option>
          <option value="logs">Logs</option>
          <option value="diagram">Diagram</option>
        </select>
        <label htmlFor="picture-format">Format</label>
        <select
          id="picture-format"
          className="field-input"
          value={format}
          onChange={({ target }) => chooseFormat(target.value as Format)}
        >
          <option value="png">PNG</option>
          <option value="svg">SVG</option>
          <option value="gif">Animation of the ring (GIF)</option>
        </select>
        {(isAnimation || subject === 'diagram') && (
          <StretchFields key={format} stretch={stretch} endUs={playground.clock.nowUs} onChange={setStretch} />
        )}
        {isAnimation && (
          <>
            <label htmlFor="picture-speed">Speed</label>
            <select id="picture-speed" name="speed" className="field-input" defaultValue="0.1">
              <option value="0.01">1/100 of real time</option>
              <option value="0.1">1/10 of real time</option>
              <option value="1">Real time</option>
            </select>
          </>
        )}
      </div>
      {problem !== undefined && <p role="alert">{problem}</p>}
      {share !== undefined && <progress value={share} aria-label="Drawing the animation" />}
      <div className="form-buttons">
        <Button onClick={close}>Cancel</Button>
        <Button type="submit" look="primary" disabled={share !== undefined}>
          Save
        </Button>
      </div>
    </form>
  );
}

interface StretchFieldsProps {
  readonly stretch: Stretch;
  /** The end of the run so far. */
  readonly endUs: number;
  readonly onChange: (stretch: Stretch) => void;
}

function StretchFields({ stretch, endUs, onChange }: StretchFieldsProps) {
  const secondsAt = (us: number): number => Number(secondsOf(us));
  const read = ({ currentTarget }: SyntheticEvent): void => {
    const form = currentTarget.closest('form');
    if (form === null) return;
    const [from, to] = ['from', 'to'].map(numbersOf(form));
    if (from !== undefined && to !== undefined && from < to) onChange({ fromUs: from * 1e6, toUs: to * 1e6 });
  };
  const max = secondsAt(endUs) + 0.001;
  return (
    <div className="stretch-fields" onInput={read}>
      <NumberField name="from" label="From (s)" initial={secondsAt(stretch.fromUs)} min={0} max={max} />
      <NumberField name="to" label="To (s)" initial={secondsAt(stretch.toUs)} min={0} max={max} />
    </div>
  );
}

/** Undefined until the first picture is drawn. */
function usePicture(
  context: PlaygroundContextValue,
  playground: Playground,
  subject: Subject,
  stretch: Stretch,
): Picture | undefined {
  const [drawn, setDrawn] = useState<{ readonly subject: Subject; readonly picture: Picture }>();
  useEffect(() => {
    // React cannot draw at once inside of an effect.
    const timer = setTimeout(() => {
      const drawer = createDrawer(context);
      setDrawn({ subject, picture: drawer.draw(subject, playground, stretch) });
      drawer.dispose();
    });
    return () => clearTimeout(timer);
  }, [context, playground, subject, stretch]);
  return drawn?.subject === subject ? drawn.picture : undefined;
}
