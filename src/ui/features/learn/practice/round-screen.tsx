import { ArrowLeft, Check, Minus, X } from 'lucide-react';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { capitalize } from '../../../../core/base/text.ts';
import { drawQuestion } from '../../../../learn/practice/draw-question.ts';
import { type Question, QUESTIONS_PER_SET } from '../../../../learn/practice/question.ts';
import type { SabotageName } from '../../../../core/raft/rules.ts';
import { useClicker } from '../../../state/clicker.ts';
import { DecisionSteps } from '../../../views/decision/decision-steps.tsx';
import { Button, IconButton } from '../../../widgets/button.tsx';
import { explainAnswer } from './explain-answer.ts';
import type { Round } from './practice-address.ts';
import { QuestionSheet } from './question-sheet.tsx';
import { NOT_BEGUN, type RoundProgress } from './round-progress.ts';
import { TopicLinks } from './topic-links.tsx';
import { Translatable } from '../../../widgets/translatable.tsx';
import './practice.css';

interface RoundScreenProps {
  readonly round: Round;
  readonly start: RoundProgress;
  /** After the title. */
  readonly tools: ReactNode;
  readonly onMove?: (progress: RoundProgress) => void;
  readonly onMore: () => void;
  readonly onShowRun: (question: Question) => void;
  readonly onShowHarm: (rule: SabotageName) => void;
}

type Given = RoundProgress['answers'][number];

const results = {
  right: { Icon: Check, name: 'Right answer', verdict: 'Right.' },
  wrong: { Icon: X, name: 'Wrong answer', verdict: 'Not quite.' },
  shown: { Icon: Minus, name: 'Not answered', verdict: '' },
};

function grade({ answer }: Question, given: Given): keyof typeof results {
  if (given === 'shown') return given;
  return given === answer ? 'right' : 'wrong';
}

/** The next question is drawn after this time, when the current one is on the screen. */
const PREPARE_MS = 150;
/** A part of the next line shows that the explanation goes on. */
const PEEK_PX = 16;

function cacheQuestions({ topic, seed }: Round): (place: number) => Question {
  const drawn: Question[] = [];
  return (place) => (drawn[place] ??= drawQuestion(topic, seed, place + 1));
}

