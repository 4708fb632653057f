import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { ClusterConfig } from '../../../../src/adapter/server/config/cluster-config.ts';
import { checkExposure, parseConfig, readConfigFile } from '../../../../src/adapter/server/config/read-config.ts';
import { MAX_CONFIG_BYTES } from '../../../../src/adapter/server/config/limits.ts';

const nodes = 'nodes:\n  n1: 127.0.0.1:4101\n  n2: 127.0.0.1:4102\n';

function parseValid(text: string, environment: Readonly<Record<string, string>> = {}): ClusterConfig {
  const read = parseConfig(text, '/etc/ww/cluster.yml', environment);
  if ('error' in read) throw new Error(read.error);
  return read.config;
}

function parseInvalid(text: string, environment: Readonly<Record<string, string>> = {}): string {
  const read = parseConfig(text, 'cluster.yml', environment);
  return 'error' in read ? read.error : 'no error';
}

describe('cluster.yml', () => {
  it('fills in defaults, and resolves paths relative to its folder', () => {
    const read = parseValid(`${nodes}data: disks\ntls: { cert: "{id}.pem", key: /keys/a.pem, ca: ca.pem }\n`);
    expect([...read.nodes.keys()]).toEqual(['n1', 'n2']);
    expect(read.nodes.get('n2')).toEqual({
      addresses: [{ host: '127.0.0.1', port: 4102 }],
      listenAddresses: [{ host: '127.0.0.1', port: 4102 }],
    });
    expect(read).toMatchObject({
      cluster: 'whitewater',
      members: ['n1', 'n2'],
      dataFolder: resolve('/etc/ww/disks'),
      token: undefined,
      tls: { cert: resolve('/etc/ww/{id}.pem'), key: resolve('/keys/a.pem'), ca: resolve('/etc/ww/ca.pem') },
      faults: false,
      run: { nodes: 2, preVote: true, electionTimeoutMs: { min: 300, max: 500 } },
    });
  });

  it('uses the same names for timeouts and switches as a run', () => {
    const { run } = parseValid(`${nodes}electionTimeoutMs: { min: 12, max: 25 }\nheartbeatMs: 4\npreVote: false\n`);
    expect(run).toMatchObject({ electionTimeoutMs: { min: 12, max: 25 }, heartbeatMs: 4, preVote: false });
  });

  it('keeps the defaults of the snapshot and client fields that it does not set', () => {
    const { run } = parseValid(`${nodes}snapshot: { everyEntries: 50 }\nclient: { deadlineMs: 9000 }\n`);
    expect(run.snapshot).toEqual({ everyEntries: 50, keepEntries: 5_000, minShare: 2, everyBytes: 134_217_728 });
    expect(run.client).toEqual({ attemptTimeoutMs: 1_000, deadlineMs: 9_000, retryDelayMs: 20 });
  });

  it('can give a node a separate listen address, also with IPv6', () => {
    const read = parseValid('nodes:\n  n1: { address: "node.example:4101", listen: "[::]:4101" }\n');
    expect(read.nodes.get('n1')).toEqual({
      addresses: [{ host: 'node.example', port: 4101 }],
      listenAddresses: [{ host: '::', port: 4101 }],
    });
  });

  it('can give a node several addresses', () => {
    const read = parseValid(
      'nodes:\n  n1: [10.0.0.1:4101, "[fd00::1]:4101"]\n  n2: { address: [10.0.0.2:4101, n2.example:4101], listen: 0.0.0.0:4101 }\n',
    );
    const first = [
      { host: '10.0.0.1', port: 4101 },
      { host: 'fd00::1', port: 4101 },
    ];
    expect(read.nodes.get('n1')).toEqual({ addresses: first, listenAddresses: first });
    expect(read.nodes.get('n2')).toEqual({
      addresses: [
        { host: '10.0.0.2', port: 4101 },
        { host: 'n2.example', port: 4101 },
      ],
      listenAddresses: [{ host: '0.0.0.0', port: 4101 }],
    });
    expect(parseValid('nodes: { n1: [127.0.0.1:4101] }', { WHITEWATER_TOKEN: 'from-the-environment' })).toMatchObject({
      token: 'from-the-environment',
    });
  });

  it('reports which of several addresses is invalid', () => {
    expect(parseInvalid('nodes:\n  n1: [127.0.0.1:4101, nowhere]\n')).toBe(
      'cluster.yml:2:24: nodes.n1.address[1] must be an address such as 127.0.0.1:4101, but is "nowhere".',
    );
    expect(
      parseInvalid('nodes:\n  n1:\n    address: 127.0.0.1:4101\n    listen:\n      - 127.0.0.1:4101\n      - 7\n'),
    ).toBe('cluster.yml:6:9: nodes.n1.listen[1] must be an address such as 127.0.0.1:4101, but is 7.');
    expect(parseInvalid('nodes:\n  n1: [a:4101, b:4101, a:4101]\n')).toBe(
      'cluster.yml:2:24: nodes.n1.address[2] must have each address once.',
    );
    expect(parseInvalid('nodes:\n  n1: []\n')).toBe(
      'cluster.yml:2:7: nodes.n1.address must have at least one address.',
    );
    const many = (count: number): string => Array.from({ length: count }, (_, at) => `a:${4101 + at}`).join(', ');
    expect(parseInvalid(`nodes:\n  n1: [${many(8)}]\n`)).toBe('no error');
    expect(parseInvalid(`nodes:\n  n1: [${many(9)}]\n`)).toBe(
      'cluster.yml:2:7: nodes.n1.address must have at most 8 addresses.',
    );
    expect(parseInvalid('nodes:\n  n1: a:4101\n  n2: [b:4101, a:4101]\n')).toBe(
      'cluster.yml:3:16: n1 and n2 have the same address a:4101.',
    );
    expect(parseInvalid('nodes:\n  n1: { adress: a:4101 }\n')).toContain('Did you mean address?');
  });

  it('reports the line, the column and the field of an error', () => {
    expect(parseInvalid(`${nodes}electionTimeoutMs:\n  min: soon\n  max: 300\n`)).toBe(
      'cluster.yml:5:8: electionTimeoutMs.min must be a number from 1 to 600,000, but is "soon".',
    );
    expect(parseInvalid('nodes:\n  n1: 127.0.0.1\n')).toBe(
      'cluster.yml:2:7: nodes.n1.address must be an address such as 127.0.0.1:4101, but is "127.0.0.1".',
    );
    expect(parseInvalid('nodes:\n  one: 127.0.0.1:4101\n')).toContain('cluster.yml:2:3: nodes.one');
    expect(parseInvalid(`${nodes}members: [n1, n7]\n`)).toBe(
      'cluster.yml:4:15: members names n7, which is not among the nodes.',
    );
    expect(parseInvalid(`${nodes}members: [n1, n1]\n`)).toBe('cluster.yml:4:15: members names n1 twice.');
    expect(parseInvalid(`${nodes}members: []\n`)).toContain('members must have at least one node');
    expect(parseInvalid('')).toBe('cluster.yml:1:1: nodes is missing.');
    expect(parseInvalid('- 1\n')).toContain('cluster.yml:1:1: The configuration must be an object');
    expect(parseInvalid('nodes: {}\n')).toBe('cluster.yml:1:8: nodes must have at least one node.');
    expect(parseInvalid(`${nodes}heartbeatMs: 100\nleases: { durationMs: 50, driftPpm: 0 }\n`)).toContain(
      'must have leases.durationMs above heartbeatMs',
    );
    expect(parseInvalid('nodes:\n  n1: 127.0.0.1:4101\n  n2: 127.0.0.1:4101\n')).toContain(
      'n1 and n2 have the same address',
    );
    expect(parseInvalid('nodes:\n  n1: "a\n')).toContain('invalid YAML');
    expect(parseInvalid(`${nodes}nodes: {}\n`)).toContain('cluster.yml:4:1: invalid YAML: Map keys must be unique');
    expect(parseInvalid(`${nodes}token: short\n`)).toBe('cluster.yml:4:8: token must have at least 16 characters.');
  });

  it('rejects unknown fields, and suggests the closest known one', () => {
    expect(parseInvalid(`${nodes}hearbeatMs: 50\n`)).toBe(
      'cluster.yml:4:1: hearbeatMs is not a known field. Did you mean heartbeatMs?',
    );
    expect(parseInvalid(`${nodes}snapshot:\n  keepEntires: 4\n`)).toBe(
      'cluster.yml:5:3: snapshot.keepEntires is not a known field. Did you mean keepEntries?',
    );
    expect(parseInvalid(`${nodes}colour: blue\n`)).toBe('cluster.yml:4:1: colour is not a known field.');
  });

  it('lists all faults at once, in the order of the file', () => {
    const text = `${nodes}members: [n1, n7]\nhearbeatMs: 5\nprevote: true\nfaults: 3\nlimits: [1]\n`;
    expect(parseInvalid(text).split('\n')).toEqual([
      'cluster.yml:4:15: members names n7, which is not among the nodes.',
      'cluster.yml:5:1: hearbeatMs is not a known field. Did you mean heartbeatMs?',
      'cluster.yml:6:1: prevote is not a known field. Did you mean preVote?',
      'cluster.yml:7:9: faults must be true or false, but is 3.',
      'cluster.yml:8:9: limits must be an object, but is a list.',
    ]);
    expect(parseInvalid('node:\n  n1: a:1\nmembers: [n2]')).toBe(
      'cluster.yml:1:1: node is not a known field. Did you mean nodes?',
    );
  });

  it('takes a number as it was typed where a text is meant', () => {
    const read = parseValid(`${nodes}cluster: 1.10\ntoken: 00123456789012345678901\n`);
    expect(read).toMatchObject({ cluster: '1.10', token: '00123456789012345678901' });
  });

  it('is read in UTF-16 and with any line ends, and has other bytes than UTF-8 only in comments', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-config-'));
    const path = join(folder, 'cluster.yml');
    const read = async (bytes: Buffer) => writeFile(path, bytes).then(() => readConfigFile(path, {}));
    const clean = await read(Buffer.from(nodes));
    expect(clean).toHaveProperty('config');
    expect(await read(Buffer.from(`\uFEFF${nodes.replaceAll('\n', '\r\n')}`, 'utf16le'))).toEqual(clean);
    expect(await read(Buffer.from(`# café\r${nodes.replaceAll('\n', '\r')}`, 'latin1'))).toEqual(clean);
    expect(await read(Buffer.from(`${nodes}data: café`, 'latin1'))).toEqual({
      error: `${path}:4:7: data has bytes that are not UTF-8. Save the file as UTF-8.`,
    });
    await rm(folder, { recursive: true });
  });

  it('refuses appends that might not fit into a frame', () => {
    expect(parseInvalid(`${nodes}maxBytesPerAppend: 4194305\n`)).toBe(
      'cluster.yml:4:20: maxBytesPerAppend must be at most 4194304, so that an append fits into a frame, but is 4194305.',
    );
  });

  it('slows down links and disks only if it allows faults', () => {
    const slow = `${nodes}disk: { meanMs: 20, spreadMs: 0 }\n`;
    expect(parseInvalid(slow)).toBe('cluster.yml:4:1: disk slows the nodes down, so it needs faults: true.');
    expect(parseValid(`${slow}faults: true\n`).run.disk).toEqual({ meanMs: 20, spreadMs: 0 });
  });

  it('rejects aliases that grow exponentially', () => {
    const bomb = `a: &a [x,x,x,x,x,x,x,x,x]\n${'bcdefgh'
      .split('')
      .map((name, at) => `${name}: &${name} [${`*${'abcdefgh'[at] ?? ''},`.repeat(9)}]\n`)
      .join('')}`;
    expect(parseInvalid(`${nodes}${bomb}`)).toBe('cluster.yml:7:8: The aliases expand to more than the limit of 100.');
  });

  it('is refused if it is missing, larger than the limit or a folder', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-config-'));
    const path = join(folder, 'cluster.yml');
    expect(await readConfigFile(path, {})).toEqual({ error: `There is no file ${path}.` });
    await writeFile(path, `#${' '.repeat(MAX_CONFIG_BYTES)}`);
    expect(await readConfigFile(path, {})).toEqual({ error: `${path} is larger than 1,048,576 bytes.` });
    expect(await readConfigFile(folder, {})).toEqual({ error: `${folder} is a folder, not a file.` });
    await rm(folder, { recursive: true });
  });
});

