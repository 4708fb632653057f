import { BookOpen, Code, Film, FileJson, Image, Link, ListOrdered, type LucideIcon } from 'lucide-react';
import { Tabs } from 'radix-ui';
import { type FunctionComponent, useEffect, useState } from 'react';
import { hasRun } from '../../../play/control/clock-status.ts';
import { useActions, usePlaygroundStore, useShown } from '../../state/hooks.ts';
import { readGivenName } from '../../state/runs/given-name.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { AnimationSection } from './animation-section.tsx';
import { EmbedSection } from './embed-section.tsx';
import { EventsSection } from './events-section.tsx';
import { LinkSection } from './link-section.tsx';
import { useOpening } from './opening-moment.ts';
import { PictureSection } from './picture-section.tsx';
import { RunSection } from './run-section.tsx';
import type { SectionProps } from './section.tsx';
import { StorySection } from './story-section.tsx';
import { useMedia } from '../../widgets/use-media.ts';
import './share.css';

interface SectionEntry {
  readonly id: string;
  readonly title: string;
  readonly hint: string;
  readonly icon: LucideIcon;
  readonly Content: FunctionComponent<SectionProps>;
}

const sections = [
  { id: 'link', title: 'Link', hint: 'Opens this moment', icon: Link, Content: LinkSection },
  { id: 'embed', title: 'Embed', hint: 'For slides and blogs', icon: Code, Content: EmbedSection },
  { id: 'picture', title: 'Picture', hint: 'PNG or SVG', icon: Image, Content: PictureSection },
  { id: 'animation', title: 'Animation', hint: 'GIF', icon: Film, Content: AnimationSection },
  { id: 'events', title: 'Event timeline', hint: 'A report, or data', icon: ListOrdered, Content: EventsSection },
  { id: 'run', title: 'Run file', hint: 'Replays exactly', icon: FileJson, Content: RunSection },
  { id: 'story', title: 'Record as a story', hint: 'Steps to fill in', icon: BookOpen, Content: StorySection },
] as const satisfies readonly SectionEntry[];

type SectionId = (typeof sections)[number]['id'];

/** All ways to take a run out of the page. */
export function ShareDialog() {
  const store = usePlaygroundStore();
  const [first, setFirst] = useState<SectionId>();
  useShown('export', () => setFirst(hasRun(store.getState().clock) ? 'link' : 'events'));
  useShown('export-events', () => setFirst('events'));
  useShown('record-story', () => setFirst('story'));
  useShown('picture', () => setFirst('picture'));
  return (
    <ModalDialog
      isOpen={first !== undefined}
      setOpen={() => setFirst(undefined)}
      title="Share and export"
      lead="Show this run to others, or save its timeline for other tools."
    >
      {first !== undefined && <Sections first={first} />}
    </ModalDialog>
  );
}

function Sections({ first }: { readonly first: SectionId }) {
  const playground = useOpening();
  const runName = useGivenName();
  const isNarrow = useMedia('(--narrow)');
  return (
    <Tabs.Root className="export-sections" defaultValue={first} orientation={isNarrow ? 'horizontal' : 'vertical'}>
      <Tabs.List className="export-tabs" aria-label="What to share">
        {sections.map(({ id, title, hint, icon: Icon }) => (
          <Tabs.Trigger key={id} value={id}>
            <Icon size={18} aria-hidden="true" />
            <span>{title}</span> <span className="export-tab-hint">{hint}</span>
          </Tabs.Trigger>
        ))}
      </Tabs.List>
      {sections.map(({ id, Content }) => (
        <Tabs.Content key={id} className="export-content" value={id} tabIndex={-1}>
          {playground === undefined ? (
            <p className="note">Waiting for the latest events…</p>
          ) : (
            <Content playground={playground} runName={runName} />
          )}
        </Tabs.Content>
      ))}
    </Tabs.Root>
  );
}

function useGivenName(): string | undefined {
  const store = usePlaygroundStore();
  const actions = useActions();
  const [name, setName] = useState<string>();
  useEffect(() => void readGivenName(store, actions).then(setName), [store, actions]);
  return name;
}
