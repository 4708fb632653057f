import { describe, expect, it } from 'vitest';
import type { Fact, FactPattern } from '../../src/inspect/model/fact.ts';
import { systems } from '../../src/inspect/systems/systems.ts';
import { otherLines } from './message-lines.ts';

/** By system: a line, and the values of its facts. */
const factLines: Record<string, Record<string, string>> = {
  kafka: {
    'Registered kafka:type=kafka.Log4jController MBean': 'starts true',
    '[RaftManager nodeId=4] Node 5 disconnected.': 'self node 4',
    'Completed transition to FollowerState(epoch=7, leaderId=5, voters=[4, 5]) from null':
      'starts; members node 4 node 5',
    'Completed transition to FollowerState(epoch=7, leaderId=5, voters=[4, 5': 'learns-leader node 5 7',
    'Completed transition to FollowerState(epoch=7, leader=192.0.2.5:9093 (id: 5 rack: null),':
      'learns-leader node 5 7',
    'Completed transition to CandidateState(localId=4, epoch=8, voteStates={4=GRANTED, 5=UNRECORDED})':
      'members node 4 node 5; campaigns 8 false; asks-vote node 5',
    'Completed transition to ProspectiveState(epoch=8, epochElection=EpochElection(voterStates={4=VoterState(replicaKey=ReplicaKey(id=4, directoryId=<undefined>), state=GRANTED), 5=VoterState(replicaKey=ReplicaKey(id=5, directoryId=<undefined>), state=UNRECORDED)}))':
      'members node 4 node 5; campaigns 8 true; asks-vote node 5',
    'Completed transition to FollowerState(epoch=8, leader=5, ) from ProspectiveState(epoch=8, leaderId=OptionalInt[5], epochElection=EpochElection(voterStates={4=VoterState(replicaKey=ReplicaKey(id=4, directoryId=<undefined>), state=GRANTED), 5=VoterState(replicaKey=ReplicaKey(id=5, directoryId=<undefined>), state=UNRECORDED)}))':
      'gets-vote node 4 true; election-times-out',
    'Completed transition to FollowerState(epoch=8, leader=5, ) from ProspectiveState(epoch=8, leaderId=OptionalInt[5], epochElection=EpochElection(voterStates={4=VoterState(replicaKey=ReplicaKey(id=4, directoryId=<undefined>), state=GRANTED), 5=VoterState(replicaKey=ReplicaKey(id=5, directoryId=<undefined>), state=REJECTED)}))':
      'gets-vote node 4 true; gets-vote node 5 false; learns-leader node 5 8',
    'Completed transition to Leader(localId=4, epoch=8, epochStartOffset=90)': 'leads 8',
    'Completed transition to Unattached(epoch=9) from Leader(localId=4, epoch=8)':
      'steps-down newer-term true; no-leader',
    'Completed transition to ResignedState(localId=4, epoch=8) from Leader(localId=4, epoch=8)':
      'steps-down unknown true',
    'Election has timed out, backing off for 100ms': 'election-times-out',
    'Become candidate due to fetch timeout': 'no-leader',
    'Insufficient remaining votes to become leader (rejected by [5, 6]).':
      'gets-vote node 5 false; gets-vote node 6 false',
    'Did not receive fetch request from the majority of the voters within 3000ms.': 'steps-down no-majority true',
    '[RaftManager id=4] Connection to node 5 (/192.0.2.5:9093) could not be established.':
      'self node 4; unreachable node 5 192.0.2.5:9093 unknown',
    '[RaftManager id=4] Connection to node -2 (c5.example/192.0.2.5:9093) failed authentication due to: SSL handshake failed':
      'self node 4; unreachable c5.example:9093 tls',
    '[Producer clientId=p] Connection to node 5 (/192.0.2.5:9092) could not be established.': '',
    '[RaftManager id=4] Error connecting to node c5.example:9093 (id: 5 rack: null)':
      'self node 4; unreachable node 5 c5.example:9093 unknown',
    '[RaftManager id=4] Disconnecting from node 5 due to request timeout.': 'self node 4; unreachable node 5 timeout',
    'Unexpected error INCONSISTENT_CLUSTER_ID in VOTE response: InboundResponse(sourceId=5)':
      'unreachable node 5 other-cluster',
    '[RaftManager id=4] Beginning graceful shutdown': 'self node 4; stops',
    'ERROR Encountered fatal fault: Unexpected error in raft IO thread': 'fatal',
  },
  nuraft: {
    '=== INIT RAFT SERVER ===': 'starts',
    'shutting down raft core': 'stops',
    'peer 5: DC ID 0, k5.example:9234, voting member, 1': 'peer server 5 k5.example:9234',
    'my id: 4, leader: 5, term: 8': 'self server 4; learns-leader server 5 8',
    'my id: 4, leader: -1, term: 8': 'self server 4',
    'Election timeout, initiate leader election': 'no-leader',
    '[PRE-VOTE INIT] my id 4, my role candidate, term 8, log idx 90': 'self server 4; campaigns 8 true',
    '[VOTE RESP] peer 5 (X), resp term 8, my role candidate, granted 1, responded 2, num voting members 3, quorum 2':
      'gets-vote server 5 false; needs-votes 2',
    'total 1 nodes (including this node) responded for pre-vote (term 8, live 0, dead 1), at least 2 nodes should respond.':
      'needs-votes 2; election-times-out',
    'pre-vote decision: X (deny)': 'refuses-vote has-leader',
    'pre-vote decision: XX (strong deny, non-existing node)': 'refuses-vote not-member',
    'Server is elected as leader for term 9': 'leads 9',
    '  === LEADER (term 9) ===': 'leads 9',
    'will yield the leadership of this node': 'steps-down no-majority true',
    'got graceful re-elect request, pause write from now': 'steps-down transfer true',
    '[BECOME FOLLOWER] term 9': 'steps-down unknown',
    'peer (5) response error: failed to connect to peer 5, k5.example:9234, error 111, Connection refused':
      'unreachable server 5 k5.example:9234 refused',
    'peer (5) response error: failed to resolve host k5.example due to error 1, Host not found (authoritative)':
      'unreachable server 5 dns',
    'failed to send prevote request: peer 5 (k5.example:9234) is busy': 'unreachable server 5 k5.example:9234 silent',
    'recovered from RPC failure from peer 5, 7 errors': 'reaches server 5',
    'trying to sync snapshot with last index 90 to peer 5': 'catching-up server 5',
    'save snapshot (idx 90, term 8) offset 0x0': 'catching-up',
    'got join cluster req from leader 5': 'joining',
  },
  'c-raft': {
    'src/election.c:300 vote granted to 5': 'votes server 5',
    'current_term:8 voted_for:4 start_index:1 n_entries:90': 'starts 8; in-term 8; votes server 4',
    'src/tick.c:72 start new election': 'campaigns false',
    'src/timeout.c:67   convert to candidate, start pre-election for term 9': 'campaigns 9 true',
    'self:4 from:5@192.0.2.5:9000 term:8 vote_granted:1':
      'in-term 8; self server 4; peer server 5 192.0.2.5:9000; gets-vote server 5 true',
    'self:4 from:5@192.0.2.5:9000 leader_commit:9 prev_log_term:7, term:8':
      'self server 4; peer server 5 192.0.2.5:9000; learns-leader server 5 8',
    'src/recv_request_vote_result.c:140   vote not granted': 'gets-vote false',
    'local server has a leader (server 5) -> reject': 'refuses-vote has-leader',
    'remote log shorter than local -> not granting vote': 'refuses-vote log-behind',
    'votes quorum reached -> convert to leader': 'leads',
    'send success result to 5': 'learns-leader',
    'LIBRAFT   1767323045000000000 src/uv.c:485 no snapshot': 'self',
    'unable to contact majority of cluster -> step down': 'steps-down no-majority true',
    'remote term is higher (9 vs 8) -> bump term, step down': 'steps-down newer-term 9',
    'server 5 is unreachable -> abort snapshot': 'unreachable server 5 unknown',
    '> recv request vote result from server 5': 'reaches server 5',
    'start persisting snapshot (90^8)': 'catching-up',
    'attempt 2: server 192.0.2.5:9000: no known leader': 'no-leader',
    'attempt 2: server 192.0.2.5:9000: dial: dial tcp 192.0.2.5:9000: i/o timeout':
      'unreachable 192.0.2.5:9000 timeout',
    'attempt 2: server 192.0.2.5:9000: connected': 'reaches 192.0.2.5:9000; learns-leader',
  },
  ovsdb: {
    'starting to leave cluster 77e0': 'hands-over',
    '|raft|INFO|learned cluster ID 77e0': 'knows-id 77e0',
    'terminating with signal 1 (Hangup)': 'stops',
    'terminating with signal 11 (Segmentation fault)': 'fatal',
    '|00001|raft|INFO|local server ID is 4c1d': 'starts; self 4c1d',
    'term 8: 1200 ms timeout expired, starting election': 'campaigns 8 false',
    'term 8: starting election (pre-vote)': 'steps-down no-majority; campaigns 8 true',
    'term 9: starting election (vote)': 'campaigns 9 false',
    'term 9: elected leader by 2+ of 3 servers': 'leads 9',
    'server 90ab is leader for term 9': 'learns-leader 90ab 9',
    'ignoring vote request received as leader': 'refuses-vote has-leader',
    'Transferring leadership to write a snapshot.': 'steps-down transfer true',
    'starting to add server 90ab (90ab at ssl:192.0.2.5:6643) to cluster 77e0': 'peer 90ab 192.0.2.5:6643',
    'learned remote address ssl:192.0.2.5:6643': 'reaches 192.0.2.5:6643',
    'DB: removing database because storage disconnected permanently': 'stops',
    'INFO|ssl:192.0.2.5:6643: connection attempt failed (No route to host)': 'unreachable 192.0.2.5:6643 no-route',
    'INFO|ssl:192.0.2.5:6643: connected': 'reaches 192.0.2.5:6643',
    'Unreasonably long 4100ms poll interval': 'slow request 4100',
    'terminating with signal 15 (Terminated)': 'stops',
  },
  rabbitmq: {
    'recover -> recover in term: 8': 'starts 8',
    "** State machine '%2F_jobs' terminating": 'fatal true',
    'pre_vote -> candidate in term: 9': 'campaigns 9',
    "granting vote for {'%2F_jobs',rabbit@b} with last indexterm {4,2} for term 9": 'votes rabbit@b 9',
    "transfer leadership to {'%2F_jobs',rabbit@b} requested": 'hands-over',
    'Logging: configured log handlers are now ACTIVE': 'starts true',
    'RabbitMQ is asked to stop...': 'stops',
    ' node           : rabbit@a': 'self rabbit@a',
    'pre_vote election called for in term 8': 'campaigns 8 true',
    'candidate -> leader in term: 9 machine version: 5': 'leads 9',
    "detected a new leader {'%2F_jobs','rabbit@b-1'} in term 9": 'peer rabbit@b-1 b-1; learns-leader rabbit@b-1 9 true',
    'Leader monitor down with noconnection': 'no-leader',
    "leader saw request_vote_rpc from {'%2F_jobs',rabbit@b} for term 9 abdicates term: 8!":
      'steps-down newer-term rabbit@b true',
    'leader not in new cluster - goodbye': 'steps-down removed true',
    'leader -> follower in term: 9': 'steps-down unknown true 9',
    "declining vote for {'%2F_jobs',rabbit@b} for term 9, candidate last log {index, term} was: {4,2}":
      'refuses-vote rabbit@b log-behind',
    'rabbit on node rabbit@b up': 'peer rabbit@b b; reaches rabbit@b',
    'node rabbit@b down: net_tick_timeout': 'unreachable rabbit@b silent',
  },
  nats: {
    'RAFT [fjFyEjc1 - _meta_] Critical write error: input/output error': 'turns-off',
    'JetStream has not established contact with a meta leader': 'no-leader',
    '[DBG] Trapped "terminated" signal': 'stops',
    'JetStream out of resources, will be DISABLED': 'turns-off JetStream',
    'JetStream cluster new remote metadata leader: n2/east': 'peer 44jzkV9D n2; learns-leader n2 true',
    "JetStream cluster new stream leader for '$G > jobs'": 'leads-group $G > jobs',
    'RAFT [fjFyEjc1 - _meta_] Started': 'starts',
    'RAFT [fjFyEjc1 - _meta_] Switching to follower': 'steps-down unknown',
    'RAFT [fjFyEjc1 - _meta_] Received a voteRequest &{term:9 lastTerm:8 lastIndex:4 candidate:44jzkV9D reply:inbox}':
      'is-asked 44jzkV9D 9 8 4 inbox',
    'RAFT [fjFyEjc1 - _meta_] Sending a voteResponse &{term:9 peer:fjFyEjc1 granted:true} -> "inbox"':
      'answers-vote 9 true inbox',
    '[INF] Starting nats-server': 'starts true',
    '[INF] Initiating Shutdown...': 'stops',
    '[INF]   Name:     n1': 'self fjFyEjc1 n1',
    'Self is new JetStream cluster metadata leader': 'leads',
    'JetStream cluster new metadata leader: n2/east': 'peer 44jzkV9D n2; learns-leader n2 true',
    'JetStream cluster no metadata leader': 'no-leader true',
    'Error trying to connect to route (attempt 3): dial tcp 192.0.2.5:6222: i/o timeout':
      'unreachable 192.0.2.5:6222 timeout',
    'Error trying to connect to route (attempt 3): lookup for host "n2.example": no such host':
      'unreachable n2.example dns',
    '[INF] 192.0.2.5:6222 - rid:8 - Route connection created': 'reaches 192.0.2.5:6222',
    'JetStream is not current with the meta leader': 'catching-up',
    'RAFT [fjFyEjc1 - S-R3F-abcdefgh] Switching to leader': 'leads',
    'RAFT [fjFyEjc1 - S-R3F-abcdefgh] AppendEntry updating leader to "44jzkV9D"': 'learns-leader 44jzkV9D',
    '[DBG] RAFT [fjFyEjc1 - _meta_] Sending out voteRequest {term:9 lastTerm:8}': 'self fjFyEjc1; campaigns 9; votes',
    'RAFT [fjFyEjc1 - _meta_] Received a voteResponse &{term:9 peer:44jzkV9D granted:false}':
      'gets-vote 44jzkV9D false 9',
    'RAFT [fjFyEjc1 - _meta_] Stepping down from leader, detected higher term: 9 vs 8': 'steps-down newer-term true 9',
    'RAFT [fjFyEjc1 - _meta_] Selected "44jzkV9D" for new leader, stepping down due to leadership transfer':
      'steps-down transfer 44jzkV9D true',
  },
};

