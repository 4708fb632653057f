import { Check, Star } from 'lucide-react';
import { parseChallenge } from '../../../../learn/challenges/challenge.ts';
import { ladder } from '../../../../learn/library.ts';
import { openChallenge } from './open-challenge.ts';
import { describeMoves, recallBestMoves } from './results.ts';
import { useOpening } from './use-opening.ts';
import { Translatable } from '../../../widgets/translatable.tsx';
import './ladder.css';

const challenges = ladder.map((file) => ({ ...file, challenge: parseChallenge(file.yaml) }));

/** The built-in challenges from easy to hard, each with the person's best result. */
export function Ladder() {
  const open = useOpening();
  return (
    <ol className="ladder" aria-label="Challenges">
      {challenges.map(({ id, yaml, challenge }, position) => {
        const { title, summary, par = 0 } = challenge;
        const best = recallBestMoves(id);
        return (
          <li key={id}>
            <button type="button" onClick={() => open((page) => openChallenge(page, yaml))}>
              <span className="ladder-number" data-solved={best === undefined ? undefined : ''} aria-hidden="true">
                {best === undefined ? position + 1 : <Check size={16} strokeWidth={3} />}
              </span>
              <Translatable as="strong">{title}</Translatable>
              <Translatable className="ladder-task">{summary}</Translatable>
              <span className="ladder-result">
                {best !== undefined && best <= par && <Star size={14} fill="currentColor" aria-hidden="true" />}
                {best === undefined ? 'Not solved yet' : `Solved in ${describeMoves(best)}, par ${par}`}
              </span>
            </button>
          </li>
        );
      })}
    </ol>
  );
}
