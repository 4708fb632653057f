import { X } from 'lucide-react';
import { type ReactNode, useLayoutEffect, useState } from 'react';
import type { Question } from '../../../../learn/practice/question.ts';
import type { SabotageName } from '../../../../core/raft/rules.ts';
import { htmlOfStoryFrame } from '../../../state/embed-parts.ts';
import { useActions, usePlaygroundStore, useShown } from '../../../state/hooks.ts';
import { inspectionOf } from '../../../state/inspection.ts';
import { openChapter, openPlace, placeInAddress, useChapter } from '../../../state/places.ts';
import { addressOfLink } from '../../../state/runs/copy-link.ts';
import { startBeside } from '../../../state/runs/beside.ts';
import { showLinked } from '../../../state/runs/links.ts';
import { returnToQuestion } from '../../../state/runs/question-return.ts';
import { QUESTION_RUN } from '../../../state/runs/run-titles.ts';
import { offerReturn, showHarm } from '../../../state/runs/show-harm.ts';
import { CopyRow } from '../../../views/copy-row.tsx';
import { IconButton } from '../../../widgets/button.tsx';
import { ModalDialog } from '../../../widgets/modal-dialog.tsx';
import { idOfRound, readRound, type Round, roundAfter } from './practice-address.ts';
import { recallRound, rememberRound } from './round-progress.ts';
import { RoundScreen } from './round-screen.tsx';
import { MissingRound } from './topic-links.tsx';

export function PracticePage(): ReactNode {
  const id = useChapter() ?? '';
  return <AddressedRound key={id} id={id} />;
}

/** The round that the address names. An address without a seed gets one first. */
function AddressedRound({ id }: { readonly id: string }) {
  const [round] = useState(() => readRound(id));
  const wholeId = 'error' in round ? id : idOfRound(round);
  useLayoutEffect(() => {
    if (wholeId !== id) openChapter(wholeId, 'replace');
  }, [id, wholeId]);
  if ('error' in round) return <BadAddress error={round.error} />;
  return wholeId === id && <PageRound round={round} />;
}

function BadAddress({ error }: { readonly error: string }) {
  const { notify } = useActions();
  useShown('share-story', () => notify('info', 'Choose a topic first, and then share its questions.'));
  return <MissingRound error={error} />;
}

/** A round with the ways to the rest of the page. */
function PageRound({ round }: { readonly round: Round }) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const page = { store, actions };
  const id = idOfRound(round);
  const visitRun = async ({ run, decision: { turn } }: Question): Promise<void> => {
    openPlace('play');
    await actions.whenShown(() =>
      actions.outOfSight(async () => {
        await startBeside(page, run, QUESTION_RUN, { question: id });
        await showLinked(page, { run, moment: { atUs: run.untilUs } });
      }),
    );
    inspectionOf(store).setState({ node: turn.node, turn });
    // A person can have gone back meanwhile.
    if (placeInAddress() === 'play') actions.show('node');
  };
  const visitHarm = async (rule: SabotageName): Promise<void> => {
    await showHarm(page, rule);
    offerReturn(page, () => returnToQuestion(page, id));
  };
  return (
    <>
      <RoundScreen
        round={round}
        start={recallRound(round)}
        tools={<IconButton icon={X} label="Back to the course" onClick={() => openPlace('learn')} />}
        onMove={(progress) => rememberRound(round, progress)}
        onMore={() => openChapter(idOfRound(roundAfter(round)))}
        onShowRun={(question) => actions.attempt(() => visitRun(question))}
        onShowHarm={(rule) => actions.attempt(() => visitHarm(rule))}
      />
      <RoundShareDialog link={`/learn/${id}`} />
    </>
  );
}

function RoundShareDialog({ link }: { readonly link: string }) {
  const [isOpen, setOpen] = useState(false);
  useShown('share-story', () => setOpen(true));
  return (
    <ModalDialog
      isOpen={isOpen}
      setOpen={setOpen}
      title="Share these questions"
      lead="The link opens the same eight questions, without your answers."
    >
      <CopyRow label="Link" action="Copy link" text={addressOfLink(link)} look="primary" />
      <CopyRow
        label="Frame for a slide or a page"
        action="Copy HTML"
        text={htmlOfStoryFrame(link, 'Raft practice in Whitewater')}
      />
    </ModalDialog>
  );
}
