import { Plug } from 'lucide-react';
import { type SyntheticEvent, useRef, useState } from 'react';
import { isServedPage, servedAddress } from '../../../play/control/remote/served-page.ts';
import { useActions, usePlaygroundStore, useShown } from '../../state/hooks.ts';
import { holdsUnsavedData } from '../../state/notice.ts';
import { openPlace } from '../../state/places.ts';
import { Button } from '../../widgets/button.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { errorMessage } from '../../../core/base/errors.ts';

/** Asks for the address of a real cluster, attaches to it, and shows it in Play. */
export function AttachForm() {
  const actions = useActions();
  const store = usePlaygroundStore();
  const [address, setAddress] = useState(() =>
    isServedPage() ? servedAddress().replace('ws://', '') : '127.0.0.1:4101',
  );
  const [token, setToken] = useState('');
  const [problem, setProblem] = useState<string>();
  const [isAttaching, setAttaching] = useState(false);
  const addressField = useRef<HTMLInputElement>(null);
  const tokenField = useRef<HTMLInputElement>(null);
  // The page of a node knows the address, and lacks only the token.
  useShown('attach', () => (isServedPage() ? tokenField : addressField).current?.focus());
  const showCluster = (): void => {
    // An earlier refusal, such as that of a missing token, is no longer true.
    for (const notice of store.getState().notices) {
      if (notice.level === 'problem' && !holdsUnsavedData(notice)) actions.dismiss(notice.id);
    }
    openPlace('play');
  };
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    setAttaching(true);
    setProblem(undefined);
    actions.rewind(undefined);
    actions.clusters
      .attach(address, token === '' ? undefined : token)
      .then(showCluster, (error: unknown) => setProblem(errorMessage(error)))
      .finally(() => setAttaching(false));
  };
  return (
    <form className="attach-form" onSubmit={submit}>
      <label>
        Address of any node
        <input
          ref={addressField}
          className="field-input"
          required
          spellCheck={false}
          autoCapitalize="none"
          autoComplete="off"
          value={address}
          onChange={({ target }) => setAddress(target.value)}
        />
      </label>
      <label>
        Token, if the cluster needs one
        <input
          ref={tokenField}
          className="field-input"
          type="password"
          autoComplete="off"
          placeholder="Behind #token= in the printed address"
          value={token}
          onChange={({ target }) => setToken(target.value)}
        />
      </label>
      <Button type="submit" icon={Plug} disabled={isAttaching}>
        {isAttaching ? 'Attaching…' : 'Attach'}
      </Button>
      <p className="field-error" role="alert">
        {problem !== undefined && <Translatable>{problem}</Translatable>}
      </p>
    </form>
  );
}
