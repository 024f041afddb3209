// Command group-member is one member of a group until it gets SIGTERM. Its arguments are the
// bootstrap servers, the name of topic and group, and the protocol. It prints the events of
// Apache's verifiable consumers.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

type fields = map[string]any

var background = context.Background()

func say(name string, event fields) {
	event["name"], event["timestamp"] = name, time.Now().UnixMilli()
	line, _ := json.Marshal(event)
	_, _ = os.Stdout.Write(append(line, '\n'))
}

func saying(name string) func(context.Context, *kgo.Client, map[string][]int32) {
	return func(_ context.Context, _ *kgo.Client, changed map[string][]int32) {
		partitions := []fields{}
		for _, partition := range changed[os.Args[2]] {
			partitions = append(partitions, fields{"partition": partition})
		}
		say(name, fields{"partitions": partitions})
	}
}

// bootstrapAddress stands for any running bootstrap server, like a load balancer. If a killed
// broker were also a seed, a coordinator lookup could pick it twice in a row, and franz-go would
// give up its partitions although the coordinator has not fenced it. That remains possible, but
// is rare (see docs/reference/compatibility.md).
const bootstrapAddress = "bootstrap.invalid:9092"

func dial(ctx context.Context, network, address string) (connection net.Conn, err error) {
	addresses := []string{address}
	if address == bootstrapAddress {
		addresses = strings.Split(os.Args[1], ",")
	}
	dialer := net.Dialer{Timeout: 10 * time.Second}
	for _, each := range addresses {
		if connection, err = dialer.DialContext(ctx, network, each); err == nil {
			break
		}
	}
	return connection, err
}

func connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options,
		kgo.SeedBrokers(bootstrapAddress),
		kgo.Dialer(dial),
		kgo.ConsumeTopics(os.Args[2]),
		kgo.FetchMaxWait(200*time.Millisecond),
		kgo.MetadataMinAge(100*time.Millisecond),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, nil)),
	)...)
	if err != nil {
		log.Fatal(err)
	}
	return client
}

// poll reports the next records, and returns their offsets by partition.
func poll(running context.Context, client *kgo.Client) []fields {
	var partitions []fields
	client.PollFetches(running).EachPartition(func(fetched kgo.FetchTopicPartition) {
		var offsets []int64
		fetched.EachRecord(func(record *kgo.Record) { offsets = append(offsets, record.Offset) })
		if len(offsets) > 0 {
			partitions = append(partitions, fields{"partition": fetched.Partition, "offsets": offsets})
		}
	})
	if len(partitions) > 0 {
		say("records_consumed", fields{"partitions": partitions})
	}
	return partitions
}

func consume(running context.Context, options ...kgo.Opt) {
	client := connect(append(options,
		kgo.ConsumerGroup(os.Args[2]),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(),
		kgo.OnPartitionsAssigned(saying("partitions_assigned")),
		kgo.OnPartitionsRevoked(saying("partitions_revoked")),
		kgo.OnPartitionsLost(saying("partitions_lost")),
	)...)
	defer client.Close()
	for running.Err() == nil {
		var ends []fields
		for _, read := range poll(running, client) {
			offsets := read["offsets"].([]int64)
			ends = append(ends, fields{"partition": read["partition"], "offset": offsets[len(offsets)-1] + 1})
		}
		if len(ends) > 0 {
			err := client.CommitUncommittedOffsets(background)
			say("offsets_committed", fields{"offsets": ends, "success": err == nil})
		}
		client.AllowRebalance()
	}
}

func share(running context.Context) {
	results := make(chan kgo.ShareAckResult, 1000)
	client := connect(kgo.ShareGroup(os.Args[2]), kgo.ShareAckCallback(func(_ *kgo.Client, all kgo.ShareAckResults) {
		for _, result := range all {
			results <- result
		}
	}))
	defer client.Close()
	for running.Err() == nil {
		partitions := poll(running, client)
		client.MarkAcks(kgo.AckAccept)
		isAccepted := client.FlushAcks(background) == nil
		for len(results) > 0 {
			isAccepted = (<-results).Err == nil && isAccepted
		}
		if len(partitions) > 0 {
			say("offsets_acknowledged", fields{"partitions": partitions, "success": isAccepted})
		}
	}
}

func main() {
	running, stop := signal.NotifyContext(background, syscall.SIGTERM)
	defer stop()
	switch protocol := os.Args[3]; protocol {
	case "classic":
		consume(running, kgo.HeartbeatInterval(200*time.Millisecond))
	case "consumer":
		consume(running, kgo.ServerSideBalancer())
	case "share":
		share(running)
	default:
		log.Fatalf("there is no protocol %q; there are classic, consumer and share", protocol)
	}
	say("shutdown_complete", fields{})
}
