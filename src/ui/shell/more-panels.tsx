import { Ellipsis } from 'lucide-react';
import { DropdownMenu } from 'radix-ui';
import { useActions } from '../state/hooks.ts';
import { IconButton } from '../widgets/button.tsx';
import type { Panel } from './panel-registry.ts';

interface MorePanelsProps {
  readonly panels: readonly Panel[];
  readonly onChoose: (id: string) => void;
}

/** The panels that have no tab on a phone, and the export. */
export function MorePanels({ panels, onChoose }: MorePanelsProps) {
  const actions = useActions();
  return (
    <DropdownMenu.Root modal={false}>
      <DropdownMenu.Trigger asChild>
        <IconButton className="more-panels" icon={Ellipsis} label="More panels" />
      </DropdownMenu.Trigger>
      <DropdownMenu.Portal>
        <DropdownMenu.Content className="menu" align="end" collisionPadding={8}>
          {panels.map(({ id, title, Mark }) => (
            <DropdownMenu.Item key={id} className="menu-item" onSelect={() => onChoose(id)}>
              <span className="menu-item-label">
                {title}
                {Mark && <Mark />}
              </span>
            </DropdownMenu.Item>
          ))}
          <DropdownMenu.Separator className="menu-separator" />
          <DropdownMenu.Item className="menu-item" onSelect={() => actions.show('export-events')}>
            <span className="menu-item-label">Export the timeline</span>
          </DropdownMenu.Item>
        </DropdownMenu.Content>
      </DropdownMenu.Portal>
    </DropdownMenu.Root>
  );
}
