import type { ReactNode } from 'react';
import { WATCH_PAGE_MARK } from '../../../adapter/protocol/served-page-mark.ts';
import { lazyPart } from '../../state/lazy-part.tsx';

const EditorPage = lazyPart('The editor', async () => (await import('./editor-page.tsx')).EditorPage);
const WatchPage = lazyPart('The exam', async () => (await import('./watch-page.tsx')).WatchPage);

/** The place Build. It has no editor if `whitewater test --watch` serves the page. */
export function BuildPage({ failureTools }: { readonly failureTools?: ReactNode }) {
  const isWatching = document.querySelector(`meta[name="${WATCH_PAGE_MARK}"]`) !== null;
  const Page = isWatching ? WatchPage : EditorPage;
  return <Page showsLoadFailure failureTools={failureTools} />;
}