describe('An environment variable', () => {
  it('overrides the field of the file', () => {
    const read = parseValid(`${nodes}token: from-the-file-0000\ndata: a\n`, {
      WHITEWATER_TOKEN: 'from-the-environment',
      WHITEWATER_DATA: '/b',
      WHITEWATER_TLS_CERT: '/c.pem',
      WHITEWATER_TLS_KEY: '/k.pem',
      WHITEWATER_TLS_CA: '/ca.pem',
      WHITEWATER_ORIGINS: 'https://a.example,https://b.example',
    });
    expect(read).toMatchObject({
      token: 'from-the-environment',
      dataFolder: resolve('/b'),
      tls: { cert: resolve('/c.pem'), key: resolve('/k.pem'), ca: resolve('/ca.pem') },
      origins: ['https://a.example', 'https://b.example'],
    });
  });

  it.each(['ETCD_PASSWORD', 'SERVICE_HOST', 'PORT', 'PORT_4101_TCP_ADDR', 'N1_SERVICE_PORT_HTTP'])(
    'is ignored if it is WHITEWATER_%s, which is for another program',
    (name) => expect(parseValid(nodes, { [`WHITEWATER_${name}`]: 'x' })).toEqual(parseValid(nodes)),
  );

  it('is validated like a field of the file, and errors contain no secret', () => {
    expect(parseInvalid(nodes, { WHITEWATER_TOKEN: 'secret' })).toBe(
      'Invalid environment variable: token must have at least 16 characters.',
    );
    expect(parseInvalid(nodes, { WHITEWATER_TOKEN: 'with a space and a secret' })).not.toContain('secret');
    expect(parseInvalid(nodes, { WHITEWATER_TLS_CERT: '/c.pem' })).toBe(
      'Invalid environment variable: tls.key is missing.',
    );
    expect(parseInvalid(nodes, { WHITEWATER_TOKN: 'x' })).toBe(
      'Unknown environment variable WHITEWATER_TOKN. Did you mean WHITEWATER_TOKEN?',
    );
  });
});

