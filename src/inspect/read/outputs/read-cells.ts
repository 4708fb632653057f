import { type Command, healthRow, productAt, readErrors, type Row } from './observation.ts';

/** The values of a row by the titles of their columns, in lower case. */
export type Cells = Readonly<Record<string, string | undefined>>;

const headers: readonly (readonly [Command, readonly string[]])[] = [
  ['status', ['endpoint', 'id', 'version']],
  ['health', ['endpoint', 'health']],
  ['hashes', ['endpoint', 'hash']],
  ['members', ['id', 'status', 'peer addrs']],
  ['peers', ['node', 'address', 'state', 'voter']],
  ['gossip', ['name', 'address', 'port', 'status', 'leader']],
  ['gossip', ['node', 'address', 'status', 'type', 'dc']],
];

export function commandOfHeader(titles: readonly string[]): Command | undefined {
  return headers.find(([, needed]) => needed.every((title) => titles.includes(title)))?.[0];
}

const flagOf = (cell = ''): boolean | undefined => (/^(?:true|false)$/i.test(cell) ? /^t/i.test(cell) : undefined);
export const numberOf = (cell = ''): number | undefined => (/^\d+$/.test(cell) ? Number(cell) : undefined);

function bytesOf(cell = ''): number | undefined {
  const [, count, unit] = /^(\d+(?:\.\d+)?) ?([kMGT]?)B$/.exec(cell) ?? [];
  return unit === undefined ? undefined : Number(count) * 1000 ** ['', 'k', 'M', 'G', 'T'].indexOf(unit);
}

const absenceOf = (status: string | undefined): Row['absence'] =>
  status === 'leaving' ? 'left' : (['unstarted', 'failed', 'left'] as const).find((known) => known === status);

/** Returns undefined if a value that the row needs is missing or has another form. */
export function readCells(command: Command, cells: Cells): Row | undefined {
  const { id, endpoint, address, status = '', state = '', version } = cells;
  const name = cells.name === '' ? undefined : (cells.name ?? cells.node);
  const isVoter = flagOf(cells['is learner']) !== true;
  switch (command) {
    case 'status': {
      const isLeader = flagOf(cells['is leader']);
      const [term, index] = [numberOf(cells['raft term']), numberOf(cells['raft index'])];
      if (!endpoint || !id || isLeader === undefined || term === undefined || index === undefined) return undefined;
      // A newer etcdctl prints the columns for a server that reports neither errors nor an applied index, too.
      const isOld = /^3\.[0-3]\./.test(version ?? '');
      const errors = cells.errors === undefined || isOld ? {} : readErrors(cells.errors);
      const sizeBytes = bytesOf(cells['db size']);
      const progress = { term, index, appliedIndex: isOld ? undefined : numberOf(cells['raft applied index']) };
      return { command, id, endpoints: [endpoint], version, isLeader, isVoter, sizeBytes, ...progress, ...errors };
    }
    case 'health': {
      const isHealthy = flagOf(cells.health);
      return !endpoint || isHealthy === undefined ? undefined : healthRow(endpoint, isHealthy, cells.error ?? '');
    }
    case 'members': {
      if (!id || !/^(?:un)?started$/.test(status)) return undefined;
      const endpoints = cells['client addrs']?.match(/[^\s,]+/g) ?? [];
      return {
        command,
        id,
        name,
        address: cells['peer addrs']?.split(',')[0],
        endpoints,
        isVoter,
        absence: absenceOf(status),
      };
    }
    case 'peers': {
      if (!/^(?:leader|follower)$/.test(state) || flagOf(cells.voter) === undefined) return undefined;
      return {
        command,
        product: id === undefined ? 'vault' : productAt(address),
        id: id ?? name,
        ...(name === '(unknown)' ? { absence: 'unknown' } : { name }),
        address,
        isLeader: state === 'leader',
        isVoter: flagOf(cells.voter),
        index: numberOf(cells['commit index']),
      };
    }
    case 'gossip': {
      if (!/^(?:alive|failed|left|leaving)$/.test(status)) return undefined;
      const product = cells.type === undefined ? 'nomad' : 'consul';
      const region = cells.region ?? cells.dc;
      return { command, product, region, name, isLeader: flagOf(cells.leader), absence: absenceOf(status) };
    }
    case 'autopilot': {
      const isHealthy = flagOf(cells.healthy);
      if (isHealthy === undefined || !/^(?:leader|voter|non-voter|staging|none)$/.test(status)) return undefined;
      return {
        command,
        product: productAt(address),
        id,
        name,
        address,
        isHealthy,
        isLeader: status === 'leader',
        isVoter: status === 'leader' || status === 'voter',
        absence: absenceOf(cells['node status']),
        term: numberOf(cells['last term']),
        index: numberOf(cells['last index']),
      };
    }
    case 'hashes': {
      const hash = numberOf(cells.hash);
      return !endpoint || hash === undefined ? undefined : { command, endpoints: [endpoint], hash };
    }
    case 'self':
    case 'alarms':
      return undefined;
  }
}

export const zipCells = (titles: readonly string[], values: readonly string[]): Cells =>
  Object.fromEntries(titles.map((title, at) => [title, values[at]]));

/** Reads a row of etcdctl without a header. The columns of a status differ from version to version. */
export function readBareRow(values: readonly string[]): Row | undefined {
  const isId = (value = ''): boolean => /^[\da-f]{8,16}$/.test(value);
  if (isId(values[0]) && values[3]?.includes('://') === true) {
    return readCells('members', zipCells(['id', 'status', 'name', 'peer addrs', 'client addrs', 'is learner'], values));
  }
  if (!isId(values[1]) || !/^\d+\.\d/.test(values[2] ?? '')) return undefined;
  const rest = values.slice(values.findIndex((value) => flagOf(value) !== undefined));
  const hasLearners = flagOf(rest[1]) !== undefined;
  return readCells('status', {
    ...zipCells(['endpoint', 'id', 'version'], values),
    ...zipCells(
      ['is leader', ...(hasLearners ? ['is learner'] : []), 'raft term', 'raft index', 'raft applied index'],
      rest,
    ),
    'db size': values.find((value) => bytesOf(value) !== undefined),
    // etcdctl 3.6 has two columns about a downgrade after the errors.
    errors:
      rest.length > 5
        ? rest
            .slice(5)
            .filter((value) => !/^(?:true|false|[\d.]*)$/.test(value))
            .join(' ')
        : undefined,
  });
}
