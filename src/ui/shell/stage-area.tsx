import { lazyPart } from './lazy-part.tsx';
import { Stage } from '../views/stage/stage.tsx';
import { FaultBar, Invitation } from './registry.ts';

const ClusterState = lazyPart('The state', async () => (await import('../views/stage/cluster-state.tsx')).ClusterState);

export function StageArea() {
  return (
    <section className="stage-area" aria-label="Cluster">
      <Stage leftInset={200} />
      <div style={{ position: 'absolute', width: 240 }}>
        <ClusterState />
        <Invitation />
        <FaultBar />
      </div>
    </section>
  );
}
