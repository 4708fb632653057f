import { useEffect, useState } from 'react';
import { readOpenedFile } from '../../../play/control/files/open-file.ts';
import type { Picture } from '../../../exam/core/report/picture.ts';
import { useActions, usePageScheduler } from '../../state/hooks.ts';
import { type WiredPlayground, wirePlayground } from '../../state/playground.ts';

export interface OpenedPicture {
  readonly picture: Picture;
  /** A playground of its own, so that the cluster in Play stays as it is. */
  readonly playground: WiredPlayground;
}

/** Opens the timeline of a picture. The earlier one stays until then. */
export function usePicture(picture: Picture | undefined): OpenedPicture | undefined {
  const scheduler = usePageScheduler();
  const { attempt } = useActions();
  const [opened, setOpened] = useState<OpenedPicture>();
  useEffect(() => {
    if (picture === undefined) return undefined;
    let isWanted = true;
    let playground: WiredPlayground | undefined;
    attempt(async () => {
      const content = await readOpenedFile(new File([picture.timeline], 'The run of the exam'));
      if (!isWanted || !('recorded' in content)) return;
      const wired = wirePlayground(content.recorded, scheduler);
      playground = wired;
      // Its store gets the timeline in the next frame.
      const stop = wired.store.subscribe(() => {
        stop();
        setOpened({ picture, playground: wired });
      });
    });
    return () => {
      isWanted = false;
      playground?.dispose();
    };
  }, [picture, scheduler, attempt]);
  return picture && opened;
}
