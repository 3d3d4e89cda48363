// Command raw-client sends single requests to a Kafka broker in a given version, and prints the raw responses. One
// JSON line in, {"api": "Metadata", "version": 12, "body": {...}, "timeoutMs": 1000}; one JSON line out: the response with the
// field names of franz-go's kmsg, or {"failure": "closed"} or {"failure": "timeout"}. Never part of the product.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// requestBytesMax bounds a line: the largest request of any test is a few records of a megabyte.
const requestBytesMax = 64 << 20

type commandLine struct {
	API       string          `json:"api"`
	Version   int16           `json:"version"`
	Body      json.RawMessage `json:"body"`
	TimeoutMs int             `json:"timeoutMs"`
}

func main() {
	if len(os.Args) != 2 {
		fail(errors.New("usage: raw-client HOST:PORT"))
	}
	broker := connection{address: os.Args[1]}
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, requestBytesMax)
	responses := json.NewEncoder(os.Stdout)
	for lines.Scan() {
		request, timeout, err := parse(lines.Bytes())
		if err != nil {
			fail(err)
		}
		response, err := broker.roundTrip(request, timeout)
		var lost lostResponse
		switch {
		case errors.As(err, &lost):
			err = responses.Encode(map[string]string{"failure": string(lost)})
		case err == nil:
			err = responses.Encode(response)
		}
		if err != nil {
			fail(err)
		}
	}
	if err := lines.Err(); err != nil {
		fail(err)
	}
}

// parse makes the request a line describes. What does not fit is an error: a request that was never sent proves nothing.
func parse(line []byte) (kmsg.Request, time.Duration, error) {
	var command commandLine
	if err := json.Unmarshal(line, &command); err != nil {
		return nil, 0, err
	}
	for key := int16(0); key <= kmsg.MaxKey; key++ {
		if kmsg.NameForKey(key) != command.API {
			continue
		}
		request := kmsg.RequestForKey(key)
		if err := fill(request, command.Body); err != nil {
			return nil, 0, fmt.Errorf("%s: %w", command.API, err)
		}
		request.SetVersion(command.Version)
		return request, time.Duration(command.TimeoutMs) * time.Millisecond, nil
	}
	return nil, 0, fmt.Errorf("there is no API named %q", command.API)
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}
