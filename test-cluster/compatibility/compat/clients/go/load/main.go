// Command load runs one round of a benchmark workload with franz-go and prints the result as JSON.
// It exits with 1 if a record fails or is missing.
//
// It prints "start" and "stop" around each measured interval and waits for a line on standard
// input after both, so that the caller reads the brokers' CPU time for the same interval.
package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	mode        = flag.String("mode", "", "produce, sync, fill or consume")
	servers     = flag.String("servers", "", "bootstrap servers")
	topic       = flag.String("topic", "", "an existing topic")
	caFile      = flag.String("ca", "", "CA certificate; enables TLS")
	clientCount = flag.Int("clients", 1, "producers, or consumer groups of one member")
	recordBytes = flag.Int("bytes", 1024, "size of a record's value")
	recordCount = flag.Int("records", 0, "records in the topic; for produce, the maximum")
	duration    = flag.Duration("duration", 0, "minimum measured time")

	ctx     = context.Background()
	stdin   = bufio.NewReader(os.Stdin)
	records atomic.Int64
	elapsed time.Duration
	value   []byte
)

func main() {
	flag.Parse()
	// The client shares its cores with the brokers, so trade memory for less garbage collection.
	debug.SetGCPercent(400)
	value = make([]byte, *recordBytes)
	_, _ = rand.Read(value)
	run := map[string]func(){"produce": produce, "sync": produceSync, "fill": fill, "consume": consume}
	if run[*mode] == nil {
		log.Fatalf("unknown mode %q", *mode)
	}
	run[*mode]()
	result := map[string]any{"records": records.Load(), "seconds": elapsed.Seconds()}
	check(json.NewEncoder(os.Stdout).Encode(result))
}

func produce() {
	clients := connectProducers()
	measure(func(index int, deadline time.Time) {
		for sent := 0; sent < *recordCount / *clientCount; sent++ {
			if sent%256 == 255 && time.Now().After(deadline) {
				break
			}
			// Produce blocks while the client's buffer is full.
			clients[index].Produce(ctx, &kgo.Record{Value: value}, acknowledge)
		}
		check(clients[index].Flush(ctx))
	})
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

// consume reads the whole topic with new groups, at least once and until the duration has elapsed.
func consume() {
	for pass := 0; pass == 0 || elapsed < *duration; pass++ {
		clients := make([]*kgo.Client, *clientCount)
		resume := make([]func(), *clientCount)
		inParallel(func(index int) {
			clients[index], resume[index] = joinGroup(fmt.Sprintf("%s-%d-%d", *topic, pass, index))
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
func joinGroup(group string) (*kgo.Client, func()) {
	type offsets = map[string]map[int32]kgo.Offset
	assigned, resumed := make(chan struct{}), make(chan struct{})
	signalAssigned := sync.OnceFunc(func() { close(assigned) })
	client := connect(
		kgo.ConsumerGroup(group),
		kgo.ConsumeTopics(*topic),
		// Close waits for the last fetch, which finds no records.
		kgo.FetchMaxWait(100*time.Millisecond),
		kgo.AdjustFetchOffsetsFn(func(_ context.Context, fetched offsets) (offsets, error) {
			signalAssigned()
			<-resumed
			return fetched, nil
		}),
	)
	<-assigned
	return client, func() { close(resumed) }
}

// connectProducers keeps handshakes and producer ID allocation out of the measured interval.
func connectProducers(options ...kgo.Opt) []*kgo.Client {
	const partitionCount = 6
	clients := make([]*kgo.Client, *clientCount)
	inParallel(func(index int) {
		clients[index] = connect(options...)
		for range partitionCount {
			check(clients[index].ProduceSync(ctx, &kgo.Record{Value: value}).FirstErr())
		}
	})
	return clients
}

func connect(extra ...kgo.Opt) *kgo.Client {
	options := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(*servers, ",")...),
		kgo.DefaultProduceTopic(*topic),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		// With the default of 5 s, one retriable error would outlast the round.
		kgo.MetadataMinAge(50 * time.Millisecond),
	}
	if *caFile != "" {
		pem, err := os.ReadFile(*caFile)
		check(err)
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(pem)
		options = append(options, kgo.DialTLSConfig(&tls.Config{RootCAs: roots}))
	}
	client, err := kgo.NewClient(append(options, extra...)...)
	check(err)
	return client
}

func roundRobin() kgo.Opt { return kgo.RecordPartitioner(kgo.RoundRobinPartitioner()) }

func measure(work func(index int, deadline time.Time)) {
	notify("start")
	start := time.Now()
	inParallel(func(index int) { work(index, start.Add(*duration)) })
	elapsed += time.Since(start)
	notify("stop")
}

func notify(event string) {
	fmt.Println(event)
	_, err := stdin.ReadString('\n')
	check(err)
}

func inParallel(work func(index int)) {
	var running sync.WaitGroup
	for index := range *clientCount {
		running.Go(func() { work(index) })
	}
	running.Wait()
}

func acknowledge(_ *kgo.Record, err error) {
	check(err)
	records.Add(1)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
