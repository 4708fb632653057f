import { useMemo } from 'react';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { LeaderChangeCost, stretchOf } from '../events/leader-change.tsx';
import type { CaptionText } from '../../../narration/moment/caption.ts';
import type { Narrated } from '../../../narration/narrated.ts';
import { explainCaption, explainDepartures, listEvidence } from '../../../narration/moment/why-words.ts';

interface WhyProps {
  readonly caption: CaptionText;
  /** The playground at the click. */
  readonly moment: Narrated;
  /** Called when a person has chosen something that the explanation would cover. */
  readonly onDone: () => void;
}

/** The exact rules behind a caption, with their sections of the paper. */
export function Why({ caption, moment, onDone }: WhyProps) {
  const { text, change } = caption;
  const actions = useActions();
  const timeline = usePlayground((playground) => playground.timeline);
  const reasons = explainCaption(caption, moment);
  const evidence = useMemo(() => listEvidence(caption, moment), [caption, moment]);
  const departures = useMemo(() => explainDepartures(moment), [moment]);
  const offer = (label: string, accept: () => void) => (
    <Button
      onClick={() => {
        onDone();
        accept();
      }}
    >
      {label}
    </Button>
  );
  return (
    <>
      <h2>{text}</h2>
      {reasons.length + departures.length === 0 && <p>No rule of Raft decides this.</p>}
      {[...reasons, ...departures].map((reason) => (
        <p key={reason}>
          <ExplainedText text={reason} />
        </p>
      ))}
      {departures.length > 0 && (
        <p>
          <a href="manual/play/figure-2.html" target="_blank" rel="noreferrer">
            All differences from Figure 2
          </a>
        </p>
      )}
      {evidence.length > 0 && (
        <details className="why-events">
          <summary>The events that show it</summary>
          <ol>
            {evidence.map((line) => (
              <li key={line}>{line}</li>
            ))}
          </ol>
        </details>
      )}
      {change !== undefined && change.lostUs > 0 && (
        <p className="why-cost">
          <LeaderChangeCost timeline={timeline} change={change} />
        </p>
      )}
      {change !== undefined && (
        <div className="why-buttons">
          {offer('Watch it again, slowly', () => actions.playback.watch(stretchOf(change)))}
          {change.lostUs > 0 && offer('All leader changes', () => actions.show('leader-changes'))}
        </div>
      )}
    </>
  );
}
