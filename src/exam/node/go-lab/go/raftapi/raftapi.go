// Package raftapi stands in for that of the course, if the folder has none.
package raftapi

// Raft leaves out Kill, which only some years have.
type Raft interface {
	GetState() (term int, isLeader bool)
	Start(command interface{}) (index, term int, isLeader bool)
	Snapshot(index int, snapshot []byte)
}

type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	CommandIndex, SnapshotIndex, SnapshotTerm int
	Command                                   interface{}
	Snapshot                                  []byte
}
