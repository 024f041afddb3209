// Writes an invoice for each order. Sarama commits the acknowledged records every second.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"strings"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/plugin"
)

func bill(received *message.Message) ([]*message.Message, error) {
	var order struct{ ID int64 }
	if err := json.Unmarshal(received.Payload, &order); err != nil {
		return nil, err
	}
	invoice, err := json.Marshal(map[string]int64{"orderId": order.ID})
	return []*message.Message{message.NewMessage(watermill.NewUUID(), invoice)}, err
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	brokers := strings.Split(os.Getenv("KAFKA_BROKERS"), ",")
	logger := watermill.NewStdLogger(false, false)

	consumer := kafka.DefaultSaramaSubscriberConfig()
	consumer.Consumer.Offsets.Initial = sarama.OffsetOldest
	consumer.Consumer.IsolationLevel = sarama.ReadCommitted
	subscriber := must(kafka.NewSubscriber(kafka.SubscriberConfig{
		Brokers:               brokers,
		ConsumerGroup:         "billing",
		Unmarshaler:           kafka.DefaultMarshaler{},
		OverwriteSaramaConfig: consumer,
	}, logger))

	// Sarama's default is acks=1, which loses records when a leader fails.
	producer := kafka.DefaultSaramaSyncPublisherConfig()
	producer.Producer.RequiredAcks = sarama.WaitForAll
	publisher := must(kafka.NewPublisher(kafka.PublisherConfig{
		Brokers:               brokers,
		Marshaler:             kafka.DefaultMarshaler{},
		OverwriteSaramaConfig: producer,
	}, logger))

	router := must(message.NewRouter(message.RouterConfig{}, logger))
	router.AddPlugin(plugin.SignalsHandler)
	router.AddHandler("billing", "orders", subscriber, "invoices", publisher, bill)
	if err := router.Run(context.Background()); err != nil {
		log.Fatal(err)
	}
}
