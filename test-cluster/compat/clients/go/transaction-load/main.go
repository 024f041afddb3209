// Command transaction-load runs transactions with franz-go, one after another, and prints as a JSON
// document how long each took. It exits with 1 if one of them fails.
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"flag"
	"log"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	mode        = flag.String("mode", "write", "write, copy, or fill, which writes the source without transactions")
	servers     = flag.String("servers", "127.0.0.1:9092", "bootstrap servers")
	id          = flag.String("id", "load", "transactional id, and the group of a copy")
	topic       = flag.String("topic", "load", "topic that is written")
	source      = flag.String("source", "source", "topic that is copied")
	sourceCount = flag.Int("source-records", 1_000_000, "records in the source; a copy ends behind the last one")
	count       = flag.Int("records", 100, "records of a transaction")
	recordBytes = flag.Int("bytes", 100, "size of a record")
	duration    = flag.Duration("for", 5*time.Second, "how long")
	pause       = flag.Duration("pause", 0, "pause between two transactions")
	background  = context.Background()
)

// The first transactions find coordinators, open connections and join the group, so they are not
// counted.
const uncounted = 10

type report struct {
	Records   int       `json:"records"`
	ElapsedMs float64   `json:"elapsedMs"`
	TookMs    []float64 `json:"tookMs"`
}

func main() {
	flag.Parse()
	var result report
	switch *mode {
	case "fill":
		fill()
	case "write":
		result = write()
	case "copy":
		result = copySource()
	default:
		log.Fatalf("there is no mode %q; there are write, copy and fill", *mode)
	}
	check(json.NewEncoder(os.Stdout).Encode(result))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func options(topic string, more ...kgo.Opt) []kgo.Opt {
	return append(more,
		kgo.SeedBrokers(strings.Split(*servers, ",")...),
		kgo.DefaultProduceTopic(topic),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()),
	)
}

func produce(client *kgo.Client, value []byte) {
	client.Produce(background, &kgo.Record{Value: value}, func(_ *kgo.Record, err error) { check(err) })
}

func produceNoise(client *kgo.Client, count int) {
	value := make([]byte, *recordBytes)
	_, _ = rand.Read(value)
	for range count {
		produce(client, value)
	}
	check(client.Flush(background))
}

func fill() {
	client, err := kgo.NewClient(options(*source)...)
	check(err)
	defer client.Close()
	produceNoise(client, *sourceCount)
}

func write() report {
	client, err := kgo.NewClient(options(*topic, kgo.TransactionalID(*id))...)
	check(err)
	defer client.Close()
	return measure(func() int {
		check(client.BeginTransaction())
		produceNoise(client, *count)
		check(client.EndTransaction(background, kgo.TryCommit))
		return *count
	})
}

func copySource() report {
	session, err := kgo.NewGroupTransactSession(options(*topic,
		kgo.TransactionalID(*id),
		kgo.ConsumerGroup(*id),
		kgo.ConsumeTopics(*source),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
	)...)
	check(err)
	defer session.Close()
	left := *sourceCount
	return measure(func() int {
		if left == 0 {
			return 0
		}
		fetches := session.PollRecords(background, *count)
		check(fetches.Err())
		check(session.Begin())
		fetches.EachRecord(func(record *kgo.Record) {
			slices.Reverse(record.Value)
			produce(session.Client(), record.Value)
		})
		isCommitted, err := session.End(background, kgo.TryCommit)
		check(err)
		if !isCommitted {
			log.Fatal("a transaction of the copy was aborted")
		}
		left -= fetches.NumRecords()
		return fetches.NumRecords()
	})
}

// measure repeats a transaction, which returns the number of its records, until the time is over or
// it has none.
func measure(transaction func() int) (result report) {
	for range uncounted {
		transaction()
	}
	for start := time.Now(); time.Since(start) < *duration; time.Sleep(*pause) {
		begin := time.Now()
		records := transaction()
		if records == 0 {
			break
		}
		result.Records += records
		result.TookMs = append(result.TookMs, time.Since(begin).Seconds()*1000)
		result.ElapsedMs = time.Since(start).Seconds() * 1000
	}
	return result
}
