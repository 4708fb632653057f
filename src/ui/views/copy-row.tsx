import { Copy } from 'lucide-react';
import { useRef, useState } from 'react';
import { errorMessage } from '../../core/base/errors.ts';
import { copyField } from '../state/copy-field.ts';
import { Button } from '../widgets/button.tsx';
import './copy-row.css';

interface CopyRowProps {
  readonly label: string;
  readonly action: string;
  readonly text: string;
  readonly look?: 'primary';
}

/** A text in a field, with a button that copies it. */
export function CopyRow({ label, action, text, look }: CopyRowProps) {
  const field = useRef<HTMLInputElement>(null);
  const [outcome, setOutcome] = useState('');
  const copy = (): void =>
    void copyField(field.current)
      .then(() => 'Copied.', errorMessage)
      .then(setOutcome);
  return (
    <div className="copy-row">
      <label>
        {label}
        <input ref={field} className="field-input" readOnly value={text} onFocus={({ target }) => target.select()} />
      </label>
      <Button look={look} icon={Copy} onClick={copy}>
        {action}
      </Button>
      <p className="note" role="status">
        {outcome}
      </p>
    </div>
  );
}
