// Sarama, for the matrix of clients.
package main

import (
	"context"
	"errors"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
	matrix "milena.invalid/conformance/client-matrix"
)

var codecs = map[string]sarama.CompressionCodec{
	"":       sarama.CompressionNone,
	"none":   sarama.CompressionNone,
	"gzip":   sarama.CompressionGZIP,
	"snappy": sarama.CompressionSnappy,
	"lz4":    sarama.CompressionLZ4,
	"zstd":   sarama.CompressionZSTD,
}

// A partition whose last records are invisible, such as the marks of transactions, ends with silence.
const silence = 2 * time.Second

type client struct {
	seeds     []string
	client    sarama.Client
	admin     sarama.ClusterAdmin
	producers map[string]sarama.SyncProducer
	members   map[string]*matrix.Member
}

func settings() *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.MaxVersion
	config.Producer.Return.Successes = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Retry.Max = 100
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Group.Heartbeat.Interval = 500 * time.Millisecond
	if security := matrix.ReadSecurity(); security != nil {
		secure(config, security)
	}
	return config
}

func idempotent(config *sarama.Config) {
	config.Producer.Idempotent = true
	config.Net.MaxOpenRequests = 1
}

func (c *client) producer(name string, change func(*sarama.Config)) (sarama.SyncProducer, error) {
	if found, ok := c.producers[name]; ok {
		return found, nil
	}
	config := settings()
	change(config)
	made, err := sarama.NewSyncProducer(c.seeds, config)
	if err == nil {
		c.producers[name] = made
	}
	return made, err
}

func messagesOf(topic string, values []string) []*sarama.ProducerMessage {
	messages := make([]*sarama.ProducerMessage, 0, len(values))
	for _, value := range values {
		messages = append(messages, &sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(value)})
	}
	return messages
}

func (c *client) write(request matrix.Request) (any, error) {
	name := "plain " + request.Codec
	if request.Idempotent {
		name = "idempotent " + request.Codec
	}
	producer, err := c.producer(name, func(config *sarama.Config) {
		config.Producer.Compression = codecs[request.Codec]
		if request.Idempotent {
			idempotent(config)
		}
	})
	if err != nil {
		return nil, err
	}
	return nil, producer.SendMessages(messagesOf(request.Topic, request.Values))
}

func (c *client) read(request matrix.Request) (any, error) {
	config := settings()
	if request.Committed {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	consumer, err := sarama.NewConsumer(c.seeds, config)
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	partitions, err := consumer.Partitions(request.Topic)
	if err != nil {
		return nil, err
	}
	start := sarama.OffsetOldest
	if request.Timestamp > 0 {
		start = request.Timestamp
	}
	values := []string{}
	for _, partition := range partitions {
		found, err := c.readPartition(consumer, request.Topic, partition, start)
		if err != nil {
			return nil, err
		}
		values = append(values, found...)
	}
	return values, nil
}

func (c *client) readPartition(consumer sarama.Consumer, topic string, partition int32, start int64) ([]string, error) {
	from, err := c.client.GetOffset(topic, partition, start)
	if err != nil {
		return nil, err
	}
	end, err := c.client.GetOffset(topic, partition, sarama.OffsetNewest)
	if err != nil || from >= end {
		return nil, err
	}
	reader, err := consumer.ConsumePartition(topic, partition, from)
	if err != nil {
		return nil, err
	}
	defer reader.Close()
	values := []string{}
	for {
		select {
		case message := <-reader.Messages():
			values = append(values, string(message.Value))
			if message.Offset+1 >= end {
				return values, nil
			}
		case <-time.After(silence):
			return values, nil
		}
	}
}

func (c *client) transact(request matrix.Request) (any, error) {
	producer, err := c.producer(request.ID, func(config *sarama.Config) {
		idempotent(config)
		config.Producer.Transaction.ID = request.ID
	})
	if err != nil {
		return nil, err
	}
	if err := producer.BeginTxn(); err != nil {
		return nil, err
	}
	if err := producer.SendMessages(messagesOf(request.Topic, request.Values)); err != nil {
		return nil, err
	}
	offsets := map[string][]*sarama.PartitionOffsetMetadata{request.Topic: {{Partition: 0, Offset: request.Offset}}}
	if err := producer.AddOffsetsToTxn(offsets, request.Group); err != nil {
		return nil, err
	}
	if request.Commit {
		return nil, producer.CommitTxn()
	}
	return nil, producer.AbortTxn()
}

// handler is what Sarama calls for a member.
type handler struct{ *matrix.Member }

func (h handler) Setup(session sarama.ConsumerGroupSession) error {
	count := 0
	for _, partitions := range session.Claims() {
		count += len(partitions)
	}
	h.Assigned(count)
	return nil
}

func (h handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		session.MarkMessage(message, "")
		session.Commit()
		h.Read(message.Value)
	}
	return nil
}

func (c *client) join(request matrix.Request) (any, error) {
	if request.Protocol != "classic" {
		return nil, matrix.Missing("it speaks the classic group protocol only")
	}
	group, err := sarama.NewConsumerGroup(c.seeds, request.Group, settings())
	if err != nil {
		return nil, err
	}
	member := &matrix.Member{}
	left := make(chan error, 1)
	go func() {
		for {
			err := group.Consume(context.Background(), []string{request.Topic}, handler{member})
			if errors.Is(err, sarama.ErrClosedConsumerGroup) {
				left <- nil
				return
			}
			if err != nil {
				log.Print(err)
			}
		}
	}()
	member.Leave = func() error { return errors.Join(group.Close(), <-left) }
	c.members[request.Member] = member
	return nil, nil
}

func main() {
	c := &client{
		seeds:     strings.Split(os.Args[1], ","),
		producers: map[string]sarama.SyncProducer{},
		members:   map[string]*matrix.Member{},
	}
	var err error
	if c.client, err = sarama.NewClient(c.seeds, settings()); err != nil {
		log.Fatal(err)
	}
	if c.admin, err = sarama.NewClusterAdminFromClient(c.client); err != nil {
		log.Fatal(err)
	}
	actions := matrix.Actions{
		"createTopic": c.createTopic, "topics": c.topics, "write": c.write, "read": c.read, "readSince": c.read,
		"join":     c.join,
		"member":   func(request matrix.Request) (any, error) { return c.members[request.Member].State() },
		"leave":    func(request matrix.Request) (any, error) { return nil, c.members[request.Member].Leave() },
		"transact": c.transact, "committed": c.committed, "config": c.config, "setConfig": c.setConfig,
		"groups": c.groups, "deleteRecords": c.deleteRecords, "deleteTopic": c.deleteTopic,
	}
	if err := matrix.Serve(actions); err != nil {
		log.Fatal(err)
	}
}
