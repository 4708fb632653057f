import { ContextMenu, DropdownMenu } from 'radix-ui';
import { Fragment, type ReactElement, type ReactNode, useState } from 'react';
import type { Action } from '../../../core/run/action.ts';
import { useActions, useControl, usePlaygroundStore } from '../../state/hooks.ts';
import type { ActionGroups, ActionItem, ActionSubmenu } from './cluster-actions.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { type Breakpoint, describeBreakpoint, withBreakpoint } from '../../../play/control/breakpoint.ts';
import { BranchItems } from './branch-items.tsx';
import { useMedia } from '../../widgets/use-media.ts';

interface ActionMenuProps {
  readonly title?: string;
  readonly groups: ActionGroups;
  readonly onChoose: (action: Action, followUps?: readonly Action[]) => void;
}

/** The content of a context menu: every action, and why some would change nothing. */
export function ActionMenu({ title, groups, onChoose }: ActionMenuProps) {
  return (
    <>
      {title !== undefined && <DropdownMenu.Label className="menu-label">{title}</DropdownMenu.Label>}
      {menuRows(groups).map((rows, position) => (
        <DropdownMenu.Group key={rows.map(({ entry }) => entry.label).join()}>
          {position > 0 && <DropdownMenu.Separator className="menu-separator" />}
          {rows.map(({ entry, reason, note, showsReason }) => (
            <Fragment key={entry.label}>
              {note !== undefined && <p className="menu-note">{note}</p>}
              {entry.type === 'submenu' && reason === undefined ? (
                <MenuFold label={entry.label}>
                  {entry.items.map((item) => (
                    <MenuItem key={item.label} item={item} onChoose={onChoose} />
                  ))}
                </MenuFold>
              ) : (
                <MenuItem item={{ ...entry, reason }} showsReason={showsReason} onChoose={onChoose} />
              )}
            </Fragment>
          ))}
        </DropdownMenu.Group>
      ))}
    </>
  );
}

interface MenuItemProps {
  /** A submenu in which no action is possible is drawn as one item. */
  readonly item: ActionItem | (ActionSubmenu & { readonly reason: string | undefined });
  /** False if the reason stands above the item. */
  readonly showsReason?: boolean;
  readonly onChoose: ActionMenuProps['onChoose'];
}

function MenuItem({ item, showsReason = true, onChoose }: MenuItemProps) {
  const { label, reason } = item;
  const action = item.type === 'item' ? item : undefined;
  const isPresent = action?.isPresent === true;
  return (
    <DropdownMenu.Item
      className="menu-item"
      disabled={reason !== undefined}
      data-present={isPresent ? '' : undefined}
      aria-description={showsReason ? undefined : reason}
      onSelect={() => action && onChoose(action.action, action.followUps)}
    >
      <span className="menu-item-label">{label}</span>
      {action?.key !== undefined && <kbd aria-hidden="true">{action.key}</kbd>}
      {reason === undefined && action?.risk !== undefined && <span className="menu-item-reason">{action.risk}</span>}
      {reason !== undefined && showsReason && !isPresent && <span className="menu-item-reason">{reason}</span>}
    </DropdownMenu.Item>
  );
}

interface MenuFoldProps {
  readonly label: string;
  readonly children: ReactNode;
}

/** A submenu. It opens beside the menu, or below its own line where there is no room for two side by side. */
export function MenuFold({ label, children }: MenuFoldProps) {
  const isNarrow = useMedia('(--narrow)');
  const [isOpen, setOpen] = useState(false);
  if (isNarrow) {
    return (
      <>
        <DropdownMenu.Item
          className="menu-item"
          aria-expanded={isOpen}
          onSelect={(event) => {
            event.preventDefault();
            setOpen(!isOpen);
          }}
        >
          <span className="menu-item-label">{label}</span>
          <span aria-hidden="true">{isOpen ? '⌃' : '⌄'}</span>
        </DropdownMenu.Item>
        {isOpen && (
          <DropdownMenu.Group className="menu-folded" aria-label={label} ref={scrollIntoView}>
            {children}
          </DropdownMenu.Group>
        )}
      </>
    );
  }
  return (
    <DropdownMenu.Sub>
      <DropdownMenu.SubTrigger className="menu-item">
        <span className="menu-item-label">{label}</span>
        <span aria-hidden="true">›</span>
      </DropdownMenu.SubTrigger>
      <DropdownMenu.Portal>
        <DropdownMenu.SubContent className="menu" sideOffset={2} alignOffset={-5} collisionPadding={8}>
          {children}
        </DropdownMenu.SubContent>
      </DropdownMenu.Portal>
    </DropdownMenu.Sub>
  );
}

