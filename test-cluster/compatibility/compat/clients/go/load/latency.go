package main

import (
	"encoding/binary"
	"log"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The consumers connect and create their fetch sessions during this unmeasured part of the load.
const leadIn = 500 * time.Millisecond

// measureLatency counts from the scheduled send time of each record, so that a stalled broker
// cannot improve its result by delaying the producers (coordinated omission).
func measureLatency() {
	producers := connectProducers(kgo.ProducerLinger(0), roundRobin())
	offsets := map[int32]kgo.Offset{}
	for partition, end := range endOffsets() {
		offsets[partition] = kgo.NewOffset().At(end.Offset)
	}
	assignment := map[string]map[int32]kgo.Offset{*topic: offsets}
	consumers := make([]*kgo.Client, *consumerCount)
	for index := range consumers {
		consumers[index] = connect(kgo.ConsumePartitions(assignment))
	}
	runPaced(producers, consumers, leadIn)
	records.Store(0)
	notify("start")
	start := time.Now()
	latencies := runPaced(producers, consumers, *duration)
	elapsed = time.Since(start)
	notify("stop")
	slices.Sort(latencies)
	for name, percentile := range map[string]int{"p50Ms": 50, "p99Ms": 99, "maxMs": 100} {
		result[name] = latencies[(len(latencies)-1)*percentile/100].Seconds() * 1000
	}
	// Release the fetch sessions, which would otherwise fill the broker's cache.
	var closing sync.WaitGroup
	for _, consumer := range consumers {
		closing.Go(consumer.Close)
	}
	closing.Wait()
}

// runPaced returns the latency of every record at every consumer.
func runPaced(producers, consumers []*kgo.Client, length time.Duration) []time.Duration {
	count := max(1, int(length.Seconds()*float64(*rate)))
	latencies := make([][]time.Duration, len(consumers))
	start := time.Now()
	var receiving sync.WaitGroup
	for index, consumer := range consumers {
		receiving.Go(func() { latencies[index] = receive(consumer, count, start) })
	}
	inParallel(func(index int) {
		for sequence := index; sequence < count; sequence += len(producers) {
			scheduled := time.Duration(sequence) * time.Second / time.Duration(*rate)
			time.Sleep(scheduled - time.Since(start))
			stamped := slices.Clone(value)
			binary.BigEndian.PutUint64(stamped, uint64(scheduled))
			producers[index].Produce(ctx, &kgo.Record{Value: stamped}, acknowledge)
		}
		check(producers[index].Flush(ctx))
	})
	receiving.Wait()
	return slices.Concat(latencies...)
}

func receive(consumer *kgo.Client, count int, start time.Time) []time.Duration {
	latencies := make([]time.Duration, 0, count)
	for len(latencies) < count {
		fetches := consumer.PollFetches(ctx)
		received := time.Since(start)
		check(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) {
			scheduled := time.Duration(binary.BigEndian.Uint64(record.Value))
			latencies = append(latencies, received-scheduled)
		})
	}
	if len(latencies) != count {
		log.Fatalf("consumed %d records, expected %d", len(latencies), count)
	}
	return latencies
}
