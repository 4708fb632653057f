import type { LucideIcon } from 'lucide-react';
import type { ComponentProps, ReactNode } from 'react';
import { Translatable } from './translatable.tsx';
import './guide-card.css';

interface GuideCardProps extends Omit<ComponentProps<'section'>, 'title'> {
  readonly icon: LucideIcon;
  readonly title: string;
  /** The title is the name of a file or a cluster, which must not be translated. */
  readonly isTitleName?: boolean;
  /** Small buttons at the end of the title's line. */
  readonly tools?: ReactNode;
}

/** Says what the stage shows, if that is not the page's own cluster. */
export function GuideCard({
  icon: Icon,
  title,
  isTitleName = false,
  tools,
  className = '',
  children,
  ...props
}: GuideCardProps) {
  return (
    <section className={`guide-card ${className}`} {...props}>
      <div className="guide-head">
        <Icon size={16} aria-hidden="true" />
        {isTitleName ? <h2>{title}</h2> : <Translatable as="h2">{title}</Translatable>}
        {tools}
      </div>
      {children}
    </section>
  );
}
