import type { ReactNode } from 'react';
import { splitSource, type StoryOrigin } from '../../../learn/stories/origin.ts';
import { LessonLabel } from './lesson-text.tsx';
import { Translatable } from '../../widgets/translatable.tsx';

/** Names the real case below the title, and says that the nodes are not that system. */
export function OriginLine({ origin: { system, year, source } }: { readonly origin: StoryOrigin }): ReactNode {
  if ((system ?? year ?? source) === undefined) return null;
  return (
    <p className="story-origin">
      {system !== undefined && (
        <Translatable>
          Our nodes stand in for <strong className="notranslate">{system}</strong>
          {year === undefined ? '. ' : ` (${year}). `}
        </Translatable>
      )}
      {system === undefined && year !== undefined && `Year: ${year}. `}
      {source !== undefined && <Source source={source} />}
    </p>
  );
}

function Source({ source }: { readonly source: string }) {
  const parts = splitSource(source).map(({ text, address }, position) => {
    const key = `${position} ${text}`;
    const label = <LessonLabel key={key} text={text} />;
    return address === undefined ? (
      label
    ) : (
      <a key={key} href={address} target="_blank" rel="noreferrer">
        {label}
      </a>
    );
  });
  return <span>Source: {parts}</span>;
}
