package main

import (
	"context"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	matrix "milena.invalid/conformance/client-matrix"
)

func secure(config *sarama.Config, security *matrix.Security) {
	config.Net.TLS.Enable = true
	config.Net.TLS.Config = security.TLS
	config.Net.SASL.Enable = true
	config.Net.SASL.Mechanism = sarama.SASLTypeSCRAMSHA512
	config.Net.SASL.User = security.Username
	config.Net.SASL.Password = security.Password
	config.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &scramClient{} }
}

// scramClient computes the SCRAM messages with franz-go's package, because sarama leaves that to the application.
type scramClient struct {
	session      sasl.Session
	firstMessage []byte
	isDone       bool
}

func (c *scramClient) Begin(user, password, _ string) (err error) {
	mechanism := scram.Auth{User: user, Pass: password}.AsSha512Mechanism()
	c.session, c.firstMessage, err = mechanism.Authenticate(context.Background(), "")
	return err
}

func (c *scramClient) Step(challenge string) (string, error) {
	if challenge == "" {
		return string(c.firstMessage), nil
	}
	isDone, response, err := c.session.Challenge([]byte(challenge))
	c.isDone = isDone
	return string(response), err
}

func (c *scramClient) Done() bool { return c.isDone }
