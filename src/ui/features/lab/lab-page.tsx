import { useEffect, useEffectEvent } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { findOwnError, findOwnWarnings } from '../../../lab/conditions.ts';
import { type ExperimentName, experimentNames, experiments } from '../../../lab/experiments.ts';
import type { Regions } from '../../../core/regions/regions.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import { Page } from '../../widgets/page-layout.tsx';
import { Segmented } from '../../widgets/segmented.tsx';
import { Select } from '../../widgets/select.tsx';
import { useMedia } from '../../widgets/use-media.ts';
import { settingsFor } from './entered-values.ts';
import { experimentIn, labAddress } from './lab-address.ts';
import { isEdited } from './lab-draft.ts';
import { LabForm } from './lab-form.tsx';
import { chooseExperiment, labMemoryStore, takeMapRegions } from './lab-memory.ts';
import { type LabSession, labStore, startExperiment } from './lab-session.ts';
import { LabShareDialog } from './lab-share-dialog.tsx';
import { useMapRegions } from './map-regions.ts';
import { RegionResults } from './region-results.tsx';
import { Results } from './results.tsx';
import { LAB_RUN } from './watch-sample.ts';
import { replaceAddress } from '../../widgets/browser-history.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import './lab.css';

/** Counts the visits, so that the form starts anew with the settings that a visit has chosen. */
const entryStore = createStore<number>()(() => 0);

/** Measures simulated clusters: elections, throughput and latency. */
export function LabPage() {
  const session = useStore(labStore, (state) => state.session);
  const draft = useStore(labMemoryStore, (memory) => memory.draft);
  const entered = useStore(labMemoryStore, (memory) => memory.entered);
  const isOutdated = session !== undefined && isEdited(session, draft);
  const onMap = useMapRegions();
  const Chooser = useMedia('(--tablet)') ? Select : Segmented;
  const entries = useStore(entryStore);
  const store = usePlaygroundStore();
  const enter = useEffectEvent(() => {
    const { opened } = store.getState();
    // The regions of the lab's own run are no new choice.
    enterLab(opened === LAB_RUN ? undefined : takeMapRegions(opened === undefined ? 'own' : 'beside', onMap));
  });
  useEffect(() => enter(), []);
  const address = session && labAddress(session);
  useEffect(() => {
    if (address !== undefined) replaceAddress(address);
  }, [address]);
  return (
    <Page guide="measure" title="Lab" lead="Measure simulated Raft clusters, many times faster than real time.">
      {session !== undefined && (
        <div className="lab">
          <Chooser
            label="Experiment"
            choices={experimentNames.map((value) => ({ value, label: experiments[value].title }))}
            value={session.name}
            onChange={(name: ExperimentName) =>
              startExperiment(name, settingsFor(name, session.settings, entered, onMap))
            }
          />
          <LabForm key={`${session.name} ${entries}`} session={session} draft={draft} />
          <LabShareDialog session={session} />
          <div className="lab-outcome">
            <p className="lab-outdated" role="status">
              {isOutdated && (
                <Translatable>
                  These results are for the earlier settings. Press <span className="notranslate">Measure</span>.
                </Translatable>
              )}
            </p>
            <div inert={isOutdated}>
              <Outcome session={session} />
            </div>
          </div>
        </div>
      )}
    </Page>
  );
}

/** The chosen experiment starts at once, unless it is the present one. */
function enterLab(newRegions: Regions | undefined): void {
  const given = experimentIn(location.search);
  const present = labStore.getState().session;
  const next = chooseExperiment(given, newRegions);
  if (present === undefined || labAddress(next) !== labAddress(present)) {
    startExperiment(next.name, next.settings, given?.problem);
  }
  entryStore.setState((count) => count + 1, true);
}

function Outcome({ session }: { readonly session: LabSession }) {
  const { name, settings, problem } = session;
  return (
    <div className="lab-results">
      {problem !== undefined && (
        <p className="field-error" role="alert">
          <Translatable>{problem}</Translatable>
        </p>
      )}
      {findOwnError(name, settings) === undefined && (
        <>
          {findOwnWarnings(name, settings).map((warning) => (
            <Translatable key={warning} as="p" className="lab-warning">
              {warning}
            </Translatable>
          ))}
          {name === 'regions' ? <RegionResults settings={settings} /> : <Results session={session} />}
        </>
      )}
    </div>
  );
}
