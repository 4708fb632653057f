import { usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { KeyList } from './key-list.tsx';
import { LogsPanel } from './logs-panel.tsx';
import { StatePanel } from './state-panel.tsx';

/** The logs above the keys that changed last. When it fills the page, it has all keys, with a column for each node. */
export function LogsAndData() {
  const store = usePlaygroundStore();
  const isMaximized = usePlayground(({ maximized }) => maximized === 'logs' || maximized === 'state');
  return (
    <div className={isMaximized ? 'logs-and-data whole' : 'logs-and-data'}>
      <LogsPanel canEdit />
      {isMaximized ? <StatePanel /> : <KeyList showAll={() => store.setState({ maximized: 'logs' })} />}
    </div>
  );
}
