import { useEffect, useEffectEvent, useState } from 'react';
import { checkTimeline } from '../../../core/check/check-timeline.ts';
import { provenanceOf } from '../../../core/check/run-checker.ts';
import { hasRun } from '../../../play/control/clock-status.ts';
import { describeMissingTime, type ExportFilter } from '../../../core/timeline/export/excerpt.ts';
import { restoreOwnTimes } from '../../../core/timeline/export/own-times.ts';
import { type FormatName, formatOf, prepareExport, readForExport } from '../../../play/reports/formats.ts';
import { keepEpisodes } from '../../../play/narration/episodes/shared-episodes.ts';
import { addressOfLink } from '../../state/runs/copy-link.ts';
import type { Playground } from '../../state/store.ts';
import { createPause, finishInSlices } from '../../../play/control/run/time-slices.ts';
import { describeEmptyTime } from './chosen-time.ts';
import { readRunAtOpening } from './opening-moment.ts';
import { PREVIEW_LENGTH } from './text-preview.tsx';
import type { Linked } from './use-link.ts';
import { errorMessage } from '../../../core/base/errors.ts';

export interface ExportOptions {
  readonly format: FormatName;
  readonly filter: ExportFilter;
}

interface Written {
  readonly events: number;
  readonly bytes: number;
  /** The first pieces of the file. */
  readonly start: string;
  /** The whole file, when it is complete. */
  readonly pieces?: readonly Blob[];
  /** Says how the file differs from the timeline. */
  readonly remarks?: readonly string[];
  readonly problem?: string;
}

const nothing: Written = { events: 0, bytes: 0, start: '' };
/** The start has at least this many events, because the first piece can be a head alone. */
const START_EVENTS = 30;
/** Each blob costs a call to the browser's main process, so the pieces are joined to this many characters. */
const BLOB_LENGTH = 500_000;

/** Writes the export in the background, so that its size is known and saving takes no time. */
export function useExport(
  { liveTimeline: timeline, seed, clock, control }: Playground,
  options: ExportOptions,
  linked: Linked,
  runName: string | undefined,
): Written {
  const [last, setLast] = useState<{ readonly options: ExportOptions; readonly written: Written }>();
  // The clock changes at every frame, but the provenance changes only with the timeline.
  const readClock = useEffectEvent(() => clock);
  const isReport = formatOf(options.format).isReport === true;
  const link = isReport && linked.link !== undefined ? addressOfLink(linked.link) : undefined;
  const waitsForLink = isReport && linked.link === undefined && linked.problem === undefined;
  useEffect(() => {
    if (waitsForLink) return undefined;
    let isWanted = true;
    const publish = (written: Written): void => setLast({ options, written });
    const write = async (): Promise<void> => {
      const pauseIfDue = createPause();
      /** Lets the page draw if a slice is over. Resolves to false if the export is no longer wanted. */
      const pause = async (): Promise<boolean> => {
        await pauseIfDue();
        return isWanted;
      };
      /** Resolves to undefined if the export is no longer wanted. */
      const finish = <Result>(steps: Generator<unknown, Result, void>): Promise<Result | undefined> =>
        finishInSlices(steps, () => isWanted);
      const status = readClock();
      const { isHistory = false, isState = false } = formatOf(options.format);
      // These formats have no field for the start that was typed for another one.
      const chosen = isHistory || isState ? { ...options.filter, fromUs: undefined } : options.filter;
      const problem = describeEmptyTime(chosen, status.nowUs, isReport);
      if (problem !== undefined) {
        publish({ ...nothing, problem });
        return;
      }
      const whole = await finish(readForExport(timeline, { ...options, filter: chosen }));
      if (whole === undefined) return;
      const unpacked = [];
      for (const part of whole.unpack()) {
        unpacked.push(part);
        if (!(await pause())) return;
      }
      const checked = isReport ? await finish(checkTimeline(whole, status)) : undefined;
      const withOwnTimes = await finish(restoreOwnTimes(whole));
      const run = isReport && hasRun(status) ? await readRunAtOpening({ control, clock: status }) : undefined;
      const kept =
        isReport && provenanceOf(status).origin === 'real' && whole.dropped > 0
          ? await finish(keepEpisodes(timeline, status))
          : undefined;
      if (!isWanted || withOwnTimes === undefined) return;
      const context = {
        seed,
        provenance: provenanceOf(status),
        untilUs: status.nowUs,
        checked,
        link,
        run,
        runName,
      };
      const filter = { ...chosen, toUs: Math.min(chosen.toUs ?? Infinity, status.nowUs) };
      const prepared = prepareExport(whole, { ...options, filter, withOwnTimes, kept, ...context });
      unpacked.length = 0;
      if ('error' in prepared) {
        publish({ ...nothing, problem: prepared.error });
        return;
      }
      const pieces: Blob[] = [];
      let [bytes, events, start, text] = [0, 0, '', ''];
      let lateRemark: string | undefined;
      const store = (): void => {
        pieces.push(new Blob([text]));
        bytes += pieces.at(-1)?.size ?? 0;
        text = '';
        publish({ events, bytes, start });
      };
      for (const piece of prepared.pieces) {
        text += piece.text;
        if (start.length < PREVIEW_LENGTH || events < START_EVENTS) start += piece.text;
        ({ events } = piece);
        lateRemark = piece.remark;
        if (text.length > BLOB_LENGTH) store();
        if (!(await pause())) return;
      }
      store();
      const remarks = [describeMissingTime(prepared), prepared.remark, lateRemark].filter((one) => one !== undefined);
      publish({ events, bytes, start, pieces, remarks });
    };
    write().catch((error: unknown) => publish({ ...nothing, problem: errorMessage(error) }));
    return () => {
      isWanted = false;
    };
  }, [timeline, control, seed, options, isReport, link, waitsForLink, runName]);
  return last?.options === options ? last.written : nothing;
}
