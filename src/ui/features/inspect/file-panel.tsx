import { Button } from '../../widgets/button.tsx';
import { useActions, usePlayground } from '../../shell/hooks.ts';
import '../share/export.css';

/** The opened file, and the way back to the cluster that was there before. */
export function FilePanel() {
  const { attempt, clusters, show } = useActions();
  const file = usePlayground(({ clock }) => clock.file);
  const reported = usePlayground((playground) => playground.reported);
  if (file === undefined) return null;
  const isReported = file.name === reported;
  const names = Object.entries(file.names);
  return (
    <section className="side-panel file-panel" aria-label="Opened file">
      <h2>{file.name}</h2>
      {isReported || <p>This is {file.format}. It can be looked at, but not changed.</p>}
      {file.remark !== undefined && <p>{file.remark}</p>}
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
      {isReported && (
        <Button look="primary" onClick={() => show('post-mortem')}>
          What happened?
        </Button>
      )}
      <Button onClick={() => attempt(() => clusters.closeFile())}>Back to my cluster</Button>
    </section>
  );
}
