import { Copy, Download, Play } from 'lucide-react';
import { useId } from 'react';
import { useStore } from 'zustand';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { openPlayAfter } from '../../state/places.ts';
import { Button } from '../../widgets/button.tsx';
import { Checkbox } from '../../widgets/checkbox.tsx';
import { download } from '../../widgets/download.ts';
import { PageSection } from '../../widgets/page-layout.tsx';
import { Select } from '../../widgets/select.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { AnswerSection } from './answer.tsx';
import { drawGroup } from './open-files.ts';
import { reportStore } from './report-store.ts';

const TITLE = 'What happened to this cluster';

/** A line of the report: its indent, its text, and a newline if indented lines follow. */
const LINE = /^( *)(.*)(\n(?= ))?/gm;

/** Explains the logs and disks of a broken cluster, if some have been opened. */
export function Report() {
  const store = usePlaygroundStore();
  const actions = useActions();
  const groupField = useId();
  const { explained, share, group, isRedacted } = useStore(reportStore);
  if (share !== undefined) {
    return (
      <PageSection title={TITLE} lead="Reading the files on this machine. They are not sent anywhere.">
        <progress value={share} aria-label="Reading the files" />
      </PageSection>
    );
  }
  if (explained === undefined) return null;
  const { report, answer, details, recoveries, html, groups } = isRedacted ? explained.redacted : explained;
  const showGroup = (): Promise<void> => openPlayAfter(drawGroup(store, actions, groups));
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(`${report}\n`);
      actions.notify('info', 'Report copied.');
    } catch {
      // Pages from other machines have no clipboard without HTTPS.
      actions.notify('info', 'The browser does not let this page copy. Save the report as text instead.');
    }
  };
  const canDraw = groups[group]?.hasPicture === true && groups[group].trace !== '';
  return (
    <section className="report-layout" aria-label={TITLE}>
      <h3 className="visually-hidden">{TITLE}</h3>
      <div className="report">
        {answer.map((section) => (
          <AnswerSection key={JSON.stringify(section.head ?? '')} {...section} />
        ))}
        <Details text={details} />
        {recoveries.map((section) => (
          <AnswerSection key={section.rows[0]?.statements[0]?.text} {...section} />
        ))}
      </div>
      <div className="report-tools">
        <Button look="primary" icon={Copy} onClick={() => actions.attempt(copy)}>
          Copy as text
        </Button>
        {groups.length > 1 && (
          <div className="report-group">
            <label htmlFor={groupField}>Raft group to show</label>
            <Select
              id={groupField}
              choices={groups.map(({ name }, place) => ({ value: String(place), label: name }))}
              value={String(group)}
              onChange={(place) => reportStore.setState({ group: Number(place) })}
            />
          </div>
        )}
        {canDraw && (
          <Button icon={Play} onClick={() => actions.attempt(showGroup)}>
            Show on the stage
          </Button>
        )}
        <Button icon={Download} onClick={() => download('whitewater-report.txt', 'text/plain', [`${report}\n`])}>
          Save as text
        </Button>
        <Button icon={Download} onClick={() => download('whitewater-report.html', 'text/html', [html])}>
          Save as HTML
        </Button>
        <Checkbox checked={isRedacted} onChange={(isChecked) => reportStore.setState({ isRedacted: isChecked })}>
          Hide names, IDs and keys, to show it to others
        </Checkbox>
      </div>
    </section>
  );
}

function Details({ text: details }: { readonly text: string }) {
  return (
    <div className="report-details">
      <Translatable as="h4">Details</Translatable>
      <div>
        {[...details.matchAll(LINE)].map(({ index, 1: indent = '', 2: text = '', 3: more }) => {
          const tag = indent === '' && (more !== undefined || text.endsWith(':')) ? 'strong' : 'span';
          return (
            <Translatable key={index} as={tag} style={{ paddingLeft: `${indent.length * 0.5}em` }}>
              {text}
            </Translatable>
          );
        })}
      </div>
    </div>
  );
}
