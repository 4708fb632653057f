import { Rows3 } from 'lucide-react';
import type { HistoryLine } from '../../../learn/typed-logs/answer-words.ts';
import { usePlayground } from '../../state/hooks.ts';
import { openLogs } from '../../state/places.ts';
import { Button } from '../../widgets/button.tsx';
import { GuideCard } from '../../widgets/guide-card.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { typedAnswerOf } from '../../state/runs/typed-answer.ts';
import './typed-logs-card.css';

/** Says which answer the run in Play shows, and leads back to its logs. */
export function TypedLogsCard() {
  const typed = usePlayground(typedAnswerOf);
  if (typed === undefined) return null;
  return (
    <GuideCard
      className="typed-logs-card"
      icon={Rows3}
      title={typed.title}
      aria-label="Typed logs"
      tools={<Button onClick={() => openLogs(typed.text)}>Back to the editor</Button>}
    >
      <Translatable as="p" className="note">
        {typed.lead}
      </Translatable>
      {typed.lines.length > 0 && <ShownTerm lines={typed.lines} untilUs={typed.untilUs} />}
    </GuideCard>
  );
}

interface ShownTermProps {
  readonly lines: readonly HistoryLine[];
  /** The end of the history. */
  readonly untilUs: number | undefined;
}

/** The line of the history that is being played. The captions only tell of the faults that stage it. */
function ShownTerm({ lines, untilUs }: ShownTermProps) {
  // A run that a person has continued or branched no longer follows the history.
  const isUnchanged = usePlayground(({ clock }) => clock.nowUs === untilUs);
  const highest = usePlayground(({ view }) => Math.max(...Object.values(view.nodes).map(({ term }) => term)));
  const line = lines.find(({ term }) => term >= highest);
  if (!isUnchanged || line === undefined) return null;
  return (
    <Translatable as="p" className="typed-logs-term">
      <strong>Term {line.term}:</strong> {line.text}
    </Translatable>
  );
}
