import type { SystemReader } from '../model/evidence.ts';
import { cRaft } from './c-raft/c-raft.ts';
import { etcd } from './etcd/etcd.ts';
import { hashicorp } from './hashicorp/hashicorp.ts';
import { kafka } from './kafka/kafka.ts';
import { nats } from './nats/nats.ts';
import { nuraft } from './nuraft/nuraft.ts';
import { ovsdb } from './ovsdb/ovsdb.ts';
import { pysyncobj } from './pysyncobj/pysyncobj.ts';
import { rabbitmq } from './rabbitmq/rabbitmq.ts';

/** The readers of all known systems. */
export const systems: readonly SystemReader[] = [
  etcd,
  hashicorp,
  cRaft,
  ovsdb,
  nats,
  rabbitmq,
  pysyncobj,
  kafka,
  nuraft,
];
