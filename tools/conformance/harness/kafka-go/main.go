// An application on kafka-go. Its actions are described in ../differential/applications/situations.ts.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/segmentio/kafka-go"
)

type request struct {
	Action, Topic, Group, Value string
	Replicas                    int
}

type application struct {
	bootstrap string
	writer    *kafka.Writer
}

func main() {
	bootstrap := os.Args[1]
	writer := &kafka.Writer{
		Addr:                   kafka.TCP(bootstrap),
		AllowAutoTopicCreation: true,
		RequiredAcks:           kafka.RequireAll,
		BatchSize:              1,
	}
	app := application{bootstrap, writer}
	requests, responses := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var next request
		if requests.Decode(&next) != nil {
			return
		}
		if result, err := app.perform(next); err != nil {
			responses.Encode(map[string]string{"error": err.Error()})
		} else {
			responses.Encode(map[string]any{"result": result})
		}
	}
}

func (app application) perform(r request) (any, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Second)
	defer cancel()
	// A transport caches metadata, so each action gets its own.
	transport := &kafka.Transport{}
	defer transport.CloseIdleConnections()
	client := &kafka.Client{Addr: kafka.TCP(app.bootstrap), Transport: transport}
	switch r.Action {
	case "produce":
		return nil, app.writer.WriteMessages(ctx, kafka.Message{Topic: r.Topic, Value: []byte(r.Value)})
	case "subscribe":
		return nil, app.readPartitions(ctx, r.Topic)
	case "consume":
		return app.consume(ctx, r)
	case "committed":
		if err := findCoordinator(ctx, client, r.Group, kafka.CoordinatorKeyTypeConsumer); err != nil {
			return nil, err
		}
		response, err := client.OffsetFetch(ctx, &kafka.OffsetFetchRequest{GroupID: r.Group, Topics: map[string][]int{r.Topic: {0}}})
		if err != nil {
			return nil, err
		}
		if response.Error != nil {
			return nil, response.Error
		}
		partition := response.Topics[r.Topic][0]
		return partition.CommittedOffset, partition.Error
	case "transact":
		// kafka-go has no transactional producer, only its requests.
		if err := findCoordinator(ctx, client, r.Topic, kafka.CoordinatorKeyTypeTransaction); err != nil {
			return nil, err
		}
		response, err := client.InitProducerID(ctx, &kafka.InitProducerIDRequest{TransactionalID: r.Topic, TransactionTimeoutMs: 60_000})
		if err != nil {
			return nil, err
		}
		return nil, response.Error
	case "create":
		topic := kafka.TopicConfig{Topic: r.Topic, NumPartitions: 1, ReplicationFactor: r.Replicas}
		response, err := client.CreateTopics(ctx, &kafka.CreateTopicsRequest{Topics: []kafka.TopicConfig{topic}})
		if err != nil {
			return nil, err
		}
		return nil, response.Errors[r.Topic]
	case "describe":
		response, err := client.Metadata(ctx, &kafka.MetadataRequest{Topics: []string{r.Topic}})
		if err != nil {
			return nil, err
		}
		return len(response.Topics[0].Partitions), response.Topics[0].Error
	case "delete":
		response, err := client.DeleteTopics(ctx, &kafka.DeleteTopicsRequest{Topics: []string{r.Topic}})
		if err != nil {
			return nil, err
		}
		return nil, response.Errors[r.Topic]
	}
	return nil, fmt.Errorf("unknown action %q", r.Action)
}

// findCoordinator reports the error that kafka-go's own lookup ignores: it then sends the request to any broker.
func findCoordinator(ctx context.Context, client *kafka.Client, key string, keyType kafka.CoordinatorKeyType) error {
	response, err := client.FindCoordinator(ctx, &kafka.FindCoordinatorRequest{Key: key, KeyType: keyType})
	if err != nil {
		return err
	}
	return response.Error
}

// readPartitions is how applications find the partitions to read.
func (app application) readPartitions(ctx context.Context, topic string) error {
	connection, err := kafka.DialContext(ctx, "tcp", app.bootstrap)
	if err != nil {
		return err
	}
	_, err = connection.ReadPartitions(topic)
	return errors.Join(err, connection.Close())
}

func (app application) consume(ctx context.Context, r request) (string, error) {
	config := kafka.ReaderConfig{Brokers: []string{app.bootstrap}, GroupID: r.Group, Topic: r.Topic, MaxWait: 100 * time.Millisecond}
	reader := kafka.NewReader(config)
	defer reader.Close()
	message, err := reader.ReadMessage(ctx)
	return string(message.Value), err
}
