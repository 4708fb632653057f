// A Raft node for Maelstrom's workload lin-kv. `traits` plants mistakes in it, or changes its habits within the rules.

/**
 * @typedef {{ type: string, key?: number, value?: number, from?: number, to?: number, msg_id?: number }} Request
 * @typedef {{ term: number, op: (Request & { client: string }) | null }} Entry
 * @typedef {Request & { node_id: string, node_ids: string[], term: number, last_log_index: number, last_log_term: number,
 *   vote_granted: boolean, prev_log_index: number, prev_log_term: number, entries: Entry[], leader_commit: number, success: boolean,
 *   upto: number }} Body
 * @typedef {{ src: string, dest: string, body: Body }} Message
 * @typedef {{ write(line: string): void, setTimer(ms: number, onEnd: () => void): () => void, random(): number,
 *   load(): string | undefined, save(text: string): void }} Ports
 */

/** @type {(text: string) => unknown} */
const parse = JSON.parse;

/**
 * Returns the function that takes a line of input.
 * @param {Ports} ports
 * @param {readonly string[]} traits
 * @param {number} electionMs
 */
export function startNode(ports, traits, electionMs) {
  const has = (/** @type {string} */ trait) => traits.includes(trait);
  /** Added to each index in a message. */
  const base = has('counts-from-0') ? -1 : has('has-placeholder') ? 1 : 0;
  const disk = /** @type {{ term: number, vote: string | null, log: Entry[] }} */ (
    parse(ports.load() ?? '{"term":0,"vote":null,"log":[]}')
  );
  const { log } = disk;
  let [id, role, leader, commit, applied, lastId] = ['', 'follower', '', 0, 0, 0];
  /** @type {string[]} */
  let peers = [];
  let votes = new Set();
  /** @type {Map<string, { next: number, match: number }>} */
  let progress = new Map();
  /** @type {Map<number | undefined, number | undefined>} */
  const store = new Map();
  let cancelTimer = () => {};

  const termAt = (/** @type {number} */ index) => log[index - 1]?.term ?? 0;
  const majority = () => (has('half-is-majority') ? Math.ceil((peers.length + 1) / 2) : ((peers.length + 1) >> 1) + 1);

  /** @param {string} dest @param {object} body */
  function send(dest, body) {
    ports.save(JSON.stringify(has('vote-not-saved') ? { ...disk, vote: null } : disk));
    lastId += 1;
    const line = JSON.stringify({ src: id, dest, body: { ...body, msg_id: lastId } });
    // As with a thread for each message, which writes after it has released the lock.
    if (has('writes-late')) ports.setTimer((ports.random() * electionMs) / 5, () => ports.write(line));
    else ports.write(line);
  }

  /** @param {string} dest @param {Request} request @param {object} body */
  function reply(dest, request, body) {
    send(dest, has('omits-reply-ids') ? body : { ...body, in_reply_to: request.msg_id });
  }

  function setTimer() {
    cancelTimer();
    if (role === 'leader') cancelTimer = ports.setTimer(electionMs / 5, replicate);
    else cancelTimer = ports.setTimer(electionMs * (1 + ports.random()), campaign);
  }

  function campaign() {
    [role, leader, disk.term, disk.vote, votes] = ['candidate', '', disk.term + 1, id, new Set([id])];
    const last = { last_log_index: log.length + base, last_log_term: termAt(log.length) };
    for (const peer of peers) send(peer, { type: 'request_vote', term: disk.term, ...last });
    setTimer();
  }

  function replicate() {
    for (const [peer, { next }] of progress) {
      const prev = { prev_log_index: next - 1 + base, prev_log_term: termAt(next - 1) };
      const leader_commit = commit + (has('commit-is-a-count') ? 0 : base);
      send(peer, { type: 'append_entries', term: disk.term, ...prev, entries: log.slice(next - 1), leader_commit });
    }
    setTimer();
  }

  /** @param {Request} op */
  function execute({ type, key, value, from, to }) {
    if (type !== 'write' && !store.has(key)) return { type: 'error', code: 20 };
    if (type === 'read') return { type: 'read_ok', value: store.get(key) };
    if (type === 'cas' && store.get(key) !== from && !has('cas-ignores-from')) return { type: 'error', code: 22 };
    store.set(key, type === 'cas' ? to : value);
    return { type: `${type}_ok` };
  }

  /** @param {number} index */
  function commitUpTo(index) {
    for (commit = Math.max(commit, index); applied < commit; applied += 1) {
      const op = log[applied]?.op;
      const answer = op && execute(op);
      if (op && answer && role === 'leader') reply(op.client, op, answer);
    }
  }

  /** @param {Message} message */
  function onVoteRequest({ src, body }) {
    const [lastIndex, lastTerm] = [body.last_log_index - base, body.last_log_term];
    const ownTerm = termAt(log.length);
    const isLongEnough = lastIndex >= log.length || has('ignores-log-length');
    const isUpToDate = lastTerm === ownTerm || has('longer-log-wins') ? isLongEnough : lastTerm > ownTerm;
    const isFree = (disk.vote ?? src) === src || has('votes-twice');
    const vote_granted = body.term === disk.term && isFree && isUpToDate;
    if (vote_granted) {
      disk.vote = src;
      setTimer();
    }
    reply(src, body, { type: 'request_vote_res', term: disk.term, vote_granted });
  }

  /** @param {Message} message */
  function onVote({ src, body }) {
    if (role !== 'candidate' || !body.vote_granted || (body.term !== disk.term && !has('counts-old-votes'))) return;
    if (votes.add(src).size < majority()) return;
    role = 'leader';
    progress = new Map(peers.map((peer) => [peer, { next: log.length + 1, match: 0 }]));
    if (has('appends-no-op')) log.push({ term: disk.term, op: null });
    replicate();
  }

  /** @param {Message} message */
  function onAppend({ src, body }) {
    const prev = body.prev_log_index - base;
    const isCurrent = body.term === disk.term || has('obeys-old-leader');
    const success =
      isCurrent && prev <= log.length && (termAt(prev) === body.prev_log_term || has('ignores-previous-term'));
    const upto = success ? prev + body.entries.length : Math.min(log.length, prev - 1);
    if (isCurrent) {
      [role, leader] = ['follower', src];
      setTimer();
    }
    if (success) {
      if (has('always-truncates')) log.length = prev;
      for (const [place, entry] of body.entries.entries()) {
        if (log[prev + place]?.term !== entry.term) log.splice(prev + place, Infinity, entry);
      }
      commitUpTo(Math.min(body.leader_commit - (has('commit-is-a-count') ? 0 : base), upto));
    }
    reply(src, body, { type: 'append_entries_res', term: disk.term, success, upto: isCurrent ? upto : -1 });
  }

  /** @param {Message} message */
  function onAppendReply({ src, body }) {
    // As a closure over the variable of a loop does, which sees its last value.
    const behind = peers.filter((peer) => (progress.get(peer)?.match ?? 0) < body.upto).at(-1);
    const peer = progress.get(has('credits-wrong-follower') && body.success ? (behind ?? src) : src);
    if (role !== 'leader' || body.term !== disk.term || peer === undefined || (!body.success && body.upto < 0)) return;
    if (body.success) peer.match = Math.max(peer.match, has('credits-whole-log') ? log.length : body.upto);
    peer.next = Math.max(peer.match, body.upto) + 1;
    const matches = [log.length, ...[...progress.values()].map(({ match }) => match)].sort((one, other) => other - one);
    const index = matches[majority() - 1] ?? 0;
    if (termAt(index) === disk.term || has('commits-old-terms')) commitUpTo(index);
  }

  /** @param {Message} message */
  function onRequest(message) {
    const { src, body } = message;
    if (role !== 'leader' && leader === '') reply(src, body, { type: 'error', code: 11 });
    else if (role !== 'leader') ports.write(JSON.stringify({ ...message, dest: leader }));
    else if (body.type === 'read' && has('reads-locally')) reply(src, body, execute(body));
    else {
      if (body.type === 'write' && has('answers-early')) reply(src, body, { type: 'write_ok' });
      log.push({ term: disk.term, op: { ...body, client: src } });
      replicate();
    }
  }

  /** @param {Message} message */
  function onInit({ src, body }) {
    id = body.node_id;
    peers = body.node_ids.filter((node) => node !== id);
    reply(src, body, { type: 'init_ok' });
    setTimer();
  }

  /** @type {Record<string, (message: Message) => void>} */
  const handlers = {
    init: onInit,
    request_vote: onVoteRequest,
    request_vote_res: onVote,
    append_entries: onAppend,
    append_entries_res: onAppendReply,
  };

  return (/** @type {string} */ line) => {
    const message = /** @type {Message} */ (parse(line));
    if (message.body.term > disk.term) {
      const wasLeader = role === 'leader';
      [disk.term, disk.vote, leader] = [message.body.term, null, ''];
      role = wasLeader && has('keeps-leading') ? role : 'follower';
      if (wasLeader) setTimer();
    }
    (handlers[message.body.type] ?? onRequest)(message);
  };
}
