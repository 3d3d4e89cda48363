// Franz-go, for the matrix of clients.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	matrix "milena.invalid/conformance/client-matrix"
)

var codecs = map[string]kgo.CompressionCodec{
	"":       kgo.NoCompression(),
	"none":   kgo.NoCompression(),
	"gzip":   kgo.GzipCompression(),
	"snappy": kgo.SnappyCompression(),
	"lz4":    kgo.Lz4Compression(),
	"zstd":   kgo.ZstdCompression(),
}

type client struct {
	seeds     []string
	admin     *kadm.Client
	producers map[string]*kgo.Client
	members   map[string]*matrix.Member
}

var background = context.Background()

func (c *client) open(options ...kgo.Opt) (*kgo.Client, error) {
	if security := matrix.ReadSecurity(); security != nil {
		credentials := scram.Auth{User: security.Username, Pass: security.Password}
		options = append(options, kgo.DialTLSConfig(security.TLS), kgo.SASL(credentials.AsSha512Mechanism()))
	}
	return kgo.NewClient(append(options, kgo.SeedBrokers(c.seeds...))...)
}

func (c *client) producer(name string, options ...kgo.Opt) (*kgo.Client, error) {
	if found, ok := c.producers[name]; ok {
		return found, nil
	}
	made, err := c.open(options...)
	c.producers[name] = made
	return made, err
}

func (c *client) createTopic(request matrix.Request) (any, error) {
	response, err := c.admin.CreateTopic(background, request.Partitions, request.Replicas, nil, request.Topic)
	if err != nil {
		return nil, err
	}
	return nil, response.Err
}

func (c *client) topics(matrix.Request) (any, error) {
	topics, err := c.admin.ListTopics(background)
	return topics.Names(), err
}

func recordsOf(topic string, values []string) []*kgo.Record {
	records := make([]*kgo.Record, 0, len(values))
	for _, value := range values {
		records = append(records, &kgo.Record{Topic: topic, Value: []byte(value)})
	}
	return records
}

func (c *client) write(request matrix.Request) (any, error) {
	options := []kgo.Opt{kgo.ProducerBatchCompression(codecs[request.Codec])}
	name := "idempotent " + request.Codec
	if !request.Idempotent {
		options = append(options, kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.AllISRAcks()))
		name = "plain " + request.Codec
	}
	producer, err := c.producer(name, options...)
	if err != nil {
		return nil, err
	}
	return nil, producer.ProduceSync(background, recordsOf(request.Topic, request.Values)...).FirstErr()
}

func (c *client) read(request matrix.Request) (any, error) {
	starts, err := c.admin.ListStartOffsets(background, request.Topic)
	if request.Timestamp > 0 {
		starts, err = c.admin.ListOffsetsAfterMilli(background, request.Timestamp, request.Topic)
	}
	if err != nil {
		return nil, err
	}
	ends, err := c.admin.ListEndOffsets(background, request.Topic)
	if err != nil {
		return nil, err
	}
	isolation := kgo.ReadUncommitted()
	if request.Committed {
		isolation = kgo.ReadCommitted()
	}
	from := map[string]map[int32]kgo.Offset{request.Topic: {}}
	left := map[int32]int64{}
	ends.Each(func(end kadm.ListedOffset) {
		start, _ := starts.Lookup(end.Topic, end.Partition)
		from[end.Topic][end.Partition] = kgo.NewOffset().At(start.Offset)
		if start.Offset < end.Offset {
			left[end.Partition] = end.Offset
		}
	})
	// Control records too, because the last one of a partition may be the mark of a transaction.
	consumer, err := c.open(kgo.ConsumePartitions(from), kgo.FetchIsolationLevel(isolation), kgo.KeepControlRecords())
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	values := []string{}
	deadline, cancel := context.WithTimeout(background, 30*time.Second)
	defer cancel()
	for len(left) > 0 {
		fetches := consumer.PollFetches(deadline)
		if err := fetches.Err(); err != nil {
			return nil, err
		}
		fetches.EachRecord(func(record *kgo.Record) {
			if !record.Attrs.IsControl() {
				values = append(values, string(record.Value))
			}
			if record.Offset+1 >= left[record.Partition] {
				delete(left, record.Partition)
			}
		})
	}
	return values, nil
}

func (c *client) join(request matrix.Request) (any, error) {
	member := &matrix.Member{}
	assigned := 0
	moved := func(sign int) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
			assigned += sign * len(partitions[request.Topic])
			member.Assigned(assigned)
		}
	}
	options := []kgo.Opt{
		kgo.ConsumerGroup(request.Group), kgo.ConsumeTopics(request.Topic), kgo.DisableAutoCommit(),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.OnPartitionsAssigned(moved(1)), kgo.OnPartitionsRevoked(moved(-1)), kgo.OnPartitionsLost(moved(-1)),
	}
	if request.Protocol == "consumer" {
		options = append(options, kgo.ServerSideBalancer())
	}
	consumer, err := c.open(options...)
	if err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(background)
	left := make(chan error, 1)
	go func() { left <- consume(running, consumer, member) }()
	member.Leave = func() error {
		stop()
		return <-left
	}
	c.members[request.Member] = member
	return nil, nil
}

func consume(running context.Context, consumer *kgo.Client, member *matrix.Member) error {
	defer consumer.Close()
	for running.Err() == nil {
		records := consumer.PollFetches(running).Records()
		if len(records) == 0 {
			continue
		}
		if err := consumer.CommitRecords(background, records...); err != nil {
			return err
		}
		for _, record := range records {
			member.Read(record.Value)
		}
	}
	return nil
}

func (c *client) transact(request matrix.Request) (any, error) {
	producer, err := c.producer(request.ID, kgo.TransactionalID(request.ID))
	if err != nil {
		return nil, err
	}
	if err := producer.BeginTransaction(); err != nil {
		return nil, err
	}
	if err := producer.ProduceSync(background, recordsOf(request.Topic, request.Values)...).FirstErr(); err != nil {
		return nil, err
	}
	if err := commitInTransaction(producer, request); err != nil {
		return nil, err
	}
	return nil, producer.EndTransaction(background, kgo.TransactionEndTry(request.Commit))
}

func main() {
	c := &client{
		seeds:     strings.Split(os.Args[1], ","),
		producers: map[string]*kgo.Client{},
		members:   map[string]*matrix.Member{},
	}
	administrator, err := c.open()
	if err != nil {
		log.Fatal(err)
	}
	c.admin = kadm.NewClient(administrator)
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
