import { ArrowRight, FileUp } from 'lucide-react';
import { useStore } from 'zustand';
import { useActions, usePlaygroundStore, useShown } from '../../state/hooks.ts';
import { openPlayAfter } from '../../state/places.ts';
import { openSample, sampleTraces } from '../../state/runs/files.ts';
import { Button } from '../../widgets/button.tsx';
import { Page, PageSection } from '../../widgets/page-layout.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { AttachForm } from './attach-form.tsx';
import { FolderButton } from './folder-button.tsx';
import { PasteBoxes } from './paste-boxes.tsx';
import { reportStore } from './report-store.ts';
import { Report } from './report.tsx';
import './inspect.css';

/** The ways to look at a cluster that this page does not simulate: its logs, its files, or its running nodes. */
export function InspectPage() {
  useShown('inspect', () => scrollTo(0, 0));
  const isAnswered = useStore(reportStore, ({ explained, share }) => (explained ?? share) !== undefined);
  return (
    <Page
      guide="inspect"
      title="Inspect a Raft cluster"
      lead="Paste a log or the output of etcdctl to learn what is wrong. Or open files, or watch a real cluster as it runs."
    >
      <div className={isAnswered ? 'inspect-answered' : undefined}>
        <PasteBoxes />
        <Report />
      </div>
      <div className="inspect-columns">
        <PageSection title="Open files" lead="They are read on this machine, and not sent anywhere.">
          <DropZone />
          <dl className="inspect-list">
            <Translatable as="dt">Runs and traces</Translatable>
            <Translatable as="dd">
              Whitewater’s own files, a trace of any Raft implementation, or a ShiViz log.
            </Translatable>
            <Translatable as="dt">Broken clusters</Translatable>
            <Translatable as="dd">
              Logs and data folders of etcd, Consul, Nomad, Vault, OVN, Incus, NATS or RabbitMQ, and logs of Kafka or
              ClickHouse Keeper. The report says who led when, and which member to recover from.
            </Translatable>
            <Translatable as="dt">Sample traces</Translatable>
            <dd>
              <Samples />
            </dd>
          </dl>
        </PageSection>
        <PageSection title="Attach to a real cluster" lead="Your own cluster pauses until you detach.">
          <AttachForm />
          <dl className="inspect-list inspect-commands">
            <Translatable as="dt">With Whitewater installed, start a cluster of three processes</Translatable>
            <dd>
              <code>whitewater cluster --nodes 3</code>
            </dd>
            <Translatable as="dt">For etcd, run this on your machine and paste an address that it prints</Translatable>
            <dd>
              <code>whitewater attach --etcd https://HOST:2379</code>
            </dd>
          </dl>
        </PageSection>
      </div>
    </Page>
  );
}

/** Only shows where files can go: the whole page takes them. */
function DropZone() {
  const actions = useActions();
  const hasReport = useStore(reportStore, ({ explained }) => explained !== undefined);
  return (
    <div className="inspect-drop">
      <FileUp size={32} strokeWidth={1.5} aria-hidden="true" />
      <Translatable as="p">Drop files or folders on this page</Translatable>
      <div className="inspect-choose">
        <Button look={hasReport ? undefined : 'primary'} onClick={() => actions.show('open-run')}>
          Choose files…
        </Button>
        <FolderButton />
      </div>
    </div>
  );
}

function Samples() {
  const actions = useActions();
  const store = usePlaygroundStore();
  const open = (path: string): Promise<void> => openPlayAfter(openSample(store, path, actions));
  return (
    <ul className="inspect-samples">
      {sampleTraces.map(({ name, path }) => (
        <li key={path}>
          <Button look="link" onClick={() => actions.attempt(() => open(path))}>
            {name}
            <ArrowRight size={16} aria-hidden="true" />
          </Button>
        </li>
      ))}
    </ul>
  );
}
