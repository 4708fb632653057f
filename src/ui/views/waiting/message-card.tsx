import { type ReactElement, type RefObject, useEffect, useLayoutEffect, useRef } from 'react';
import { createPortal } from 'react-dom';
import { describeMessage } from '../../../core/timeline/describe/describe-message.ts';
import { listPaperFields } from '../../../core/timeline/describe/message-fields.ts';
import type { MessageView } from '../../../core/timeline/view/view.ts';
import { usePlayground } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { messageActions } from '../actions/message-actions.ts';
import { CarriedChanges } from '../carried-changes.tsx';
import { MessageFields } from '../message-fields.tsx';
import { placeCard, type Weighted } from './card-place.ts';
import { useMove, type Waiting } from './use-waiting.ts';

interface MessageCardProps {
  readonly message: Waiting;
  readonly layer: RefObject<Element | null>;
  readonly canAct: boolean;
  readonly onPoint: (messageId: string | undefined) => void;
  readonly onClose: () => void;
}

/** A card over another chip would take the click that is meant for that chip. */
const weights = {
  '.chip-target, .node-toolbar': 40,
  '.node-halo': 3,
  '.caption p, .headline h2': 0.5,
  '.stage-tools': 0.3,
};

/** The fields of the message that a person points at, and the moves on it. */
export function MessageCard({
  message: { sent, reason },
  layer,
  canAct,
  onPoint,
  onClose,
}: MessageCardProps): ReactElement {
  const { messageId } = sent;
  const card = useRef<HTMLDivElement>(null);
  const playground = usePlayground((all) => all);
  const move = useMove();
  useLayoutEffect(() => {
    const stage = layer.current?.parentElement;
    const chip = stage?.querySelector(`[data-message="${CSS.escape(messageId)}"] > .chip-target`);
    if (!stage || !chip || card.current === null) return;
    const parts = Object.entries(weights).flatMap(([selector, weight]) =>
      [...stage.querySelectorAll(selector)].map((part): Weighted => [part.getBoundingClientRect(), weight]),
    );
    const bounds = { width: innerWidth, height: innerHeight };
    const { x, y } = placeCard(chip.getBoundingClientRect(), card.current.getBoundingClientRect(), bounds, parts);
    Object.assign(card.current.style, { left: `${x}px`, top: `${y}px` });
  }, [layer, messageId]);
  useEffect(() => {
    const closeByKey = ({ key }: KeyboardEvent): void => {
      if (key === 'Escape') onClose();
    };
    addEventListener('keydown', closeByKey);
    return () => removeEventListener('keydown', closeByKey);
  }, [onClose]);
  return createPortal(
    <div
      ref={card}
      className="message-card floating"
      role="dialog"
      aria-label="Message"
      onPointerEnter={() => onPoint(messageId)}
      onPointerLeave={() => onPoint(undefined)}
    >
      {canAct && (
        <div className="message-moves">
          {messageActions(playground, sent).map((item) => (
            <Button
              key={item.label}
              look="quiet"
              aria-disabled={item.reason !== undefined}
              title={item.reason}
              onClick={() => {
                onClose();
                move(item.action, item.reason);
              }}
            >
              {item.label}
            </Button>
          ))}
        </div>
      )}
      {reason !== undefined && <p className="menu-note waiting-reason">{reason}</p>}
      <MessageDetails sent={sent} />
    </div>,
    document.body,
  );
}

/** The fields of a message, or a sentence if the paper does not have it. */
export function MessageDetails({ sent: { message, from, to, isHeld } }: { readonly sent: MessageView }): ReactElement {
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  return (
    <>
      {isHeld === true && <p className="menu-note">Held: Step, Deliver all and Play leave it here.</p>}
      <CarriedChanges message={message} className="menu-note" />
      {isFile || listPaperFields(message, from) === undefined ? (
        <p className="menu-note">{describeMessage(message, from, to)}.</p>
      ) : (
        <MessageFields from={from} message={message} />
      )}
    </>
  );
}
