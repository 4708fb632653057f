import { CircleAlert, Info, X } from 'lucide-react';
import { useEffect, useRef } from 'react';
import { Button, IconButton } from '../widgets/button.tsx';
import { useActions, usePlayground } from '../state/hooks.ts';
import type { Notice } from '../state/store.ts';
import './notices.css';

/** The time that an info notice stays, in real milliseconds. */
const INFO_MS = 8_000;

/** Messages about what a person did. Problems stay until a person dismisses them. */
export function Notices() {
  const notices = usePlayground((playground) => playground.notices);
  const list = useRef<HTMLDivElement>(null);
  const newest = notices.at(-1);
  useEffect(() => {
    // The list scrolls if it has too little room.
    if (newest !== undefined && list.current !== null) list.current.scrollTop = list.current.scrollHeight;
  }, [newest]);
  return (
    <div ref={list} className="notices" role="status">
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
  const Icon = level === 'problem' ? CircleAlert : Info;
  return (
    <div className="notice" data-level={level}>
      <Icon size={18} aria-hidden="true" />
      <div>
        <p>{message}</p>
        {offer !== undefined && (
          <Button
            look="link"
            onClick={() => {
              offer.accept();
              actions.dismiss(id);
            }}
          >
            {offer.label}
          </Button>
        )}
      </div>
      <IconButton icon={X} label="Dismiss" onClick={() => actions.dismiss(id)} />
    </div>
  );
}
