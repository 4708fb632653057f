import type { Scene } from '../views/stage/geometry.ts';
import { Stage } from '../views/stage/stage.tsx';
import { Invitation, StageTools } from './registry.ts';

const renderTools = (scene: Scene) => (
  <>
    <StageTools />
    <Invitation scene={scene} />
  </>
);

/** The stage of Play, with its tools. */
export function StageArea() {
  return <Stage renderTools={renderTools} />;
}
