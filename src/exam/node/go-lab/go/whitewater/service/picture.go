package service

import (
	"reflect"
	"strconv"
	"strings"

	"lab/whitewater/bridge"
)

// picture reads the private fields of a node whose names are usual. They are drawn, and never judged.
type picture struct {
	node reflect.Value
	// Each is a path of fields from the node, or nil.
	vote, commit, log, snapshotTerm []int
	// The fields of an entry, or -1.
	term, command, index int
}

func findPicture(node reflect.Value) picture {
	p := picture{node: node}
	p.search(node.Type(), nil)
	return p
}

func plain(field reflect.StructField) string {
	return strings.NewReplacer("_", "", "idx", "index").Replace(strings.ToLower(field.Name))
}

func direct(kind reflect.Type) reflect.Type {
	for kind.Kind() == reflect.Ptr {
		kind = kind.Elem()
	}
	return kind
}

// search also looks into the node's own inner structs, two levels deep. The first match wins.
func (p *picture) search(structure reflect.Type, outer []int) {
	structure = direct(structure)
	if structure.Kind() != reflect.Struct || structure.PkgPath() != direct(p.node.Type()).PkgPath() || len(outer) > 2 {
		return
	}
	fields := bridge.FieldsOf(structure)
	pathTo := func(place int) []int { return append(append([]int{}, outer...), place) }
	for place, field := range fields {
		name := plain(field)
		switch {
		case p.vote == nil && (name == "votedfor" || name == "votefor"):
			p.vote = pathTo(place)
		case p.commit == nil && (name == "commitindex" || name == "committedindex" || name == "committed"):
			p.commit = pathTo(place)
		case p.snapshotTerm == nil && strings.HasSuffix(name, "term") && (strings.Contains(name, "includ") || strings.Contains(name, "snap")):
			p.snapshotTerm = pathTo(place)
		case p.log == nil && field.Type.Kind() == reflect.Slice && (strings.Contains(name, "log") || name == "entries") && p.readEntry(direct(field.Type.Elem())):
			p.log = pathTo(place)
		}
	}
	for place, field := range fields {
		if direct(field.Type) != direct(p.node.Type()) {
			p.search(field.Type, pathTo(place))
		}
	}
}

// readEntry returns true if the type has a term and a command.
func (p *picture) readEntry(entry reflect.Type) bool {
	p.term, p.command, p.index = -1, -1, -1
	if entry.Kind() != reflect.Struct {
		return false
	}
	for place, field := range bridge.FieldsOf(entry) {
		switch name := plain(field); {
		case strings.HasPrefix(name, "snapshot"): // The log can be a list of ApplyMsg.
		case field.Type.Kind() == reflect.Interface:
			p.command = place
		case name == "term" || p.term < 0 && strings.HasSuffix(name, "term"):
			p.term = place
		case name == "index" || p.index < 0 && strings.HasSuffix(name, "index"):
			p.index = place
		}
	}
	return p.term >= 0 && p.command >= 0
}

// at returns an invalid value if there is no such field.
func (p picture) at(path []int) reflect.Value {
	if path == nil {
		return reflect.Value{}
	}
	value := p.node
	for _, place := range path {
		if value = bridge.Direct(value); !value.IsValid() {
			break
		}
		value = value.Field(place)
	}
	return value
}

func (p picture) length() int {
	if log := p.at(p.log); log.IsValid() {
		return log.Len()
	}
	return 0
}

// draw returns the fields of a state of the step protocol. base is the last index in the saved snapshot.
func (p picture) draw(base int, hasPlaceholder bool) string {
	var fields []string
	if vote, isKnown := bridge.Whole(p.at(p.vote)); isKnown && vote < 0 {
		fields = append(fields, `"vote":null`)
	} else if isKnown {
		fields = append(fields, `"vote":`+bridge.Name(vote))
	}
	if commit, isKnown := bridge.Whole(p.at(p.commit)); isKnown {
		fields = append(fields, `"commit":`+strconv.Itoa(commit))
	}
	if log := p.at(p.log); log.IsValid() {
		fields = append(fields, p.drawLog(log, base, hasPlaceholder))
	}
	return "{" + strings.Join(fields, ",") + "}"
}

func (p picture) drawLog(log reflect.Value, base int, hasPlaceholder bool) string {
	field := func(place, field int) reflect.Value {
		if entry := bridge.Direct(log.Index(place)); entry.IsValid() && field >= 0 {
			return entry.Field(field)
		}
		return reflect.Value{}
	}
	first := base + 1
	if hasPlaceholder {
		first = base
	}
	if count := log.Len(); count > 0 {
		if last, isKnown := bridge.Whole(field(count-1, p.index)); isKnown && last > base {
			// If the field counts from 0, it moves the first entry after the snapshot into it.
			numbered := last - count + 1
			if numbered != first-1 || !isAfterSnapshot(field(base-numbered, p.term), field(base-numbered, p.command)) {
				first = numbered
			}
		}
	}
	baseTerm, _ := bridge.Whole(p.at(p.snapshotTerm))
	var entries []string
	for place := 0; place < log.Len(); place++ {
		term, _ := bridge.Whole(field(place, p.term))
		if first+place > base {
			entries = append(entries, "["+strconv.Itoa(term)+","+bridge.JSON(field(place, p.command))+"]")
		} else if first+place == base && term > 0 {
			baseTerm = term
		}
	}
	return `"snapshot":{"index":` + strconv.Itoa(base) + `,"term":` + strconv.Itoa(baseTerm) + `},"log":[` + strings.Join(entries, ",") + `]`
}

// isAfterSnapshot returns true if the entry can be neither a placeholder nor the last one in the saved snapshot.
func isAfterSnapshot(term, command reflect.Value) bool {
	base, data := savedSnapshot()
	if base == 0 {
		number, _ := bridge.Whole(term)
		return number > 0
	}
	write := bridge.JSON(command)
	return strings.Contains(write, "=") && write != bridge.Quote(strings.Split(string(data), snapshotWords)[0])
}
