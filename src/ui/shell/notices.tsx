import { useEffect } from 'react';
import { Button } from '../widgets/button.tsx';
import { useActions, usePlayground } from './hooks.ts';
import type { Notice } from './store.ts';
import './notices.css';

/** The time that an info notice stays, in real milliseconds. */
const INFO_MS = 8_000;

/** Messages above the clock. Problems stay until a person dismisses them. */
export function Notices() {
  const notices = usePlayground((playground) => playground.notices);
  return (
    <div className="notices" role="status">
      {notices.map((notice) => (
        <NoticeLine key={notice.id} notice={notice} />
      ))}
    </div>
  );
}

function NoticeLine({ notice: { id, level, message, offer } }: { readonly notice: Notice }) {
  const actions = useActions();
  useEffect(() => {
    if (level === 'problem') return undefined;
    const timer = setTimeout(() => actions.dismiss(id), INFO_MS);
    return () => clearTimeout(timer);
  }, [actions, id, level]);
  return (
    <div className="notice" data-level={level}>
      <p>{message}</p>
      {offer !== undefined && (
        <Button
          onClick={() => {
            offer.accept();
            actions.dismiss(id);
          }}
        >
          {offer.label}
        </Button>
      )}
      <Button look="quiet" onClick={() => actions.dismiss(id)}>
        Dismiss
      </Button>
    </div>
  );
}
