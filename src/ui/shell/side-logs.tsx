import { usePlayground } from '../state/hooks.ts';
import { LogsAndData } from '../views/logs/logs-and-data.tsx';
import { LogsPanel } from '../views/logs/logs-panel.tsx';
import { MaximizeButton } from '../views/maximize-button.tsx';
import { findMaximizedBox } from './maximized-box.ts';

/** The logs of Play, which are always in sight. A phone has the keys in a tab. */
export function SideLogs({ hasKeys }: { readonly hasKeys: boolean }) {
  const isMaximized = usePlayground(findMaximizedBox) === 'logs';
  return (
    <>
      {isMaximized && (
        <div className="side-logs-head">
          <h2>Logs and keys</h2>
          <MaximizeButton panel="logs" name="the logs" isMaximized />
        </div>
      )}
      {hasKeys || isMaximized ? <LogsAndData /> : <LogsPanel canEdit isCompact />}
    </>
  );
}
