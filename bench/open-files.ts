import { closeSync, openSync, writeSync } from 'node:fs';
import { crc32c } from '../src/inspect/read/disks/binary.ts';
import { below, createRandom } from '../src/core/raft/random.ts';

const MB = 1_000_000;
const MEMBERS = ['8e9e05c52164694d', '91bc3c398fb3c146', 'fd422379fda50e48'];

/** Writes a JSON log of etcd 3.5. One line of 2,000 is about Raft. */
export function writeLog(path: string, sizeBytes: number): void {
  const random = createRandom(15, 'log');
  const choose = (values: readonly string[]): string => values[below(random, values.length)] ?? '';
  const file = openSync(path, 'w');
  const [own = '', other = ''] = MEMBERS;
  const raft = (text: string): string => `"logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"${text}"`;
  let timeMs = Date.UTC(2026, 0, 2);
  let term = 1;
  let text = '';
  const add = (level: string, rest: string): void => {
    timeMs += below(random, 40);
    text += `{"level":"${level}","ts":"${new Date(timeMs).toISOString().replace('Z', '000Z')}",${rest}}\n`;
  };
  add('info', raft(`newRaft ${own} [peers: [], term: 1, commit: 3, applied: 0, lastindex: 3, lastterm: 1]`));
  for (let written = 0, lines = 0; written < sizeBytes; lines += 1) {
    const number = below(random, 1e9);
    if (lines % 2_000 === 0) {
      term += 1;
      add('info', raft(`${own} became candidate at term ${term}`));
      add('info', raft(`${own} received MsgVoteResp from ${other} at term ${term}`));
      add('info', raft(`${own} became leader at term ${term}`));
      add('info', raft(`${own} became follower at term ${term}`));
    } else if (number % 3 === 0) {
      add(
        'warn',
        `"caller":"etcdserver/util.go:170","msg":"apply request took too long","took":"${number % 900}.${number % 1000}ms","expected-duration":"100ms","prefix":"read-only range ","request":"key:\\"/registry/${choose(['pods', 'leases', 'events'])}/default/item-${number}\\" ","response":"range_response_count:1 size:${number % 9000}"`,
      );
    } else if (number % 3 === 1) {
      add(
        'info',
        `"caller":"mvcc/kvstore_compaction.go:66","msg":"finished scheduled compaction","compact-revision":${number},"took":"${number % 90}.${number % 1000}ms","hash":${number * 3}`,
      );
    } else {
      add('info', `"caller":"mvcc/index.go:214","msg":"compact tree index","revision":${number}`);
    }
    if (text.length < MB) continue;
    written += writeSync(file, text);
    text = '';
  }
  closeSync(file);
}

/** Writes a segment of the write-ahead log of etcd, full of small requests. */
export function writeWal(path: string, sizeBytes: number): void {
  const file = openSync(path, 'w');
  const parts: Buffer[] = [];
  let size = 0;
  let checksum = 0;
  const add = (type: number, data: Buffer): void => {
    if (type !== 4) checksum = crc32c(data, checksum);
    const record = Buffer.concat([number(1, type), number(2, checksum), ...(type === 4 ? [] : [bytes(3, data)])]);
    const padding = (8 - (record.length % 8)) % 8;
    const head = Buffer.alloc(8);
    head.writeUInt32LE(record.length);
    if (padding > 0) head[7] = 0x80 | padding;
    parts.push(head, record, Buffer.alloc(padding));
    size += 8 + record.length + padding;
  };
  add(4, Buffer.alloc(0));
  add(1, Buffer.concat([number(1, 1), number(2, 1)]));
  add(5, Buffer.concat([number(1, 0), number(2, 0)]));
  const value = Buffer.alloc(200, 'v');
  for (let index = 1; ; index += 1) {
    if (size >= sizeBytes) break;
    const put = Buffer.concat([bytes(1, Buffer.from(`/registry/leases/node-${index % 5000}`)), bytes(2, value)]);
    const request = Buffer.concat([bytes(4, put), bytes(100, number(1, index))]);
    add(2, Buffer.concat([number(1, 0), number(2, 2), number(3, index), bytes(4, request)]));
    if (index % 4 === 0) add(3, Buffer.concat([number(1, 2), number(2, 1), number(3, index - 1)]));
  }
  writeSync(file, Buffer.concat(parts));
  closeSync(file);
}

function varint(value: number): Buffer {
  const digits: number[] = [];
  for (let rest = value; ; rest = Math.floor(rest / 128)) {
    digits.push((rest % 128) + (rest < 128 ? 0 : 128));
    if (rest < 128) return Buffer.from(digits);
  }
}

const number = (field: number, value: number): Buffer => Buffer.concat([varint(field * 8), varint(value)]);
const bytes = (field: number, value: Buffer): Buffer =>
  Buffer.concat([varint(field * 8 + 2), varint(value.length), value]);
