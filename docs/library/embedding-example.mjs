// A replicated key-value store inside your own program.
//
// This example runs three nodes in one process. In production, each machine runs one node: the same `nodes`, another `id`.
// Run it with: node docs/library/embedding-example.mjs FOLDER FIRST_PORT
import { RaftStore } from 'whitewater';

const [, , folder = 'data', firstPort = '4201'] = process.argv;
const port = Number(firstPort);
const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}`, n3: `127.0.0.1:${port + 2}` };

// The cluster starts with two voters. n3 joins later.
const members = ['n1', 'n2'];
const n1 = await RaftStore.start({ id: 'n1', nodes, members, folder });
const n2 = await RaftStore.start({ id: 'n2', nodes, members, folder });

n1.on('leader', (leader, term) => console.log(`term ${term}: leader ${leader ?? 'unknown'}`));

// Any node accepts reads and writes. A write resolves when a majority has it on disk. Reads are linearizable.
await n1.set('greeting', 'hello');
console.log(await n2.get('greeting')); // hello
console.log(await n2.append('greeting', ' world')); // hello world

// Compare and set: writes only if the key has the expected value.
console.log(await n1.cas('greeting', 'hello world', 'good-bye')); // true
console.log(await n1.cas('greeting', 'hello', 'again')); // false

const n3 = await RaftStore.start({ id: 'n3', nodes, members, folder });
await n3.join();
console.log(await n3.get('greeting')); // good-bye

console.log(await n3.keys({ prefix: 'greet' })); // [ 'greeting' ]
await n3.delete('greeting');
console.log(await n1.get('greeting')); // undefined

// Operations reject with a RaftStoreError. Its `outcome` is 'not-executed', 'unknown' (possibly executed) or 'refused', and its `code`
// names the reason, such as 'WHITEWATER_TIMEOUT'. To close a store at the end of a block, declare it with `await using`.
await Promise.all([n1.close(), n2.close(), n3.close()]);
