import { Check, type LucideIcon } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { NO_PROGRAM_RUN } from '../../../exam/browser/program-limits.ts';
import type { Playground } from '../../state/store.ts';
import { Button } from '../../widgets/button.tsx';
import { errorMessage } from '../../../core/base/errors.ts';

export interface SectionProps {
  /** As it was when the dialog opened. */
  readonly playground: Playground;
  /** The name that the person gave to the run. */
  readonly runName: string | undefined;
}

/** Says why the shown cluster has no run to save or link. */
export function describeNoRun({ clock }: Playground): string {
  return clock.program === undefined
    ? 'Only simulated clusters can be played again. Save a picture or the event timeline instead.'
    : NO_PROGRAM_RUN;
}

type Outcome =
  | { readonly type: 'working' }
  | { readonly type: 'done' | 'failed'; readonly message: string; readonly subject: unknown };

interface SectionFormProps {
  /** The label of the one filled button. */
  readonly action: string;
  readonly icon: LucideIcon;
  /** Resolves to a sentence that says what it did. Undefined while there is nothing to copy or save. */
  readonly perform: (() => Promise<string>) | undefined;
  /** The outcome is shown until this value changes. */
  readonly subject: unknown;
  /** Beside the button, while there is no outcome. */
  readonly remark?: ReactNode;
  readonly children: ReactNode;
}

/** The choices of a section, with its button below them. It shows failures itself, because the dialog covers the notices. */
export function SectionForm({ action, icon, perform, subject, remark, children }: SectionFormProps) {
  const [last, setOutcome] = useState<Outcome>();
  const isWorking = last?.type === 'working';
  const outcome = isWorking || last?.subject !== subject ? undefined : last;
  const submit = async (): Promise<void> => {
    if (perform === undefined || isWorking) return;
    setOutcome({ type: 'working' });
    try {
      setOutcome({ type: 'done', message: await perform(), subject });
    } catch (error) {
      setOutcome({ type: 'failed', message: errorMessage(error), subject });
    }
  };
  return (
    <form
      className="export-form"
      onSubmit={(event) => {
        event.preventDefault();
        void submit();
      }}
    >
      <div className="export-body">{children}</div>
      <div className="export-foot">
        <p role="status" data-outcome={outcome?.type}>
          {outcome?.type === 'done' && <Check size={16} aria-hidden="true" />}
          {outcome?.message ?? remark}
        </p>
        {/* A disabled button would lose the focus. */}
        <Button type="submit" look="primary" icon={icon} aria-disabled={perform === undefined || isWorking}>
          {action}
        </Button>
      </div>
    </form>
  );
}

/** A choice with its name beside it. The control has its own name for screen readers. */
export function Option({ name, children }: { readonly name: string; readonly children: ReactNode }) {
  return (
    <div className="export-option">
      <span aria-hidden="true">{name}</span>
      {children}
    </div>
  );
}
