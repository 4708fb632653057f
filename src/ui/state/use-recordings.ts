import { useCallback, useEffect, useState } from 'react';
import { errorMessage } from '../../core/base/errors.ts';
import { loadChunk } from '../../play/control/load-chunk.ts';
import { canDecryptRecordings } from '../../play/control/remote/recording/page-secrets.ts';
import type { ListedRecordings } from '../../play/control/remote/recording/recording-list.ts';
import { useReturnCount } from '../widgets/use-return-count.ts';
import { usePlayground } from './hooks.ts';

export const loadRecordings = () => loadChunk(import('../../play/control/remote/recording/page-list.ts'));

interface ShownRecordings extends ListedRecordings {
  /** Why the list could not be read. */
  readonly problem?: string;
}

const none: ShownRecordings = { recordings: [], unreadable: [] };

/** Reads the list of recordings, and again when this page has released one or another tab may have closed. */
export function useRecordings(): ShownRecordings & { readonly refresh: () => void } {
  const [shown, setShown] = useState(none);
  const [changes, setChanges] = useState(0);
  const refresh = useCallback(() => setChanges((count) => count + 1), []);
  const returns = useReturnCount();
  // A page gets a further token by attaching.
  const control = usePlayground((playground) => playground.control);
  useEffect(() => {
    if (!canDecryptRecordings()) return undefined;
    const reading = new AbortController();
    const read = async (): Promise<ShownRecordings> => {
      const { pageList, onRelease } = await loadRecordings();
      if (!reading.signal.aborted) reading.signal.addEventListener('abort', onRelease(refresh));
      return pageList.read();
    };
    void read()
      .catch((error: unknown) => ({ ...none, problem: `The recordings cannot be listed. ${errorMessage(error)}` }))
      .then((next) => reading.signal.aborted || setShown(next));
    return () => reading.abort();
  }, [changes, returns, control, refresh]);
  return { ...shown, refresh };
}
