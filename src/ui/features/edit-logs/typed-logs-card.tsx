import { Rows3 } from 'lucide-react';
import { usePlayground } from '../../state/hooks.ts';
import { openLogs } from '../../state/places.ts';
import { Button } from '../../widgets/button.tsx';
import { GuideCard } from '../../widgets/guide-card.tsx';
import { recallTypedRun } from './typed-run.ts';
import './typed-logs-card.css';

/** Says which answer the run in Play shows, and leads back to its logs. */
export function TypedLogsCard() {
  // Another run has another timeline.
  usePlayground(({ liveTimeline }) => liveTimeline);
  const typed = recallTypedRun();
  if (typed === undefined) return null;
  return (
    <GuideCard
      className="typed-logs-card"
      icon={Rows3}
      title={typed.title}
      aria-label="Typed logs"
      tools={<Button onClick={() => openLogs(typed.text)}>Back to the editor</Button>}
    >
      <p className="note">{typed.lead}</p>
    </GuideCard>
  );
}
