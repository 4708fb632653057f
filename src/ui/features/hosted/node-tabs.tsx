import { Tabs } from 'radix-ui';
import type { ReactNode } from 'react';
import { Trouble } from './hosted-card.tsx';
import { useHosted } from './use-hosted.ts';
import { OwnNode } from './own-node.tsx';

interface NodeTabsProps {
  readonly showsNode: boolean;
  readonly onChoose: (showsNode: boolean) => void;
  /** The write box. */
  readonly children: ReactNode;
}

/** The two views of a phone that runs a node. The cluster follows below them. */
export function NodeTabs({ showsNode, onChoose, children }: NodeTabsProps) {
  const hosted = useHosted();
  return (
    <Tabs.Root
      className="node-tabs"
      value={showsNode ? 'node' : 'cluster'}
      onValueChange={(id) => onChoose(id === 'node')}
    >
      <div className="tab-row">
        <Tabs.List className="tab-list" aria-label="Views">
          <Tabs.Trigger className="tab" value="node">
            My node
          </Tabs.Trigger>
          <Tabs.Trigger className="tab" value="cluster" aria-controls={undefined}>
            Cluster
          </Tabs.Trigger>
        </Tabs.List>
      </div>
      <Tabs.Content value="node" tabIndex={-1}>
        {hosted && <Trouble hosted={hosted} />}
        {hosted && <OwnNode hosted={hosted}>{children}</OwnNode>}
      </Tabs.Content>
    </Tabs.Root>
  );
}
