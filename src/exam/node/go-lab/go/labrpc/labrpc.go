// Package labrpc stands in for that of the course. Its calls go through the network of the exam.
package labrpc

import "lab/whitewater/bridge"

type ClientEnd struct{ peer int }

// Ends returns the peers of a cluster of that size.
func Ends(count int) []*ClientEnd {
	ends := make([]*ClientEnd, count)
	for peer := range ends {
		ends[peer] = &ClientEnd{peer}
	}
	return ends
}

// Call returns false if no reply comes in time.
func (e *ClientEnd) Call(serviceMethod string, args, reply interface{}) bool {
	return bridge.Call(e.peer, serviceMethod, args, reply)
}
