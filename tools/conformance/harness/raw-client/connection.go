package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// lostResponse is the reason why no response arrived: "closed" or "timeout".
type lostResponse string

func (lost lostResponse) Error() string { return string(lost) }

const (
	apiVersionsKey     = 18
	unsupportedVersion = 35
)

// connection dials when it is first needed, and again after a response was lost.
type connection struct {
	address     string
	socket      net.Conn
	correlation int32
}

// roundTrip sends one request and waits for its response.
func (c *connection) roundTrip(request kmsg.Request, timeout time.Duration) (kmsg.Response, error) {
	if c.socket == nil {
		if err := c.dial(timeout); err != nil {
			return nil, err
		}
	}
	frame, err := c.exchange(request, timeout)
	if err != nil {
		c.socket.Close()
		c.socket = nil
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return nil, lostResponse("timeout")
		}
		return nil, lostResponse("closed")
	}
	return decode(request, frame)
}

// exchange gives the response without its length.
func (c *connection) exchange(request kmsg.Request, timeout time.Duration) ([]byte, error) {
	c.correlation++
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID("raw-client"))
	if err := c.socket.SetDeadline(time.Now().Add(timeout)); err != nil {
		return nil, err
	}
	if _, err := c.socket.Write(formatter.AppendRequest(nil, request, c.correlation)); err != nil {
		return nil, err
	}
	var size [4]byte
	if _, err := io.ReadFull(c.socket, size[:]); err != nil {
		return nil, err
	}
	frame := make([]byte, binary.BigEndian.Uint32(size[:]))
	_, err := io.ReadFull(c.socket, frame)
	return frame, err
}

func decode(request kmsg.Request, frame []byte) (kmsg.Response, error) {
	response := request.ResponseKind()
	response.SetVersion(request.GetVersion())
	if response.Key() == apiVersionsKey && len(frame) >= 6 && binary.BigEndian.Uint16(frame[4:]) == unsupportedVersion {
		response.SetVersion(0) // a broker that does not know the version responds in the first one (KIP-511)
	}
	headerBytes := 4
	if response.IsFlexible() && response.Key() != apiVersionsKey {
		headerBytes = 5 // no tagged field of a response header exists yet
	}
	if len(frame) < headerBytes {
		return nil, fmt.Errorf("a response of %d bytes", len(frame))
	}
	if err := response.ReadFrom(frame[headerBytes:]); err != nil {
		return nil, fmt.Errorf("%s version %d cannot be decoded: %w", kmsg.NameForKey(response.Key()), request.GetVersion(), err)
	}
	return response, nil
}
