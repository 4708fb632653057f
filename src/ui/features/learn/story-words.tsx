import { Check, Minus, X } from 'lucide-react';
import { useEffect, useState } from 'react';
import type { Question, Story, StoryStep } from '../../../learn/stories/story.ts';
import { usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { LessonLabel, LessonText } from './lesson-text.tsx';
import { gradeAnswers, scoreOf } from './score.ts';
import type { Bookmark, StoryState } from './story-session.ts';
import { Translatable } from '../../widgets/translatable.tsx';

interface AnswerProps {
  readonly state: StoryState;
  readonly onAnswer: (given: string) => void;
}

const WRONG = 'Not quite. ';

const results = {
  right: { Icon: Check, name: 'Right answer' },
  wrong: { Icon: X, name: 'Wrong answer' },
  skipped: { Icon: Minus, name: 'Not answered' },
} as const;

/** The text and the question of a step. The explanation of the answer has its room from the start, so that nothing moves. */
export function StepWords({ step: { say, ask }, state, onAnswer }: AnswerProps & { readonly step: StoryStep }) {
  const isAnswered = state.phase === 'answered';
  return (
    <>
      <LessonText id={isAnswered ? undefined : 'story-text'} className="story-say" text={say} />
      {ask && <Choices ask={ask} state={state} onAnswer={onAnswer} />}
      {ask && <LessonText className="story-verdict-room" data-prefix={WRONG} text={ask.because} />}
      {ask && isAnswered && <Verdict ask={ask} given={state.given} />}
    </>
  );
}

/** Without choices in the file, the nodes are the choices, also those on the stage. */
function Choices({ ask, state: { phase, given }, onAnswer }: AnswerProps & { readonly ask: Question }) {
  const store = usePlaygroundStore();
  const nodes = usePlayground(({ view }) => view.world.nodes);
  const isOnStage = ask.choices === undefined && phase === 'reading';
  useEffect(() => {
    if (!isOnStage) return undefined;
    store.setState({ pickNode: onAnswer });
    return () => store.setState({ pickNode: undefined });
  }, [isOnStage, store, onAnswer]);
  // An answer that appears under a resting pointer must not look chosen.
  const [hasMoved, setMoved] = useState(false);
  const choices = ask.choices ?? nodes;
  return (
    <fieldset
      className="story-question"
      data-short={choices.every(({ length }) => length <= 8) ? '' : undefined}
      data-pointed={hasMoved && phase === 'reading' ? '' : undefined}
      onPointerMove={() => setMoved(true)}
    >
      <Translatable as="legend">
        <LessonLabel text={ask.question} />
      </Translatable>
      {choices.map((choice) => {
        const isGiven = phase !== 'reading' && choice === given;
        const truth = ask.answer.includes(choice) ? 'right' : isGiven ? 'wrong' : undefined;
        const result = phase === 'answered' ? truth : undefined;
        return (
          <button
            key={choice}
            type="button"
            aria-disabled={phase !== 'reading'}
            data-given={isGiven ? '' : undefined}
            data-result={result}
            onClick={() => onAnswer(choice)}
          >
            <Translatable>
              <LessonLabel text={choice} />
            </Translatable>
            {result && <ResultMark result={result} />}
          </button>
        );
      })}
    </fieldset>
  );
}

function Verdict({ ask: { answer, because }, given }: { readonly ask: Question; readonly given: string | undefined }) {
  const isRight = given !== undefined && answer.includes(given);
  return (
    <LessonText id="story-text" className="story-verdict" text={because}>
      {given !== undefined && <strong data-result={isRight ? 'right' : 'wrong'}>{isRight ? 'Right. ' : WRONG}</strong>}
      {!isRight && (
        <span className="visually-hidden">{`The answer is: ${answer.map((text) => text.replace(/\.$/, '')).join(' or ')}. `}</span>
      )}
    </LessonText>
  );
}

function ResultMark({ result }: { readonly result: keyof typeof results }) {
  const { Icon, name } = results[result];
  return (
    <span className="story-mark" data-result={result}>
      <Icon strokeWidth={3} aria-hidden="true" />
      <span className="visually-hidden">{name}</span>
    </span>
  );
}

/** The end of a story: the rule that it taught. A story without one shows how each question went. */
export function StoryEnd({ story, answers }: { readonly story: Story } & Pick<Bookmark, 'answers'>) {
  const paper = story.paper !== undefined && (
    <LessonText className="story-paper" text={story.paper}>
      {'In the paper: '}
    </LessonText>
  );
  if (story.rule !== undefined) {
    return (
      <div className="story-rule">
        <Translatable as="h3">The rule</Translatable>
        <LessonText id="story-text" text={story.rule} />
        {paper}
      </div>
    );
  }
  const score = scoreOf(story, answers);
  return (
    <>
      <Translatable as="h3" id="story-text">
        {score === undefined ? 'Finished' : `${score.right} of ${score.total} right`}
      </Translatable>
      {score === undefined ? (
        <Translatable as="p">{story.summary}</Translatable>
      ) : (
        <ul className="story-results">
          {gradeAnswers(story, answers).map(({ step, question, result }) => (
            <li key={step}>
              <ResultMark result={result} />
              <Translatable>
                <LessonLabel text={question} />
              </Translatable>
            </li>
          ))}
        </ul>
      )}
      {paper}
    </>
  );
}
