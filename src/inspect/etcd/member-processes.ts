import type { NodeId } from '../../core/raft/types.ts';
import type { Supervision, SupervisionVerb } from '../../adapter/server/node/supervised-process.ts';

/** How the members of a local cluster of etcd are run. */
export interface MemberProcessOptions {
  /** The arguments that run a member. `joins`: it belongs to no cluster yet. */
  readonly argsOf: (node: NodeId, joins: boolean) => readonly string[];
  readonly program: {
    readonly path: string;
    readonly env: NodeJS.ProcessEnv;
    /** Returns the URL of the member once the output shows that it runs. */
    readonly urlIn: (node: NodeId, output: string) => string | undefined;
  };
  readonly onOutput: (node: NodeId, text: string) => void;
  readonly onEnded: (node: NodeId, how: string) => void;
}

/** The processes of the members. The `Supervisor` of `src/adapter/supervisor` fits. */
export interface MemberProcesses extends Pick<Supervision, 'states' | 'subscribe'> {
  launch(node: NodeId, joins?: boolean): Promise<string>;
  control(verb: SupervisionVerb, node: NodeId): Promise<void>;
  forget(node: NodeId): void;
  stop(): Promise<void>;
}
