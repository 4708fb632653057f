import { DropdownMenu } from 'radix-ui';
import { useRef, useState } from 'react';
import { Button } from '../widgets/button.tsx';
import { MenuFold } from '../views/actions/action-menu.tsx';
import { openSample, sampleTraces, saveRun } from './runs/files.ts';
import { useActions, useControl, usePlayground, usePlaygroundStore, useShown } from './hooks.ts';

const loadOpener = () => import('../features/inspect/report-dialog.tsx');

/** Saving, opening, fuzzing and attaching; on a narrow screen also the actions that have no room in the header. */
export function FileMenu({ isNarrow }: { readonly isNarrow: boolean }) {
  const actions = useActions();
  const control = useControl();
  const store = usePlaygroundStore();
  const [isOpen, setOpen] = useState(false);
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  const picker = useRef<HTMLInputElement>(null);
  const copy = (form: 'link' | 'frame'): void =>
    actions.attempt(async () => (await import('./runs/links.ts')).copyLink(store, actions, form));
  useShown('open-run', () => picker.current?.click());
  return (
    <>
      <DropdownMenu.Root open={isOpen} onOpenChange={setOpen} modal={false}>
        <DropdownMenu.Trigger asChild>
          <Button look="quiet">{isNarrow ? 'Menu' : 'File'}</Button>
        </DropdownMenu.Trigger>
        <DropdownMenu.Portal>
          <DropdownMenu.Content className="menu" align="end" sideOffset={4} collisionPadding={8}>
            {isNarrow && (
              <>
                <FileItem label="Commands" onSelect={() => actions.show('command-palette')} />
                <FileItem label="New cluster…" onSelect={() => actions.show('new-cluster')} />
                <DropdownMenu.Separator className="menu-separator" />
              </>
            )}
            <FileItem label="Copy link" hint="Opens this run at this moment." onSelect={() => copy('link')} />
            <FileItem
              label="Copy HTML to embed"
              hint="A small frame for slides and blogs."
              onSelect={() => copy('frame')}
            />
            <FileItem label="Save picture…" hint="PNG, SVG or an animation." onSelect={() => actions.show('picture')} />
            <DropdownMenu.Separator className="menu-separator" />
            <FileItem
              label="Save run"
              hint="JSON: seed, config, actions. Replays exactly."
              onSelect={() => actions.attempt(() => saveRun(control))}
            />
            <FileItem
              label="Export events…"
              hint="For this page, Perfetto, ShiViz, Mermaid, Jepsen, spreadsheets."
              onSelect={() => actions.show('export-events')}
            />
            <DropdownMenu.Separator className="menu-separator" />
            <FileItem
              label="Open file…"
              hint="A run, a trace, or logs of servers. Or drop it anywhere on this page."
              onSelect={() => picker.current?.click()}
            />
            <MenuFold label="Sample traces" isBelow>
              {sampleTraces.map(({ name, path }) => (
                <FileItem
                  key={path}
                  label={name}
                  onSelect={() => actions.attempt(() => openSample(store, path, actions))}
                />
              ))}
            </MenuFold>
            <DropdownMenu.Separator className="menu-separator" />
            <FileItem
              label="Lab…"
              hint="Plots of elections, throughput and latency."
              onSelect={() => actions.show('lab')}
            />
            <FileItem
              label="Fuzz for bugs…"
              hint="Random runs in the background until one fails."
              onSelect={() => actions.show('fuzz')}
            />
            <FileItem
              label="Attach to a real cluster…"
              hint="Nodes that run elsewhere, as processes."
              onSelect={() => actions.show('attach')}
            />
            <DropdownMenu.Separator className="menu-separator" />
            {!isReal && <FileItem label="First steps" onSelect={() => actions.show('first-steps')} />}
            <FileItem label="Learn" onSelect={() => actions.show('learn')} />
            <FileItem label="Shortcuts and glossary" onSelect={() => actions.show('help')} />
          </DropdownMenu.Content>
        </DropdownMenu.Portal>
      </DropdownMenu.Root>
      <input
        ref={picker}
        className="visually-hidden"
        type="file"
        multiple
        aria-label="Open file"
        tabIndex={-1}
        onClick={() => {
          // The readers load while the person chooses a file.
          loadOpener().catch(() => undefined);
        }}
        onChange={({ target }) => {
          const files = [...(target.files ?? [])];
          if (files.length > 0) actions.attempt(async () => (await loadOpener()).openDropped(store, actions, files));
          // So that the same file can be chosen again.
          target.value = '';
        }}
      />
    </>
  );
}

interface FileItemProps {
  readonly label: string;
  readonly hint?: string;
  readonly onSelect: () => void;
}

function FileItem({ label, hint, onSelect }: FileItemProps) {
  return (
    <DropdownMenu.Item className="menu-item" onSelect={onSelect}>
      <span className="menu-item-label">{label}</span>
      {hint !== undefined && <span className="menu-item-reason">{hint}</span>}
    </DropdownMenu.Item>
  );
}
