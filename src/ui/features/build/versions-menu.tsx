import { History } from 'lucide-react';
import { DropdownMenu } from 'radix-ui';
import { useStore } from 'zustand';
import { pluralize } from '../../../core/base/text.ts';
import { useActions } from '../../state/hooks.ts';
import { IconButton } from '../../widgets/button.tsx';
import { drafts, replaceDraft, restoreVersion, startOver } from './drafts.ts';
import { MAX_VERSIONS } from './earlier-versions.ts';

/** The ways back: to the start of the draft, or to code that was replaced. */
export function VersionsMenu() {
  const actions = useActions();
  return (
    <DropdownMenu.Root modal={false}>
      <DropdownMenu.Trigger asChild>
        <IconButton icon={History} label="Start over, or restore earlier code" />
      </DropdownMenu.Trigger>
      <DropdownMenu.Portal container={document.querySelector('main')}>
        <DropdownMenu.Content className="menu" align="end" sideOffset={8} collisionPadding={8}>
          <DropdownMenu.Item className="menu-item" onSelect={() => replaceDraft(actions, startOver)}>
            Start over
          </DropdownMenu.Item>
          <DropdownMenu.Separator className="menu-separator" />
          <Versions />
        </DropdownMenu.Content>
      </DropdownMenu.Portal>
    </DropdownMenu.Root>
  );
}

function Versions() {
  const actions = useActions();
  const { shown, code, earlier, isEarlierKept } = useStore(drafts);
  return (
    <>
      <DropdownMenu.Label className="menu-label">
        {earlier[shown].length === 0
          ? 'Code that you replace appears here.'
          : `Restore earlier code (up to ${MAX_VERSIONS} versions)`}
      </DropdownMenu.Label>
      {earlier[shown].map((version) => (
        <DropdownMenu.Item
          key={version.code}
          className="menu-item"
          disabled={version.code === code[shown]}
          onSelect={() => restoreVersion(actions, shown, version)}
        >
          {new Date(version.replacedAtMs).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' })}
          <span className="menu-item-reason">
            {shown === 'repair' && `Mistake ${version.mistake + 1}, `}
            {pluralize(version.code.trimEnd().split('\n').length, 'line')}
            {version.code === code[shown] && ', in the editor now'}
          </span>
        </DropdownMenu.Item>
      ))}
      {!isEarlierKept[shown] && (
        <DropdownMenu.Label className="menu-note">
          The browser’s storage is full or blocked. A reload loses the newest versions.
        </DropdownMenu.Label>
      )}
    </>
  );
}
