import { Maximize2, Minimize2 } from 'lucide-react';
import { IconButton } from '../widgets/button.tsx';
import { usePlaygroundStore } from '../state/hooks.ts';

interface MaximizeButtonProps {
  /** The id of the panel. */
  readonly panel: string;
  /** Its name within a sentence: `the diagram`. */
  readonly name: string;
  readonly isMaximized: boolean;
}

/** Lets a panel fill the page, and restores it. */
export function MaximizeButton({ panel, name, isMaximized }: MaximizeButtonProps) {
  const store = usePlaygroundStore();
  return (
    <IconButton
      className="maximize"
      icon={isMaximized ? Minimize2 : Maximize2}
      label={`${isMaximized ? 'Restore' : 'Maximise'} ${name}`}
      onClick={() => store.setState({ maximized: isMaximized ? undefined : panel })}
    />
  );
}
