export { createSimulatedCluster } from '../../src/play/control/run/simulated-engine.ts';
