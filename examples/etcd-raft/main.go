// The Raft library of etcd 3.4, unchanged, behind the protocol of docs/reference/exam-protocol.md.
// With Debian's package golang-etcd-server-dev:
//
//	GOPATH=/usr/share/gocode GO111MODULE=off go build -o etcd-raft examples/etcd-raft/main.go
//	whitewater test -- ./etcd-raft
//
// The adapter owns the election timer, because the library draws its timeouts from a source that takes no seed.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math"
	"math/rand"
	"os"
	"strings"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const (
	heartbeatMs = 50
	electionMs  = 150
	// About five entries, so that a repair takes several messages.
	maxMessageBytes = 64
)

type object = map[string]any

// input is a line from the exam. It has the time and one other field.
type input struct {
	Now     int64
	Start   *start
	Message *struct {
		From string
		Body body
	}
	Wake     bool
	Propose  *string
	Snapshot *struct {
		Index uint64
		Data  string
	}
}

type start struct {
	ID    string
	Nodes []string
	Seed  int64
	Disk  disk
}

type disk struct {
	HardState pb.HardState
	Snapshot  pb.Snapshot
	Entries   []pb.Entry
}

// storage has fixed members, so the log needs no entries that add them.
type storage struct {
	*raft.MemoryStorage
	members pb.ConfState
}

func (s storage) InitialState() (pb.HardState, pb.ConfState, error) {
	hardState, _, err := s.MemoryStorage.InitialState()
	return hardState, s.members, err
}

func (s storage) contents() disk {
	hardState, _, err := s.InitialState()
	check(err)
	saved := disk{HardState: hardState, Snapshot: must(s.Snapshot())}
	if first, last := must(s.FirstIndex()), must(s.LastIndex()); first <= last {
		saved.Entries = must(s.Entries(first, last+1, math.MaxUint64))
	}
	return saved
}

type node struct {
	raw     *raft.RawNode
	storage storage
	random  *rand.Rand
	nowMs   int64
	// wakeAtMs is the next heartbeat of a leader, or else the election timeout.
	wakeAtMs int64
	effects  []object
}

func main() {
	decoder, out := json.NewDecoder(os.Stdin), bufio.NewWriter(os.Stdout)
	// The exam shows lines that are not JSON as the prints of the step.
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(out, "", 0)})
	var n node
	for {
		var in input
		err := decoder.Decode(&in)
		if err == io.EOF {
			return
		}
		check(err)
		check(json.NewEncoder(out).Encode(n.step(in)))
		check(out.Flush())
	}
}

func (n *node) step(in input) object {
	n.nowMs, n.effects = in.Now, nil
	wasLeader := n.raw != nil && n.isLeader()
	switch {
	case in.Start != nil:
		n.start(*in.Start)
	case in.Message != nil:
		n.receive(n.decode(in.Message.From, in.Message.Body))
	case in.Wake && wasLeader:
		n.raw.Tick()
	case in.Wake:
		check(n.raw.Campaign())
		n.resetElectionTimer()
	case in.Propose != nil && wasLeader:
		check(n.raw.Propose([]byte(*in.Propose)))
	case in.Snapshot != nil:
		n.compact(in.Snapshot.Index, in.Snapshot.Data)
	}
	for n.raw.HasReady() {
		n.handle(n.raw.Ready())
	}
	if n.isLeader() && (in.Wake || !wasLeader) {
		n.wakeAtMs = n.nowMs + heartbeatMs
	} else if wasLeader && !n.isLeader() && in.Start == nil {
		n.resetElectionTimer()
	}
	return object{"do": n.effects, "wakeAt": n.wakeAtMs, "state": n.state()}
}

