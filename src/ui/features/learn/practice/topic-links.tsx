import { CheckCheck, ListPlus, Vote } from 'lucide-react';
import type { ReactNode } from 'react';
import { capitalize } from '../../../../core/base/text.ts';
import { type Topic, topics } from '../../../../learn/practice/question.ts';
import { addressOfChapter } from '../../../state/places.ts';
import { Translatable } from '../../../widgets/translatable.tsx';
import './practice.css';

const cards = {
  votes: { Icon: Vote, summary: 'Does this candidate get your vote?' },
  appends: { Icon: ListPlus, summary: 'Which entries does your log keep?' },
  commits: { Icon: CheckCheck, summary: 'How far can you commit?' },
};

export function TopicLinks({ except }: { readonly except?: Topic }): ReactNode {
  return (
    <ul className="practice-topics">
      {topics
        .filter((topic) => topic !== except)
        .map((topic) => {
          const { Icon, summary } = cards[topic];
          return (
            <li key={topic}>
              <a href={addressOfChapter(`practice-${topic}`)}>
                <Icon size={24} aria-hidden="true" />
                <Translatable as="strong">{capitalize(topic)}</Translatable>
                <Translatable className="note">{summary}</Translatable>
              </a>
            </li>
          );
        })}
    </ul>
  );
}

/** Takes the place of the questions if the address names none. */
export function MissingRound({ error }: { readonly error: string }): ReactNode {
  return (
    <div className="practice-missing">
      <h2>Practice</h2>
      <p role="alert">
        <Translatable>{error}</Translatable>
      </p>
      <TopicLinks />
    </div>
  );
}
