// Command production is the franz-go application of the production test. It runs until it is
// killed. test-cluster/faults/steady-state/applications.ts defines its argument and its output.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

type fields = map[string]any

type group struct {
	ID, Protocol string
	Topics       []string
}

var config struct {
	Name          string
	Brokers       []string
	Login         *struct{ CA, Username, Password string }
	Partitions    map[string]int
	Stride        int
	RecordsPerKey int
	Groups        []group
	IntervalMs    time.Duration
}

var background = context.Background()

func report(activity string, event fields, err error) {
	event["activity"] = activity
	if err != nil {
		event["error"] = err.Error()
	}
	line, _ := json.Marshal(event)
	_, _ = os.Stdout.Write(append(line, '\n'))
}

func pause(intervals time.Duration) {
	time.Sleep(intervals * config.IntervalMs * time.Millisecond)
}

func connect(options ...kgo.Opt) *kgo.Client {
	if login := config.Login; login != nil {
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM([]byte(login.CA))
		options = append(options,
			kgo.DialTLSConfig(&tls.Config{RootCAs: roots}),
			kgo.SASL(scram.Auth{User: login.Username, Pass: login.Password}.AsSha512Mechanism()))
	}
	client, err := kgo.NewClient(append(options,
		kgo.SeedBrokers(config.Brokers...),
		kgo.ClientID(config.Name),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.MetadataMinAge(500*time.Millisecond),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, nil)),
	)...)
	if err != nil {
		log.Fatal(err)
	}
	return client
}

func newRecord(topic string, index int) *kgo.Record {
	partition := index * config.Stride % config.Partitions[topic]
	generation := index / (config.Partitions[topic] * config.RecordsPerKey)
	return &kgo.Record{
		Topic:     topic,
		Partition: int32(partition),
		Key:       fmt.Appendf(nil, "%s-%d-%d", config.Name, partition, generation),
		Value:     fmt.Appendf(nil, "%s-%s-%d", config.Name, topic, index),
	}
}

func written(outcome string, records ...*kgo.Record) fields {
	described := []fields{}
	for _, record := range records {
		described = append(described, fields{
			"topic": record.Topic, "partition": record.Partition, "offset": record.Offset,
			"key": string(record.Key), "value": string(record.Value),
		})
	}
	return fields{"outcome": outcome, "records": described}
}

func produce() {
	client := connect()
	for index := 0; ; index++ {
		for _, topic := range []string{"events", "balances"} {
			record := newRecord(topic, index)
			outcome, err := "acknowledged", client.ProduceSync(background, record).FirstErr()
			if err != nil {
				outcome = "unknown"
			}
			report("producer", written(outcome, record), err)
		}
		pause(1)
	}
}

func runTransaction(client *kgo.Client, isCommit bool, records []*kgo.Record) (string, error) {
	if err := client.BeginTransaction(); err != nil {
		return "aborted", err
	}
	if err := client.ProduceSync(background, records...).FirstErr(); err != nil {
		return "aborted", err
	}
	if !isCommit {
		return "aborted", client.EndTransaction(background, kgo.TryAbort)
	}
	if err := client.EndTransaction(background, kgo.TryCommit); err != nil {
		return "unknown", err
	}
	return "acknowledged", nil
}

func transact() {
	id := kgo.TransactionalID(config.Name)
	client := connect(id)
	for index := 0; ; index++ {
		records := []*kgo.Record{newRecord("transfers", 2*index), newRecord("transfers", 2*index+1)}
		outcome, err := runTransaction(client, index%5 != 4, records)
		report("transaction", written(outcome, records...), err)
		if err != nil {
			// The next producer with this ID ends the open transaction.
			client.Close()
			client = connect(id)
		}
		pause(2)
	}
}

func consume(group group) {
	options := []kgo.Opt{kgo.ConsumeTopics(group.Topics...), kgo.FetchMaxWait(time.Second)}
	acknowledgements := kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
		for _, result := range results {
			report(group.ID, fields{}, result.Err)
		}
	})
	switch group.Protocol {
	case "share":
		options = append(options, kgo.ShareGroup(group.ID), acknowledgements)
	case "consumer":
		options = append(options, kgo.ServerSideBalancer())
		fallthrough
	default:
		options = append(options, kgo.ConsumerGroup(group.ID), kgo.DisableAutoCommit(),
			kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	client := connect(options...)
	for {
		fetches := client.PollFetches(background)
		fetches.EachError(func(_ string, _ int32, err error) { report(group.ID, fields{}, err) })
		var values []string
		fetches.EachRecord(func(record *kgo.Record) { values = append(values, string(record.Value)) })
		if len(values) > 0 {
			report(group.ID, fields{"read": values}, nil)
			if group.Protocol == "share" {
				client.MarkAcks(kgo.AckAccept)
			} else {
				report(group.ID, fields{}, client.CommitUncommittedOffsets(background))
			}
		}
		pause(1)
	}
}

func main() {
	if err := json.Unmarshal([]byte(os.Args[1]), &config); err != nil {
		log.Fatal(err)
	}
	for _, group := range config.Groups {
		go consume(group)
	}
	go transact()
	produce()
}
