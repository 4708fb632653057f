import { commandRecords } from '../../../cluster/commands/catalog.ts';
import { Button } from '../../widgets/button.tsx';

interface CommandHelpProps {
  /** The name of one command; undefined for all. */
  readonly topic: string | undefined;
  readonly runLine: (line: string) => void;
}

/** The commands, each with an example to run. */
export function CommandHelp({ topic, runLine }: CommandHelpProps) {
  const listed = topic === undefined ? commandRecords : commandRecords.filter(({ name }) => name === topic);
  return (
    <div className="command-help" role="region" aria-label="Commands">
      <p className="note">Write a node as 3, n3 or leader. Quote text that contains spaces.</p>
      <ul>
        {listed.map(({ name, usage, example, summary }) => (
          <li key={name}>
            <code>{usage}</code>
            <span className="note">
              {`${summary}: `}
              <Button look="link" onClick={() => runLine(example)} title={`Run ${example}`}>
                {example}
              </Button>
            </span>
          </li>
        ))}
        {topic !== undefined &&
          listed[0]?.options?.map(([way, meaning]) => (
            <li key={way}>
              <code>{way}</code>
              <span className="note">{meaning}</span>
            </li>
          ))}
      </ul>
    </div>
  );
}
