import { useEffect, useState } from 'react';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { tellAloud } from '../../narration/moment/announcement.ts';
import { headlineOf } from '../../narration/moment/headline.ts';
import { usePlaygroundStore } from '../state/hooks.ts';
import { useChapter } from '../state/places.ts';

/** The least time between two announcements, in real milliseconds, so that a fast cluster does not talk without end. */
const INTERVAL_MS = 1_500;
const MAX_EVENTS = 3;

/** Tells screen readers who leads, how requests ended, what was done to the cluster, and when it is broken. */
export function Announcer() {
  const store = usePlaygroundStore();
  const [text, setText] = useState('');
  // A story shows another cluster.
  const isInStory = useChapter() !== undefined;
  useEffect(() => {
    let { liveTimeline: timeline } = store.getState();
    let next = timeline.length;
    let spokenTitle = '';
    const announce = (): void => {
      const present = store.getState().liveTimeline;
      if (present !== timeline) {
        timeline = present;
        next = 0;
      }
      if (timeline.length === next) return;
      const events: TimelineEvent[] = [];
      const oldest = Math.max(next, timeline.first);
      for (let index = timeline.length - 1; index >= oldest && events.length < MAX_EVENTS; index -= 1) {
        const event = timeline.at(index);
        if (event !== undefined && isImportant(event)) events.unshift(event);
      }
      next = timeline.length;
      const sentences = events.map((event) => tellAloud(event, timeline.view));
      const { title, detail, isBroken } = headlineOf(store.getState());
      if (isBroken && title !== spokenTitle) sentences.push(`${title}. ${detail}`);
      spokenTitle = title;
      if (sentences.length > 0) setText(sentences.join(' '));
    };
    const timer = setInterval(announce, INTERVAL_MS);
    return () => clearInterval(timer);
  }, [store]);
  return (
    <div className="visually-hidden" aria-live="polite">
      {!isInStory && text}
    </div>
  );
}

function isImportant({ event }: TimelineEvent): boolean {
  return (
    event.type === 'became-leader' ||
    event.type === 'request-ended' ||
    event.type === 'halted' ||
    (event.type === 'action' && event.action.type !== 'request')
  );
}
