package service

import (
	"runtime"

	"lab/whitewater/bridge"
)

// watch reports the state of the node, and the calls into it that have not returned.
type watch struct {
	picture   picture
	isProbing bool
	hasProbed bool
}

func (w *watch) track(name string, work func()) {
	bridge.Do("enter", name)
	work()
	bridge.Do("leave", name)
}

// probe reports the state. GetState can wait for a lock, so it has a goroutine of its own.
func (s *service) probe() {
	if s.isProbing || !s.node.IsValid() {
		return
	}
	s.isProbing = true
	go s.call("GetState", func() {
		term, leads := termAndRole("GetState", s.invoke("GetState"))
		s.isProbing = false
		bridge.NoticeSave()
		base, _ := savedSnapshot()
		drawn := s.picture.draw(base, bridge.Disk.HasPlaceholder)
		limits := ""
		if !s.hasProbed && !(s.hasSnapshots && s.accepts("Snapshot", 0, []byte{})) {
			limits = `,"lacksSnapshotInterface":true`
		}
		s.hasProbed = true
		bridge.Do("state", `{"term":`+term+`,"leads":`+leads+`,"drawn":`+drawn+limits+`}`)
	})
}

const maxStackBytes = 1 << 18

func reportStacks() {
	text := make([]byte, maxStackBytes)
	bridge.Do("stacks", string(text[:runtime.Stack(text, true)]))
}
