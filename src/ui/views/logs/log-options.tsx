import { Ellipsis, Pencil } from 'lucide-react';
import { Popover } from 'radix-ui';
import { memo } from 'react';
import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import { lastIndexOf } from '../../../core/timeline/view/view.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { keepMovedFocus } from '../../widgets/keep-moved-focus.ts';
import './log-options.css';

const entryMarks = [
  ['solid', 'Known to be committed. The number is the term.'],
  ['dashed', 'Only stored: the node does not know of a commit'],
  ['dimmed', 'Committed, on the disk of a stopped node'],
  ['folded', 'Folded entries. Click to unfold them.'],
  ['duplicate', 'A duplicate of an earlier request. It changes nothing.'],
  ['volatile', 'Not yet on the node’s disk'],
  ['struck', 'Overwritten by the leader’s log'],
  ['snapshot', 'Entries replaced by a snapshot'],
  ['commit', 'The node’s commit index'],
] as const;

const progressMarks = [
  ['match', 'Match index: the follower has the log up to here'],
  ['probe', 'Next index: the leader probes, one append at a time'],
  ['block', 'The leader sends its snapshot first'],
] as const;

interface LogOptionsProps {
  readonly goTo: (index: number) => void;
  readonly canEdit: boolean;
}

/** The menu of the table: the editor of logs, the way to an index, and the meaning of all marks. */
export const LogOptions = memo(function LogOptions({ goTo, canEdit }: LogOptionsProps) {
  return (
    <Popover.Root>
      <Popover.Trigger asChild>
        <IconButton icon={Ellipsis} label="Options and legend of the logs" />
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          className="popover log-options"
          aria-label="Options and legend of the logs"
          onCloseAutoFocus={keepMovedFocus}
          align="end"
          sideOffset={4}
          collisionPadding={8}
        >
          {canEdit && <EditorButton />}
          <IndexField goTo={goTo} />
          <ul>
            {[...entryMarks, ...progressMarks].map(([mark, meaning]) => (
              <li key={mark}>
                <span className={`swatch ${mark}`} aria-hidden="true" />
                {meaning}
              </li>
            ))}
          </ul>
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
});

function EditorButton() {
  const actions = useActions();
  return (
    <Popover.Close asChild>
      <Button
        className="log-edit"
        icon={Pencil}
        title="Type any logs, and see whether they can happen, who can win and what is safe"
        onClick={() => actions.show('edit-logs')}
      >
        Analyze typed logs
      </Button>
    </Popover.Close>
  );
}

/** Unfolds the entries from the typed index on. An index outside the logs leads to the nearest entry. */
function IndexField({ goTo }: Pick<LogOptionsProps, 'goTo'>) {
  const first = usePlayground(({ view }) => Math.min(...nodesOf(view).map(({ base }) => base.index)) + 1);
  const last = usePlayground(({ view }) => Math.max(...nodesOf(view).map(lastIndexOf)));
  if (last <= first) return null;
  return (
    <label className="log-index">
      Go to index
      <input
        className="field-input"
        type="number"
        min={first}
        max={last}
        placeholder={`${first} to ${last}`}
        onChange={({ target: { valueAsNumber: index } }) => {
          if (Number.isInteger(index)) goTo(Math.max(first, Math.min(last, index)));
        }}
      />
    </label>
  );
}
