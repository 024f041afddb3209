// test-server.extended.test.ts runs these by name. Some of them are meant to fail.
package orders

import (
	"os"
	"strings"
	"testing"

	"trimaran"
)

func TestEmpty(t *testing.T) {
	cluster := trimaran.Start(t)
	if names := cluster.Get[[]string]("topicNames", nil); len(names) > 0 {
		t.Fatal(names)
	}
	cluster.Call("createTopic", trimaran.Object{"name": "orders"})
}

func TestRecords(t *testing.T) {
	cluster := trimaran.Start(t)
	type record struct {
		Key   string
		Value struct{ ID int64 }
	}
	records := []trimaran.Object{
		{"key": "é", "value": trimaran.Object{"id": 9007199254740993}},
	}
	cluster.Call("createTopic", trimaran.Object{"name": "orders", "records": records})
	stored := cluster.Get[[1]record]("records", trimaran.Object{"topic": "orders"})
	if stored[0].Key != "é" || stored[0].Value.ID != 9007199254740993 {
		t.Fatal(stored)
	}
}

func TestOptions(t *testing.T) {
	cluster := trimaran.Start(t, "--nodes", "1", "--registry")
	if len(cluster.Brokers) != 1 || cluster.Brokers[0] != cluster.BootstrapServers ||
		!strings.HasPrefix(cluster.RegistryURL, "http://") {
		t.Fatal(cluster.Brokers, cluster.BootstrapServers, cluster.RegistryURL)
	}
}

func TestOptional(t *testing.T) {
	fault := trimaran.Object{"api": "produce", "topic": "ordres", "optional": true}
	trimaran.Start(t).Call("holdNext", fault)
}

func TestSkipped(t *testing.T) {
	trimaran.Start(t).Call("holdNext", trimaran.Object{"api": "produce", "topic": "ordres"})
	t.Skip()
}

func TestUnfired(t *testing.T) {
	trimaran.Start(t).Call("holdNext", trimaran.Object{"api": "produce", "topic": "ordres"})
}

func TestMisspelled(t *testing.T) {
	cluster := trimaran.Start(t)
	cluster.Call("holdNext", trimaran.Object{"api": "produce", "topic": "payments"})
	cluster.Call("createTopic", trimaran.Object{"name": "orders", "partitons": 3})
}

func TestUnstarted(t *testing.T) {
	trimaran.Start(t, "--nodez", "1")
}

func TestKilled(t *testing.T) {
	trimaran.Start(t)
	self, _ := os.FindProcess(os.Getpid())
	self.Kill()
	select {}
}
