// Command awaited-load runs synchronous franz-go producers, which await each record before the
// next. It prints "counting" when all of them are connected, and at the end a JSON document. It
// exits with 1 if a record fails.
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	servers     = flag.String("servers", "127.0.0.1:9092", "bootstrap servers")
	topic       = flag.String("topic", "awaited", "topic, which exists")
	clientCount = flag.Int("clients", 32, "clients, each with connections of its own")
	recordBytes = flag.Int("bytes", 300, "size of a record")
	uncounted   = flag.Int("uncounted", 6, "records with which each client first opens its connections")
	duration    = flag.Duration("for", 5*time.Second, "how long")
)

const deliveryTimeout = 30 * time.Second

type report struct {
	Records   int     `json:"records"`
	PerSecond float64 `json:"perSecond"`
	P50Ms     float64 `json:"p50Ms"`
	P99Ms     float64 `json:"p99Ms"`
}

func main() {
	flag.Parse()
	value := make([]byte, *recordBytes)
	_, _ = rand.Read(value)
	clients := make([]*kgo.Client, *clientCount)
	inEach(func(at int) {
		clients[at] = connect()
		for range *uncounted {
			await(clients[at], value)
		}
	})

	fmt.Println("counting")
	took := make([][]time.Duration, *clientCount)
	start := time.Now()
	inEach(func(at int) {
		for isDue := true; isDue; isDue = time.Since(start) < *duration {
			took[at] = append(took[at], await(clients[at], value))
		}
	})
	check(json.NewEncoder(os.Stdout).Encode(reportOf(time.Since(start), took)))
	inEach(func(at int) { clients[at].Close() })
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// inEach runs the work for all clients concurrently, and waits for them.
func inEach(work func(at int)) {
	var running sync.WaitGroup
	for at := range *clientCount {
		running.Go(func() { work(at) })
	}
	running.Wait()
}

func connect() *kgo.Client {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(*servers, ",")...),
		kgo.DefaultProduceTopic(*topic),
		kgo.ProducerLinger(0),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()),
		kgo.RecordDeliveryTimeout(deliveryTimeout),
	)
	check(err)
	return client
}

func await(client *kgo.Client, value []byte) time.Duration {
	start := time.Now()
	check(client.ProduceSync(context.Background(), &kgo.Record{Value: value}).FirstErr())
	return time.Since(start)
}

func reportOf(elapsed time.Duration, byClient [][]time.Duration) report {
	took := slices.Concat(byClient...)
	slices.Sort(took)
	quantileMs := func(share float64) float64 {
		return took[int(math.Ceil(share*float64(len(took))))-1].Seconds() * 1000
	}
	return report{len(took), math.Round(float64(len(took)) / elapsed.Seconds()), quantileMs(0.5), quantileMs(0.99)}
}
