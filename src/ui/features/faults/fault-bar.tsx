import { useMemo } from 'react';
import { Button } from '../../widgets/button.tsx';
import { leaderOf } from '../../../cluster/cluster-control.ts';
import { clusterActions, withLimits } from '../../views/actions/cluster-actions.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../shell/hooks.ts';
import { lazyPart } from '../../shell/lazy-part.tsx';
import { describeUndo } from '../../../timeline/describe-action.ts';
import { commandKey } from '../../shell/shortcuts.ts';

const FaultForms = lazyPart('The forms for faults', async () => (await import('./fault-forms.tsx')).FaultForms);

/** Faults of the whole cluster. */
export function FaultBar() {
  const actions = useActions();
  const store = usePlaygroundStore();
  // The buttons depend on these two alone; the rest of the view changes all the time.
  const world = usePlayground(({ view }) => view.world);
  const leader = usePlayground(({ view }) => leaderOf(view));
  const buttons = useMemo(() => {
    void [world, leader];
    return withLimits(clusterActions(store.getState().view), store.getState().clock);
  }, [store, world, leader]);
  const placeholder = (
    <>
      <Button onClick={() => actions.show('network')}>Network…</Button>
      <Button onClick={() => actions.show('disk')}>Disks…</Button>
      <Button onClick={() => actions.show('timing')}>Timeouts…</Button>
    </>
  );
  return (
    <section className="faults" aria-label="Faults of the whole cluster">
      <h2>Inject faults</h2>
      {buttons.map(({ label, action, reason }) => (
        <Button
          key={label}
          aria-disabled={reason !== undefined}
          title={reason}
          onClick={() => (reason === undefined ? actions.act(action) : actions.notify('info', reason))}
        >
          {label}
        </Button>
      ))}
      <FaultForms load="later" placeholder={placeholder} requests={['network', 'disk', 'timing']} />
    </section>
  );
}

export function UndoButton() {
  const actions = useActions();
  const undoable = usePlayground(({ clock }) => clock.undoable);
  const backToUs = usePlayground(({ clock }) => clock.undoBackToUs);
  const name = undoable && describeUndo(undoable, backToUs);
  return (
    <Button
      look="quiet"
      className="undo"
      disabled={undoable === undefined}
      title={name === undefined ? 'Nothing to undo' : `Undo: ${name} (${commandKey('Z')})`}
      onClick={actions.undo}
    >
      Undo{name !== undefined && <span className="undo-name"> {name}</span>}
    </Button>
  );
}
