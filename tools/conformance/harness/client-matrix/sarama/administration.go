package main

import (
	"fmt"

	"github.com/IBM/sarama"
	matrix "milena.invalid/conformance/client-matrix"
)

func (c *client) createTopic(request matrix.Request) (any, error) {
	detail := &sarama.TopicDetail{NumPartitions: request.Partitions, ReplicationFactor: request.Replicas}
	return nil, c.admin.CreateTopic(request.Topic, detail, false)
}

func (c *client) topics(matrix.Request) (any, error) {
	topics, err := c.admin.ListTopics()
	names := []string{}
	for name := range topics {
		names = append(names, name)
	}
	return names, err
}

func (c *client) committed(request matrix.Request) (any, error) {
	response, err := c.admin.ListConsumerGroupOffsets(request.Group, map[string][]int32{request.Topic: {0}})
	if err != nil {
		return nil, err
	}
	return response.GetBlock(request.Topic, 0).Offset, nil
}

func (c *client) config(request matrix.Request) (any, error) {
	entries, err := c.admin.DescribeConfig(sarama.ConfigResource{Type: sarama.TopicResource, Name: request.Topic})
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		if entry.Name == request.Key {
			return entry.Value, nil
		}
	}
	return nil, fmt.Errorf("no %s", request.Key)
}

func (c *client) setConfig(request matrix.Request) (any, error) {
	entry := sarama.IncrementalAlterConfigsEntry{Operation: sarama.IncrementalAlterConfigsOperationSet, Value: &request.Value}
	entries := map[string]sarama.IncrementalAlterConfigsEntry{request.Key: entry}
	return nil, c.admin.IncrementalAlterConfig(sarama.TopicResource, request.Topic, entries, false)
}

func (c *client) groups(matrix.Request) (any, error) {
	groups, err := c.admin.ListConsumerGroups()
	names := []string{}
	for name := range groups {
		names = append(names, name)
	}
	return names, err
}

func (c *client) deleteRecords(request matrix.Request) (any, error) {
	return nil, c.admin.DeleteRecords(request.Topic, map[int32]int64{0: request.Before})
}

func (c *client) deleteTopic(request matrix.Request) (any, error) {
	return nil, c.admin.DeleteTopic(request.Topic)
}
