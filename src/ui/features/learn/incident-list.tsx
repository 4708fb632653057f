import { Check } from 'lucide-react';
import { useEffect, useRef } from 'react';
import { addressOfChapter, openChapter, useChapter } from '../../state/places.ts';
import { type Incident, INCIDENT_LIST_ID, incidents } from './incidents.ts';
import { readProgress } from './progress.ts';
import { SketchPicture } from './sketch.tsx';
import { sketchOfStory } from './story-sketches.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import './incident-list.css';

/** One card for each incident. It leads to the failure, whose end leads to the cure. */
export function IncidentList() {
  const list = useRef<HTMLUListElement>(null);
  const isInAddress = useChapter() === INCIDENT_LIST_ID;
  useEffect(() => {
    if (!isInAddress) return;
    list.current?.closest('section')?.scrollIntoView();
    list.current?.focus({ preventScroll: true });
    // The rest of the page takes an id in the address for a story.
    openChapter(undefined, 'replace');
  }, [isInAddress]);
  return (
    <ul ref={list} className="incidents" aria-label="Incidents" tabIndex={-1}>
      {incidents.map((incident) => (
        <IncidentCard key={incident.id} incident={incident} />
      ))}
    </ul>
  );
}

function IncidentCard({ incident: { id, failure, cure } }: { readonly incident: Incident }) {
  const { title, summary, system, year } = failure.story;
  return (
    <li>
      <a href={addressOfChapter(id)}>
        <Translatable as="strong">{title}</Translatable>
        <span className="incident-origin">
          <b>{system}</b> {year}
        </span>
        <Translatable className="note">{summary}</Translatable>
        <span className="incident-picture">
          <SketchPicture sketch={sketchOfStory(id)} />
          {readProgress(cure).isDone && (
            <span className="incident-done">
              <Check size={14} strokeWidth={3} aria-hidden="true" />
              <span className="visually-hidden">Done</span>
            </span>
          )}
        </span>
      </a>
    </li>
  );
}
