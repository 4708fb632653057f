import { ChevronDown } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { addressOf, openPlace, places, usePlace } from '../state/places.ts';
import { Button } from '../widgets/button.tsx';

/** The links to the places. On a phone, header.css puts them behind one button. */
export function PlaceLinks() {
  const shown = usePlace();
  const [isOpen, setOpen] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (!isOpen) return undefined;
    const listening = new AbortController();
    const options = { capture: true, signal: listening.signal };
    const closeOutside = ({ target }: Event): void => {
      if (target instanceof Element && target.closest('.places') === null) setOpen(false);
    };
    const closeByKey = (event: KeyboardEvent): void => {
      if (event.key !== 'Escape') return;
      event.preventDefault();
      button.current?.focus();
      setOpen(false);
    };
    addEventListener('pointerdown', closeOutside, options);
    // A place that has just loaded takes the focus, so only the keyboard's moves count.
    addEventListener('keyup', closeOutside, options);
    addEventListener('keydown', closeByKey, options);
    return () => listening.abort();
  }, [isOpen]);
  const name = places.find(({ id }) => id === shown)?.title;
  return (
    <nav className="places" aria-label="Places">
      <Button
        ref={button}
        look="quiet"
        aria-label={`Place: ${name}`}
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        {name}
        <ChevronDown size={14} aria-hidden="true" />
      </Button>
      <div className="place-links">
        {places.map(({ id, title }) => (
          <a
            key={id}
            href={addressOf(id)}
            aria-current={id === shown ? 'page' : undefined}
            onClick={(event) => {
              if (event.ctrlKey || event.metaKey || event.shiftKey) return;
              event.preventDefault();
              if (isOpen) button.current?.focus();
              setOpen(false);
              openPlace(id);
            }}
          >
            {title}
          </a>
        ))}
      </div>
    </nav>
  );
}
