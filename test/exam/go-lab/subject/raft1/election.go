package raft

import (
	"math/rand"
	"time"
)

const (
	heartbeatInterval = 100 * time.Millisecond
	electionTimeout   = 300 * time.Millisecond
)

type RequestVoteArgs struct {
	Term, CandidateId, LastLogIndex, LastLogTerm int
}

type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(args.Term)
	reply.Term = rf.currentTerm
	lastTerm := rf.at(rf.lastIndex()).Term
	isFree := rf.votedFor == nobody || rf.votedFor == args.CandidateId
	isUpToDate := args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm && args.LastLogIndex >= rf.lastIndex()
	if args.Term == rf.currentTerm && isFree && isUpToDate {
		rf.votedFor = args.CandidateId
		rf.persist()
		rf.resetTimer()
		reply.VoteGranted = true
	}
}

func (rf *Raft) resetTimer() {
	rf.deadline = time.Now().Add(electionTimeout + time.Duration(rand.Int63n(int64(electionTimeout))))
}

func (rf *Raft) ticker() {
	for !rf.killed() {
		rf.mu.Lock()
		if !time.Now().Before(rf.deadline) {
			rf.resetTimer()
			if rf.role != leader {
				rf.campaign()
			}
		}
		rest := time.Until(rf.deadline)
		rf.mu.Unlock()
		// A reset can move the deadline forward, but never to less than one timeout from now.
		if rest > electionTimeout {
			rest = electionTimeout
		}
		time.Sleep(rest)
	}
}

func (rf *Raft) campaign() {
	rf.currentTerm, rf.votedFor, rf.role = rf.currentTerm+1, rf.me, candidate
	rf.persist()
	args := RequestVoteArgs{rf.currentTerm, rf.me, rf.lastIndex(), rf.at(rf.lastIndex()).Term}
	votes := 1
	rf.forEachPeer(func(peer int) {
		var reply RequestVoteReply
		if !rf.peers[peer].Call("Raft.RequestVote", &args, &reply) {
			return
		}
		rf.mu.Lock()
		defer rf.mu.Unlock()
		rf.observe(reply.Term)
		if rf.role != candidate || rf.currentTerm != args.Term || !reply.VoteGranted {
			return
		}
		if votes++; votes > len(rf.peers)/2 {
			rf.lead()
		}
	})
}

// forEachPeer starts a goroutine for each other node.
func (rf *Raft) forEachPeer(work func(peer int)) {
	for peer := range rf.peers {
		if peer != rf.me {
			go work(peer)
		}
	}
}

func (rf *Raft) lead() {
	rf.role = leader
	rf.nextIndex, rf.matchIndex = make([]int, len(rf.peers)), make([]int, len(rf.peers))
	for peer := range rf.peers {
		rf.nextIndex[peer] = rf.lastIndex() + 1
	}
	go rf.heartbeats(rf.currentTerm)
}

func (rf *Raft) heartbeats(term int) {
	for !rf.killed() {
		rf.mu.Lock()
		if !rf.leads(term) {
			rf.mu.Unlock()
			return
		}
		rf.broadcast()
		rf.mu.Unlock()
		time.Sleep(heartbeatInterval)
	}
}

func (rf *Raft) leads(term int) bool {
	return rf.role == leader && rf.currentTerm == term
}

// follow returns false if the leader of that term is outdated.
func (rf *Raft) follow(term int) bool {
	rf.observe(term)
	if term < rf.currentTerm {
		return false
	}
	rf.role = follower
	rf.resetTimer()
	return true
}
