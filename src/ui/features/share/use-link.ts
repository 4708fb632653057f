import { useEffect, useState } from 'react';
import { hasRun } from '../../../play/control/clock-status.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { createLink, nameOfRun, TOO_LONG } from '../../state/runs/copy-link.ts';
import type { Playground } from '../../state/store.ts';
import { readSharedRunAtOpening } from './opening-moment.ts';
import { describeNoRun } from './section.tsx';
import { errorMessage } from '../../../core/base/errors.ts';

/** Both are missing while the link is made. */
export interface Linked {
  /** The part after the `#`. */
  readonly link?: string;
  /** Why there is no link. */
  readonly problem?: string;
}

/** Makes the link to the moment that `playground` shows. */
export function useLink(playground: Playground, readRun = readSharedRunAtOpening): Linked {
  const store = usePlaygroundStore();
  const actions = useActions();
  const [linked, setLinked] = useState<Linked>({});
  useEffect(() => {
    if (!hasRun(playground.clock)) return;
    nameOfRun(store, actions)
      .then(async (name) => createLink(playground, name, await readRun(playground)))
      .then(
        (link) => setLinked(link === undefined ? { problem: TOO_LONG } : { link }),
        (error: unknown) => setLinked({ problem: errorMessage(error) }),
      );
  }, [store, actions, playground, readRun]);
  return hasRun(playground.clock) ? linked : { problem: describeNoRun(playground) };
}
