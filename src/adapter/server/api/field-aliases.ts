import type { Configuration, Entry } from '../../../core/raft/types.ts';
import type { NodeStatus } from '../node/node-status.ts';

// Some fields of responses have a second name, because programs read them under either one (docs/operating/upgrading.md).

/** Adds `leavesByItself` for `autoLeave`. */
export function aliasConfiguration(configuration: Configuration): object {
  return { ...configuration, leavesByItself: configuration.autoLeave };
}

export function aliasEntry(entry: Entry): object {
  return entry.type === 'configuration' ? { ...entry, configuration: aliasConfiguration(entry.configuration) } : entry;
}

/** Adds `questions` for `pendingRequests`, and `sentence` for the `message` of a failure. */
export function aliasStatus(status: NodeStatus): object {
  const { configuration, pendingRequests, failure } = status;
  return {
    ...status,
    configuration: aliasConfiguration(configuration),
    questions: pendingRequests,
    failure: failure && { ...failure, sentence: failure.message },
  };
}
