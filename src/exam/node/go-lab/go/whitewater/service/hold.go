package service

import "lab/whitewater/bridge"

// hold stops the goroutine that reads applyCh between two messages, as a scheduler can stop that of the course's tester.
//
// That tester calls Snapshot from the same goroutine, for the entry that it has just read. A held service does the same.
// So the call can come after a newer InstallSnapshot has reached the node, but never after the service has read that snapshot.
type hold struct {
	// The service is held after this many more messages. 0: never.
	remaining int
	// The calls that a held service makes before it reads on. Nil unless it is held.
	lateCalls chan func()
}

// readOn ends a hold, and plans the next one.
func (h *hold) readOn(holdAfter int) {
	h.remaining = holdAfter
	if calls := h.lateCalls; calls != nil {
		h.lateCalls = nil
		bridge.Do("service", `"reading"`)
		close(calls)
	}
}

// waitIfHeld follows each message.
func (h *hold) waitIfHeld() {
	if h.remaining == 0 {
		return
	}
	if h.remaining--; h.remaining > 0 {
		return
	}
	calls := make(chan func(), 1)
	h.lateCalls = calls
	bridge.Do("service", `"held"`)
	for call := range calls {
		call()
	}
}

// startSnapshot does not block. All calls during one hold are for the same entry, so only one has to wait.
func (h *hold) startSnapshot(call func()) {
	if h.lateCalls == nil {
		go call()
	} else if len(h.lateCalls) == 0 {
		h.lateCalls <- call
	}
}