// start also serves for a restart, so it keeps nothing but the disk.
func (n *node) start(s start) {
	*n = node{nowMs: n.nowMs, random: rand.New(rand.NewSource(s.Seed))}
	n.storage.MemoryStorage = raft.NewMemoryStorage()
	for _, name := range s.Nodes {
		n.storage.members.Voters = append(n.storage.members.Voters, parseID(name))
	}
	n.store(s.Disk)
	n.restore(s.Disk.Snapshot)
	n.raw = must(raft.NewRawNode(&raft.Config{
		ID:              parseID(s.ID),
		Storage:         n.storage,
		HeartbeatTick:   1,
		ElectionTick:    10, // Has no effect, because only a leader ticks.
		MaxSizePerMsg:   maxMessageBytes,
		MaxInflightMsgs: 256,
	}))
	n.resetElectionTimer()
}

func (n *node) receive(m pb.Message) {
	check(n.raw.Step(m))
	if status := n.raw.BasicStatus(); m.Term == status.Term && m.From == status.Lead {
		n.resetElectionTimer()
	}
}

func (n *node) compact(index uint64, data string) {
	if index < must(n.storage.FirstIndex()) {
		return
	}
	must(n.storage.CreateSnapshot(index, &n.storage.members, []byte(data)))
	check(n.storage.Compact(index))
	n.do("save", n.storage.contents())
}

// handle keeps the order that the library asks for: save, send, apply.
func (n *node) handle(ready raft.Ready) {
	if !raft.IsEmptyHardState(ready.HardState) || !raft.IsEmptySnap(ready.Snapshot) || len(ready.Entries) > 0 {
		n.store(disk{ready.HardState, ready.Snapshot, ready.Entries})
		n.do("save", n.storage.contents())
	}
	for _, m := range ready.Messages {
		n.do("send", object{"to": formatID(m.To), "body": encode(m)})
		if m.Type == pb.MsgVoteResp && !m.Reject {
			n.resetElectionTimer()
		}
		if m.Type == pb.MsgSnap {
			// Without a report, the leader waits for ever if the snapshot is lost.
			n.raw.ReportSnapshot(m.To, raft.SnapshotFinish)
		}
	}
	n.restore(ready.Snapshot)
	for _, e := range ready.CommittedEntries {
		n.do("apply", object{"index": e.Index, "command": string(e.Data)})
	}
	n.raw.Advance(ready)
}

func (n *node) store(changes disk) {
	if !raft.IsEmptySnap(changes.Snapshot) {
		check(n.storage.ApplySnapshot(changes.Snapshot))
	}
	if !raft.IsEmptyHardState(changes.HardState) {
		check(n.storage.SetHardState(changes.HardState))
	}
	check(n.storage.Append(changes.Entries))
}

func (n *node) restore(snapshot pb.Snapshot) {
	if !raft.IsEmptySnap(snapshot) {
		n.do("restore", object{"index": snapshot.Metadata.Index, "data": string(snapshot.Data)})
	}
}

func (n *node) state() object {
	status, saved := n.raw.BasicStatus(), n.storage.contents()
	return object{
		"role":        strings.TrimPrefix(status.RaftState.String(), "State"),
		"currentTerm": status.Term,
		"votedFor":    formatID(status.Vote),
		"commitIndex": status.Commit,
		"log":         encodeEntries(saved.Entries),
		"snapshot":    object{"index": saved.Snapshot.Metadata.Index, "term": saved.Snapshot.Metadata.Term},
	}
}

func (n *node) isLeader() bool { return n.raw.BasicStatus().RaftState == raft.StateLeader }

func (n *node) resetElectionTimer() { n.wakeAtMs = n.nowMs + electionMs + n.random.Int63n(electionMs) }

func (n *node) do(effect string, value any) { n.effects = append(n.effects, object{effect: value}) }

// body has the fields of all messages, with the names of Figures 2 and 13.
type body struct {
	Type, Data                              string
	Term, LastLogIndex, LastLogTerm         uint64
	PrevLogIndex, PrevLogTerm, LeaderCommit uint64
	MatchIndex, RejectedIndex, RejectHint   uint64
	LastIncludedIndex, LastIncludedTerm     uint64
	VoteGranted, Success                    bool
	Entries                                 []entry
}

