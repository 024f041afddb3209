// Writes one record and reads it with franz-go on a secured listener.
//
//	secured BROKER TOPIC CA_FILE KEY_AND_CERTIFICATE_FILE MECHANISM USER PASSWORD
//
// An empty file name stands for no TLS or no certificate, and an empty mechanism for no SASL.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func must[T any](value T, err error) T {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return value
}

func main() {
	broker, topic, ca, own := os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	mechanism, user, password := os.Args[5], os.Args[6], os.Args[7]
	options := []kgo.Opt{kgo.SeedBrokers(broker), kgo.ConsumeTopics(topic), kgo.ConsumerGroup(topic)}
	if ca != "" {
		config := &tls.Config{RootCAs: x509.NewCertPool()}
		config.RootCAs.AppendCertsFromPEM(must(os.ReadFile(ca)))
		if own != "" {
			config.Certificates = []tls.Certificate{must(tls.LoadX509KeyPair(own, own))}
		}
		options = append(options, kgo.DialTLSConfig(config))
	}
	switch mechanism {
	case "PLAIN":
		options = append(options, kgo.SASL(plain.Auth{User: user, Pass: password}.AsMechanism()))
	case "SCRAM-SHA-256":
		options = append(options, kgo.SASL(scram.Auth{User: user, Pass: password}.AsSha256Mechanism()))
	case "SCRAM-SHA-512":
		options = append(options, kgo.SASL(scram.Auth{User: user, Pass: password}.AsSha512Mechanism()))
	case "OAUTHBEARER":
		options = append(options, kgo.SASL(oauth.Auth{Token: password}.AsMechanism()))
	}
	client := must(kgo.NewClient(options...))
	defer client.Close()
	limit, cancel := context.WithTimeout(context.Background(), 45*time.Second)
	defer cancel()
	must(client.ProduceSync(limit, &kgo.Record{Topic: topic, Value: []byte(topic)}).First())
	fetches := client.PollRecords(limit, 1)
	fmt.Println(string(must(fetches.Records(), fetches.Err())[0].Value))
}
