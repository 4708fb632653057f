import { bareAddress } from '../../facts/members.ts';
import type { LogFile } from '../../model/evidence.ts';
import type { Fact } from '../../model/fact.ts';
import type { FactsByLine } from '../../facts/read-facts.ts';
import { rowsOf, type Survey } from '../../facts/survey.ts';

/** Whether outputs are of the cluster that wrote the logs. `behind`: they show less than the logs have reached. */
export type Match = 'same' | 'other-members' | 'behind' | 'unknown';

/** An ID of etcd. Unlike a name or an address, it is not chosen by hand. */
const isHexId = (name: string): boolean => /^[\da-f]{12,16}$/.test(name);
/** A tool for JSON can round the last digits of an ID. */
const keyOf = (name: string): string => (isHexId(name) ? name.slice(0, 12) : bareAddress(name));

export function matchLogs({ members, listed }: Survey, logs: readonly LogFile[], facts: FactsByLine): Match {
  const rows = members.flatMap(rowsOf);
  const factsByLog = logs.map(({ lines }) => lines.flatMap((line) => facts.get(line)?.facts ?? []));
  const logged = [...new Set(factsByLog.flat().flatMap(namesIn))].flatMap((name) => name ?? []).map(keyOf);
  const shown = rows.flatMap(({ id, name, address }) => [id ?? [], name ?? [], address ?? []].flat()).map(keyOf);
  const haveIds = logged.some(isHexId) && shown.some(isHexId);
  const isShared = shown.some((name) => logged.includes(name) && (!haveIds || isHexId(name)));
  // A member that does not answer has a row without an ID.
  const hasAllIds = listed?.every((member) => rowsOf(member).some(({ id }) => id !== undefined)) === true;
  if (!isShared && haveIds && hasAllIds) return 'other-members';
  const isBehind = (key: 'term' | 'index'): boolean => {
    const values = rows.flatMap((row) => row[key] ?? []);
    const reached = factsByLog.map((own) => own.flatMap((fact) => progressIn(fact)[key] ?? []).at(-1) ?? 0);
    return values.length > 0 && Math.max(...values) < Math.max(...reached);
  };
  // A follower can lag. Members that were emptied can have their old IDs.
  if (rows.some(({ isLeader }) => isLeader === true) && (isBehind('term') || isBehind('index'))) return 'behind';
  return isShared ? 'same' : 'unknown';
}

function namesIn(fact: Fact): readonly (string | undefined)[] {
  if (fact.type === 'self' || fact.type === 'peer') return [fact.id, fact.name, fact.address];
  if (fact.type === 'members') return fact.list.flatMap(({ id, name, address }) => [id, name, address]);
  if (fact.type === 'learns-leader') return [fact.leader];
  return 'peer' in fact && fact.type !== 'rejects-stranger' ? [fact.peer] : [];
}

/** Only terms with a leader count, because a candidate raises its term alone. */
function progressIn(fact: Fact): { readonly term?: number | undefined; readonly index?: number | undefined } {
  if (fact.type === 'leads' || fact.type === 'learns-leader') return { term: fact.term };
  if (fact.type === 'asks-vote') return { term: fact.log?.lastLogTerm, index: fact.log?.lastLogIndex };
  return fact.type === 'starts' ? { index: fact.lastIndex } : {};
}
