import { Maximize2, Minimize2 } from 'lucide-react';
import { useEffect } from 'react';
import { commandKey } from '../../state/shortcuts.ts';
import { IconButton } from '../../widgets/button.tsx';
import { shortcutKeyOf } from '../../widgets/keyboard.ts';

interface MaximizeEditorButtonProps {
  readonly isMaximized: boolean;
  readonly onChange: (isMaximized: boolean) => void;
}

/** Lets the editor and the output fill the window. Its shortcut also works while a person types. */
export function MaximizeEditorButton({ isMaximized, onChange }: MaximizeEditorButtonProps) {
  useEffect(() => {
    const listen = (event: KeyboardEvent): void => {
      const { key, ctrlKey, metaKey, shiftKey, altKey, target } = event;
      if (event.defaultPrevented || !(target instanceof Element) || target.closest('[role=dialog]')) return;
      // In the code, Escape frees the Tab key.
      if (key === 'Escape' && !target.closest('.build-code')) onChange(false);
      if (!(ctrlKey || metaKey) || !shiftKey || altKey || shortcutKeyOf(event).toLowerCase() !== 'f') return;
      event.preventDefault();
      onChange(!isMaximized);
    };
    addEventListener('keydown', listen);
    return () => removeEventListener('keydown', listen);
  }, [isMaximized, onChange]);
  const label = isMaximized ? 'Restore the editor' : 'Maximise the editor';
  return (
    <IconButton
      icon={isMaximized ? Minimize2 : Maximize2}
      label={label}
      title={`${label} (${commandKey('Shift F')})`}
      aria-keyshortcuts="Control+Shift+F Meta+Shift+F"
      onClick={() => onChange(!isMaximized)}
    />
  );
}
