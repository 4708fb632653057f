package raft

type InstallSnapshotArgs struct {
	Term, LeaderId, LastIncludedIndex, LastIncludedTerm int
	Data                                                []byte
}

type InstallSnapshotReply struct {
	Term int
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.base {
		rf.compact(index, rf.at(index).Term, snapshot)
	}
}

func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.follow(args.Term) && args.LastIncludedIndex > rf.commitIndex {
		rf.compact(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)
		rf.commit(args.LastIncludedIndex)
	}
	reply.Term = rf.currentTerm
}

// compact keeps the entries after the snapshot only if the log has its last entry.
func (rf *Raft) compact(index, term int, snapshot []byte) {
	kept := []Entry{{Term: term}}
	if index < rf.lastIndex() && rf.at(index).Term == term {
		kept = append(kept, rf.log[index+1-rf.base:]...)
	}
	rf.log, rf.base, rf.snapshot = kept, index, snapshot
	rf.persist()
}

func (rf *Raft) sendSnapshot(peer int, args *InstallSnapshotArgs) {
	var reply InstallSnapshotReply
	if !rf.peers[peer].Call("Raft.InstallSnapshot", args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(reply.Term)
	if rf.leads(args.Term) {
		rf.confirm(peer, args.LastIncludedIndex)
	}
}
