import { FileText } from 'lucide-react';
import { useActions, usePlayground } from '../../shell/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { GuideCard } from '../../widgets/guide-card.tsx';
import './cards.css';

/** Says what the opened file is, and what it calls the nodes. */
export function FileCard() {
  const { show } = useActions();
  const file = usePlayground(({ clock }) => clock.file);
  const reported = usePlayground((playground) => playground.reported);
  if (file === undefined) return null;
  const isReported = file.name === reported;
  const names = Object.entries(file.names);
  return (
    <GuideCard
      className="file-card"
      icon={FileText}
      title={file.name}
      aria-label="Opened file"
      tools={isReported && <Button onClick={() => show('post-mortem')}>What happened?</Button>}
    >
      {(!isReported || file.remark !== undefined) && (
        <p className="note">
          {isReported || `This is ${file.format}. It can be looked at, but not changed. `}
          {file.remark}
        </p>
      )}
      {names.length > 0 && (
        <dl aria-label="Names of the nodes in the file">
          {names.map(([node, name]) => (
            <div key={node}>
              <dt>{node}</dt>
              <dd>{name}</dd>
            </div>
          ))}
        </dl>
      )}
    </GuideCard>
  );
}
