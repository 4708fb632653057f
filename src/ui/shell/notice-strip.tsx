import { useLayoutEffect, useRef } from 'react';
import { Notices } from '../views/notices.tsx';
import { useBoxSize } from '../widgets/use-box-size.ts';
import { useNoticePlace } from './notice-place.ts';

/** The notices that do not fit into the header, below it. Play leaves them their height. */
export function NoticeStrip() {
  const strip = useRef<HTMLDivElement>(null);
  const place = useNoticePlace();
  const { height } = useBoxSize(strip);
  useLayoutEffect(() => {
    strip.current?.parentElement?.style.setProperty('--strip-height', `${height}px`);
  }, [height]);
  return (
    <div ref={strip} className="notice-strip">
      <Notices isShown={place === 'strip'} />
    </div>
  );
}
