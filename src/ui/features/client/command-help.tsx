import { ChevronRight } from 'lucide-react';
import { capitalize } from '../../../core/base/text.ts';
import { commandRecords, groupCommands, listMeanings } from '../../../play/control/commands/catalog.ts';
import type { CommandRecord } from '../../../play/control/commands/command-record.ts';
import { Button } from '../../widgets/button.tsx';

interface CommandHelpProps {
  /** The name of one command; undefined for all. */
  readonly topic: string | undefined;
  readonly runLine: (line: string) => void;
}

type HelpEntry = Pick<CommandRecord, 'name' | 'usage' | 'example' | 'summary' | 'options'>;

const groups = groupCommands(commandRecords);

/** The commands in groups that unfold, each with an example to run. */
export function CommandHelp({ topic, runLine }: CommandHelpProps) {
  const meanings = listMeanings(topic ?? '');
  return (
    <div className="command-help" role="region" aria-label="Commands">
      {meanings.length === 0 ? (
        groups.map(([group, entries]) => (
          <details key={group}>
            <summary>
              <ChevronRight size={16} aria-hidden="true" />
              <strong>{capitalize(group)}</strong>
              <span className="note one-line">{entries.map(({ name }) => name).join(', ')}</span>
            </summary>
            <Entries entries={entries} runLine={runLine} />
          </details>
        ))
      ) : (
        <Entries entries={meanings} options={meanings.flatMap(({ options = [] }) => options)} runLine={runLine} />
      )}
      <p className="note">
        Write a node as 3, n3 or leader. A key alone reads it. After = the rest of the line is the value. Elsewhere,
        quote text that contains spaces. Several pasted lines run in order.
      </p>
    </div>
  );
}

interface EntriesProps extends Pick<CommandHelpProps, 'runLine'> {
  readonly entries: readonly HelpEntry[];
  readonly options?: HelpEntry['options'];
}

function Entries({ entries, options = [], runLine }: EntriesProps) {
  return (
    <ul>
      {entries.map(({ usage, example, summary }) => (
        <li key={usage}>
          <code>{usage}</code>
          <span className="note">
            {`${summary}: `}
            <Button look="link" onClick={() => runLine(example)} title={`Run ${example}`}>
              {example}
            </Button>
          </span>
        </li>
      ))}
      {options.map(([way, meaning]) => (
        <li key={way}>
          <code>{way}</code>
          <span className="note">{meaning}</span>
        </li>
      ))}
    </ul>
  );
}
