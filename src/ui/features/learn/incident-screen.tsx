import { incidentLinks } from '../../../learn/incident-links.ts';
import { openChapter } from '../../state/places.ts';
import { readVisit, returnTo, saveVisit } from './chapter-visit.ts';
import { ChapterLink } from './follow-up-links.tsx';
import { type Incident, INCIDENT_LIST_ID, incidents } from './incidents.ts';
import { PageStory } from './page-story.tsx';
import { Translatable } from '../../widgets/translatable.tsx';

const toList = { label: 'All incidents', go: () => openChapter(INCIDENT_LIST_ID) };

/** One of the two stories of an incident. The failure leads to its cure, and the cure to the next incident. */
export function IncidentScreen({ incident, isCure }: { readonly incident: Incident; readonly isCure: boolean }) {
  const { failure, cure } = incident;
  const shown = isCure ? cure : failure;
  const next = isCure ? incidents[incidents.indexOf(incident) + 1]?.failure : cure;
  return (
    <PageStory
      id={shown.id}
      yaml={shown.yaml}
      bookmark={readVisit(shown)}
      onMove={(bookmark, isRestart) => saveVisit(shown, bookmark, isRestart)}
      onBackOut={isCure ? () => returnTo(failure) : undefined}
      exit={toList}
      onward={next ? { label: isCure ? 'Next incident' : 'See the cure', go: () => openChapter(next.id) } : toList}
      links={isCure && incidentLinks[incident.id]?.chapters.map((id) => <ChapterLink key={id} id={id} />)}
      ending={
        next && (
          <p className="story-coming">
            <Translatable as="strong">{`${isCure ? 'Next' : 'The cure'}: ${next.story.title}`}</Translatable>
          </p>
        )
      }
    />
  );
}
