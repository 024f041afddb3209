// Command group-load runs consumer groups (KIP-848) and share groups (KIP-932) with franz-go, and
// prints what it has measured as a JSON document. It exits with 1 if something fails.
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

var (
	mode        = flag.String("mode", "form", "fill, form, join or share")
	servers     = flag.String("servers", "127.0.0.1:9092", "bootstrap servers")
	group       = flag.String("group", "load", "a group that has read nothing")
	topic       = flag.String("topic", "load", "topic that is written or read")
	partitions  = flag.Int("partitions", 6, "partitions of the topic")
	memberCount = flag.Int("members", 3, "members of the group")
	count       = flag.Int("records", 6, "records in the topic")
	recordBytes = flag.Int("bytes", 100, "size of a record")
	rest        = flag.Duration("rest", 0, "pause before one more member joins, or before a share group polls")
	background  = context.Background()
)

// This is batch.size of Apache's producer. A share group hands out whole batches.
const batchBytes = 16384

type report struct {
	FirstMs   float64 `json:"firstMs"`
	ElapsedMs float64 `json:"elapsedMs"`
	Moved     int     `json:"moved"`
}

func main() {
	flag.Parse()
	var result report
	switch *mode {
	case "fill":
		fill()
	case "form", "join":
		result = consume(*mode == "join")
	case "share":
		result = share()
	default:
		log.Fatalf("there is no mode %q; there are fill, form, join and share", *mode)
	}
	check(json.NewEncoder(os.Stdout).Encode(result))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(strings.Split(*servers, ",")...))...)
	check(err)
	return client
}

func closeAll(clients []*kgo.Client) {
	var closing sync.WaitGroup
	for _, client := range clients {
		closing.Go(client.Close)
	}
	closing.Wait()
}

func msSince(start time.Time) float64 { return time.Since(start).Seconds() * 1000 }

func fill() {
	client := connect(
		kgo.DefaultProduceTopic(*topic),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.ProducerBatchMaxBytes(batchBytes),
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()),
	)
	defer client.Close()
	value := make([]byte, *recordBytes)
	_, _ = rand.Read(value)
	for range *count {
		client.Produce(background, &kgo.Record{Value: value}, func(_ *kgo.Record, err error) { check(err) })
	}
	check(client.Flush(background))
}

// Members never commit, so each new owner of a partition shows that it reads by getting the first
// record again.
type consumerGroup struct {
	sync.Mutex
	clients []*kgo.Client
	// Each member has a map from the partitions that it owns to whether it has read them.
	owned []map[int32]bool
	moved int
	first time.Time
}

func (g *consumerGroup) add() {
	g.Lock()
	defer g.Unlock()
	owned := map[int32]bool{}
	each := func(change func(int32)) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(_ context.Context, _ *kgo.Client, changed map[string][]int32) {
			g.Lock()
			defer g.Unlock()
			for _, partition := range changed[*topic] {
				change(partition)
			}
		}
	}
	client := connect(
		kgo.ConsumerGroup(*group),
		kgo.ConsumeTopics(*topic),
		kgo.ServerSideBalancer(),
		kgo.DisableAutoCommit(),
		// A new partition is read only when the member's waiting fetch ends. Apache's consumer
		// waits this long.
		kgo.FetchMaxWait(500*time.Millisecond),
		kgo.OnPartitionsAssigned(each(func(partition int32) { owned[partition] = false })),
		kgo.OnPartitionsRevoked(each(func(partition int32) { delete(owned, partition); g.moved++ })),
		kgo.OnPartitionsLost(each(func(partition int32) { log.Fatalf("partition %d was lost", partition) })),
	)
	g.clients, g.owned = append(g.clients, client), append(g.owned, owned)
	go g.read(client, owned)
}

func (g *consumerGroup) read(client *kgo.Client, owned map[int32]bool) {
	for fetches := client.PollFetches(background); !fetches.IsClientClosed(); fetches = client.PollFetches(background) {
		g.Lock()
		fetches.EachRecord(func(record *kgo.Record) {
			if g.first.IsZero() {
				g.first = time.Now()
			}
			if _, isOwned := owned[record.Partition]; isOwned {
				owned[record.Partition] = true
			}
		})
		g.Unlock()
	}
}

// isSettled reports whether every member has its share, and every partition is read.
func (g *consumerGroup) isSettled() bool {
	g.Lock()
	defer g.Unlock()
	quota, read := *partitions/len(g.owned), 0
	for _, owned := range g.owned {
		if len(owned) < quota || len(owned) > quota+1 {
			return false
		}
		for _, isRead := range owned {
			if isRead {
				read++
			}
		}
	}
	return read == *partitions
}

func (g *consumerGroup) grow(members int) report {
	g.Lock()
	g.moved = 0
	g.Unlock()
	start := time.Now()
	for range members {
		g.add()
	}
	for !g.isSettled() {
		time.Sleep(2 * time.Millisecond)
	}
	g.Lock()
	defer g.Unlock()
	return report{FirstMs: g.first.Sub(start).Seconds() * 1000, ElapsedMs: msSince(start), Moved: g.moved}
}

func consume(isJoined bool) report {
	var g consumerGroup
	defer func() { closeAll(g.clients) }()
	formed := g.grow(*memberCount)
	if !isJoined {
		return formed
	}
	time.Sleep(*rest)
	return g.grow(1)
}

// share returns the time from the first poll until every record is read. The last acknowledgements
// do not count: they wait behind fetches that find nothing.
func share() report {
	var clients []*kgo.Client
	for range *memberCount {
		clients = append(clients, connect(
			kgo.ShareGroup(*group),
			kgo.ConsumeTopics(*topic),
			kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
				for _, result := range results {
					check(result.Err)
				}
			}),
		))
	}
	defer closeAll(clients)
	time.Sleep(*rest)
	polling, stop := context.WithCancel(background)
	defer stop()
	var read atomic.Int64
	var members sync.WaitGroup
	start := time.Now()
	for _, client := range clients {
		members.Go(func() {
			for polling.Err() == nil {
				fetches := client.PollFetches(polling)
				client.MarkAcks(kgo.AckAccept)
				if read.Add(int64(fetches.NumRecords())) >= int64(*count) {
					stop()
				}
			}
		})
	}
	members.Wait()
	elapsedMs := msSince(start)
	for _, client := range clients {
		check(client.FlushAcks(background))
	}
	if read.Load() != int64(*count) {
		log.Fatalf("%d records were delivered, and the topic has %d", read.Load(), *count)
	}
	return report{ElapsedMs: elapsedMs}
}
