// Package raft is the subject of the tests of the exam. They plant mistakes in it by editing its text.
package raft

import (
	"bytes"
	"sync"
	"sync/atomic"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/raftapi"
	tester "6.5840/tester1"
)

type role int

const (
	follower role = iota
	candidate
	leader
)

const nobody = -1

type Entry struct {
	Term    int
	Command interface{}
}

type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *tester.Persister
	me        int
	dead      int32

	currentTerm int
	votedFor    int
	// log[0] stands for the last entry in the snapshot, whose index is base.
	log      []Entry
	base     int
	snapshot []byte

	role        role
	deadline    time.Time
	commitIndex int
	lastApplied int
	committed   *sync.Cond
	nextIndex   []int
	matchIndex  []int
}

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	rf := &Raft{peers: peers, persister: persister, me: me, votedFor: nobody, log: []Entry{{}}}
	rf.committed = sync.NewCond(&rf.mu)
	rf.readPersist()
	rf.commitIndex, rf.lastApplied = rf.base, rf.base
	rf.resetTimer()
	go rf.ticker()
	go rf.applier(applyCh)
	return rf
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.role == leader
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != leader {
		return -1, rf.currentTerm, false
	}
	rf.log = append(rf.log, Entry{rf.currentTerm, command})
	rf.persist()
	rf.broadcast()
	return rf.lastIndex(), rf.currentTerm, true
}

func (rf *Raft) PersistBytes() int {
	return rf.persister.RaftStateSize()
}

func (rf *Raft) Kill() {
	atomic.StoreInt32(&rf.dead, 1)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.committed.Signal()
}

func (rf *Raft) killed() bool {
	return atomic.LoadInt32(&rf.dead) == 1
}

// applier releases the lock while it sends, because the service can call Snapshot before it reads on.
func (rf *Raft) applier(applyCh chan raftapi.ApplyMsg) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	for !rf.killed() {
		var message raftapi.ApplyMsg
		switch {
		case rf.lastApplied < rf.base:
			rf.lastApplied = rf.base
			message = raftapi.ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: rf.base, SnapshotTerm: rf.log[0].Term}
		case rf.lastApplied < rf.commitIndex:
			rf.lastApplied++
			message = raftapi.ApplyMsg{CommandValid: true, Command: rf.at(rf.lastApplied).Command, CommandIndex: rf.lastApplied}
		default:
			rf.committed.Wait()
			continue
		}
		rf.mu.Unlock()
		applyCh <- message
		rf.mu.Lock()
	}
}

// The callers of the methods below hold the lock.

func (rf *Raft) lastIndex() int {
	return rf.base + len(rf.log) - 1
}

func (rf *Raft) at(index int) Entry {
	return rf.log[index-rf.base]
}

func (rf *Raft) observe(term int) {
	if term > rf.currentTerm {
		rf.currentTerm, rf.votedFor, rf.role = term, nobody, follower
		rf.persist()
	}
}

func (rf *Raft) commit(index int) {
	if index > rf.commitIndex {
		rf.commitIndex = index
		rf.committed.Signal()
	}
}

type savedState struct {
	Term, Vote, Base int
	Log              []Entry
}

func (rf *Raft) persist() {
	var state bytes.Buffer
	if err := labgob.NewEncoder(&state).Encode(savedState{rf.currentTerm, rf.votedFor, rf.base, rf.log}); err != nil {
		panic(err)
	}
	rf.persister.Save(state.Bytes(), rf.snapshot)
}

func (rf *Raft) readPersist() {
	if rf.persister.RaftStateSize() == 0 {
		return
	}
	var saved savedState
	if err := labgob.NewDecoder(bytes.NewReader(rf.persister.ReadRaftState())).Decode(&saved); err != nil {
		panic(err)
	}
	rf.currentTerm, rf.votedFor, rf.base, rf.log = saved.Term, saved.Vote, saved.Base, saved.Log
	rf.snapshot = rf.persister.ReadSnapshot()
}