describe('checkExposure', () => {
  const exposed = 'nodes:\n  n1: { address: "10.0.0.1:4101", listen: "0.0.0.0:4101" }\n';

  it('refuses a node without a token if one of its listen addresses is not loopback', () => {
    const listening = (listen: string): string => `nodes:\n  n1: { address: [a:4101, b:4101], listen: ${listen} }\n`;
    expect(checkExposure(parseValid(listening('[127.0.0.1:4101, 10.1.0.1:4101]')), 'n1')).toContain(
      'n1 would listen at 10.1.0.1:4101, where other machines can reach it',
    );
    expect(checkExposure(parseValid(listening('[127.0.0.1:4101, 127.0.0.2:4101]')), 'n1')).toBeUndefined();
  });

  it('accepts an exposed node that has secrets for clients and nodes, or TLS', () => {
    const secrets = ['token: 0123456789abcdef\n', 'peerSecret: fedcba9876543210\n'];
    for (const some of ['', ...secrets]) {
      expect(checkExposure(parseValid(exposed + some), 'n1')).toMatch(/Set .*, or tls, in the configuration\.$/);
    }
    expect(checkExposure(parseValid(`${exposed}tls: { cert: a, key: b, ca: c }\n`), 'n1')).toBeUndefined();
    expect(checkExposure(parseValid(exposed + secrets.join('')), 'n1')).toBeUndefined();
    expect(checkExposure(parseValid(nodes), 'n1')).toBeUndefined();
  });
});

