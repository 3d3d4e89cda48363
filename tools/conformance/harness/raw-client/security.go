package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// dial opens the socket. With the settings of a secured cluster in the environment, it uses TLS and authenticates.
func (c *connection) dial(timeout time.Duration) (err error) {
	dialer := &net.Dialer{Timeout: timeout}
	text, isSecured := os.LookupEnv("CONFORMANCE_CLIENT_SECURITY")
	if !isSecured {
		c.socket, err = dialer.Dial("tcp", c.address)
		return err
	}
	var settings map[string]string
	if err := json.Unmarshal([]byte(text), &settings); err != nil {
		return err
	}
	certificate, err := os.ReadFile(settings["ssl.ca.location"])
	if err != nil {
		return err
	}
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(certificate)
	if c.socket, err = tls.DialWithDialer(dialer, "tcp", c.address, config); err != nil {
		return err
	}
	credentials := scram.Auth{User: settings["sasl.username"], Pass: settings["sasl.password"]}
	return c.authenticate(credentials.AsSha512Mechanism(), timeout)
}

func (c *connection) authenticate(mechanism sasl.Mechanism, timeout time.Duration) error {
	if _, err := c.roundTrip(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: mechanism.Name()}, timeout); err != nil {
		return err
	}
	session, message, err := mechanism.Authenticate(context.Background(), c.address)
	for isDone := false; err == nil && !isDone; {
		var response kmsg.Response
		if response, err = c.roundTrip(&kmsg.SASLAuthenticateRequest{SASLAuthBytes: message}, timeout); err != nil {
			return err
		}
		challenge := response.(*kmsg.SASLAuthenticateResponse)
		if challenge.ErrorCode != 0 {
			return fmt.Errorf("SASL authentication failed with error code %d", challenge.ErrorCode)
		}
		isDone, message, err = session.Challenge(challenge.SASLAuthBytes)
	}
	return err
}