/** A menu at its full height scrolls, and would hide lines that unfold at its end. */
function scrollIntoView(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: 'nearest' });
}

interface MenuRow {
  readonly entry: ActionItem | ActionSubmenu;
  /** Why the action, or every action of the submenu, is not possible. */
  readonly reason: string | undefined;
  /** The reason that this row shares with those below it. */
  readonly note: string | undefined;
  /** True if no neighbour has the same reason. */
  readonly showsReason: boolean;
}

/** Returns the rows of a menu, group by group. Neighbours with the same reason show it once, above the first. */
export function menuRows(groups: ActionGroups): readonly (readonly MenuRow[])[] {
  const reasons = groups.flat().map(reasonOf);
  let place = -1;
  return groups.map((group) =>
    group.map((entry) => {
      place += 1;
      const reason = reasons[place];
      const isFirst = reasons[place - 1] !== reason;
      const isAlone = isFirst && reasons[place + 1] !== reason;
      return { entry, reason, note: isFirst && !isAlone ? reason : undefined, showsReason: isAlone };
    }),
  );
}

/** A submenu has a reason if all its actions share it, and none of them shows the present state. */
function reasonOf(entry: ActionItem | ActionSubmenu): string | undefined {
  if (entry.type === 'item') return entry.reason;
  const [first, ...others] = entry.items;
  const isSame = others.every(({ reason }) => reason === first?.reason);
  return isSame && !entry.items.some(({ isPresent }) => isPresent === true) ? first?.reason : undefined;
}

function useAddBreakpoint(): (breakpoint: Breakpoint) => void {
  const control = useControl();
  const actions = useActions();
  const store = usePlaygroundStore();
  return (breakpoint) => {
    const { breakpoints = [] } = store.getState().clock;
    actions.attempt(() => control.setBreakpoints(withBreakpoint(breakpoints, breakpoint)));
  };
}

const nodeEvents = ['became-leader', 'vote-cast', 'entries-appended', 'commit-advanced'] as const;

/** The part of a node's menu that sets breakpoints. */
export function NodeBreakItems({ node }: { readonly node: NodeId }) {
  const add = useAddBreakpoint();
  return (
    <MenuFold label="Pause when">
      {nodeEvents.map((event) => {
        const breakpoint = { event, actor: node };
        return (
          <DropdownMenu.Item key={event} className="menu-item" onSelect={() => add(breakpoint)}>
            {describeBreakpoint(breakpoint)}
          </DropdownMenu.Item>
        );
      })}
    </MenuFold>
  );
}

interface BreakMenuProps {
  /** The breakpoints for the element under the pointer. */
  readonly offersFor: (target: Element) => readonly Breakpoint[];
  /** The index of the event under the pointer, if it is one. Without event and breakpoints no menu opens. */
  readonly eventAt?: (target: Element) => number | undefined;
  readonly children: ReactElement;
}

/** Adds a context menu to a list of events or entries. */
export function BreakMenu({ offersFor, eventAt, children }: BreakMenuProps) {
  const add = useAddBreakpoint();
  const [offers, setOffers] = useState<readonly Breakpoint[]>([]);
  const [index, setIndex] = useState<number>();
  return (
    <ContextMenu.Root modal={false}>
      <ContextMenu.Trigger
        asChild
        onContextMenu={(event) => {
          const found = event.target instanceof Element ? offersFor(event.target) : [];
          const position = event.target instanceof Element ? eventAt?.(event.target) : undefined;
          setOffers(found);
          setIndex(position);
          if (found.length === 0 && position === undefined) event.preventDefault();
        }}
      >
        {children}
      </ContextMenu.Trigger>
      <ContextMenu.Portal>
        <ContextMenu.Content className="menu" collisionPadding={8}>
          {index !== undefined && <BranchItems index={index} menu={ContextMenu} />}
          {index !== undefined && offers.length > 0 && <ContextMenu.Separator className="menu-separator" />}
          {offers.length > 0 && <ContextMenu.Label className="menu-label">Pause when</ContextMenu.Label>}
          {offers.map((breakpoint) => {
            const text = describeBreakpoint(breakpoint);
            return (
              <ContextMenu.Item key={text} className="menu-item" onSelect={() => add(breakpoint)}>
                {text}
              </ContextMenu.Item>
            );
          })}
        </ContextMenu.Content>
      </ContextMenu.Portal>
    </ContextMenu.Root>
  );
}
