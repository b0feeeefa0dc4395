// The library draws its election time-outs from a private generator, which it seeds from the real clock. No two runs
// would be the same. It has no option for a seed, so this file reaches the generator through the linker.

package main

import (
	"math/rand"
	"sync"
	"unsafe"
)

//go:linkname globalRand go.etcd.io/etcd/raft.globalRand
var globalRand unsafe.Pointer

// lockedRand has the layout of that variable in raft.go of etcd 3.4.
type lockedRand struct {
	_         sync.Mutex
	generator *rand.Rand
}

// seedLibrary makes the library draw from EDDY_SEED.
func seedLibrary() {
	(*lockedRand)(globalRand).generator = Random
}