/** The questions of one round, and then its result. Another round needs another key. */
export function RoundScreen({
  round,
  start,
  tools,
  onMove,
  onMore,
  onShowRun,
  onShowHarm,
}: RoundScreenProps): ReactNode {
  const [questionAt] = useState(() => cacheQuestions(round));
  const [{ place, answers }, setProgress] = useState(start);
  const question = place < QUESTIONS_PER_SET ? questionAt(place) : undefined;
  const given = answers[place];
  const isAsking = question !== undefined && given === undefined;
  const grades = answers.map((one, at) => grade(questionAt(at), one));
  const move = (progress: RoundProgress): void => {
    setProgress(progress);
    onMove?.(progress);
  };
  const answer = (choice: Given): void => move({ place, answers: [...answers, choice] });
  const back = (): void => move({ place: Math.max(0, place - 1), answers });
  const next = (): void => {
    if (question === undefined) onMore();
    else if (isAsking) answer('shown');
    // Once all are answered, a question is only looked up from the result.
    else move({ place: answers.length === QUESTIONS_PER_SET ? answers.length : place + 1, answers });
  };
  useClicker({ next, back });

  useEffect(() => {
    const timer = setTimeout(() => questionAt(Math.min(place + 1, QUESTIONS_PER_SET - 1)), PREPARE_MS);
    return () => clearTimeout(timer);
  }, [questionAt, place]);

  const title = useRef<HTMLHeadingElement>(null);
  const body = useRef<HTMLDivElement>(null);
  const nextButton = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    // The layout decides which box scrolls.
    for (const box of [body.current, body.current?.lastElementChild]) if (box) revealReason(box);
    if (!document.hasFocus() || document.querySelector('[role="menu"], [role="dialog"]') !== null) return;
    // At a question, one more Enter must not give the answer away.
    (given === undefined ? title : nextButton).current?.focus({ preventScroll: true });
  }, [place, given]);

  return (
    <section className="practice" aria-label="Practice">
      <div className="practice-head">
        <h2 key={place} ref={title} tabIndex={-1}>
          <Translatable>
            {question
              ? `You are ${question.sheet.node}`
              : `${grades.filter((one) => one === 'right').length} of ${QUESTIONS_PER_SET} right`}
          </Translatable>
        </h2>
        <p className="note">
          {capitalize(round.topic)}
          {question && ` · ${place + 1} of ${QUESTIONS_PER_SET}`}
        </p>
        <IconButton icon={ArrowLeft} label="Previous question" aria-disabled={place === 0} onClick={back} />
        {tools}
        <div className="practice-progress">
          {Array.from({ length: QUESTIONS_PER_SET }, (_, at) => (
            <i key={at} data-result={grades[at] ?? (at === place ? 'open' : undefined)} />
          ))}
        </div>
      </div>
      <div ref={body} className="practice-body">
        {question === undefined ? (
          <>
            <ol className="practice-review" aria-label="Your answers">
              {[...grades.entries()].map(([at, result]) => (
                <li key={at}>
                  <button type="button" data-result={result} onClick={() => move({ place: at, answers })}>
                    <span className="note">{at + 1}</span> <Recap question={questionAt(at)} given={answers[at]} />
                    <ResultIcon result={result} />
                  </button>
                </li>
              ))}
            </ol>
            <div className="practice-words">
              <Translatable as="p">Choose one of your answers to see its question again.</Translatable>
              <Translatable as="h3">Other topics</Translatable>
              <TopicLinks except={round.topic} />
            </div>
          </>
        ) : (
          <>
            <QuestionSheet question={question} isAnswered={!isAsking} />
            <div key={place} className="practice-words">
              <Choices question={question} given={given} onAnswer={answer} />
              <div aria-live="polite">
                {given !== undefined && (
                  <div className="practice-decision">
                    <Translatable
                      as="p"
                      className="visually-hidden"
                    >{`${results[grade(question, given)].verdict} The answer is: ${question.choices[question.answer]?.words}.`}</Translatable>
                    <DecisionSteps words={explainAnswer(question)} onShowHarm={onShowHarm} />
                  </div>
                )}
              </div>
            </div>
          </>
        )}
      </div>
      <div className="practice-buttons">
        {question === undefined && <Button onClick={() => move(NOT_BEGUN)}>Repeat these eight</Button>}
        {question !== undefined && !isAsking && (
          <Button onClick={() => onShowRun(question)}>See it in the cluster</Button>
        )}
        <Button ref={nextButton} className="practice-next" look={isAsking ? undefined : 'primary'} onClick={next}>
          {question === undefined
            ? 'Eight more'
            : isAsking
              ? 'Show answer'
              : answers.length === QUESTIONS_PER_SET
                ? 'Show result'
                : 'Next'}
        </Button>
      </div>
    </section>
  );
}

/** Scrolls just far enough for the deciding check. `scrollIntoView` would also move the page around a frame. */
function revealReason(box: Element): void {
  box.scrollTo(0, 0);
  const reason = box.querySelector('.decision-steps > li:has(strong)') ?? box.querySelector('.decision-steps');
  if (reason !== null) {
    box.scrollTo(0, reason.getBoundingClientRect().bottom + PEEK_PX - box.getBoundingClientRect().bottom);
  }
}

/** The reason explains the right answer, so it must not follow a wrong one. */
function Recap({ question, given }: Omit<ChoicesProps, 'onAnswer'>) {
  const { checks } = explainAnswer(question);
  return (
    <Translatable>
      {given !== question.answer && (
        <>
          <small>{typeof given === 'number' ? `Your answer: ${question.choices[given]?.words}` : 'No answer'}</small>{' '}
          Right answer:{' '}
        </>
      )}
      {question.choices[question.answer]?.words} <small>{checks.find(({ isDeciding }) => isDeciding)?.text}</small>
    </Translatable>
  );
}

interface ChoicesProps {
  readonly question: Question;
  readonly given: Given | undefined;
  readonly onAnswer: (choice: number) => void;
}

function Choices({ question, given, onAnswer }: ChoicesProps) {
  const isOpen = given === undefined;
  return (
    <fieldset className="practice-choices">
      <Translatable as="legend">{question.sheet.prompt}</Translatable>
      {question.choices.map(({ words }, at) => {
        const result = !isOpen && (at === given || at === question.answer) ? grade(question, at) : undefined;
        return (
          <button
            key={words}
            type="button"
            aria-disabled={!isOpen}
            data-result={result}
            onClick={isOpen ? () => onAnswer(at) : undefined}
          >
            <Translatable>{words}</Translatable>
            {result && <ResultIcon result={result} />}
          </button>
        );
      })}
    </fieldset>
  );
}

function ResultIcon({ result }: { readonly result: keyof typeof results }) {
  const { Icon, name } = results[result];
  return <Icon size="1.15em" strokeWidth={2.5} role="img" aria-label={name} />;
}
