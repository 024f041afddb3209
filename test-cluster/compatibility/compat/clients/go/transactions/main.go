// Command transactions carries out the commands of a test with franz-go. The README of the clients
// lists them.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

type command struct {
	Do, Producer, ID, Topic, Source string
	Values                          []string
	IsCommit                        bool
	Count                           int
}

var (
	background = context.Background()
	producers  = map[string]*kgo.Client{}
)

func main() {
	output := json.NewEncoder(os.Stdout)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		values, err := carryOut(lines.Bytes())
		response := map[string]any{"values": values}
		if err != nil {
			response["error"] = err.Error()
		}
		_ = output.Encode(response)
	}
}

func carryOut(line []byte) ([]string, error) {
	var c command
	if err := json.Unmarshal(line, &c); err != nil {
		return nil, err
	}
	switch c.Do {
	case "begin":
		return nil, begin(c)
	case "end":
		return nil, producers[c.Producer].EndTransaction(background, kgo.TransactionEndTry(c.IsCommit))
	case "copy":
		return nil, copyOne(c)
	case "read":
		return read(c)
	}
	return nil, fmt.Errorf("there is no command %q", c.Do)
}

func options(more ...kgo.Opt) []kgo.Opt {
	return append(more,
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
	)
}

func begin(c command) (err error) {
	if producers[c.Producer] == nil {
		if producers[c.Producer], err = kgo.NewClient(options(kgo.TransactionalID(c.ID))...); err != nil {
			return err
		}
	}
	producer := producers[c.Producer]
	if err := producer.BeginTransaction(); err != nil {
		return err
	}
	var records []*kgo.Record
	for partition, value := range c.Values {
		records = append(records, &kgo.Record{Topic: c.Topic, Partition: int32(partition), Value: []byte(value)})
	}
	return producer.ProduceSync(background, records...).FirstErr()
}

func copyOne(c command) error {
	session, err := kgo.NewGroupTransactSession(
		options(kgo.TransactionalID(c.ID), kgo.ConsumerGroup(c.ID), kgo.ConsumeTopics(c.Source))...)
	if err != nil {
		return err
	}
	defer session.Close()
	fetches := session.PollRecords(background, 1)
	if err := fetches.Err(); err != nil {
		return err
	}
	if err := session.Begin(); err != nil {
		return err
	}
	record := &kgo.Record{Topic: c.Topic, Value: fetches.Records()[0].Value}
	if err := session.ProduceSync(background, record).FirstErr(); err != nil {
		return err
	}
	_, err = session.End(background, kgo.TransactionEndTry(c.IsCommit))
	return err
}

func read(c command) (values []string, err error) {
	consumer, err := kgo.NewClient(options(kgo.ConsumeTopics(c.Topic))...)
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	for len(values) < c.Count && err == nil {
		fetches := consumer.PollFetches(background)
		fetches.EachRecord(func(record *kgo.Record) { values = append(values, string(record.Value)) })
		err = fetches.Err()
	}
	return values, err
}
