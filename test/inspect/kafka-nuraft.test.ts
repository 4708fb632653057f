import { expect, it } from 'vitest';
import { describeEvidence } from '../../src/inspect/report/describe-report.ts';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';

const kafka = `[2026-01-02 03:04:05,100] INFO [RaftManager id=4] Completed transition to Leader(localId=4, epoch=8) from CandidateState(localId=4, epoch=8, voteStates={4=GRANTED, 5=GRANTED, 6=UNRECORDED})
[2026-01-02 03:09:05,100] INFO [RaftManager id=4] Did not receive fetch request from the majority of the voters within 3000ms.
[2026-01-02 03:09:05,101] INFO [RaftManager id=4] Completed transition to ResignedState(localId=4, epoch=8, voters=[4, 5, 6]) from Leader(localId=4, epoch=8)
[2026-01-02 03:09:07,100] INFO [RaftManager id=4] Completed transition to CandidateState(localId=4, epoch=9, voteStates={4=GRANTED, 5=UNRECORDED, 6=UNRECORDED}) from ResignedState(localId=4, epoch=8)
[2026-01-02 03:09:09,100] INFO [RaftManager id=4] Election has timed out, backing off for 100ms before becoming a candidate again
[2026-01-02 03:09:09,200] INFO [RaftManager id=4] Completed transition to CandidateState(localId=4, epoch=10, voteStates={4=GRANTED, 5=UNRECORDED, 6=UNRECORDED}) from CandidateState(localId=4, epoch=9, voteStates={4=GRANTED, 5=UNRECORDED, 6=UNRECORDED})`;

const keeper = `2026.01.02 03:04:05.100000 [ 31 ] {} <Information> RaftInstance: Server is elected as leader for term 8
2026.01.02 03:09:01.100000 [ 32 ] {} <Warning> RaftInstance: peer (5) response error: failed to connect to peer 5, k5.example:9234, error 111, Connection refused
2026.01.02 03:09:01.200000 [ 33 ] {} <Warning> RaftInstance: peer (6) response error: failed to connect to peer 6, k6.example:9234, error 111, Connection refused
2026.01.02 03:09:05.100000 [ 31 ] {} <Error> RaftInstance: will yield the leadership of this node
2026.01.02 03:09:05.200000 [ 31 ] {} <Information> RaftInstance: [BECOME FOLLOWER] term 8
2026.01.02 03:09:07.100000 [ 32 ] {} <Information> RaftInstance: [PRE-VOTE INIT] my id 4, my role candidate, term 8, log idx 90
2026.01.02 03:09:09.100000 [ 33 ] {} <Information> RaftInstance: [PRE-VOTE INIT] my id 4, my role candidate, term 8, log idx 90`;

it.each([
  ['kafka', 'node 4', kafka],
  ['nuraft', 'server 4', keeper],
])('tells from one log of %s that the leader %s has lost its majority', (system, label, text) => {
  const report = readEvidence([memoryFile('paste', new TextEncoder().encode(text))]);
  expect(report?.system.name).toBe(system);
  expect(report?.groups[0]?.elections).toMatchObject([{ term: 8, label }]);
  expect(report && describeEvidence(report).toLowerCase()).toContain(`${label} has no majority`);
});
