import { ArrowRight, Circle, CircleCheck, Flag, Lightbulb, Link, Play, RotateCcw, Trophy, X } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { useStore } from 'zustand';
import type { ChallengeVerdict } from '../../../../learn/challenges/judge.ts';
import { ladder } from '../../../../learn/library.ts';
import { useActions, usePlaygroundStore } from '../../../state/hooks.ts';
import { openPlace } from '../../../state/places.ts';
import { copyLink } from '../../../state/runs/copy-link.ts';
import type { Origin } from '../../../state/tab-view.ts';
import { Button, IconButton } from '../../../widgets/button.tsx';
import { GuideCard } from '../../../widgets/guide-card.tsx';
import { LessonText } from '../lesson-text.tsx';
import { type SessionState, sessionStore } from './challenge-session.ts';
import { HomeworkDialog } from './homework-dialog.tsx';
import { leaveChallenge, openChallenge, restartChallenge, watchSolution } from './open-challenge.ts';
import { describeMoves } from './results.ts';
import { useOpening } from './use-opening.ts';
import { Translatable } from '../../../widgets/translatable.tsx';
import './challenge-card.css';

const LEFT_START = 'This run does not begin as the challenge does, so it does not count.';

const solvedWords: Readonly<Record<Origin, string>> = {
  own: 'Solved in',
  link: 'Solved in this link in',
  solution: 'The solution takes',
};

type Open = ReturnType<typeof useOpening>;

/** The task of the present challenge, how far it is solved, and in the end what that shows about Raft. */
export function ChallengeCard() {
  const state = useStore(sessionStore);
  const open = useOpening();
  return state && <Card key={state.session.task.yaml} {...state} open={open} />;
}

type CardProps = SessionState & { readonly open: Open };

function Card(props: CardProps) {
  const { session, verdict, hasLeftStart, open } = props;
  const { yaml, challenge } = session.task;
  const actions = useActions();
  const store = usePlaygroundStore();
  const card = useRef<HTMLElement>(null);
  const win = hasLeftStart ? undefined : verdict.win;
  const problem = hasLeftStart ? LEFT_START : verdict.broken;
  const isOver = (win ?? problem) !== undefined;
  useEffect(() => {
    // The button that opened the challenge is gone.
    card.current?.focus({ preventScroll: true });
  }, [session]);
  useEffect(() => {
    if (isOver) card.current?.scrollIntoView({ block: 'end' });
  }, [isOver]);
  const position = ladder.findIndex((file) => file.yaml === yaml);
  const next = position === -1 ? undefined : ladder[position + 1];
  const restart = (): void => open((page) => restartChallenge(page, session.task));
  const copy = (): void => actions.attempt(() => copyLink(store, actions, 'link'));
  // Students get homework without its solution.
  const isHomework = challenge.solution.length === 0;
  const isOwnWin = win !== undefined && session.origin === 'own';
  return (
    <GuideCard
      ref={card}
      tabIndex={-1}
      className="challenge"
      icon={Flag}
      title={`Challenge${position === -1 ? '' : ` ${position + 1}`}: ${challenge.title}`}
      aria-label={`Challenge: ${challenge.title}`}
      tools={
        <>
          {!isHomework && <HomeworkDialog yaml={yaml} builtInId={ladder[position]?.id} />}
          <IconButton icon={RotateCcw} label="Start again" onClick={restart} />
          <IconButton icon={Link} label="Copy link" onClick={copy} />
          <IconButton
            icon={X}
            label="Leave the challenge"
            onClick={() => actions.attempt(() => leaveChallenge({ store, actions }, session))}
          />
        </>
      }
    >
      {session.origin === 'solution' ? (
        <ol className="challenge-solution" aria-label="Solution">
          {challenge.solution.map(({ line, text }) => (
            <li key={`${line} ${text}`}>{text}</li>
          ))}
        </ol>
      ) : (
        win === undefined && <LessonText className="challenge-text" text={challenge.summary} />
      )}
      <div className="challenge-outcome" role="status">
        {problem !== undefined && (
          <Translatable as="p" className="challenge-problem">
            {problem}
          </Translatable>
        )}
        {win !== undefined && <Result {...props} damage={win.damage} />}
      </div>
      {isOver ? (
        <div className="guide-buttons">
          {!isOwnWin && (
            <Button look="primary" onClick={restart}>
              {win === undefined ? 'Try again' : 'Try it yourself'}
            </Button>
          )}
          {verdict.broken !== undefined && !hasLeftStart && (
            <Button onClick={actions.undo}>Take the last move back</Button>
          )}
          {isOwnWin && isHomework && (
            <Button look="primary" icon={Link} onClick={copy}>
              Copy link to hand in
            </Button>
          )}
          {win !== undefined && (
            <Button
              look={isOwnWin && !isHomework ? 'primary' : undefined}
              onClick={() => (next === undefined ? openPlace('learn') : open((page) => openChallenge(page, next.yaml)))}
            >
              {next === undefined ? 'All challenges' : 'Next challenge'}
              <ArrowRight size={16} aria-hidden="true" />
            </Button>
          )}
          {isOwnWin && <SolutionButton {...props} />}
        </div>
      ) : (
        <Progress {...props} />
      )}
    </GuideCard>
  );
}

