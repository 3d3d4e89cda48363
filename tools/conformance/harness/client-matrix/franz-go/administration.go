package main

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	matrix "milena.invalid/conformance/client-matrix"
)

// commitInTransaction sends an offset of one's own choice, which franz-go has no call for: its sessions send what they read.
func commitInTransaction(producer *kgo.Client, request matrix.Request) error {
	id, epoch, err := producer.ProducerID(background)
	if err != nil {
		return err
	}
	partition := kmsg.NewTxnOffsetCommitRequestTopicPartition()
	partition.Offset = request.Offset
	topic := kmsg.NewTxnOffsetCommitRequestTopic()
	topic.Topic = request.Topic
	topic.Partitions = append(topic.Partitions, partition)
	commit := kmsg.NewPtrTxnOffsetCommitRequest()
	commit.TransactionalID = request.ID
	commit.Group = request.Group
	commit.ProducerID = id
	commit.ProducerEpoch = epoch
	commit.Generation = -1
	commit.Topics = append(commit.Topics, topic)
	response, err := commit.RequestWith(background, producer)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
}

func (c *client) committed(request matrix.Request) (any, error) {
	offsets, err := c.admin.FetchOffsets(background, request.Group)
	found, _ := offsets.Lookup(request.Topic, 0)
	return found.At, err
}

func (c *client) config(request matrix.Request) (any, error) {
	configs, err := c.admin.DescribeTopicConfigs(background, request.Topic)
	if err != nil {
		return nil, err
	}
	for _, config := range configs[0].Configs {
		if config.Key == request.Key {
			return config.MaybeValue(), nil
		}
	}
	return nil, fmt.Errorf("no %s", request.Key)
}

func (c *client) setConfig(request matrix.Request) (any, error) {
	change := kadm.AlterConfig{Op: kadm.SetConfig, Name: request.Key, Value: &request.Value}
	responses, err := c.admin.AlterTopicConfigs(background, []kadm.AlterConfig{change}, request.Topic)
	if err != nil {
		return nil, err
	}
	return nil, responses[0].Err
}

func (c *client) groups(matrix.Request) (any, error) {
	groups, err := c.admin.ListGroups(background)
	return groups.Groups(), err
}

func (c *client) deleteRecords(request matrix.Request) (any, error) {
	before := kadm.Offsets{}
	before.AddOffset(request.Topic, 0, request.Before, -1)
	responses, err := c.admin.DeleteRecords(background, before)
	if err != nil {
		return nil, err
	}
	return nil, responses.Error()
}

func (c *client) deleteTopic(request matrix.Request) (any, error) {
	response, err := c.admin.DeleteTopic(background, request.Topic)
	if err != nil {
		return nil, err
	}
	return nil, response.Err
}