type entry struct {
	Term    uint64 `json:"term"`
	Command string `json:"command"`
}

func encode(m pb.Message) object {
	switch m.Type {
	case pb.MsgVote:
		return object{"type": "RequestVote", "term": m.Term, "lastLogIndex": m.Index, "lastLogTerm": m.LogTerm}
	case pb.MsgVoteResp:
		return object{"type": "RequestVoteReply", "term": m.Term, "voteGranted": !m.Reject}
	case pb.MsgApp:
		return object{"type": "AppendEntries", "term": m.Term, "prevLogIndex": m.Index, "prevLogTerm": m.LogTerm,
			"entries": encodeEntries(m.Entries), "leaderCommit": m.Commit}
	case pb.MsgAppResp: // It also answers a snapshot.
		if m.Reject {
			return object{"type": "AppendEntriesReply", "term": m.Term, "success": false,
				"rejectedIndex": m.Index, "rejectHint": m.RejectHint}
		}
		return object{"type": "AppendEntriesReply", "term": m.Term, "success": true, "matchIndex": m.Index}
	case pb.MsgHeartbeat: // It checks no entry, so it has no prevLogIndex and its reply has no success.
		return object{"type": "Heartbeat", "term": m.Term, "leaderCommit": m.Commit}
	case pb.MsgHeartbeatResp:
		return object{"type": "HeartbeatReply", "term": m.Term}
	case pb.MsgSnap:
		return object{"type": "InstallSnapshot", "term": m.Term, "lastIncludedIndex": m.Snapshot.Metadata.Index,
			"lastIncludedTerm": m.Snapshot.Metadata.Term, "data": string(m.Snapshot.Data)}
	}
	panic("cannot send " + m.Type.String())
}

func encodeEntries(entries []pb.Entry) []entry {
	encoded := make([]entry, len(entries))
	for i, e := range entries {
		encoded[i] = entry{e.Term, string(e.Data)}
	}
	return encoded
}

func (n *node) decode(from string, b body) pb.Message {
	m := pb.Message{From: parseID(from), To: n.raw.BasicStatus().ID, Term: b.Term}
	switch b.Type {
	case "RequestVote":
		m.Type, m.Index, m.LogTerm = pb.MsgVote, b.LastLogIndex, b.LastLogTerm
	case "RequestVoteReply":
		m.Type, m.Reject = pb.MsgVoteResp, !b.VoteGranted
	case "AppendEntries":
		m.Type, m.Index, m.LogTerm, m.Commit = pb.MsgApp, b.PrevLogIndex, b.PrevLogTerm, b.LeaderCommit
		for i, e := range b.Entries {
			m.Entries = append(m.Entries, pb.Entry{Index: m.Index + 1 + uint64(i), Term: e.Term, Data: []byte(e.Command)})
		}
	case "AppendEntriesReply":
		m.Type, m.Index = pb.MsgAppResp, b.MatchIndex
		if !b.Success {
			m.Reject, m.Index, m.RejectHint = true, b.RejectedIndex, b.RejectHint
		}
	case "Heartbeat":
		m.Type, m.Commit = pb.MsgHeartbeat, b.LeaderCommit
	case "HeartbeatReply":
		m.Type = pb.MsgHeartbeatResp
	case "InstallSnapshot":
		last := pb.SnapshotMetadata{Index: b.LastIncludedIndex, Term: b.LastIncludedTerm, ConfState: n.storage.members}
		m.Type, m.Snapshot = pb.MsgSnap, pb.Snapshot{Metadata: last, Data: []byte(b.Data)}
	default:
		panic("cannot receive " + b.Type)
	}
	return m
}

// parseID turns "n3" into 3.
func parseID(name string) (id uint64) {
	must(fmt.Sscanf(name, "n%d", &id))
	return id
}

func formatID(id uint64) string {
	if id == raft.None {
		return ""
	}
	return fmt.Sprintf("n%d", id)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
