import { useState } from 'react';
import { initialView } from '../../../core/timeline/view/fold.ts';
import { defaultRunConfig } from '../../../core/run/run.ts';
import { nodeActions } from '../../views/actions/action-list.ts';
import { glossary, SectionLinks } from '../../widgets/explained-text.tsx';
import { useShown } from '../../state/hooks.ts';
import { commandKey } from '../../state/shortcuts.ts';
import { jumpKinds } from '../../state/clock-keys.ts';
import { MESSAGE_KEY, WRITE_KEY } from '../../views/stage/node-letters.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import './help.css';

const gestures: readonly (readonly [gesture: string, effect: string])[] = [
  ['Click', 'Kill, revive, isolate or pause a node'],
  ['Right click', 'Show all actions on a node or a link'],
  ['Drag', 'Partition the network: draw a line or a loop, or drag a node off the ring'],
];

const pageKeys: readonly (readonly [key: string, effect: string])[] = [
  ['Space', 'Play or pause'],
  [', and .', 'Step back or forward by one event'],
  ['A letter', 'Start a write or a command, also on a focused node; after a shortcut, press Esc first'],
  [commandKey('K'), 'Find an action or a topic'],
  [commandKey('Z'), 'Undo'],
  [commandKey('Shift Z'), 'Redo; also with Ctrl Y'],
  ['Esc', 'Close a menu, leave the write box, or return to live from the event list'],
  ['Arrow keys', 'Move between nodes, entries, keys or events'],
  ['Enter', 'Show the actions on the focused node'],
  ['?', 'Show this list'],
];

const diagramKeys: readonly (readonly [key: string, effect: string])[] = [
  ['← and →', 'Move the playhead; with Shift, move the diagram'],
  ['↑ and ↓', 'Show the next or previous event'],
  ...jumpKinds.map(({ key, label }) => [key, `Show the next ${label.toLowerCase()}`] as const),
  ['Shift', 'With these letters: show the previous one'],
  ['Home, End', 'Go to the start, or back to live'],
  ['+ and -', 'Zoom in or out'],
  ['0', 'Show the whole run'],
  ['Enter', 'Mark what led to the current event, and what followed'],
];

const presentingKeys: readonly (readonly [key: string, effect: string])[] = [
  ['PgDn, →', 'Play to the next election, leader, commit or fault; in Learn, to the next step'],
  ['PgUp, ←', 'Go back to the one before'],
  ['Esc', 'Stop presenting'],
];

/** The items of a node's menu that have a key. */
function nodeKeys(): readonly (readonly [key: string, effect: string])[] {
  const items = nodeActions(initialView(defaultRunConfig), 'n1').flat();
  const actions = items.flatMap((item): [string, string][] =>
    item.type === 'item' && item.key !== undefined ? [[item.key, item.label]] : [],
  );
  return [...actions, [WRITE_KEY, 'Write here'], [MESSAGE_KEY, 'Drop, hold or duplicate a message in flight']];
}

/** Lists the gestures and keys of the page, and explains its words. */
export function HelpDialog() {
  const [isOpen, setOpen] = useState(false);
  useShown('help', () => setOpen(true));
  return (
    <ModalDialog
      isOpen={isOpen}
      setOpen={setOpen}
      title="Shortcuts and glossary"
      lead="The keys work everywhere except in text fields. The empty write box passes on Space, Undo and Redo."
    >
      <div className="help">
        <section>
          <h3>On the stage</h3>
          <KeyList keys={gestures} />
          <h3>Everywhere</h3>
          <KeyList keys={pageKeys} />
          <h3>While presenting (More, Present)</h3>
          <KeyList keys={presentingKeys} />
        </section>
        <section>
          <h3>After Enter on a node, and in its menu</h3>
          <KeyList keys={nodeKeys()} />
          <h3>After Tab to the playhead</h3>
          <KeyList keys={diagramKeys} />
        </section>
        <section className="help-words">
          <h3>Words</h3>
          <dl>
            {glossary.map(({ name, meaning }) => (
              <div key={name}>
                <Translatable as="dt">{name}</Translatable>
                <Translatable as="dd">
                  <SectionLinks text={meaning} />
                </Translatable>
              </div>
            ))}
          </dl>
        </section>
      </div>
    </ModalDialog>
  );
}

function KeyList({ keys }: { readonly keys: readonly (readonly [key: string, effect: string])[] }) {
  return (
    <dl className="shortcut-list">
      {keys.map(([key, effect]) => (
        <div key={key}>
          <dt>
            <kbd>{key}</kbd>
          </dt>
          <dd>{effect}</dd>
        </div>
      ))}
    </dl>
  );
}
