package orders

import (
	"context"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"trimaran"
)

// publishOrder is the code under test.
func publishOrder(ctx context.Context, brokers []string, options ...kgo.Opt) error {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(brokers...))...)
	if err != nil {
		return err
	}
	defer client.Close()
	return client.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: []byte("order-1")}).FirstErr()
}

var oneOrder = trimaran.Object{
	"output":   "orders",
	"expected": []trimaran.Object{{"value": "order-1"}},
}

func TestOrderIsStoredOnce(t *testing.T) {
	for _, fault := range []string{"lost-produce-response", "retriable-produce-error"} {
		t.Run(fault, func(t *testing.T) {
			cluster := trimaran.Start(t)
			cluster.Call("createTopic", trimaran.Object{"name": "orders"})
			cluster.Call("faults.inject", trimaran.Object{"name": fault})
			if err := publishOrder(t.Context(), cluster.Brokers); err != nil {
				t.Fatal(err)
			}
			cluster.Call("assert.exactlyOnce", oneOrder)
			cluster.Call("faults.verify", nil)
		})
	}
}

func TestOrderIsDuplicatedWithoutIdempotence(t *testing.T) {
	cluster := trimaran.Start(t)
	cluster.Call("createTopic", trimaran.Object{"name": "orders"})
	cluster.Call("faults.inject", trimaran.Object{"name": "lost-produce-response"})
	if err := publishOrder(t.Context(), cluster.Brokers, kgo.DisableIdempotentWrite()); err != nil {
		t.Fatal(err)
	}
	_, err := cluster.Try("assert.exactlyOnce", oneOrder)
	if err == nil || !strings.Contains(err.Error(), "Exactly-once") {
		t.Fatalf("expected a duplicate, got %v", err)
	}
}
