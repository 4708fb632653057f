import { Check, ChevronRight, Copy, ExternalLink, Eye, TriangleAlert, Wrench } from 'lucide-react';
import { useState } from 'react';
import { pluralize } from '../../../core/base/text.ts';
import type { Explained } from '../../../inspect/report/explain.ts';
import { useActions } from '../../state/hooks.ts';
import { IconButton } from '../../widgets/button.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import './steps.css';

type Step = NonNullable<Explained['answer'][number]['rows'][number]['statements'][number]['step']>;

const icons = { looks: Eye, changes: Wrench, destroys: TriangleAlert };

/** The steps fold together, so that a destructive one is never visible without its safeguards. */
export function LaterSteps({ steps }: { readonly steps: readonly Step[] }) {
  const destructive = steps.filter(({ risk }) => risk === 'destroys').length;
  return (
    <details className="advice-later">
      <summary>
        <ChevronRight size={16} aria-hidden="true" />
        {pluralize(steps.length, 'more step')}
        {destructive > 0 && <Translatable> {destructive} can destroy data</Translatable>}
      </summary>
      <ol start={steps[0]?.number}>
        {steps.map((step) => (
          <li key={step.number}>
            <StepView {...step} />
          </li>
        ))}
      </ol>
    </details>
  );
}

export function StepView({ risk, riskLabel, text, parts }: Step) {
  const Icon = icons[risk];
  return (
    <div className="advice" data-risk={risk}>
      <p>
        <Translatable className="advice-risk">
          <Icon size={13} aria-hidden="true" />
          {riskLabel}
        </Translatable>{' '}
        <Translatable>{text}</Translatable>
      </p>
      {parts.map((part) => (
        <Part key={part.label ?? ''} {...part} />
      ))}
    </div>
  );
}

function Part({ label, text, commands = [], manual }: Step['parts'][number]) {
  return (
    <div className="advice-part">
      {label !== undefined && (
        <Translatable as="p">
          <strong>{label}:</strong> {text}
        </Translatable>
      )}
      {[...commands.entries()].map(([place, command]) => (
        <Command key={place} command={command} />
      ))}
      {manual !== undefined && (
        <a href={manual} target="_blank" rel="noreferrer">
          Manual at {new URL(manual).hostname}
          <ExternalLink size={14} aria-hidden="true" />
        </a>
      )}
    </div>
  );
}

function Command({ command }: { readonly command: string }) {
  const actions = useActions();
  const [isCopied, setIsCopied] = useState(false);
  const copy = async (): Promise<void> => {
    try {
      // With a line end, a shell would run the command before its placeholders are filled in.
      await navigator.clipboard.writeText(command);
      setIsCopied(true);
    } catch {
      actions.notify('info', 'The browser does not let this page copy. Select the command instead.');
    }
  };
  return (
    <div className="advice-command">
      <code>
        {[...command.matchAll(/(\S+)(\s*)/g)].flatMap(({ index, 1: word, 2: space }) => [
          <span key={index}>{word}</span>,
          space,
        ])}
      </code>
      <IconButton
        icon={isCopied ? Check : Copy}
        label={isCopied ? 'Copied' : 'Copy the command'}
        onClick={() => actions.attempt(copy)}
        onBlur={() => setIsCopied(false)}
      />
    </div>
  );
}
