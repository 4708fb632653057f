import { Code } from 'lucide-react';
import { usePlayground } from '../../state/hooks.ts';
import { openPlace } from '../../state/places.ts';
import { Button } from '../../widgets/button.tsx';
import { GuideCard } from '../../widgets/guide-card.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import './program-card.css';

/** Says that the nodes on the stage run a person's program. */
export function ProgramCard() {
  const name = usePlayground(({ clock }) => clock.program?.name);
  if (name === undefined) return null;
  return (
    <GuideCard
      className="program-card"
      icon={Code}
      title={name}
      isTitleName
      aria-label="Your program"
      tools={<Button onClick={() => openPlace('build')}>Back to Build</Button>}
    >
      <Translatable as="p" className="note">
        Each node runs your program. Kill nodes, cut links and write keys. This run is not saved.
      </Translatable>
    </GuideCard>
  );
}
