import { loadHarmRun } from './harm-runs.ts';
import { harmScripts } from './scripts.ts';
import type { HarmComparison } from '../../core/check/harm/harm.ts';
import { withRules } from '../../core/check/harm/with-rules.ts';
import type { SabotageName } from '../../core/raft/rules.ts';
import { findHarm } from '../../core/sim/harm/find-harm.ts';

/** Plays the run of a broken rule in the simulator, with and without the rule. Resolves to undefined if no harm is known. */
export async function compareHarm(name: SabotageName): Promise<HarmComparison | undefined> {
  const run = await loadHarmRun(name);
  const harm = run && findHarm(run).harm;
  return run && harm && { name, run, isScripted: name in harmScripts, harm, withRule: findHarm(withRules(run)) };
}
