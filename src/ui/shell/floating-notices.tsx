import { useEffect, useRef } from 'react';
import { useActions, usePlayground } from '../state/hooks.ts';
import type { NoticeCause } from '../state/notice.ts';
import { usePlace } from '../state/places.ts';
import { Notices } from '../views/notices.tsx';
import { useNoticePlace } from './notice-place.ts';

/** These notices concern the whole page, or hold something that a person cannot get back. */
const lastingCauses: ReadonlySet<NoticeCause['type']> = new Set(['page', 'unsaved', 'additions']);

/** The notices that do not fit into the header. */
export function FloatingNotices() {
  useEndWithPlace();
  return (
    <div className="floating-notices">
      <Notices isShown={useNoticePlace() === 'floating'} />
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
