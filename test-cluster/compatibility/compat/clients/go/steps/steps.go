// Package steps runs the same sequence of application operations with every Go client. The README
// of the clients describes how the programs report to the test.
package steps

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"
)

// Record is what was written, or what came back.
type Record struct {
	Partition int
	Offset    int64
	Time      time.Time
	Key       string
	Value     string
	// The value of a header with the name "from".
	From string
}

// Position is where reading begins: an offset, or a time unless that is zero.
type Position struct {
	Offset int64
	Time   time.Time
}

// Client is what each program implements with its library.
type Client interface {
	CreateTopic(topic string, partitions int, settings map[string]string) error
	SetPartitions(topic string, partitions int) error
	// Partitions is 0 for a topic that does not exist.
	Partitions(topic string) (int, error)
	Setting(topic, name string) (string, error)
	DeleteTopic(topic string) error
	// Write returns when all in-sync replicas have every record.
	Write(topic, codec string, records []Record) error
	Read(topic string, partition int, from Position, count int) ([]Record, error)
	// Join reads as a member of a group, commits each record after `take`, and returns a function
	// that leaves the group.
	Join(group, topic string, take func(Record)) (func() error, error)
	// Assigned lists the partitions of each member.
	Assigned(group, topic string) ([][]int, error)
}

const (
	stepTimeout  = 90 * time.Second
	pollInterval = 50 * time.Millisecond
	// How long records are written before and after a broker is killed.
	writingTime   = 8 * time.Second
	writeInterval = 5 * time.Millisecond
)

var codecs = []string{"none", "gzip", "snappy", "lz4", "zstd"}

const recordsPerCodec = 50

func say(line map[string]any) {
	text, _ := json.Marshal(line)
	fmt.Println(string(text))
}

func step(name string, run func() error) {
	done := make(chan error, 1)
	go func() { done <- run() }()
	line := map[string]any{"step": name}
	select {
	case err := <-done:
		if err != nil {
			line["error"] = err.Error()
		}
	case <-time.After(stepTimeout):
		line["error"] = fmt.Sprintf("not done within %v", stepTimeout)
	}
	say(line)
}

// Main runs every step with one client. `module` is the path of its library.
func Main(name, module string, connect func(servers []string) (Client, error)) {
	version := ""
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, dependency := range info.Deps {
			if dependency.Path == module {
				version = strings.TrimPrefix(dependency.Version, "v")
			}
		}
	}
	say(map[string]any{"client": name, "version": version})
	client, err := connect(strings.Split(os.Args[1], ","))
	if err != nil {
		say(map[string]any{"step": "admin", "error": err.Error()})
		os.Exit(1)
	}
	prefix := os.Args[2]
	step("admin", func() error { return admin(client, prefix+"-admin") })
	var written []Record
	topic := prefix + "-codecs"
	step("topic", func() error { return client.CreateTopic(topic, 1, nil) })
	for _, codec := range codecs {
		step(codec, func() error {
			read, err := writeAndRead(client, topic, codec, int64(len(written)))
			written = append(written, read...)
			return err
		})
	}
	step("seek", func() error { return seek(client, topic, written) })
	step("group", func() error { return group(client, prefix+"-group") })
	step("commits", func() error { return commits(client, prefix+"-group") })

	survivor := prefix + "-survivor"
	step("topic", func() error { return client.CreateTopic(survivor, 3, nil) })
	say(map[string]any{"ready": true})
	bufio.NewReader(os.Stdin).ReadString('\n')
	step("failover", func() error { return failover(client, survivor) })
}

// until retries while `check` fails, and returns the last failure on timeout.
func until(check func() error) error {
	deadline := time.Now().Add(stepTimeout / 3)
	for {
		err := check()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		time.Sleep(pollInterval)
	}
}

func admin(client Client, topic string) error {
	has := func(expected int) error {
		return until(func() error {
			partitions, err := client.Partitions(topic)
			if err == nil && partitions != expected {
				err = fmt.Errorf("%s has %d partitions instead of %d", topic, partitions, expected)
			}
			return err
		})
	}
	if err := client.CreateTopic(topic, 2, map[string]string{"retention.ms": "123456789"}); err != nil {
		return err
	}
	if err := has(2); err != nil {
		return err
	}
	if value, err := client.Setting(topic, "retention.ms"); err != nil || value != "123456789" {
		return fmt.Errorf("retention.ms is %q: %v", value, err)
	}
	if err := client.SetPartitions(topic, 3); err != nil {
		return err
	}
	if err := has(3); err != nil {
		return err
	}
	if err := client.DeleteTopic(topic); err != nil {
		return err
	}
	return has(0)
}

func records(from string, count, partitions int) []Record {
	made := make([]Record, count)
	for i := range made {
		made[i] = Record{
			Partition: i % partitions,
			Key:       fmt.Sprintf("%s-%d", from, i),
			Value:     fmt.Sprintf("%s-%d %s", from, i, strings.Repeat("text that can be compressed ", 30)),
			From:      from,
		}
	}
	return made
}

