package helper

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math"
	"math/rand"
	"os"
	"runtime"
	"strconv"
	"time"
)

// turn is one step of the node: a time, and at most one message.
type turn struct {
	Message
	Now, Wall int64
	Stored    []json.RawMessage // only once
	Watched   bool              // with Stored: somebody may look at the node's states
}

// never is the time of the next timer if there is none.
const never = math.MaxInt64

// host gives the node its turns, and does what the node asks for: eddy's simulator, or the real world.
type host interface {
	next() (turn, bool)
	send(dest string, message json.RawMessage)
	store(record json.RawMessage)
	replace(records []json.RawMessage)
	log(line string)
	done(due int64)
}

var (
	simulated = os.Getenv("EDDY_SEED") != ""
	seed      = time.Now().UnixNano() + int64(os.Getpid())<<32
	stdout    = os.Stdout
)

func init() {
	os.Stdout = os.Stderr // fmt.Println writes to the node's log
	if simulated {
		var err error
		seed, err = strconv.ParseInt(os.Getenv("EDDY_SEED"), 10, 64)
		check(err)
		log.SetFlags(0) // eddy adds the simulated time
	}
	rand.Seed(seed)
	runtime.GOMAXPROCS(1) // tasks take turns anyway
}

// simulator speaks the protocol of eddy's docs/reference/cooperation.md.
type simulator struct {
	in  *json.Decoder
	out *bufio.Writer
}

func newSimulator() *simulator {
	return &simulator{in: json.NewDecoder(os.Stdin), out: bufio.NewWriter(stdout)}
}

func (s *simulator) next() (t turn, ok bool) {
	err := s.in.Decode(&t)
	if err != io.EOF {
		check(err)
	}
	return t, err == nil
}

func (s *simulator) send(_ string, message json.RawMessage) { fmt.Fprintf(s.out, "%s\n", message) }

func (s *simulator) store(record json.RawMessage) { fmt.Fprintf(s.out, "store %s\n", record) }

func (s *simulator) replace(records []json.RawMessage) {
	fmt.Fprintf(s.out, "replace %s\n", encode(records))
}

func (s *simulator) log(line string) { fmt.Fprintln(os.Stderr, line) }

func (s *simulator) done(due int64) {
	if due == never {
		fmt.Fprintln(s.out, "done")
	} else {
		fmt.Fprintln(s.out, "done", due)
	}
	check(s.out.Flush())
}
