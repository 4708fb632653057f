// Package bridge passes the effects of a node to the exam. src/exam/core/go-lab/go-instance.ts is its other side.
//
// These packages are built inside the person's module, so they use no language feature after Go 1.15.
// WebAssembly has one thread and switches goroutines only where they block, so they need no locks.
package bridge

import (
	"encoding/base64"
	"strconv"
	"syscall/js"
)

var output = js.Global().Get("whitewaterOutput")

// Do adds an effect of the step protocol to the present step. value is JSON.
func Do(effect, value string) {
	output.Invoke(effect, value)
}

// Name returns the exam's name of a peer, as JSON.
func Name(peer int) string {
	return `"n` + strconv.Itoa(peer+1) + `"`
}

// Pack returns bytes as a JSON string.
func Pack(data []byte) string {
	return `"` + base64.StdEncoding.EncodeToString(data) + `"`
}

// Unpack reverses Pack, for the text between the quotes.
func Unpack(text string) []byte {
	data, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		panic(err)
	}
	return data
}
