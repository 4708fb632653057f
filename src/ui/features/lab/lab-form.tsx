import { type ComponentProps, type SyntheticEvent, useRef, useState } from 'react';
import { findOwnError } from '../../../lab/conditions.ts';
import type { LabSettings } from '../../../lab/lab-case.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { NumberField } from '../../widgets/number-field.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { MAX_NODES } from './lab-address.ts';
import { fillForm, isEdited, type LabDraft, listFields, type NumberFieldName, readForm } from './lab-draft.ts';
import { editDraft, reduceDraft } from './lab-memory.ts';
import { LabRegionsFields } from './lab-regions-fields.tsx';
import { type LabSession, startExperiment, stopExperiment } from './lab-session.ts';
import { startOnMap } from './start-on-map.ts';

const ownTime = { min: 0, max: 60_000, placeholder: 'none' };
const fields: Readonly<Record<NumberFieldName, Omit<ComponentProps<typeof NumberField>, 'name' | 'initial'>>> = {
  nodes: { label: 'Nodes', min: 1, max: MAX_NODES, step: 1 },
  latency: { label: 'Latency, one way (ms)', min: 0, max: 1_000 },
  sync: { label: 'Disk sync (ms)', min: 0, max: 1_000 },
  min: { ...ownTime, label: 'Own timeout, least (ms)' },
  max: { ...ownTime, label: 'Own timeout, most (ms)' },
  heartbeat: { ...ownTime, label: 'Own heartbeat (ms)', min: 1 },
  lease: { ...ownTime, label: 'Own lease (ms)', min: 1 },
};

/** The settings of an experiment. Each change goes into the draft, until it is measured. */
export function LabForm({ session, draft }: { readonly session: LabSession; readonly draft: LabDraft }) {
  const page = { store: usePlaygroundStore(), actions: useActions() };
  const { name, isRunning } = session;
  const values = fillForm(session, draft);
  const [rangeError, setRangeError] = useState<string>();
  const form = useRef<HTMLFormElement>(null);
  const measure = useRef<HTMLButtonElement>(null);
  // New settings replace a running measurement in one step.
  const offersStop = isRunning && !isEdited(session, draft);
  const edit = (change: LabDraft): void => editDraft(change, session.settings);
  const type = ({ target }: SyntheticEvent): void => {
    if (!(target instanceof HTMLInputElement) || target.type !== 'number') return;
    edit({ [target.name]: target.value === '' ? null : Number(target.value) });
  };
  /** Returns the settings that are measured now, or undefined if the form has an error. */
  const measureForm = (): LabSettings | undefined => {
    const read = readForm(session, draft);
    setRangeError('error' in read ? read.error : undefined);
    if ('error' in read) return undefined;
    reduceDraft(draft, read.rest);
    startExperiment(name, read.settings);
    return read.settings;
  };
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    if (!offersStop) measureForm();
  };
  /** A changed form is measured first, so that the map and the results have the same cluster. */
  const start = (): void => {
    if (form.current?.reportValidity() !== true) return;
    const settings = isEdited(session, draft) ? measureForm() : session.settings;
    if (settings === undefined) return;
    const error = findOwnError(name, settings);
    if (error === undefined) page.actions.attempt(() => startOnMap(page, { name, settings }));
    else page.actions.notify('problem', error);
  };
  return (
    <form ref={form} className="lab-form" onSubmit={submit} onInput={type}>
      <h3>Settings</h3>
      <LabRegionsFields
        value={values.regions ?? undefined}
        onChange={(regions) => edit({ regions: regions ?? null })}
        isRequired={name === 'regions'}
        onStart={start}
      />
      <div className="fields">
        {listFields(name, values.regions).map((field) => (
          <NumberField key={field} name={field} initial={values[field] ?? undefined} {...fields[field]} />
        ))}
      </div>
      {rangeError !== undefined && (
        <p className="field-error" role="alert">
          <Translatable>{rangeError}</Translatable>
        </p>
      )}
      {offersStop && (
        <Button
          onClick={() => {
            stopExperiment();
            measure.current?.focus({ preventScroll: true });
          }}
        >
          Stop
        </Button>
      )}
      <Button ref={measure} type="submit" look="primary" aria-disabled={offersStop}>
        {offersStop ? 'Measuring' : 'Measure'}
      </Button>
    </form>
  );
}