function Progress(props: CardProps) {
  const { session, verdict } = props;
  const { intro, limits, hint, par } = session.task.challenge;
  const [isHintShown, setHintShown] = useState(false);
  const found = verdict.parts.find(({ isMet }) => !isMet)?.found;
  const notes = [...intro, ...limits].join(intro.some((text) => text.includes('\n')) ? '\n\n' : ' ');
  // The par can give the answer away, so it comes with the hint.
  const isParShown = par !== undefined && (isHintShown || hint === undefined);
  return (
    <>
      {notes !== '' && <LessonText className="note" text={notes} />}
      <Goal parts={verdict.parts} />
      <p className="note one-line challenge-found" title={found}>
        Now: {found}
      </p>
      <div className="challenge-foot">
        <p>
          {session.origin === 'solution' && 'The solution plays: '}
          <strong>{describeMoves(verdict.moves)}</strong>
          {isParShown && <span title="The number of moves that a good solution needs">, par {par}</span>}
        </p>
        {session.origin !== 'solution' && hint !== undefined && (
          <Button look="quiet" icon={Lightbulb} aria-expanded={isHintShown} onClick={() => setHintShown(!isHintShown)}>
            Hint
          </Button>
        )}
        {session.origin !== 'solution' && <SolutionButton {...props} />}
      </div>
      {isHintShown && hint !== undefined && <LessonText className="challenge-aside" text={hint} />}
    </>
  );
}

function Goal({ parts }: Pick<ChallengeVerdict, 'parts'>) {
  return (
    <ul className="challenge-goal" aria-label="Goal">
      {parts.map(({ text, isMet }, position) => {
        const Icon = isMet ? CircleCheck : Circle;
        // A goal can ask for the same thing twice.
        const key = `${position} ${text}`;
        return (
          <li key={key} data-met={isMet ? '' : undefined}>
            <Icon role="img" aria-label={isMet ? 'Reached' : 'Not yet'} />
            <Translatable>{text}</Translatable>
          </li>
        );
      })}
    </ul>
  );
}

function Result({ session, verdict: { moves, parts }, damage }: SessionState & { readonly damage: string }) {
  const { par, rule, limits } = session.task.challenge;
  return (
    <>
      <p className="challenge-solved">
        <Trophy size={20} aria-hidden="true" />
        <Translatable as="strong">{`${solvedWords[session.origin]} ${describeMoves(moves)}.`}</Translatable>{' '}
        {par !== undefined && session.origin === 'own' && (
          <Translatable>
            {moves === par ? 'That is par.' : moves < par ? `That beats par ${par}.` : `Par is ${par}.`}
          </Translatable>
        )}
      </p>
      <Goal parts={parts} />
      <Translatable as="p" className="challenge-damage">
        {damage}
      </Translatable>
      {(limits.length > 0 || session.origin === 'link') && (
        <Translatable as="p" className="note">
          {limits.join(' ') || 'The task names no forbidden moves.'}
        </Translatable>
      )}
      {rule !== undefined && (
        <LessonText className="challenge-aside" text={rule}>
          <strong>Raft’s rule.</strong>{' '}
        </LessonText>
      )}
    </>
  );
}

function SolutionButton({ session: { task }, open }: CardProps) {
  if (task.challenge.solution.length === 0) return null;
  return (
    <Button
      look="quiet"
      icon={Play}
      aria-label="Watch the solution"
      onClick={() => open((page) => watchSolution(page, task))}
    >
      Solution
    </Button>
  );
}
