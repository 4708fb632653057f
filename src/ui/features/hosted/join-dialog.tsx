import { useEffect, useId, useState } from 'react';
import { MAX_NAME_LENGTH } from '../../../attach/hosted/roster.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { HostedStatus } from '../../../cluster/cluster-control.ts';
import { useActions, usePlayground, useShown } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { recall, remember } from '../../widgets/memory.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { useHosted } from './hosted-state.ts';
import { explainNoJoins } from './hosted-words.ts';

/** The keys under which the browser remembers the cluster that it has asked about, and the name that it got. */
const ASKED = 'asked-to-join';
const NAME = 'device-name';

/** Asks a guest once for each cluster whether the tab should run a node. */
export function JoinDialog() {
  const hosted = useHosted();
  const cluster = usePlayground(({ clock }) => clock.real?.cluster ?? '');
  const [asked, setAsked] = useState(() => recall(ASKED));
  const [isRequested, setRequested] = useState(false);
  useShown('join-as-node', () => setRequested(true));
  if (hosted?.isHost === true && asked !== cluster) setAsked(cluster);
  useEffect(() => {
    if (asked !== undefined) remember(ASKED, asked);
  }, [asked]);
  const close = (): void => {
    setAsked(cluster);
    setRequested(false);
  };
  if (hosted === undefined) return null;
  return (
    <ModalDialog
      isOpen={isRequested || asked !== cluster}
      setOpen={close}
      title="Join a real Raft cluster"
      lead="This tab can run a node. It gets a copy of the log, and it can later vote and lead."
    >
      <JoinForm hosted={hosted} onDone={close} />
    </ModalDialog>
  );
}

function JoinForm({ hosted, onDone }: { readonly hosted: HostedStatus; readonly onDone: () => void }) {
  const { clusters } = useActions();
  const id = useId();
  const [name, setName] = useState(() => recall(NAME) ?? '');
  const [isJoining, setJoining] = useState(false);
  const [failure, setFailure] = useState<string>();
  const obstacle = explainNoJoins(hosted);
  const standardName = matchMedia('(pointer: coarse)').matches ? 'Phone' : 'Browser';
  const join = async (): Promise<void> => {
    setJoining(true);
    setFailure(undefined);
    remember(NAME, name);
    try {
      await clusters.join(false, name.trim() || standardName);
      onDone();
    } catch (error) {
      setFailure(errorMessage(error));
    }
    setJoining(false);
  };
  return (
    <form
      className="join-form"
      onSubmit={(event) => {
        event.preventDefault();
        void join();
      }}
    >
      <label htmlFor={id}>Name of this device</label>
      <input
        id={id}
        className="field-input"
        value={name}
        placeholder={standardName}
        maxLength={MAX_NAME_LENGTH}
        autoComplete="off"
        enterKeyHint="go"
        onChange={({ target }) => setName(target.value)}
      />
      {(obstacle ?? failure) !== undefined && (
        <p className="field-error" role="alert">
          {obstacle ?? failure}
        </p>
      )}
      <div className="large-buttons">
        <Button onClick={onDone}>Only watch</Button>
        <Button look="primary" type="submit" disabled={isJoining || obstacle !== undefined}>
          {isJoining ? 'Joining…' : 'Join as a node'}
        </Button>
      </div>
    </form>
  );
}