func writeAndRead(client Client, topic, codec string, offset int64) ([]Record, error) {
	sent := records(codec, recordsPerCodec, 1)
	if err := client.Write(topic, codec, sent); err != nil {
		return nil, err
	}
	read, err := client.Read(topic, 0, Position{Offset: offset}, len(sent))
	if err != nil {
		return nil, err
	}
	for i, record := range read {
		if record.Offset != offset+int64(i) || record.Key != sent[i].Key || record.Value != sent[i].Value || record.From != codec {
			return nil, fmt.Errorf("record %d came back as %+v", i, record)
		}
	}
	return read, nil
}

func seek(client Client, topic string, written []Record) error {
	if len(written) == 0 {
		return fmt.Errorf("nothing was written")
	}
	target := written[len(written)*2/3]
	byOffset, err := client.Read(topic, 0, Position{Offset: target.Offset}, 1)
	if err != nil || byOffset[0].Key != target.Key {
		return fmt.Errorf("offset %d gave %+v: %v", target.Offset, byOffset, err)
	}
	first := target
	for _, record := range written {
		if !record.Time.Before(target.Time) {
			first = record
			break
		}
	}
	byTime, err := client.Read(topic, 0, Position{Time: target.Time}, 1)
	if err != nil || byTime[0].Offset != first.Offset {
		return fmt.Errorf("time %v gave %+v instead of offset %d: %v", target.Time, byTime, first.Offset, err)
	}
	return nil
}

// seen collects the keys that members of a group consumed.
type seen struct {
	mutex sync.Mutex
	keys  map[string]int
}

func (s *seen) take(record Record) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.keys == nil {
		s.keys = map[string]int{}
	}
	s.keys[record.Key]++
}

func (s *seen) has(key string) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.keys[key] > 0
}

func (s *seen) count() int {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return len(s.keys)
}

// untilAll waits until each record was read by one of the readers.
func untilAll(sent []Record, readers ...*seen) error {
	return until(func() error {
		missing := 0
		for _, record := range sent {
			if !slices.ContainsFunc(readers, func(reader *seen) bool { return reader.has(record.Key) }) {
				missing++
			}
		}
		if missing > 0 {
			return fmt.Errorf("%d of %d records are not read", missing, len(sent))
		}
		return nil
	})
}

// shared waits until the given number of members share all three partitions, each with at least
// one.
func shared(client Client, name string, members int) error {
	return until(func() error {
		assigned, err := client.Assigned(name, name)
		all := map[int]bool{}
		for _, partitions := range assigned {
			for _, partition := range partitions {
				all[partition] = true
			}
		}
		idle := slices.ContainsFunc(assigned, func(partitions []int) bool { return len(partitions) == 0 })
		if err == nil && (len(assigned) != members || idle || len(all) != 3) {
			err = fmt.Errorf("%d members do not share three partitions, but have %v", members, assigned)
		}
		return err
	})
}

func group(client Client, name string) error {
	if err := client.CreateTopic(name, 3, nil); err != nil {
		return err
	}
	var first, second seen
	leaveFirst, err := client.Join(name, name, first.take)
	if err != nil {
		return err
	}
	if err := shared(client, name, 1); err != nil {
		return err
	}
	alone := records("alone", 30, 3)
	if err := client.Write(name, "none", alone); err != nil {
		return err
	}
	if err := untilAll(alone, &first); err != nil {
		return err
	}
	leaveSecond, err := client.Join(name, name, second.take)
	if err != nil {
		return err
	}
	if err := shared(client, name, 2); err != nil {
		return err
	}
	both := records("both", 30, 3)
	if err := client.Write(name, "none", both); err != nil {
		return err
	}
	if err := untilAll(both, &first, &second); err != nil {
		return err
	}
	if second.count() == 0 {
		return fmt.Errorf("the second member read nothing")
	}
	if err := leaveFirst(); err != nil {
		return err
	}
	if err := shared(client, name, 1); err != nil {
		return err
	}
	return leaveSecond()
}

// commits rejoins the group, which must resume where the last member stopped.
func commits(client Client, name string) error {
	later := records("later", 12, 3)
	if err := client.Write(name, "none", later); err != nil {
		return err
	}
	var third seen
	leave, err := client.Join(name, name, third.take)
	if err != nil {
		return err
	}
	if err := untilAll(later, &third); err != nil {
		return err
	}
	if third.count() != len(later) {
		return fmt.Errorf("%d records were read again", third.count()-len(later))
	}
	return leave()
}

// failover writes and reads while the test kills a broker that leads partitions.
func failover(client Client, topic string) error {
	var reader seen
	leave, err := client.Join(topic, topic, reader.take)
	if err != nil {
		return err
	}
	var acknowledged []Record
	for begin := time.Now(); time.Since(begin) < writingTime; time.Sleep(writeInterval) {
		i := len(acknowledged)
		record := Record{Partition: i % 3, Key: fmt.Sprint(i), Value: fmt.Sprint(i)}
		if err := client.Write(topic, "none", []Record{record}); err != nil {
			return fmt.Errorf("record %d: %w", i, err)
		}
		acknowledged = append(acknowledged, record)
	}
	if err := untilAll(acknowledged, &reader); err != nil {
		return err
	}
	return leave()
}
