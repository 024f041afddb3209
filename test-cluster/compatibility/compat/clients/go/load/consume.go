package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"maps"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// consume reads the topic with new groups, at least once and until the duration has elapsed.
func consume() {
	starts := map[int32]kgo.Offset{}
	if *recordCount == 0 {
		for partition, end := range endOffsets() {
			count := min(end.Offset, cmp.Or(*lastCount, end.Offset))
			starts[partition] = kgo.NewOffset().At(end.Offset - count)
			*recordCount += int(count)
		}
	}
	for pass := 0; pass == 0 || elapsed < *duration; pass++ {
		clients := make([]*kgo.Client, *clientCount)
		resume := make([]func(), *clientCount)
		inParallel(func(index int) {
			group := fmt.Sprintf("%s-%d", uniqueName(index), pass)
			clients[index], resume[index] = joinGroup(group, starts)
		})
		measure(func(index int, _ time.Time) {
			resume[index]()
			count := 0
			for count < *recordCount {
				fetches := clients[index].PollFetches(ctx)
				check(fetches.Err())
				count += fetches.NumRecords()
			}
			if count != *recordCount {
				log.Fatalf("consumed %d records, expected %d", count, *recordCount)
			}
			records.Add(int64(count))
		})
		inParallel(func(index int) { clients[index].Close() })
	}
}

// joinGroup returns a member that has its assignment, and a function that lets it start fetching.
func joinGroup(group string, starts map[int32]kgo.Offset, options ...kgo.Opt) (*kgo.Client, func()) {
	type offsets = map[string]map[int32]kgo.Offset
	assigned, resumed := make(chan struct{}), make(chan struct{})
	signalAssigned := sync.OnceFunc(func() { close(assigned) })
	client := connect(append(options,
		kgo.ConsumerGroup(group),
		kgo.ConsumeTopics(*topic),
		kgo.AdjustFetchOffsetsFn(func(_ context.Context, fetched offsets) (offsets, error) {
			signalAssigned()
			<-resumed
			maps.Copy(fetched[*topic], starts)
			return fetched, nil
		}),
	)...)
	<-assigned
	return client, func() { close(resumed) }
}

// commitOffsets counts commits instead of records. Each client is the only member of its group.
func commitOffsets() {
	clients := make([]*kgo.Client, *clientCount)
	inParallel(func(index int) {
		client, resume := joinGroup(uniqueName(index), nil, kgo.DisableAutoCommit())
		client.PauseFetchTopics(*topic)
		resume()
		clients[index] = client
	})
	measure(func(index int, deadline time.Time) {
		for offset := int64(0); time.Now().Before(deadline); offset++ {
			check(clients[index].CommitRecords(ctx, &kgo.Record{Topic: *topic, Offset: offset}))
			records.Add(1)
		}
	})
	inParallel(func(index int) { clients[index].Close() })
}

func countRecords() {
	for _, end := range endOffsets() {
		records.Add(end.Offset)
	}
}
