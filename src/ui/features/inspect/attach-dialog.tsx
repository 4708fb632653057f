import { type SyntheticEvent, useState } from 'react';
import { Button } from '../../widgets/button.tsx';
import { isServedPage } from '../../../cluster/remote/served-page.ts';
import { errorMessage } from '../../../timeline/words.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { useActions, useShown } from '../../shell/hooks.ts';
import './real.css';

/** Asks for the address of a real cluster, and attaches to it. */
export function AttachDialog() {
  const [isOpen, setOpen] = useState(false);
  useShown('attach', () => setOpen(true));
  return (
    <ModalDialog
      isOpen={isOpen}
      setOpen={setOpen}
      title="Attach to a real cluster"
      lead={
        'Connects this page to each node and shows the cluster here. The page’s own cluster pauses until you detach. ' +
        'For etcd, run npx whitewater attach --etcd https://HOST:2379 on this machine, and paste an address that it prints.'
      }
    >
      <AttachForm close={() => setOpen(false)} />
    </ModalDialog>
  );
}

function AttachForm({ close }: { readonly close: () => void }) {
  const actions = useActions();
  const [address, setAddress] = useState(() => (isServedPage() ? location.host : '127.0.0.1:4101'));
  const [token, setToken] = useState('');
  const [problem, setProblem] = useState<string>();
  const [isAttaching, setAttaching] = useState(false);
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    setAttaching(true);
    setProblem(undefined);
    actions.rewind(undefined);
    actions.clusters
      .attach(address, token === '' ? undefined : token)
      .then(close, (error: unknown) => setProblem(errorMessage(error)))
      .finally(() => setAttaching(false));
  };
  return (
    <form onSubmit={submit}>
      <div className="attach-fields">
        <label>
          Address of any node
          <input
            className="field-input"
            required
            spellCheck={false}
            autoComplete="off"
            value={address}
            onChange={({ target }) => setAddress(target.value)}
          />
        </label>
        <label>
          Token, if the cluster needs one
          <input
            className="field-input"
            type="password"
            autoComplete="off"
            placeholder="Printed behind #token= by whitewater cluster"
            value={token}
            onChange={({ target }) => setToken(target.value)}
          />
        </label>
        <p className="field-error" role="alert">
          {problem}
        </p>
      </div>
      <div className="form-buttons">
        <Button onClick={close}>Cancel</Button>
        <Button type="submit" look="primary" disabled={isAttaching}>
          {isAttaching ? 'Attaching…' : 'Attach'}
        </Button>
      </div>
    </form>
  );
}
