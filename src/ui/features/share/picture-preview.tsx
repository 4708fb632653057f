import { use, useCallback, useEffect, useMemo, useState } from 'react';
import { PlaygroundContext } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { type Picture, rasterize } from '../../widgets/picture.ts';
import type { Theme } from '../../widgets/theme.ts';
import { createDrawer, type Stretch, type Subject } from './draw-picture.tsx';
import { PastEvents } from './past-events.ts';
import { errorMessage } from '../../../core/base/errors.ts';

/** The longer side of a preview: twice the width of its box, so that it is sharp on dense screens. */
const PREVIEW_PX = 1_280;

interface Drawn {
  /** Missing until the picture of the present choices is drawn. */
  readonly picture?: Picture;
  /** The last picture that was drawn. In an `img` on the page, WebKit can paint an SVG picture without its text. */
  readonly canvas?: HTMLCanvasElement;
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
        const canvas = await rasterize(picture, PREVIEW_PX / Math.max(picture.width, picture.height));
        return { picture, canvas, theme, subject, remark };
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
export function PicturePreview({ picture: { canvas, theme, subject = 'ring', problem } }: { readonly picture: Drawn }) {
  const show = useCallback((box: HTMLElement | null) => canvas && box?.replaceChildren(canvas), [canvas]);
  return (
    <div className="export-preview picture-preview" data-theme={theme} data-subject={subject}>
      {canvas !== undefined && <div ref={show} role="img" aria-label="Preview" />}
      {problem !== undefined && <p role="alert">{problem}</p>}
    </div>
  );
}
