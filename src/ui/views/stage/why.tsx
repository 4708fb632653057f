import { useActions, usePlayground } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { LeaderChangeCost, stretchOf } from '../events/leader-change.tsx';
import type { CaptionText } from '../../narration/news.ts';
import { writeLineFor } from './use-node-keys.ts';

interface WhyProps {
  readonly caption: CaptionText;
  /** Called when a person has chosen something that the explanation would cover. */
  readonly onDone: () => void;
}

/** The exact rules behind a caption, with their sections of the paper. */
export function Why({ caption: { text, why, change, oldLeader, deposal }, onDone }: WhyProps) {
  const actions = useActions();
  const timeline = usePlayground((playground) => playground.timeline);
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
      {why.length === 0 && <p>No rule of Raft decides this.</p>}
      {why.map((reason) => (
        <p key={reason}>
          <ExplainedText text={reason} />
        </p>
      ))}
      {change !== undefined && change.lostUs > 0 && deposal === undefined && (
        <p className="why-cost">
          <LeaderChangeCost timeline={timeline} change={change} />
        </p>
      )}
      {change !== undefined && (
        <div className="why-buttons">
          {oldLeader !== undefined && offer(`Write to ${oldLeader}`, () => actions.draft(writeLineFor(oldLeader)))}
          {offer('Watch it again, slowly', () => actions.playback.watch(stretchOf(change)))}
          {change.lostUs > 0 && offer('All leader changes', () => actions.show('leader-changes'))}
        </div>
      )}
    </>
  );
}
