// Prints and commits the next records of a group with kafka-go.
// Arguments: bootstrap servers, group, record count, topics.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	count, err := strconv.Atoi(os.Args[3])
	check(err)
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers:     strings.Split(os.Args[1], ","),
		GroupID:     os.Args[2],
		GroupTopics: os.Args[4:],
		MaxWait:     time.Second,
	})
	var messages []kafka.Message
	for len(messages) < count {
		message, err := reader.FetchMessage(context.Background())
		check(err)
		// kafka-go returns commit markers as records, with this key.
		if string(message.Key) == "\x00\x00\x00\x01" {
			continue
		}
		messages = append(messages, message)
		fmt.Println(string(message.Value))
	}
	check(reader.CommitMessages(context.Background(), messages...))
	check(reader.Close())
}