describe('A secret of the form ${NAME}', () => {
  const [one, other] = ['a'.repeat(16), 'b'.repeat(16)];

  it('comes from that variable', () => {
    const text = `${nodes}token: \${T}\npeerSecret: "\${WHITEWATER_OWN}"`;
    expect(parseValid(text, { T: one, WHITEWATER_OWN: other })).toMatchObject({ token: one, peerSecret: other });
  });

  it.each([
    [
      'token: ${WHITEWATER_TOKEN}',
      {},
      'cluster.yml:4:8: token comes from the variable WHITEWATER_TOKEN, which is empty',
    ],
    ['peerSecret: ${P}', { P: '' }, 'peerSecret comes from the variable P, which is empty'],
    ['token: ${T}', { T: 'short' }, 'token comes from the variable T, which must have 16 to'],
    ['token: ${T}\npeerSecret: ${T}', { T: one }, 'peerSecret must differ from token'],
    ['token: ${CLUSTER_TOKEN:-default}', {}, 'only as ${NAME}'],
    ['token: $WHITEWATER_TOKEN', {}, 'only as ${NAME}'],
  ])('is refused in %j with %j', (line, environment, message) => {
    expect(parseInvalid(nodes + line, environment)).toContain(message);
  });

  it('needs no value if the variable of the field overrides it', () => {
    expect(parseValid(`${nodes}token: \${UNSET}`, { WHITEWATER_TOKEN: one }).token).toBe(one);
  });

  it('is not replaced inside a longer secret', () => {
    expect(parseValid(`${nodes}token: ${one}\${T}`, { T: other }).token).toBe(`${one}\${T}`);
  });
});

it('A path in cluster.yml starts in the home folder only if its first part is ~', () => {
  expect(parseValid(`${nodes}data: ~/raft\ntls: { cert: ~/a.pem, key: ./~/b.pem, ca: ~c.pem }`)).toMatchObject({
    dataFolder: join(homedir(), 'raft'),
    tls: { cert: join(homedir(), 'a.pem'), key: resolve('/etc/ww/~/b.pem'), ca: resolve('/etc/ww/~c.pem') },
  });
});
