package main

import (
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// batchCounter shows how full the batches are, which depends on the speed of the broker.
type batchCounter struct{ atomic.Int64 }

func (counter *batchCounter) OnProduceBatchWritten(
	kgo.BrokerMetadata, string, int32, kgo.ProduceBatchMetrics,
) {
	counter.Add(1)
}

func produce() {
	var batches batchCounter
	clients := connectProducers(kgo.WithHooks(&batches))
	batches.Store(0)
	measure(func(index int, deadline time.Time) {
		for sent := 0; *recordCount == 0 || sent < *recordCount / *clientCount; sent++ {
			if sent%256 == 255 && time.Now().After(deadline) {
				break
			}
			// Produce blocks while the client's buffer is full.
			clients[index].Produce(ctx, &kgo.Record{Value: value}, acknowledge)
		}
		check(clients[index].Flush(ctx))
	})
	result["batches"] = batches.Load()
}

func produceSync() {
	clients := connectProducers(kgo.ProducerLinger(0), roundRobin())
	measure(func(index int, deadline time.Time) {
		for time.Now().Before(deadline) {
			acknowledge(clients[index].ProduceSync(ctx, &kgo.Record{Value: value}).First())
		}
	})
}

// fill writes full batches to equal partitions, so that the log does not depend on broker speed.
func fill() {
	client := connect(kgo.ProducerBatchMaxBytes(64<<10), kgo.ProducerLinger(time.Second), roundRobin())
	for range *recordCount {
		client.Produce(ctx, &kgo.Record{Value: value}, acknowledge)
	}
	check(client.Flush(ctx))
}

// transact counts committed transactions instead of records.
func transact() {
	const recordsPerTransaction = 4
	commit := func(client *kgo.Client) {
		check(client.BeginTransaction())
		check(client.ProduceSync(ctx, newRecords(recordsPerTransaction)...).FirstErr())
		check(client.EndTransaction(ctx, kgo.TryCommit))
	}
	clients := make([]*kgo.Client, *clientCount)
	inParallel(func(index int) {
		id := kgo.TransactionalID(uniqueName(index))
		clients[index] = connect(id, kgo.ProducerLinger(0), roundRobin())
		commit(clients[index])
	})
	measure(func(index int, deadline time.Time) {
		for time.Now().Before(deadline) {
			commit(clients[index])
			records.Add(1)
		}
	})
}

// connectProducers keeps handshakes and producer ID allocation out of the measured interval. With
// round-robin partitioning, it writes to every partition, which also creates the log files.
func connectProducers(options ...kgo.Opt) []*kgo.Client {
	partitionCount := len(endOffsets())
	clients := make([]*kgo.Client, *clientCount)
	inParallel(func(index int) {
		clients[index] = connect(options...)
		check(clients[index].ProduceSync(ctx, newRecords(partitionCount)...).FirstErr())
	})
	return clients
}

func newRecords(count int) []*kgo.Record {
	created := make([]*kgo.Record, count)
	for index := range created {
		created[index] = &kgo.Record{Value: value}
	}
	return created
}
