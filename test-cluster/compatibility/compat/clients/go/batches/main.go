// Command batches writes the batches that its standard input describes, with the client that its
// second argument names. The README of the clients has the format.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

type settings struct{ topic, mode, codec string }

type record struct{ key, value []byte }

// A sender writes one batch. isCommit applies only to a transactional producer.
type sender func(records []record, isCommit bool) error

var background = context.Background()

func franzGo(servers []string, s settings) (sender, error) {
	codecs := map[string]kgo.CompressionCodec{
		"none":   kgo.NoCompression(),
		"gzip":   kgo.GzipCompression(),
		"snappy": kgo.SnappyCompression(),
		"lz4":    kgo.Lz4Compression(),
		"zstd":   kgo.ZstdCompression(),
	}
	options := []kgo.Opt{kgo.SeedBrokers(servers...), kgo.ProducerBatchCompression(codecs[s.codec]), kgo.ManualFlushing()}
	switch s.mode {
	case "plain":
		options = append(options, kgo.DisableIdempotentWrite())
	case "transactional":
		options = append(options, kgo.TransactionalID(s.topic+s.codec))
	}
	client, err := kgo.NewClient(options...)
	return func(records []record, isCommit bool) error {
		if s.mode == "transactional" {
			if err := client.BeginTransaction(); err != nil {
				return err
			}
		}
		var sent kgo.FirstErrPromise
		for _, each := range records {
			headers := []kgo.RecordHeader{{Key: "codec", Value: []byte(s.codec)}}
			made := kgo.Record{Topic: s.topic, Key: each.key, Value: each.value, Headers: headers}
			client.Produce(background, &made, sent.Promise())
		}
		if err := client.Flush(background); err != nil {
			return err
		}
		if err := sent.Err(); err != nil || s.mode != "transactional" {
			return err
		}
		return client.EndTransaction(background, kgo.TransactionEndTry(isCommit))
	}, err
}

func withSarama(servers []string, s settings) (sender, error) {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	config.Producer.Flush.Frequency = 50 * time.Millisecond
	if err := config.Producer.Compression.UnmarshalText([]byte(s.codec)); err != nil {
		return nil, err
	}
	if s.mode != "plain" {
		config.Producer.Idempotent = true
		config.Producer.RequiredAcks = sarama.WaitForAll
		config.Net.MaxOpenRequests = 1
	}
	if s.mode == "transactional" {
		config.Producer.Transaction.ID = s.topic + s.codec
	}
	producer, err := sarama.NewSyncProducer(servers, config)
	return func(records []record, isCommit bool) error {
		if s.mode == "transactional" {
			if err := producer.BeginTxn(); err != nil {
				return err
			}
		}
		messages := make([]*sarama.ProducerMessage, len(records))
		for i, each := range records {
			messages[i] = &sarama.ProducerMessage{
				Topic:   s.topic,
				Key:     sarama.ByteEncoder(each.key),
				Value:   sarama.ByteEncoder(each.value),
				Headers: []sarama.RecordHeader{{Key: []byte("codec"), Value: []byte(s.codec)}},
			}
		}
		err := producer.SendMessages(messages)
		// The message of the whole list has only its length.
		if failures, isList := err.(sarama.ProducerErrors); isList {
			return failures[0]
		}
		if err != nil || s.mode != "transactional" {
			return err
		}
		if isCommit {
			return producer.CommitTxn()
		}
		return producer.AbortTxn()
	}, err
}

func kafkaGo(servers []string, s settings) (sender, error) {
	if s.mode != "plain" {
		return nil, fmt.Errorf("kafka-go has no %s producer", s.mode)
	}
	writer := &kafka.Writer{Addr: kafka.TCP(servers...), Topic: s.topic, RequiredAcks: kafka.RequireAll, BatchTimeout: 50 * time.Millisecond}
	err := writer.Compression.UnmarshalText([]byte(s.codec))
	return func(records []record, _ bool) error {
		messages := make([]kafka.Message, len(records))
		for i, each := range records {
			headers := []kafka.Header{{Key: "codec", Value: []byte(s.codec)}}
			messages[i] = kafka.Message{Key: each.key, Value: each.value, Headers: headers}
		}
		return writer.WriteMessages(background, messages...)
	}, err
}

func main() {
	clients := map[string]func([]string, settings) (sender, error){"franz-go": franzGo, "sarama": withSarama, "kafka-go": kafkaGo}
	senders := map[settings]sender{}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		fields := strings.Fields(lines.Text())
		s := settings{fields[0], fields[1], fields[2]}
		if senders[s] == nil {
			send, err := clients[os.Args[2]](strings.Split(os.Args[1], ","), s)
			if err != nil {
				log.Fatal(s, err)
			}
			senders[s] = send
		}
		var records []record
		for _, field := range fields[4:] {
			key, value, hasValue := strings.Cut(field, "=")
			made := record{key: []byte(key)}
			if hasValue {
				made.value = []byte(value)
			}
			records = append(records, made)
		}
		if err := senders[s](records, fields[3] == "commit"); err != nil {
			log.Fatal(s, err)
		}
	}
}
