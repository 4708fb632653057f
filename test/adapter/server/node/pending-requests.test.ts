import { beforeEach, describe, expect, it, vi } from 'vitest';
import { clusterRequestId, PendingClientRequests } from '../../../../src/adapter/server/node/pending-requests.ts';
import { type ClientReply, MAX_REQUEST_ID_LENGTH } from '../../../../src/core/kv/client-message.ts';
import { TransientMap } from '../../../../src/core/base/transient-map.ts';
import { MAX_PENDING_CLIENT_REQUESTS } from '../../../../src/adapter/server/config/limits.ts';

const replyTo = (requestId: string): ClientReply => ({
  type: 'client-reply',
  requestId,
  outcome: { type: 'transferring' },
});

describe('PendingClientRequests', () => {
  let requests: PendingClientRequests;
  let received: unknown[];
  beforeEach(() => {
    requests = new PendingClientRequests();
    received = [];
  });

  it('delivers one reply, on deliver(), to the last listener that was added for the request', () => {
    requests.add('r', () => received.push('first'));
    requests.add('r', () => received.push('second'));
    requests.resolve(replyTo('r'));
    requests.resolve(replyTo('r'));
    expect(received).toEqual([]);
    requests.deliver();
    requests.deliver();
    expect(received).toEqual(['second']);
  });

  it('drops the reply to a cancelled request, but not that to a later request with the same id', () => {
    const cancel = requests.add('r', () => received.push('first'));
    requests.add('r', () => received.push('second'));
    cancel();
    requests.add('s', () => received.push('third'))();
    requests.resolve(replyTo('s'));
    requests.resolve(replyTo('r'));
    requests.deliver();
    expect(received).toEqual(['second']);
  });

  it('lets a listener add the same request again', () => {
    requests.add('r', () => requests.add('r', () => received.push('again')));
    requests.resolve(replyTo('r'));
    requests.deliver();
    requests.resolve(replyTo('r'));
    requests.deliver();
    expect(received).toEqual(['again']);
  });

  it(`holds ${MAX_PENDING_CLIENT_REQUESTS} requests and evicts the oldest for one more`, () => {
    const add = (number: number): (() => void) => requests.add(String(number), () => received.push(number));
    for (let number = 0; number <= MAX_PENDING_CLIENT_REQUESTS; number++) add(number);
    expect(requests.size).toBe(MAX_PENDING_CLIENT_REQUESTS);
    for (const number of [0, 1, MAX_PENDING_CLIENT_REQUESTS]) requests.resolve(replyTo(String(number)));
    requests.deliver();
    expect(received).toEqual([1, MAX_PENDING_CLIENT_REQUESTS]);
  });

  it('evicts a request without a look-up for each request of other requesters', () => {
    for (let number = 0; number < MAX_PENDING_CLIENT_REQUESTS; number++) {
      requests.add(String(number), () => undefined, number < 4_000 ? 'early' : 'late');
    }
    const get = vi.spyOn(TransientMap.prototype, 'get');
    requests.add('one more', () => undefined, 'late');
    const lookUps = get.mock.calls.length;
    get.mockRestore();
    expect(lookUps).toBeLessThan(10);
  });

  it('evicts only requests of the requester that has the most', () => {
    const add = (requester: string, requestId: string): (() => void) =>
      requests.add(clusterRequestId(requester, requestId), () => received.push(`${requester} ${requestId}`), requester);
    add('quiet', '1');
    add('quiet', '2');
    for (let number = 0; number < MAX_PENDING_CLIENT_REQUESTS * 2; number++) add('busy', String(number));
    expect(requests.size).toBe(MAX_PENDING_CLIENT_REQUESTS);
    add('late', '1');
    for (const id of ['quiet.1', 'quiet.2', 'late.1', 'busy.10002', 'busy.10003']) requests.resolve(replyTo(id));
    requests.deliver();
    expect(received).toEqual(['quiet 1', 'quiet 2', 'late 1', 'busy 10003']);
  });
});

describe('clusterRequestId', () => {
  it('replaces an id that is too long with a short, unique one', () => {
    const long = (end: string): string => clusterRequestId('requester', 'x'.repeat(MAX_REQUEST_ID_LENGTH - 1) + end);
    expect(long('a').length).toBeLessThanOrEqual(MAX_REQUEST_ID_LENGTH);
    expect(long('a')).toBe(long('a'));
    expect(long('b')).not.toBe(long('a'));
  });
});
