import { use, useEffect, useMemo, useState } from 'react';
import { PlaygroundContext } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { embedFonts, type Picture, urlOf } from '../../widgets/picture.ts';
import type { Theme } from '../../widgets/theme.ts';
import { createDrawer, type Stretch, type Subject } from './draw-picture.tsx';
import { PastEvents } from './past-events.ts';
import { errorMessage } from '../../../core/base/errors.ts';

interface Drawn {
  /** Missing until the picture of the present choices is drawn. */
  readonly picture?: Picture;
  /** The address of the last picture that was drawn. */
  readonly url?: string;
  /** The theme and the subject of that picture. */
  readonly theme?: Theme;
  readonly subject?: Subject;
  /** Says which events that picture lacks. */
  readonly remark?: string | undefined;
  readonly problem?: string;
}

/** Draws the moment shown, or the diagram of a stretch of time. */
export function usePicture(playground: Playground, subject: Subject, theme: Theme, stretch?: Stretch): Drawn {
  const context = use(PlaygroundContext);
  const [drawn, setDrawn] = useState<Drawn & { readonly choices?: string }>({});
  const { fromUs = 0, toUs = playground.shownUs } = stretch ?? {};
  const choices = [subject, theme, fromUs, toUs].join();
  const past = useMemo(() => new PastEvents(playground), [playground]);
  useEffect(() => {
    if (context === undefined) return undefined;
    const stop = new AbortController();
    const { signal } = stop;
    const draw = async (): Promise<Drawn> => {
      const drawer = await createDrawer(context, theme);
      try {
        const { shown, remark } =
          subject === 'diagram'
            ? await past.showStretch({ fromUs, toUs }, signal)
            : { shown: playground, remark: undefined };
        const picture = drawer.draw(subject, shown, { fromUs, toUs });
        return { picture, url: urlOf(await embedFonts(picture)), theme, subject, remark };
      } finally {
        drawer.dispose();
      }
    };
    draw().then(
      (result) => signal.aborted || setDrawn({ ...result, choices }),
      (error: unknown) => signal.aborted || setDrawn({ problem: errorMessage(error) }),
    );
    return () => stop.abort();
  }, [context, playground, past, subject, theme, fromUs, toUs, choices]);
  const { picture: _, ...outdated } = drawn;
  return drawn.choices === choices ? drawn : outdated;
}

/** Its box is there before the picture is drawn. */
export function PicturePreview({ picture: { url, theme, subject = 'ring', problem } }: { readonly picture: Drawn }) {
  return (
    <div className="export-preview picture-preview" data-theme={theme} data-subject={subject}>
      {url !== undefined && <img src={url} alt="Preview" />}
      {problem !== undefined && <p role="alert">{problem}</p>}
    </div>
  );
}
