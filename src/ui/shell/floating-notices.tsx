import { useEffect, useRef } from 'react';
import { useActions, usePlayground } from '../state/hooks.ts';
import type { NoticeCause } from '../state/notice.ts';
import { PartBoundary } from '../state/part-boundary.tsx';
import { usePlace } from '../state/places.ts';
import { Notices } from '../views/notices.tsx';
import { useNoticePlace } from './notice-place.ts';

/** These notices concern the whole page, or hold something that a person cannot get back. */
const lastingCauses: ReadonlySet<NoticeCause['type']> = new Set(['page', 'unsaved', 'additions']);

/** The notices that do not fit into the header, or those of a header that has failed. */
export function FloatingNotices({ place = 'floating' }: { readonly place?: ReturnType<typeof useNoticePlace> }) {
  useEndWithPlace();
  return (
    <div className="floating-notices">
      <PartBoundary name="The notices" hasBox>
        <Notices isShown={useNoticePlace() === place} />
      </PartBoundary>
    </div>
  );
}

/** Ends the notices that were shown in a place when a person leaves it. A notice that comes with the new place stays. */
function useEndWithPlace(): void {
  const actions = useActions();
  const place = usePlace();
  const notices = usePlayground((playground) => playground.notices);
  const shown = useRef({ place, notices });
  useEffect(() => {
    const before = shown.current;
    shown.current = { place, notices };
    if (before.place === place) return;
    for (const { id, cause } of before.notices) if (!lastingCauses.has(cause.type)) actions.dismiss(id);
  }, [actions, place, notices]);
}
