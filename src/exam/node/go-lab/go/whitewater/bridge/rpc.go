package bridge

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"strconv"
	"strings"
	"time"
)

// callTimeout is the time after which a Call without a reply returns false.
// The course's network delays a reply by up to 2.2 s, and a failure by up to 7 s.
const callTimeout = 2500 * time.Millisecond

// Life differs for each start of a node, so that a reply to an earlier one finds no caller.
var Life string

var (
	calls   int
	waiting = map[string]chan []byte{}
)

// Call sends a request and waits for its reply.
func Call(peer int, serviceMethod string, args, reply interface{}) bool {
	calls++
	id := Life + "." + strconv.Itoa(calls)
	replies := make(chan []byte, 1)
	waiting[id] = replies
	send(peer, serviceMethod[strings.LastIndex(serviceMethod, ".")+1:], "call", id, reflect.ValueOf(args))
	timer := time.NewTimer(callTimeout)
	defer timer.Stop()
	select {
	case data := <-replies:
		decode(data, reflect.ValueOf(reply))
		return true
	case <-timer.C:
		delete(waiting, id)
		return false
	}
}

// TakeReply returns a reply to its caller. Each Call gets at most one.
func TakeReply(id string, data []byte) {
	if replies, isWaiting := waiting[id]; isWaiting {
		delete(waiting, id)
		replies <- data
	} else {
		Do("ignore", "true")
	}
}

// Serve calls the handler of a request, and sends its reply.
func Serve(node reflect.Value, peer int, method, id string, data []byte) {
	handler := node.MethodByName(method)
	if !handler.IsValid() || handler.Type().NumIn() != 2 || handler.Type().In(1).Kind() != reflect.Ptr {
		panic("labrpc: a peer calls " + method + ", but there is no exported method " + method + "(args, *reply)")
	}
	args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	decode(data, args)
	handler.Call([]reflect.Value{args.Elem(), reply})
	send(peer, method+"Reply", "answers", id, reply)
}

// The exam reads args. The other node reads only gob, so it gets exactly what the course's network would give it.
func send(peer int, name, role, id string, value reflect.Value) {
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).EncodeValue(value); err != nil {
		panic("labrpc cannot encode " + name + ": " + err.Error())
	}
	body := `{"type":` + Quote(name) + `,"` + role + `":"` + id + `","args":` + JSON(value) + `,"gob":` + Pack(data.Bytes()) + `}`
	Do("send", `{"to":`+Name(peer)+`,"body":`+body+`}`)
}

func decode(data []byte, target reflect.Value) {
	if err := gob.NewDecoder(bytes.NewReader(data)).DecodeValue(target); err != nil {
		panic("labrpc cannot decode " + target.Type().String() + ": " + err.Error())
	}
}
