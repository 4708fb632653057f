import type { LogFile, SystemReader } from '../model/evidence.ts';
import { PAGE_WALK } from './bolt-damage.ts';

interface Program {
  /** The names of its services and processes. */
  readonly unit?: RegExp;
  /** Its format, its loggers and the frames of its stacks. The bare name does not count, because its clients write that, too. */
  readonly lines: readonly RegExp[];
}

const programs: Readonly<Record<string, Program>> = {
  etcd: {
    unit: /^(?:etcd(?:[._-]?\d+)?|k3s|rke2(?:-server)?)$/,
    lines: [
      /(?:"caller": ?"|\t)(?:etcdmain|etcdserver|etcdhttp|embed|rafthttp|v3rpc|mvcc)\/\w+\.go:\d/,
      /\d [DINWEC] \| (?:etcdmain|etcdserver|embed|rafthttp|mvcc|wal)\b/,
      /(?:go\.etcd\.io|coreos)\/etcd\/(?:server|etcdmain|etcdserver|embed|mvcc|pkg\/(?:logutil|v3))\b/,
    ],
  },
  hashicorp: {
    unit: /^(?:consul|nomad|vault)$/,
    lines: [
      /==> (?:Starting (?:Consul|Nomad) agent|Vault server|Error starting agent)/,
      /(?:T[\d:]{8}\.\d{3}(?:Z|[+-]\d{4}) \[[A-Z]+\] +|"@module":")(?:agent|nomad|core|storage\.raft)[.:"]/,
      /\[[A-Z]+\] +(?:agent\.server|storage\.raft|nomad\.raft)[.:]/,
      /github\.com\/hashicorp\/(?:raft|consul\/(?:agent|command)|nomad\/(?:nomad|command)|vault\/(?:vault|physical|command))[\w/-]*\.[\w(]/,
    ],
  },
  'c-raft': {
    unit: /^(?:lxd(?:\.daemon)?|incusd?|microk8s\.daemon-k8s-dqlite)$/,
    lines: [/\bLIB(?:RAFT|DQLITE|COWSQL)[ []+\d/],
  },
  ovsdb: { unit: /^ovsdb-server$/, lines: [/\|\d{5,}\|(?:raft|ovsdb(?:_server|_jsonrpc_server|_error)?)\|[A-Z]+\|/] },
  nats: { unit: /^nats-server$/, lines: [/\[\d+\] \d{4}\/\d\d\/\d\d [\d:]{8}\.\d{6} \[(?:INF|WRN|ERR|FTL|DBG)\] /] },
  rabbitmq: {
    unit: /^rabbitmq(?:-server)?$/,
    lines: [/\[[a-z]+\] <\d+\.\d+\.\d+> .*(?:rabbit|RabbitMQ|AMQP connection)/],
  },
  pysyncobj: { lines: [/\bpysyncobj(?:\.\w+:|[\\/]\w+\.py")/] },
  kafka: {
    unit: /^kafka(?:-server-start\.sh)?$/,
    lines: [
      /\((?:kafka\.(?:server|log|raft|network|Kafka)|org\.apache\.kafka\.(?:controller|raft|image|server))[\w.$]*\)$/,
    ],
  },
  nuraft: { unit: /^clickhouse-keeper$/, lines: [/\} <[A-Z][a-z]+> (?:Keeper\w*|RaftInstance):/] },
};

/** A program shows in its start, or in most of its lines. */
const END_LINES = 60;

/** Returns true if a program of the system has written the log, whether or not a message in it is known. */
export function isWrittenBy({ name }: SystemReader, { program = '', lines }: LogFile): boolean {
  const known = programs[name];
  const ends = [...lines.slice(0, END_LINES), ...lines.slice(-END_LINES)];
  if (known === undefined) {
    // The end of a stack trace can name bbolt and no program at all.
    const isNameless = program === '' && !ends.some(({ text }) => text.includes('github.com/'));
    return isNameless && ends.some(({ text }) => PAGE_WALK.test(text));
  }
  return known.unit?.test(program) === true || ends.some(({ text }) => known.lines.some((form) => form.test(text)));
}
