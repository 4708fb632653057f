import { CircleAlert, Info, X } from 'lucide-react';
import { useEffect } from 'react';
import { Button, IconButton } from '../widgets/button.tsx';
import { useActions, usePlayground } from '../state/hooks.ts';
import type { Notice } from '../state/notice.ts';
import { Translatable } from '../widgets/translatable.tsx';
import './notices.css';

/** The longest time that an info notice stays, in real milliseconds. */
const INFO_MS = 8_000;

/** Messages about what a person did. */
export function Notices({ isShown = true }: { readonly isShown?: boolean }) {
  const notices = usePlayground((playground) => playground.notices);
  // Screen readers announce only the changes of a region that is there already.
  return (
    <div className="notices" role="status">
      {isShown && notices.map((notice) => <NoticeLine key={notice.id} notice={notice} />)}
    </div>
  );
}

function NoticeLine({ notice: { id, level, message, offer, cause } }: { readonly notice: Notice }) {
  const actions = useActions();
  const isLasting = level === 'problem' || cause.type === 'additions';
  useEffect(() => {
    if (isLasting) return undefined;
    const timer = setTimeout(() => actions.dismiss(id), INFO_MS);
    return () => clearTimeout(timer);
  }, [actions, id, isLasting]);
  const Icon = level === 'problem' ? CircleAlert : Info;
  return (
    <div className="notice" data-level={level} data-cause={cause.type}>
      <Icon size={18} aria-hidden="true" />
      <p>
        <Translatable>{message}</Translatable>
        {offer !== undefined && (
          <>
            {' '}
            <Button
              look="link"
              onClick={() => {
                offer.accept();
                actions.dismiss(id);
              }}
            >
              {offer.label}
            </Button>
          </>
        )}
      </p>
      <IconButton icon={X} label="Dismiss" onClick={() => actions.dismiss(id)} />
    </div>
  );
}
