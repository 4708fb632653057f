import type { ReactNode } from 'react';
import { hasDeviceNames } from '../../../play/narration/names/devices.ts';
import { flushSync } from 'react-dom';
import { drawDiagram } from '../../views/diagram/draw.ts';
import { drawEpisodes } from '../../views/diagram/draw-episodes.ts';
import { runEpisodesOf } from '../../views/timeline/run-episodes.ts';
import { EventTables } from '../../views/diagram/event-tables.ts';
import { layOutLanes } from '../../views/diagram/lanes.ts';
import { foldLanes, type KeyMark, readPalette, scaleOf, Targets } from '../../views/diagram/pen.ts';
import { PlaygroundContext, type PlaygroundContextValue } from '../../state/hooks.ts';
import { headlineOf } from '../../../play/narration/moment/headline.ts';
import { stageLayoutOf } from '../../views/stage/layout.ts';
import { roomOf } from '../../views/stage/room.ts';
import { createOffscreen } from '../../widgets/offscreen.ts';
import { createOutlines, drawMessages, drawTimers } from '../../views/stage/motion.ts';
import { IslandMark, NetworkLayer } from '../../views/stage/network-layer.tsx';
import { DeviceLabel, LeaseBadge, WriteBadge } from '../../views/stage/node-mark.tsx';
import { NameTags, NodeLayer } from '../../views/stage/node-layer.tsx';
import { createPlaygroundStore, type Playground } from '../../state/store.ts';
import { tellsStorage } from '../../state/tells-storage.ts';
import { drawnViewOf } from '../../state/stage-view.ts';
import { drawWords } from './draw-words.ts';
import { countFirstVoters } from '../../views/logs/first-voters.ts';
import { listEpisodeLines } from './episode-key.ts';
import { KeyDrawing, layOutKey } from './key-drawing.tsx';
import { LogsDrawing } from './logs-drawing.tsx';
import { layOutLogs } from './logs-layout.ts';
import { framePicture, type Picture } from '../../widgets/picture.ts';
import type { Theme } from '../../widgets/theme.ts';
import { measureText, SvgContext } from '../../widgets/svg-context.ts';
import { MONO } from '../../widgets/svg-values.ts';
import { secondsOf } from '../../../core/base/text.ts';
import { WaitingPicture } from '../../views/waiting/waiting-picture.tsx';
import { findMoment } from '../../../core/timeline/timeline.ts';
import { spacingOf } from '../../../core/timeline/view/spacing.ts';
import { listColumns } from '../../../core/timeline/view/move-columns.ts';

export type Subject = 'ring' | 'logs' | 'diagram';

/** A part of the run, in virtual microseconds. */
export interface Stretch {
  readonly fromUs: number;
  readonly toUs: number;
}

const WIDTH = 880;
const HEIGHT = 540;
/** A diagram of moves by hand grows, so that its arrows have room for their labels. */
const MOVES = { columnPx: 36, maxWidth: 2_400, height: 720 };

export interface Drawer {
  /** Draws a moment, or the diagram of a stretch of time. The timeline of the playground must have its events. */
  draw(subject: Subject, playground: Playground, stretch: Stretch): Picture;
  dispose(): void;
}