function applyRows(rows: readonly FactPattern[], text: string): readonly Fact[] {
  return rows.flatMap(({ words, read }) => (words.some((word) => text.includes(word)) ? read(text) : []));
}

function listValues(value: unknown): readonly unknown[] {
  if (typeof value === 'object' && value !== null) return Object.values(value).flatMap(listValues);
  return value === undefined ? [] : [value];
}

describe.each(Object.entries(factLines))('the tables of %s', (name, lines) => {
  const { facts = [], messages = [] } = systems.find((system) => system.name === name) ?? {};

  it.each(Object.entries(lines))('read %s', (line, expected) => {
    const found = applyRows(facts, line).map((fact) => listValues(fact).join(' '));
    expect(found.join('; ')).toBe(expected);
  });

  it('have no row without a line here', () => {
    expect(
      facts
        .filter((row) => Object.keys(lines).every((line) => applyRows([row], line).length === 0))
        .flatMap(({ words }) => words),
    ).toEqual([]);
  });

  it.each(messages)('know the message $id', ({ id }) => {
    const line = otherLines[id] ?? '';
    const found = messages.find(
      ({ words, pattern }) => words.some((word) => line.includes(word)) && pattern?.test(line) !== false,
    );
    expect(found?.id).toBe(id);
  });
});
