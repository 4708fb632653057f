import { parentPort, Worker, workerData } from 'node:worker_threads';
import { experiments, playSample } from '../src/lab/experiments.ts';
import { measureRegionsTable } from './lab-regions.ts';
import type { Report } from './report.ts';

const CRASHES = 1_000;
const THREADS = 2;
/** The crashes may take this share of their virtual time. */
const LIMIT = 1 / 500;
const [, , settings] = experiments.timeouts.cases({ nodes: 5, latencyMs: 0.5, syncMs: 0.2 });

/** Plays every second crash from seed `from` to `until`. Returns their virtual time, milliseconds. */
function playCrashes({ from, until }: Seeds): number {
  let virtualMs = 0;
  for (let seed = from; seed < until; seed += THREADS) {
    const sample = settings?.type === 'failover' ? playSample({ ...settings, hasStalls: false }, seed) : undefined;
    if (sample?.type === 'failover') virtualMs += (sample.failover?.crashedUs ?? 0) / 1_000 + (sample.tookMs ?? 0);
  }
  return virtualMs;
}

interface Seeds {
  readonly from: number;
  readonly until: number;
}

if (workerData === 'crashes') parentPort?.on('message', (seeds: Seeds) => parentPort?.postMessage(playCrashes(seeds)));

/** Resolves to the virtual time of the crashes that the worker plays, milliseconds. */
function playInWorker(worker: Worker, seeds: Seeds): Promise<number> {
  return new Promise((resolve, reject) => {
    worker.once('message', resolve).once('error', reject).postMessage(seeds);
  });
}

/**
 * Measures how much faster than real time the lab crashes leaders of 5 nodes, with timeouts of 150 to 300 ms. The engine compiles the
 * simulator during the first thousand, so an experiment with several thousand crashes runs as fast as the later ones. The processor time
 * is that of all threads, divided by their number. It is what an idle machine needs, and a busy one shows the same.
 */
export async function run(report: Report): Promise<void> {
  await measureRegionsTable(report);
  const workers = Array.from(
    { length: THREADS },
    () => new Worker(new URL(import.meta.url), { workerData: 'crashes' }),
  );
  const play = (from: number, until: number): Promise<number[]> =>
    Promise.all(workers.map((worker, place) => playInWorker(worker, { from: from + place, until })));
  // Waits until the workers have loaded their modules.
  await play(0, 0);
  for (const [round, name] of ['first', 'second', 'third'].entries()) {
    const startedMs = performance.now();
    const startedCpu = process.cpuUsage();
    const virtualMs = await play(round * CRASHES + 1, (round + 1) * CRASHES + 1);
    const tookMs = performance.now() - startedMs;
    const { user, system } = process.cpuUsage(startedCpu);
    const processorMs = (user + system) / 1_000 / THREADS;
    const simulatedMs = virtualMs.reduce((sum, ms) => sum + ms, 0);
    const title = `${name} ${CRASHES} leader crashes, ${THREADS} threads`;
    report(`${title}: virtual time`, simulatedMs, 'ms');
    report(`${title}: elapsed time`, tookMs, 'ms');
    report(`${title}: processor time per thread`, processorMs, 'ms');
    report(`${title}: virtual time / processor time`, simulatedMs / processorMs, 'times real time');
    report(`${title}: processor time / limit (1/500 of virtual time)`, processorMs / (simulatedMs * LIMIT), 'ratio');
  }
  await Promise.all(workers.map((worker) => worker.terminate()));
}
