// Run `go test` with `trimaran` on the PATH.
package orders

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// publishOrder is the code under test.
func publishOrder(ctx context.Context, brokers []string, options ...kgo.Opt) error {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(brokers...))...)
	if err != nil {
		return err
	}
	defer client.Close()
	return client.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: []byte("order-1")}).FirstErr()
}

type object = map[string]any

type server struct {
	ControlURL, Token string
	Brokers           []string
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startServer(t *testing.T) (s server) {
	command := exec.Command("trimaran", "test-server", "--exit-with-parent")
	command.Stderr = os.Stderr
	stdin, err := command.StdinPipe()
	must(t, err)
	stdout, err := command.StdoutPipe()
	must(t, err)
	must(t, command.Start())
	t.Cleanup(func() {
		must(t, stdin.Close())
		must(t, command.Wait())
	})
	must(t, json.NewDecoder(stdout).Decode(&s))
	return s
}

func (s server) call(t *testing.T, method string, body object) error {
	encoded, err := json.Marshal(body)
	must(t, err)
	request, err := http.NewRequest("POST", s.ControlURL+"/v1/"+method, bytes.NewReader(encoded))
	must(t, err)
	request.Header.Set("Authorization", "Bearer "+s.Token)
	response, err := http.DefaultClient.Do(request)
	must(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	must(t, err)
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", method, text)
	}
	return nil
}

func (s server) checkUnderFault(t *testing.T, fault string, options ...kgo.Opt) error {
	must(t, s.call(t, "reset", object{}))
	must(t, s.call(t, "createTopic", object{"name": "orders"}))
	must(t, s.call(t, "faults.inject", object{"name": fault}))
	must(t, publishOrder(t.Context(), s.Brokers, options...))
	expected := []object{{"value": "order-1"}}
	err := s.call(t, "assert.exactlyOnce", object{"output": "orders", "expected": expected})
	must(t, s.call(t, "faults.verify", object{}))
	return err
}

func TestOrders(t *testing.T) {
	s := startServer(t)
	for _, fault := range []string{"lost-produce-response", "retriable-produce-error"} {
		t.Run("stored once under "+fault, func(t *testing.T) {
			must(t, s.checkUnderFault(t, fault))
		})
	}
	t.Run("duplicated without idempotence", func(t *testing.T) {
		err := s.checkUnderFault(t, "lost-produce-response", kgo.DisableIdempotentWrite())
		if err == nil || !strings.Contains(err.Error(), "Exactly-once") {
			t.Fatalf("expected a duplicate, got %v", err)
		}
	})
}
