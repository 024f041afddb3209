// Command load produces records of 1 KiB by three clients of franz-go, as fast as they are
// acknowledged, and prints a JSON document every second.
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"flag"
	"log"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	clientCount = 3
	recordBytes = 1024
)

// report counts the responses since the last report.
type report struct {
	Records int64  `json:"records"`
	Errors  int64  `json:"errors"`
	Error   string `json:"error,omitempty"`
}

var (
	records, failures atomic.Int64
	failure           atomic.Pointer[string]
)

func main() {
	servers := flag.String("servers", "127.0.0.1:9092", "bootstrap servers")
	topic := flag.String("topic", "load", "topic, which exists")
	seconds := flag.Int("seconds", 120, "how long")
	flag.Parse()

	noise := make([]byte, 1<<20)
	_, _ = rand.Read(noise)
	begin := time.Now()
	stop := begin.Add(time.Duration(*seconds) * time.Second)
	var running sync.WaitGroup
	for range clientCount {
		client, err := kgo.NewClient(
			kgo.SeedBrokers(strings.Split(*servers, ",")...),
			kgo.DefaultProduceTopic(*topic),
			kgo.ProducerBatchCompression(kgo.NoCompression()),
		)
		if err != nil {
			log.Fatal(err)
		}
		running.Go(func() { produce(client, noise, stop) })
	}
	output := json.NewEncoder(os.Stdout)
	for second := 1; second <= *seconds; second++ {
		time.Sleep(time.Until(begin.Add(time.Duration(second) * time.Second)))
		told := report{Records: records.Swap(0), Errors: failures.Swap(0)}
		if why := failure.Swap(nil); why != nil {
			told.Error = *why
		}
		_ = output.Encode(told)
	}
	running.Wait()
}

func produce(client *kgo.Client, noise []byte, stop time.Time) {
	for number := 0; time.Now().Before(stop); number++ {
		from := number * 31 % (len(noise) - recordBytes)
		// Produce waits while the client's buffer is full.
		client.Produce(context.Background(), &kgo.Record{Value: noise[from : from+recordBytes]}, answered)
	}
	if err := client.Flush(context.Background()); err != nil {
		log.Fatal(err)
	}
	client.Close()
}

func answered(_ *kgo.Record, err error) {
	if err == nil {
		records.Add(1)
		return
	}
	why := err.Error()
	failure.Store(&why)
	failures.Add(1)
}
