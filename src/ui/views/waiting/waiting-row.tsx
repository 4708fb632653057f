import { Ellipsis, X } from 'lucide-react';
import { DropdownMenu } from 'radix-ui';
import { type ReactElement, useEffect, useState } from 'react';
import { deliveryOf } from '../../../core/run-input/moves.ts';
import { findObstacle } from '../../../core/run/waiting.ts';
import { useEmphasis } from '../../state/emphasis.ts';
import { usePlayground } from '../../state/hooks.ts';
import { IconButton } from '../../widgets/button.tsx';
import { ActionMenu } from '../actions/action-menu.tsx';
import { changeOf, messageActions } from '../actions/message-actions.ts';
import { attentionStore, pointAt } from '../../state/waiting.ts';
import { faceOf, measureFace, nameActor, nameWaiting } from './chip-face.ts';
import { MessageDetails } from './message-card.tsx';
import { CHIP_HEIGHT } from './stacks.ts';
import { usePress } from './use-press.ts';
import { useMove, type Waiting } from './use-waiting.ts';
import { ChipMark } from './waiting-marks.tsx';

const obstacles = { down: 'is down', paused: 'is paused', cut: 'link cut', clogged: 'clogged' };

export function WaitingRow({ message }: { readonly message: Waiting }): ReactElement {
  const { sent, reason, change } = message;
  const { messageId } = sent;
  const move = useMove();
  const canAct = usePlayground(({ clock }) => clock.file === undefined);
  const obstacle = usePlayground(({ view, shownUs }) => findObstacle(view.world, sent, shownUs));
  const [isOpen, setOpen] = useState(false);
  const press = usePress<HTMLButtonElement>(
    () => (canAct ? move(deliveryOf(sent), reason) : setOpen(true)),
    () => setOpen(true),
  );
  useEffect(
    () => () => {
      if (attentionStore.getState().pointed === messageId) pointAt(undefined);
    },
    [messageId],
  );
  const width = measureFace(faceOf(sent, useEmphasis().labels, change));
  const name = nameWaiting(sent, change);
  const [enter, leave] = [(): void => pointAt(messageId), (): void => pointAt(undefined)];
  return (
    <div
      className="waiting-row"
      role="presentation"
      onPointerEnter={enter}
      onPointerLeave={() => !isOpen && leave()}
      onFocus={enter}
      onBlur={leave}
    >
      <button type="button" className="waiting-deliver" title={reason} {...press}>
        <span className="waiting-receiver" aria-hidden="true">
          To <b>{nameActor(sent.to)}</b>
        </span>
        <svg
          width={width}
          height={CHIP_HEIGHT}
          viewBox={`${-width / 2} ${-CHIP_HEIGHT / 2} ${width} ${CHIP_HEIGHT}`}
          aria-hidden="true"
        >
          <ChipMark {...message} />
        </svg>
        {obstacle === undefined ? (
          canAct && (
            <span className="waiting-verb" aria-hidden="true">
              Deliver
            </span>
          )
        ) : (
          <span className="waiting-reason" aria-hidden="true">
            {obstacles[obstacle]}
          </span>
        )}
        <span className="visually-hidden">{canAct ? `Deliver ${name}` : name}</span>
      </button>
      {canAct && (
        <IconButton
          icon={X}
          label={`Drop ${name}`}
          title="Drop"
          onClick={() => move(changeOf(sent, { type: 'drop' }))}
        />
      )}
      <DropdownMenu.Root open={isOpen} onOpenChange={setOpen} modal={false}>
        <DropdownMenu.Trigger asChild>
          <IconButton icon={Ellipsis} label={`More on ${name}`} title="Fields and more actions" />
        </DropdownMenu.Trigger>
        <DropdownMenu.Portal>
          <DropdownMenu.Content className="menu waiting-menu" align="end" collisionPadding={8}>
            <MessageDetails sent={sent} />
            {canAct && <MoveItems sent={sent} />}
          </DropdownMenu.Content>
        </DropdownMenu.Portal>
      </DropdownMenu.Root>
    </div>
  );
}

function MoveItems({ sent }: Pick<Waiting, 'sent'>) {
  const playground = usePlayground((all) => all);
  const move = useMove();
  return <ActionMenu groups={[messageActions(playground, sent)]} onChoose={(action) => move(action)} />;
}
