import { Tabs } from 'radix-ui';
import { usePlayground, usePlaygroundStore, useShown } from '../state/hooks.ts';
import { MaximizeButton } from '../views/maximize-button.tsx';
import { diagramPanel, type Panel, sideTabs } from './panel-registry.ts';
import type { Playground, ScreenRequest } from '../state/store.ts';

/** Links can name the data as a panel of its own. */
const tabOf = (panel: string): string => (panel === 'state' ? 'logs' : panel);

const tabsWithoutRegions = sideTabs.filter(({ needsRegions }) => needsRegions !== true);

const availableTabs = ({ view }: Playground): readonly Panel[] =>
  view.world.regions === undefined ? tabsWithoutRegions : sideTabs;

function shownTab(playground: Playground): string {
  const { maximized, panels } = playground;
  const named = [maximized ?? '', ...panels].map(tabOf);
  return named.find((id) => availableTabs(playground).some((tab) => tab.id === id)) ?? sideTabs[0].id;
}

const isSideMaximized = ({ maximized }: Playground): boolean =>
  maximized !== undefined && maximized !== diagramPanel.id;

/** The panels beside the stage. */
export function SideTabs() {
  const store = usePlaygroundStore();
  const shown = usePlayground(shownTab);
  const tabs = usePlayground(availableTabs);
  const isMaximized = usePlayground(isSideMaximized);
  const choose = (id: string): void =>
    store.setState((now) => ({
      panels: [...new Set([id, ...now.panels])],
      maximized: isSideMaximized(now) ? id : undefined,
    }));
  return (
    <Tabs.Root className="side-tabs" value={shown} onValueChange={choose}>
      <div className="tab-row">
        <Tabs.List className="tab-list" aria-label="Panels">
          {tabs.map(({ id, title, shortTitle = title, question, Mark }) => (
            <Tabs.Trigger key={id} className="tab" value={id} title={question}>
              {tabs === sideTabs ? shortTitle : title}
              {Mark && <Mark />}
            </Tabs.Trigger>
          ))}
        </Tabs.List>
        <MaximizeButton panel={shown} name="the panel" isMaximized={isMaximized} />
      </div>
      {tabs.map(({ id, Content }) => (
        <Tabs.Content key={id} className="slot-body" value={id} tabIndex={-1}>
          <Content showsLoadFailure />
        </Tabs.Content>
      ))}
      {sideTabs.map(
        ({ id, request }) => request && <TabListener key={id} request={request} onShow={() => choose(id)} />,
      )}
    </Tabs.Root>
  );
}

/** Opens a tab when another part of the screen needs it. */
function TabListener({ request, onShow }: { readonly request: ScreenRequest; readonly onShow: () => void }) {
  useShown(request, onShow);
  return null;
}
