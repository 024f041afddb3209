package main

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"trimaran.test/clients/steps"
)

var background = context.Background()

type client struct {
	servers   []string
	admin     *kadm.Client
	producers map[string]*kgo.Client
}

func connect(servers []string) (steps.Client, error) {
	admin, err := kgo.NewClient(kgo.SeedBrokers(servers...))
	return &client{servers, kadm.NewClient(admin), map[string]*kgo.Client{}}, err
}

func (c *client) CreateTopic(topic string, partitions int, settings map[string]string) error {
	configs := map[string]*string{}
	for name, value := range settings {
		configs[name] = &value
	}
	_, err := c.admin.CreateTopic(background, int32(partitions), 3, configs, topic)
	return err
}

func (c *client) SetPartitions(topic string, partitions int) error {
	responses, err := c.admin.UpdatePartitions(background, partitions, topic)
	if err != nil {
		return err
	}
	return responses.Error()
}

func (c *client) Partitions(topic string) (int, error) {
	topics, err := c.admin.ListTopics(background, topic)
	if err != nil {
		return 0, err
	}
	if errors.Is(topics[topic].Err, kerr.UnknownTopicOrPartition) {
		return 0, nil
	}
	return len(topics[topic].Partitions), topics[topic].Err
}

func (c *client) Setting(topic, name string) (string, error) {
	responses, err := c.admin.DescribeTopicConfigs(background, topic)
	if err != nil {
		return "", err
	}
	response, err := responses.On(topic, nil)
	for _, config := range response.Configs {
		if config.Key == name {
			return config.MaybeValue(), err
		}
	}
	return "", err
}

func (c *client) DeleteTopic(topic string) error {
	_, err := c.admin.DeleteTopic(background, topic)
	return err
}

func (c *client) Write(topic, codec string, records []steps.Record) error {
	producer := c.producers[codec]
	if producer == nil {
		codecs := map[string]kgo.CompressionCodec{
			"none":   kgo.NoCompression(),
			"gzip":   kgo.GzipCompression(),
			"snappy": kgo.SnappyCompression(),
			"lz4":    kgo.Lz4Compression(),
			"zstd":   kgo.ZstdCompression(),
		}
		made, err := kgo.NewClient(
			kgo.SeedBrokers(c.servers...),
			kgo.ProducerBatchCompression(codecs[codec]),
			kgo.RecordPartitioner(kgo.ManualPartitioner()),
		)
		if err != nil {
			return err
		}
		producer, c.producers[codec] = made, made
	}
	made := make([]*kgo.Record, len(records))
	for i, record := range records {
		made[i] = &kgo.Record{
			Topic:     topic,
			Partition: int32(record.Partition),
			Key:       []byte(record.Key),
			Value:     []byte(record.Value),
			Headers:   []kgo.RecordHeader{{Key: "from", Value: []byte(record.From)}},
		}
	}
	return producer.ProduceSync(background, made...).FirstErr()
}

func recordOf(record *kgo.Record) steps.Record {
	made := steps.Record{
		Partition: int(record.Partition),
		Offset:    record.Offset,
		Time:      record.Timestamp,
		Key:       string(record.Key),
		Value:     string(record.Value),
	}
	for _, header := range record.Headers {
		if header.Key == "from" {
			made.From = string(header.Value)
		}
	}
	return made
}

func (c *client) Read(topic string, partition int, from steps.Position, count int) ([]steps.Record, error) {
	offset := kgo.NewOffset().At(from.Offset)
	if !from.Time.IsZero() {
		offset = kgo.NewOffset().AfterMilli(from.Time.UnixMilli())
	}
	start := map[string]map[int32]kgo.Offset{topic: {int32(partition): offset}}
	consumer, err := kgo.NewClient(kgo.SeedBrokers(c.servers...), kgo.ConsumePartitions(start))
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	var records []steps.Record
	for len(records) < count {
		fetches := consumer.PollFetches(background)
		if err := fetches.Err(); err != nil {
			return nil, err
		}
		for _, record := range fetches.Records() {
			records = append(records, recordOf(record))
		}
	}
	return records[:count], nil
}

func (c *client) Join(group, topic string, take func(steps.Record)) (func() error, error) {
	consumer, err := kgo.NewClient(
		kgo.SeedBrokers(c.servers...),
		kgo.ConsumerGroup(group),
		kgo.ConsumeTopics(topic),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.HeartbeatInterval(500*time.Millisecond),
		kgo.DisableAutoCommit(),
	)
	if err != nil {
		return nil, err
	}
	stop := make(chan struct{})
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			context, cancel := context.WithTimeout(background, 200*time.Millisecond)
			records := consumer.PollFetches(context).Records()
			cancel()
			for _, record := range records {
				take(recordOf(record))
			}
			// If the commit fails because a partition has moved, its new owner reads these records
			// again.
			_ = consumer.CommitRecords(background, records...)
			select {
			case <-stop:
				return
			default:
			}
		}
	}()
	leave := func() error {
		close(stop)
		<-stopped
		consumer.Close()
		return nil
	}
	return leave, nil
}

func (c *client) Assigned(group, topic string) ([][]int, error) {
	responses, err := c.admin.DescribeGroups(background, group)
	if err != nil {
		return nil, err
	}
	var assigned [][]int
	for _, member := range responses[group].Members {
		partitions := []int{}
		if consumer, ok := member.Assigned.AsConsumer(); ok {
			for _, one := range consumer.Topics {
				for _, partition := range one.Partitions {
					if one.Topic == topic {
						partitions = append(partitions, int(partition))
					}
				}
			}
		}
		assigned = append(assigned, partitions)
	}
	return assigned, responses[group].Err
}

func main() { steps.Main("franz-go", "github.com/twmb/franz-go", connect) }
