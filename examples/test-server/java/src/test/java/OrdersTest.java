import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import trimaran.junit.Cluster;
import trimaran.junit.ClusterError;
import trimaran.junit.WithCluster;

@WithCluster
class OrdersTest {
  static final Map<String, ?> ONE_ORDER =
      Map.of("output", "orders", "expected", List.of(Map.of("value", "order-1")));

  /** The code under test. */
  static void publishOrder(String bootstrapServers, boolean idempotent) throws Exception {
    Map<String, Object> config =
        Map.of("bootstrap.servers", bootstrapServers, "enable.idempotence", idempotent);
    var serializer = new StringSerializer();
    try (var producer = new KafkaProducer<>(config, serializer, serializer)) {
      producer.send(new ProducerRecord<>("orders", "order-1")).get();
    }
  }

  @BeforeEach
  void createTopic(Cluster cluster) {
    cluster.call("createTopic", Map.of("name", "orders"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"lost-produce-response", "retriable-produce-error"})
  void orderIsStoredOnce(String fault, Cluster cluster) throws Exception {
    cluster.call("faults.inject", Map.of("name", fault));
    publishOrder(cluster.bootstrapServers(), true);
    cluster.call("assert.exactlyOnce", ONE_ORDER);
    cluster.call("faults.verify");
  }

  @Test
  void orderIsDuplicatedWithoutIdempotence(Cluster cluster) throws Exception {
    cluster.call("faults.inject", Map.of("name", "lost-produce-response"));
    publishOrder(cluster.bootstrapServers(), false);
    var error =
        assertThrows(ClusterError.class, () -> cluster.call("assert.exactlyOnce", ONE_ORDER));
    assertTrue(error.getMessage().contains("Exactly-once"), error.getMessage());
  }
}
