import { type SyntheticEvent, useEffect, useRef, useState } from 'react';
import type { Root } from 'react-dom/client';
import { splitFragment } from '../../adapter/protocol/token-source.ts';
import { errorMessage } from '../../core/base/errors.ts';
import type { AttachedCluster } from '../../play/control/cluster-switcher.ts';
import { attachFromPage } from '../../play/control/remote/attach-from-page.ts';
import { servedAddress, takeTokenFromAddress } from '../../play/control/remote/served-page.ts';
import { Button } from '../widgets/button.tsx';
import './token-prompt.css';
import { webStorage } from '../../play/control/browser/stored-names.ts';

/** Asks for the token of the node that serves this page, after its `refusal`. Resolves to undefined if the person goes on without. */
export function askForToken(root: Root, refusal: Error): Promise<AttachedCluster | undefined> {
  // A first visit has done nothing wrong.
  const problem = webStorage.token(servedAddress()).read() === undefined ? undefined : refusal.message;
  return new Promise((resolve) => root.render(<TokenPrompt firstProblem={problem} onDone={resolve} />));
}

interface TokenPromptProps {
  readonly firstProblem: string | undefined;
  readonly onDone: (cluster: AttachedCluster | undefined) => void;
}

function TokenPrompt({ firstProblem, onDone }: TokenPromptProps) {
  const [text, setText] = useState('');
  const [problem, setProblem] = useState(firstProblem);
  const [isAttaching, setAttaching] = useState(false);
  const field = useRef<HTMLInputElement>(null);
  const attach = (token?: string): void => {
    if (isAttaching) return;
    setAttaching(true);
    setProblem(undefined);
    attachFromPage(servedAddress(), token).then(onDone, (error: unknown) => {
      setProblem(errorMessage(error));
      setAttaching(false);
      field.current?.focus();
      field.current?.select();
    });
  };
  useEffect(() => field.current?.focus(), []);
  useEffect(() => {
    // The browser does not load the page again for an address that differs only behind the #.
    const takeToken = (): void => {
      if (takeTokenFromAddress()) attach();
    };
    addEventListener('hashchange', takeToken);
    return () => removeEventListener('hashchange', takeToken);
  });
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    attach(extractToken(text));
  };
  return (
    <main className="token-prompt">
      <form aria-labelledby="token-title" onSubmit={submit}>
        <h1 id="token-title">This cluster requires a token.</h1>
        <p>
          Copy it from <code>cluster.yml</code> or from <code>client-token</code> in the data folder, or paste the link
          that Whitewater printed when it started.
        </p>
        <label>
          Token
          <input
            ref={field}
            className="field-input"
            type="password"
            required
            autoComplete="off"
            value={text}
            onChange={({ target }) => setText(target.value)}
          />
        </label>
        <p className="field-error" role="alert">
          {problem}
        </p>
        <Button type="submit" look="primary" disabled={isAttaching}>
          {isAttaching ? 'Attaching…' : 'Attach'}
        </Button>
        <Button look="quiet" disabled={isAttaching} onClick={() => onDone(undefined)}>
          Use a simulated cluster
        </Button>
      </form>
    </main>
  );
}

/** Takes the token alone, a link with `#token=`, or the line of cluster.yml. */
function extractToken(text: string): string {
  const [, fragment = ''] = /^\s*https?:\/\/[^#]*(#\S*)/.exec(text) ?? [];
  const [, , inLine] = /^\s*token:\s+(['"]?)(\S+)\1\s*$/.exec(text) ?? [];
  return splitFragment(fragment).token ?? inLine ?? text.trim();
}
