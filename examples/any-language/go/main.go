// Billing writes an invoice for each order. After an error it exits, and its supervisor restarts it.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.DisableAutoCommit(),
		kgo.RequiredAcks(kgo.AllISRAcks()),
	)
	if err != nil {
		return err
	}
	defer client.Close()
	stopping, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	for {
		fetches := client.PollFetches(stopping)
		if stopping.Err() != nil {
			return nil
		}
		if err := fetches.Err(); err != nil {
			return err
		}
		for _, record := range fetches.Records() {
			if err := writeInvoice(client, record); err != nil {
				return err
			}
		}
		// The offsets are committed only after the invoices have been acknowledged.
		if err := client.CommitUncommittedOffsets(context.Background()); err != nil {
			return err
		}
	}
}

func writeInvoice(client *kgo.Client, record *kgo.Record) error {
	var order struct{ ID, Cents int64 }
	if err := json.Unmarshal(record.Value, &order); err != nil {
		return err
	}
	value, err := json.Marshal(map[string]int64{"orderId": order.ID, "cents": order.Cents})
	if err != nil {
		return err
	}
	invoice := &kgo.Record{Topic: "invoices", Key: record.Key, Value: value}
	return client.ProduceSync(context.Background(), invoice).FirstErr()
}
