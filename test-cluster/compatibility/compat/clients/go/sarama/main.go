package main

import (
	"context"
	"errors"
	"time"

	"github.com/IBM/sarama"

	"trimaran.test/clients/steps"
)

type client struct {
	servers   []string
	admin     sarama.ClusterAdmin
	producers map[string]sarama.SyncProducer
}

func newConfig() *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.MaxVersion
	return config
}

func connect(servers []string) (steps.Client, error) {
	admin, err := sarama.NewClusterAdmin(servers, newConfig())
	return &client{servers, admin, map[string]sarama.SyncProducer{}}, err
}

func (c *client) CreateTopic(topic string, partitions int, settings map[string]string) error {
	detail := sarama.TopicDetail{NumPartitions: int32(partitions), ReplicationFactor: 3, ConfigEntries: map[string]*string{}}
	for name, value := range settings {
		detail.ConfigEntries[name] = &value
	}
	return c.admin.CreateTopic(topic, &detail, false)
}

func (c *client) SetPartitions(topic string, partitions int) error {
	return c.admin.CreatePartitions(topic, int32(partitions), nil, false)
}

func (c *client) Partitions(topic string) (int, error) {
	topics, err := c.admin.DescribeTopics([]string{topic})
	if err != nil {
		return 0, err
	}
	switch topics[0].Err {
	case sarama.ErrNoError:
		return len(topics[0].Partitions), nil
	case sarama.ErrUnknownTopicOrPartition:
		return 0, nil
	default:
		return 0, topics[0].Err
	}
}

func (c *client) Setting(topic, name string) (string, error) {
	resource := sarama.ConfigResource{Type: sarama.TopicResource, Name: topic, ConfigNames: []string{name}}
	entries, err := c.admin.DescribeConfig(resource)
	if err != nil || len(entries) == 0 {
		return "", err
	}
	return entries[0].Value, nil
}

func (c *client) DeleteTopic(topic string) error { return c.admin.DeleteTopic(topic) }

func (c *client) Write(topic, codec string, records []steps.Record) error {
	producer := c.producers[codec]
	if producer == nil {
		codecs := map[string]sarama.CompressionCodec{
			"none":   sarama.CompressionNone,
			"gzip":   sarama.CompressionGZIP,
			"snappy": sarama.CompressionSnappy,
			"lz4":    sarama.CompressionLZ4,
			"zstd":   sarama.CompressionZSTD,
		}
		config := newConfig()
		config.Producer.RequiredAcks = sarama.WaitForAll
		config.Producer.Return.Successes = true
		config.Producer.Retry.Max = 50
		config.Producer.Compression = codecs[codec]
		config.Producer.Partitioner = sarama.NewManualPartitioner
		made, err := sarama.NewSyncProducer(c.servers, config)
		if err != nil {
			return err
		}
		producer, c.producers[codec] = made, made
	}
	messages := make([]*sarama.ProducerMessage, len(records))
	for i, record := range records {
		messages[i] = &sarama.ProducerMessage{
			Topic:     topic,
			Partition: int32(record.Partition),
			Key:       sarama.StringEncoder(record.Key),
			Value:     sarama.StringEncoder(record.Value),
			Headers:   []sarama.RecordHeader{{Key: []byte("from"), Value: []byte(record.From)}},
		}
	}
	return producer.SendMessages(messages)
}

func recordOf(message *sarama.ConsumerMessage) steps.Record {
	record := steps.Record{
		Partition: int(message.Partition),
		Offset:    message.Offset,
		Time:      message.Timestamp,
		Key:       string(message.Key),
		Value:     string(message.Value),
	}
	for _, header := range message.Headers {
		if string(header.Key) == "from" {
			record.From = string(header.Value)
		}
	}
	return record
}

func (c *client) Read(topic string, partition int, from steps.Position, count int) ([]steps.Record, error) {
	connected, err := sarama.NewClient(c.servers, newConfig())
	if err != nil {
		return nil, err
	}
	defer connected.Close()
	offset := from.Offset
	if !from.Time.IsZero() {
		if offset, err = connected.GetOffset(topic, int32(partition), from.Time.UnixMilli()); err != nil {
			return nil, err
		}
	}
	consumer, err := sarama.NewConsumerFromClient(connected)
	if err != nil {
		return nil, err
	}
	reader, err := consumer.ConsumePartition(topic, int32(partition), offset)
	if err != nil {
		return nil, err
	}
	defer reader.Close()
	records := make([]steps.Record, count)
	for i := range records {
		records[i] = recordOf(<-reader.Messages())
	}
	return records, nil
}

type member struct{ take func(steps.Record) }

func (member) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (member) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (m member) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for {
		select {
		case message, ok := <-claim.Messages():
			if !ok {
				return nil
			}
			m.take(recordOf(message))
			session.MarkMessage(message, "")
		case <-session.Context().Done():
			return nil
		}
	}
}

func (c *client) Join(group, topic string, take func(steps.Record)) (func() error, error) {
	config := newConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	// A commit waits for a fetch on the same connection, whatever the broker is. So there is none
	// after each record.
	config.Consumer.Offsets.AutoCommit.Interval = 100 * time.Millisecond
	config.Consumer.Group.Heartbeat.Interval = 500 * time.Millisecond
	joined, err := sarama.NewConsumerGroup(c.servers, group, config)
	if err != nil {
		return nil, err
	}
	go func() {
		// Each call lasts until the group rebalances.
		for !errors.Is(joined.Consume(context.Background(), []string{topic}, member{take}), sarama.ErrClosedConsumerGroup) {
		}
	}()
	return joined.Close, nil
}

func (c *client) Assigned(group, topic string) ([][]int, error) {
	groups, err := c.admin.DescribeConsumerGroups([]string{group})
	if err != nil {
		return nil, err
	}
	var assigned [][]int
	for _, one := range groups[0].Members {
		partitions := []int{}
		assignment, err := one.GetMemberAssignment()
		if err != nil {
			return nil, err
		}
		if assignment != nil {
			for _, partition := range assignment.Topics[topic] {
				partitions = append(partitions, int(partition))
			}
		}
		assigned = append(assigned, partitions)
	}
	return assigned, nil
}

func main() { steps.Main("sarama", "github.com/IBM/sarama", connect) }
