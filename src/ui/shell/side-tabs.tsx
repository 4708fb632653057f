import { ChevronDown, ChevronUp, Download } from 'lucide-react';
import { Tabs } from 'radix-ui';
import { useEffect, useRef, useState } from 'react';
import { useActions, usePlayground, usePlaygroundStore, useShown } from '../state/hooks.ts';
import { hostedScreen } from '../state/hosted-screen.ts';
import { MaximizeButton } from '../views/maximize-button.tsx';
import { findMaximizedBox } from './maximized-box.ts';
import { diagramPanel, messagesPanel, nodePanel, type Panel, sideTabs } from './panel-registry.ts';
import type { Playground, ScreenRequest } from '../state/store.ts';
import { Button, IconButton } from '../widgets/button.tsx';
import type { Sheet } from './use-sheet.ts';
import { useSheetDrag } from './use-sheet-drag.ts';
import { attachNodeTab, useInspectedNode } from '../state/inspection.ts';
import { isWaiting } from '../../core/run/waiting.ts';
import { pluralize } from '../../core/base/text.ts';
import { lazyPart } from '../state/lazy-part.tsx';
import { findChosenPanel, listPanels, listPhoneTabs, orderByArrival } from './tab-choice.ts';
import { useMessageSheet } from './use-message-sheet.ts';

const MorePanels = lazyPart('The menu of the panels', async () => (await import('./more-panels.tsx')).MorePanels);
const SecondRunWatcher = lazyPart(
  'The saved runs',
  async () => (await import('./second-run-watcher.tsx')).SecondRunWatcher,
);

/** Selects ids as one text, so that they stay the same while the cluster runs. */
function useIds(select: (playground: Playground) => readonly string[]): readonly string[] {
  return usePlayground((playground) => select(playground).join()).split(',');
}

function useArrivalOrder(ids: readonly string[]): readonly string[] {
  const [before, setBefore] = useState(ids);
  const order = orderByArrival(before, ids);
  if (order.join() !== before.join()) setBefore(order);
  return order;
}

const isSideMaximized = (playground: Playground): boolean => findMaximizedBox(playground) === 'side';

/** The panels beside the stage. On a phone their tabs are the handle of the sheet. */
export function SideTabs({ sheet }: { readonly sheet: Sheet | undefined }) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const [hasSecondRun, setHasSecondRun] = useState(false);
  const ids = useIds((playground) => listPanels(playground, sheet !== undefined, hasSecondRun));
  const tabIds = useIds((playground) => (sheet === undefined ? ids : listPhoneTabs(playground, ids)));
  const shown = usePlayground((playground) => findChosenPanel(playground, ids)) ?? sideTabs[0].id;
  const arrived = useArrivalOrder(ids);
  const tabs = (sheet === undefined ? arrived : tabIds).flatMap((id) => sideTabs.filter((tab) => tab.id === id));
  useEffect(() => attachNodeTab(store), [store]);
  const dragHandlers = useSheetDrag(sheet);
  const list = useRef<HTMLDivElement>(null);
  // Many tabs scroll sideways. `scrollIntoView` would also move the page.
  useEffect(() => {
    const tab = list.current?.querySelector<HTMLElement>('[aria-selected=true]');
    if (!tab || !list.current) return;
    list.current.scrollLeft = tab.offsetLeft + (tab.offsetWidth - list.current.clientWidth) / 2;
  }, [shown]);
  useEffect(() => {
    // Below tall cards, the entries would be out of sight.
    if (shown === 'runs' && sheet === undefined) list.current?.closest('.side')?.scrollTo({ top: innerHeight });
  }, [shown, sheet]);
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  const isMaximized = usePlayground(isSideMaximized);
  const choose = (id: string): void =>
    store.setState((now) => ({
      panels: [...new Set([id, ...now.panels])],
      maximized: isSideMaximized(now) ? id : undefined,
    }));
  const uncover = (): void => {
    hostedScreen.setState({ isInviting: false });
    sheet?.setOpen(true);
  };
  const show = ({ id, isQuiet }: Panel): void => {
    if (id !== diagramPanel.id || sheet !== undefined) choose(id);
    // The host can select nodes while the guests scan the invitation.
    if (id === nodePanel.id) sheet?.setOpen(true);
    else if (isQuiet !== true) uncover();
  };
  useMessageSheet(sheet, () => show(messagesPanel));
  return (
    <Tabs.Root className="side-tabs" data-tab={shown} value={shown} onValueChange={choose}>
      <div className="tab-row" {...dragHandlers}>
        <Tabs.List ref={list} className="tab-list" aria-label="Panels">
          {tabs.map(({ id, title, question, Mark }) => (
            <Tabs.Trigger key={id} className="tab" value={id} title={question} data-panel={id} onClick={uncover}>
              {id === messagesPanel.id ? <MessageCount /> : title}
              {id === nodePanel.id && (
                <>
                  {' '}
                  <InspectedNode />
                </>
              )}
              {Mark && <Mark />}
            </Tabs.Trigger>
          ))}
        </Tabs.List>
        {sheet === undefined ? (
          <Button
            look="quiet"
            className="tab-export"
            icon={Download}
            aria-label="Export the timeline"
            onClick={() => actions.show('export-events')}
          >
            <span>Export</span>
          </Button>
        ) : (
          <MorePanels
            panels={sideTabs.filter(({ id }) => ids.includes(id) && !tabIds.includes(id))}
            onChoose={(id) => {
              choose(id);
              sheet.setOpen(true);
            }}
          />
        )}
        {sheet === undefined ? (
          <MaximizeButton panel={shown} name="the panel" isMaximized={isMaximized} />
        ) : (
          <IconButton
            className="sheet-button"
            icon={sheet.isOpen ? ChevronDown : ChevronUp}
            label={sheet.isOpen ? 'Hide the panel' : 'Show the panel'}
            aria-expanded={sheet.isOpen}
            onClick={() => sheet.setOpen(!sheet.isOpen)}
          />
        )}
      </div>
      {tabs.map(({ id, Content }) => (
        <Tabs.Content key={id} className="slot-body" value={id} tabIndex={-1}>
          <Content showsLoadFailure />
        </Tabs.Content>
      ))}
      {sideTabs.map(
        (tab) => tab.request && <TabListener key={tab.id} request={tab.request} onShow={() => show(tab)} />,
      )}
      {/* The first notice of a real cluster can point to Runs. */}
      {!hasSecondRun && sheet === undefined && (
        <SecondRunWatcher load={isReal ? 'now' : 'later'} onFound={setHasSecondRun} />
      )}
    </Tabs.Root>
  );
}

/** A component of its own, so that a selection does not redraw all tabs. */
function InspectedNode() {
  return <span className="tab-node">{useInspectedNode()}</span>;
}

function MessageCount() {
  const count = usePlayground(({ view }) => view.messages.count(isWaiting));
  return <span className="tab-messages">{pluralize(count, 'message')}</span>;
}

/** Opens a tab when another part of the screen needs it. */
function TabListener({ request, onShow }: { readonly request: ScreenRequest; readonly onShow: () => void }) {
  useShown(request, onShow);
  return null;
}