/** Draws pictures whose size does not depend on the window. */
export async function createDrawer(context: PlaygroundContextValue, theme: Theme): Promise<Drawer> {
  await Promise.all([IslandMark.load(), WriteBadge.load(), LeaseBadge.load(), DeviceLabel.load(), NameTags.load()]);
  const isMap = drawnViewOf(context.store.getState()) === 'map';
  const drawMap = isMap ? await (await import('../../views/map/map-picture.tsx')).loadMapPicture() : undefined;
  const { box, ink, render, dispose } = await createOffscreen(theme, WIDTH, HEIGHT);
  const store = createPlaygroundStore(context.store.getState());
  const markupOf = (drawing: ReactNode): string => {
    const value = { ...context, store, panelStore: store, drawnStore: store };
    return render(<PlaygroundContext value={value}>{drawing}</PlaygroundContext>);
  };

  const drawRing = (playground: Playground): string => {
    const { view, shownUs } = playground;
    flushSync(() => store.setState({ ...playground, selection: undefined, cutting: undefined }, true));
    const room = {
      ...roomOf(WIDTH, HEIGHT, { hasTools: false, isByHand: view.world.byHand === true }),
      hasDevices: hasDeviceNames(playground.clock),
    };
    const map = drawMap?.(view, { room, width: WIDTH, height: HEIGHT });
    const layout = map?.layout ?? stageLayoutOf(view, room);
    const marks = new SvgContext();
    const moment = { view, layout, nowUs: shownUs, isStepwise: false, ink, firstVoters: countFirstVoters(playground) };
    drawTimers(marks, moment);
    drawMessages(marks, moment, createOutlines(marks, ink));
    const network = markupOf(map?.ground) + markupOf(<NetworkLayer layout={layout} />) + markupOf(map?.routes);
    const nodes = markupOf(<NodeLayer layout={layout} hasClients={map === undefined} />) + markupOf(map?.signs);
    return (
      network +
      marks.markup +
      nodes +
      markupOf(<WaitingPicture layout={layout} />) +
      drawWords(playground, WIDTH, HEIGHT, ink)
    );
  };

  const drawStretch = (
    playground: Playground,
    { fromUs, toUs }: Stretch,
  ): { markup: string; width: number; height: number } => {
    const { timeline, liveTimeline, cursor, shownUs } = playground;
    const tables = new EventTables(timeline, liveTimeline);
    tables.advance(Infinity, () => 0);
    const columns = listColumns(spacingOf(liveTimeline), { fromUs, toUs }).length;
    const width = Math.max(WIDTH, Math.min(MOVES.maxWidth, columns * MOVES.columnPx));
    const height = columns === 0 ? HEIGHT : MOVES.height;
    const plain = layOutLanes(tables, width - 24, height - 20, { hasEpisodes: true });
    const window = { fromUs, toUs, follows: toUs >= liveTimeline.view.atUs };
    const lanes = foldLanes(plain, tables, window, toUs);
    const marks = new SvgContext();
    marks.translate(12, 16);
    const tools = { tables, window, lanes, palette: readPalette(box), targets: new Targets(), isFaint: false };
    const pen = { ...tools, context: marks, endUs: toUs, x: scaleOf(window, lanes), drawn: new Set<KeyMark>() };
    drawDiagram(pen, { shownUs: cursor === undefined ? undefined : shownUs, trace: undefined, found: undefined });
    const run = runEpisodesOf(playground);
    const numbered = run.readAll(playground);
    const drawn = drawEpisodes(pen, { ...numbered, openPlace: undefined }).map(({ number }) => number);
    const lines = listEpisodeLines(drawn.reverse(), (number) => {
      const episode = numbered.episodes[number - numbered.firstNumber];
      const isOngoing = episode === numbered.episodes.at(-1) && playground.clock.file === undefined;
      return episode === undefined ? '' : run.reader.tell(episode, isOngoing).title;
    });
    const key = layOutKey(lines, pen.drawn, width);
    return {
      markup: marks.markup + markupOf(<KeyDrawing layout={key} top={height} />),
      width,
      height: height + key.height,
    };
  };

  return {
    draw(subject, playground, stretch) {
      const { view } = playground;
      const frame = { width: WIDTH, height: HEIGHT, caption: describeSource(subject, playground, stretch), ink };
      if (subject === 'ring') return framePicture({ ...frame, markup: drawRing(playground), ground: 'var(--stage)' });
      if (subject === 'diagram') return framePicture({ ...frame, ...drawStretch(playground, stretch) });
      const layout = layOutLogs(
        view,
        countFirstVoters(playground),
        (text) => measureText(text, `600 14px ${MONO}`).width,
      );
      const markup = markupOf(<LogsDrawing view={view} layout={layout} isStorageTold={tellsStorage(playground)} />);
      return framePicture({ ...frame, width: layout.width, height: layout.height, markup });
    },
    dispose,
  };
}

/** The line at the foot of a picture, with which a person can find its moment again. */
function describeSource(subject: Subject, playground: Playground, { fromUs, toUs }: Stretch): string {
  const { shownUs, seed, clock, view, timeline } = playground;
  const time = subject === 'diagram' ? `${secondsOf(fromUs)} to ${secondsOf(toUs)} s` : `${secondsOf(shownUs)} s`;
  const lacksStart =
    subject === 'diagram' && findMoment(timeline, { atUs: fromUs }) === undefined && timeline.first > 0;
  const gap = lacksStart ? `Messages are kept from ${secondsOf(timeline.at(timeline.first)?.atUs ?? 0)} s on. ` : '';
  const title = subject === 'logs' ? `${headlineOf(playground).title}. ` : gap;
  if (clock.real !== undefined) return `${title}${clock.real.cluster}, real time ${time}. Whitewater`;
  if ((clock.file?.origin ?? 'simulator') !== 'simulator') return `${title}Time in the file: ${time}. Whitewater`;
  const move = subject === 'diagram' || view.move === undefined ? '' : `, move ${view.move.number}`;
  return `${title}Virtual time ${time}${move}, seed ${seed}. Whitewater`;
}
