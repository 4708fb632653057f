import { findIncidentOfSabotage } from '../../../learn/incident-links.ts';
import type { SabotageName } from '../../../core/raft/rules.ts';
import { openChapter } from '../../state/places.ts';
import { Button } from '../../widgets/button.tsx';

interface IncidentLinkProps {
  readonly name: SabotageName;
  readonly onOpen?: () => void;
}

/** Leads from a broken rule to the incident in which a real system had this bug, if Learn has one. */
export function IncidentLink({ name, onOpen }: IncidentLinkProps) {
  const id = findIncidentOfSabotage(name);
  if (id === undefined) return null;
  const open = (): void => {
    onOpen?.();
    openChapter(id);
  };
  return (
    <Button look="link" className="sabotage-incident" aria-label={`See the incident: ${name}`} onClick={open}>
      See the incident
    </Button>
  );
}
