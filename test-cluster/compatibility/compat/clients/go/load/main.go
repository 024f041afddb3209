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
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	mode        = flag.String("mode", "", "produce, sync, fill, count, consume, latency, commit or transact")
	servers     = flag.String("servers", "", "bootstrap servers")
	topic       = flag.String("topic", "", "an existing topic")
	caFile      = flag.String("ca", "", "CA certificate; enables TLS")
	clientCount = flag.Int("clients", 1, "producers, or consumer groups of one member")
	recordBytes = flag.Int("bytes", 1024, "size of a record's value")
	recordCount = flag.Int("records", 0, "records to fill, to expect, or to produce at most")
	duration    = flag.Duration("duration", 0, "minimum measured time")

	isRoundRobin = flag.Bool("round-robin", false, "send each record to the next partition")
	batchBytes   = flag.Int("batch-bytes", 0, "maximum size of a batch, at least 512")
	linger       = flag.Duration("linger", -1, "producer linger; negative for the mode's default")

	fetchBytes     = flag.Int("fetch-bytes", 50<<20, "fetch.max.bytes")
	partitionBytes = flag.Int("partition-bytes", 1<<20, "max.partition.fetch.bytes")
	lastCount      = flag.Int64("last", 0, "for consume, read only this many records of each partition")
	rate           = flag.Int("rate", 1000, "for latency, the total records per second")
	consumerCount  = flag.Int("consumers", 1, "for latency, consumers that each read every record")

	ctx     = context.Background()
	stdin   = bufio.NewReader(os.Stdin)
	records atomic.Int64
	elapsed time.Duration
	value   []byte
	result  = map[string]any{}
	// Keeps groups and transactional IDs apart from those of earlier rounds on the same topic.
	runID = rand.Text()[:8]
)

func main() {
	flag.Parse()
	// The client shares its cores with the brokers, so trade memory for less garbage collection.
	debug.SetGCPercent(400)
	value = make([]byte, *recordBytes)
	_, _ = rand.Read(value)
	run := map[string]func(){
		"produce":  produce,
		"sync":     produceSync,
		"fill":     fill,
		"count":    countRecords,
		"consume":  consume,
		"latency":  measureLatency,
		"commit":   commitOffsets,
		"transact": transact,
	}
	if run[*mode] == nil {
		log.Fatalf("unknown mode %q", *mode)
	}
	run[*mode]()
	result["records"], result["seconds"] = records.Load(), elapsed.Seconds()
	check(json.NewEncoder(os.Stdout).Encode(result))
}

// connect applies the defaults of the mode first, so that flags override them.
func connect(defaults ...kgo.Opt) *kgo.Client {
	options := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(*servers, ",")...),
		kgo.DefaultProduceTopic(*topic),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		// With the default of 5 s, one retriable error would outlast the round.
		kgo.MetadataMinAge(50 * time.Millisecond),
		// Close waits for the last fetch, which finds no records.
		kgo.FetchMaxWait(100 * time.Millisecond),
		kgo.FetchMaxBytes(int32(*fetchBytes)),
		kgo.FetchMaxPartitionBytes(int32(*partitionBytes)),
	}
	options = append(options, defaults...)
	if *isRoundRobin {
		options = append(options, roundRobin())
	}
	if *batchBytes > 0 {
		options = append(options, kgo.ProducerBatchMaxBytes(int32(*batchBytes)))
	}
	if *linger >= 0 {
		options = append(options, kgo.ProducerLinger(*linger))
	}
	if *caFile != "" {
		pem, err := os.ReadFile(*caFile)
		check(err)
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(pem)
		options = append(options, kgo.DialTLSConfig(&tls.Config{RootCAs: roots}))
	}
	client, err := kgo.NewClient(options...)
	check(err)
	return client
}

// endOffsets retries, because the leaders of a new topic may still be creating their logs.
func endOffsets() map[int32]kadm.ListedOffset {
	admin := kadm.NewClient(connect())
	defer admin.Close()
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		listed, err := admin.ListEndOffsets(ctx, *topic)
		if err = errors.Join(err, listed.Error()); err == nil || time.Now().After(deadline) {
			check(err)
			return listed[*topic]
		}
	}
}

func uniqueName(index int) string { return fmt.Sprintf("%s-%s-%d", *topic, runID, index) }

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
