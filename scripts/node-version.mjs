// Every entry point imports this first, so that an old Node.js gives a clear message and not a stack trace. An entry point is JavaScript,
// and loads TypeScript only with `import()`, because Node.js reads all static imports before it runs the first.
import { findTypeScriptObstacle } from './typescript-obstacle.mjs';

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 26 || (major === 26 && minor < 6)) {
  console.error(`Whitewater needs Node.js 26.6 or newer; this is ${process.versions.node}.`);
  process.exit(1);
}
// `install/prepare.mjs` must work below node_modules, because npm can build a git address there.
const obstacle = findTypeScriptObstacle(process.argv[1]?.endsWith('prepare.mjs'));
if (obstacle !== undefined) {
  console.error(obstacle);
  process.exit(1);
}
