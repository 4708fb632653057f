import { useEffect, useId, useState } from 'react';
import { MAX_NAME_LENGTH } from '../../../adapter/protocol/hosted/roster.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import type { HostedStatus } from '../../../play/control/hosted-cluster.ts';
import { useActions, usePlayground, useShown } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { webStorage } from '../../../play/control/browser/stored-names.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { useHosted } from './use-hosted.ts';
import { explainNoJoins } from './hosted-words.ts';
import { Translatable } from '../../widgets/translatable.tsx';

/** Asks a guest once for each cluster whether the tab should run a node, and again when the tab has lost its seat. */
export function JoinDialog() {
  const hosted = useHosted();
  const cluster = usePlayground(({ clock }) => clock.real?.cluster ?? '');
  const [asked, setAsked] = useState(() => webStorage.askedToJoin.read());
  const [isRequested, setRequested] = useState(false);
  const lostSeat = usePlayground(({ clock }) => clock.real?.lostSeat);
  const [toldSeat, setToldSeat] = useState<string>();
  const isSeatLost = lostSeat !== undefined && lostSeat !== toldSeat;
  useShown('join-as-node', () => setRequested(true));
  if (hosted?.isHost === true && asked !== cluster) setAsked(cluster);
  useEffect(() => {
    if (asked !== undefined) webStorage.askedToJoin.write(asked);
  }, [asked]);
  const close = (): void => {
    setAsked(cluster);
    setRequested(false);
    setToldSeat(lostSeat);
  };
  if (hosted === undefined) return null;
  return (
    <ModalDialog
      isOpen={isRequested || isSeatLost || asked !== cluster}
      setOpen={close}
      title={isSeatLost ? 'This tab has lost its seat' : 'Join a real Raft cluster'}
      lead={
        isSeatLost
          ? `It was closed, asleep or offline while the cluster was full. The host removed its node ${lostSeat} to make room for others.`
          : 'A node in this tab gets a copy of the log, and it can later vote and lead.'
      }
    >
      <JoinForm hosted={hosted} onDone={close} />
    </ModalDialog>
  );
}

function JoinForm({ hosted, onDone }: { readonly hosted: HostedStatus; readonly onDone: () => void }) {
  const { clusters } = useActions();
  const id = useId();
  const [name, setName] = useState(() => webStorage.deviceName.read() ?? '');
  const [isJoining, setJoining] = useState(false);
  const [failure, setFailure] = useState<string>();
  // The tab's own join can take the last seat.
  const obstacle = isJoining ? undefined : explainNoJoins(hosted);
  // Otherwise the refusal would show again when a seat becomes free.
  if (failure !== undefined && obstacle !== undefined && hosted.full !== undefined) setFailure(undefined);
  const standardName = matchMedia('(pointer: coarse)').matches ? 'Phone' : 'Browser';
  const join = async (): Promise<void> => {
    setJoining(true);
    setFailure(undefined);
    webStorage.deviceName.write(name);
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
          <Translatable>{obstacle ?? failure}</Translatable>
        </p>
      )}
      <div className="large-buttons">
        <Button look={obstacle === undefined ? undefined : 'primary'} onClick={onDone}>
          Only watch
        </Button>
        <Button
          look={obstacle === undefined ? 'primary' : undefined}
          type="submit"
          disabled={isJoining || obstacle !== undefined}
        >
          {isJoining ? 'Joining…' : 'Join as a node'}
        </Button>
      </div>
    </form>
  );
}
