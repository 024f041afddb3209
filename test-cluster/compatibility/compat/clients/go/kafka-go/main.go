package main

import (
	"context"
	"errors"
	"time"

	"github.com/segmentio/kafka-go"

	"trimaran.test/clients/steps"
)

var background = context.Background()

type client struct {
	servers []string
	admin   *kafka.Client
	writers map[string]*kafka.Writer
}

func connect(servers []string) (steps.Client, error) {
	admin := &kafka.Client{Addr: kafka.TCP(servers...), Timeout: 10 * time.Second}
	return &client{servers, admin, map[string]*kafka.Writer{}}, nil
}

func (c *client) CreateTopic(topic string, partitions int, settings map[string]string) error {
	config := kafka.TopicConfig{Topic: topic, NumPartitions: partitions, ReplicationFactor: 3}
	for name, value := range settings {
		config.ConfigEntries = append(config.ConfigEntries, kafka.ConfigEntry{ConfigName: name, ConfigValue: value})
	}
	response, err := c.admin.CreateTopics(background, &kafka.CreateTopicsRequest{Topics: []kafka.TopicConfig{config}})
	if err != nil {
		return err
	}
	return response.Errors[topic]
}

func (c *client) SetPartitions(topic string, partitions int) error {
	request := kafka.CreatePartitionsRequest{Topics: []kafka.TopicPartitionsConfig{{Name: topic, Count: int32(partitions)}}}
	response, err := c.admin.CreatePartitions(background, &request)
	if err != nil {
		return err
	}
	return response.Errors[topic]
}

func (c *client) Partitions(topic string) (int, error) {
	response, err := c.admin.Metadata(background, &kafka.MetadataRequest{Topics: []string{topic}})
	if err != nil {
		return 0, err
	}
	if errors.Is(response.Topics[0].Error, kafka.UnknownTopicOrPartition) {
		return 0, nil
	}
	return len(response.Topics[0].Partitions), response.Topics[0].Error
}

func (c *client) Setting(topic, name string) (string, error) {
	resource := kafka.DescribeConfigRequestResource{ResourceType: kafka.ResourceTypeTopic, ResourceName: topic, ConfigNames: []string{name}}
	request := kafka.DescribeConfigsRequest{Resources: []kafka.DescribeConfigRequestResource{resource}}
	response, err := c.admin.DescribeConfigs(background, &request)
	if err != nil || response.Resources[0].Error != nil {
		return "", errors.Join(err, response.Resources[0].Error)
	}
	return response.Resources[0].ConfigEntries[0].ConfigValue, nil
}

func (c *client) DeleteTopic(topic string) error {
	response, err := c.admin.DeleteTopics(background, &kafka.DeleteTopicsRequest{Topics: []string{topic}})
	if err != nil {
		return err
	}
	return response.Errors[topic]
}

func (c *client) Write(topic, codec string, records []steps.Record) error {
	writer := c.writers[codec]
	if writer == nil {
		codecs := map[string]kafka.Compression{"gzip": kafka.Gzip, "snappy": kafka.Snappy, "lz4": kafka.Lz4, "zstd": kafka.Zstd}
		writer = &kafka.Writer{
			Addr:         kafka.TCP(c.servers...),
			RequiredAcks: kafka.RequireAll,
			Compression:  codecs[codec],
			BatchTimeout: time.Millisecond,
			MaxAttempts:  50,
			// The record says which partition it is for.
			Balancer: kafka.BalancerFunc(func(message kafka.Message, _ ...int) int { return message.WriterData.(int) }),
		}
		c.writers[codec] = writer
	}
	messages := make([]kafka.Message, len(records))
	for i, record := range records {
		messages[i] = kafka.Message{
			Topic:      topic,
			Key:        []byte(record.Key),
			Value:      []byte(record.Value),
			Headers:    []kafka.Header{{Key: "from", Value: []byte(record.From)}},
			WriterData: record.Partition,
		}
	}
	return writer.WriteMessages(background, messages...)
}

func recordOf(message kafka.Message) steps.Record {
	record := steps.Record{
		Partition: message.Partition,
		Offset:    message.Offset,
		Time:      message.Time,
		Key:       string(message.Key),
		Value:     string(message.Value),
	}
	for _, header := range message.Headers {
		if header.Key == "from" {
			record.From = string(header.Value)
		}
	}
	return record
}

func (c *client) Read(topic string, partition int, from steps.Position, count int) ([]steps.Record, error) {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: c.servers, Topic: topic, Partition: partition, MaxWait: 100 * time.Millisecond})
	defer reader.Close()
	err := reader.SetOffset(from.Offset)
	if !from.Time.IsZero() {
		err = reader.SetOffsetAt(background, from.Time)
	}
	if err != nil {
		return nil, err
	}
	records := make([]steps.Record, count)
	for i := range records {
		message, err := reader.ReadMessage(background)
		if err != nil {
			return nil, err
		}
		records[i] = recordOf(message)
	}
	return records, nil
}

func (c *client) Join(group, topic string, take func(steps.Record)) (func() error, error) {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers:           c.servers,
		GroupID:           group,
		GroupTopics:       []string{topic},
		StartOffset:       kafka.FirstOffset,
		HeartbeatInterval: 500 * time.Millisecond,
		MaxWait:           100 * time.Millisecond,
	})
	go func() {
		for {
			message, err := reader.FetchMessage(background)
			if err != nil {
				return
			}
			take(recordOf(message))
			// If the commit fails because the partition has moved, its new owner reads the record
			// again.
			_ = reader.CommitMessages(background, message)
		}
	}()
	return reader.Close, nil
}

func (c *client) Assigned(group, topic string) ([][]int, error) {
	response, err := c.admin.DescribeGroups(background, &kafka.DescribeGroupsRequest{GroupIDs: []string{group}})
	if err != nil || response.Groups[0].Error != nil {
		return nil, err
	}
	var assigned [][]int
	for _, member := range response.Groups[0].Members {
		partitions := []int{}
		for _, one := range member.MemberAssignments.Topics {
			if one.Topic == topic {
				partitions = one.Partitions
			}
		}
		assigned = append(assigned, partitions)
	}
	return assigned, nil
}

func main() { steps.Main("kafka-go", "github.com/segmentio/kafka-go", connect) }
