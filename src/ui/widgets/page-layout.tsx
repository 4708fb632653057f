import { type ReactNode, useId, useLayoutEffect, useRef } from 'react';
import { Translatable } from './translatable.tsx';
import './page-layout.css';

interface PageProps {
  readonly title: string;
  /** One or two sentences on what the page is for. */
  readonly lead: string;
  /** The name of its page in docs/guides. */
  readonly guide: string;
  readonly children: ReactNode;
}

/** The layout of a place beside Play. */
export function Page({ title, lead, guide, children }: PageProps) {
  const heading = useRef<HTMLHeadingElement>(null);
  // As after a link to another document, screen readers and the Tab key begin here.
  useLayoutEffect(() => {
    // A page can load late. A menu or dialog that was opened meanwhile would close without the focus.
    if (document.querySelector('[role="menu"], [role="dialog"]') !== null) return;
    heading.current?.focus({ preventScroll: true });
  }, []);
  return (
    <div className="page">
      <div className="page-head">
        <h2 ref={heading} tabIndex={-1}>
          <Translatable>{title}</Translatable>
        </h2>
        <p>
          <Translatable>{lead}</Translatable>{' '}
          <a href={`manual/guides/${guide}.html`} target="_blank" rel="noreferrer">
            Read the guide
          </a>
        </p>
      </div>
      {children}
    </div>
  );
}

interface PageSectionProps {
  readonly title: string;
  readonly lead?: string;
  readonly className?: string;
  readonly children: ReactNode;
}

export function PageSection({ title, lead, className = '', children }: PageSectionProps) {
  const id = useId();
  return (
    <section className={`page-section ${className}`} aria-labelledby={id}>
      <div>
        <Translatable as="h3" id={id}>
          {title}
        </Translatable>
        {lead !== undefined && (
          <Translatable as="p" className="note">
            {lead}
          </Translatable>
        )}
      </div>
      {children}
    </section>
  );
}
