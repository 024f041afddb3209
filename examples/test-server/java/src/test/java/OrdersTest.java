import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Run `mvn test` with `trimaran` on the PATH. */
class OrdersTest {
  record Server(String controlUrl, String token, String bootstrapServers) {}

  static final Gson JSON = new Gson();
  static final HttpClient HTTP = HttpClient.newHttpClient();
  static Process process;
  static Server server;

  /** The code under test. */
  static void publishOrder(String bootstrapServers, boolean idempotent) throws Exception {
    Map<String, Object> config =
        Map.of("bootstrap.servers", bootstrapServers, "enable.idempotence", idempotent);
    var serializer = new StringSerializer();
    try (var producer = new KafkaProducer<>(config, serializer, serializer)) {
      producer.send(new ProducerRecord<>("orders", "order-1")).get();
    }
  }

  @BeforeAll
  static void startServer() throws Exception {
    process = new ProcessBuilder("trimaran", "test-server", "--exit-with-parent")
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
    server = JSON.fromJson(process.inputReader().readLine(), Server.class);
  }

  @AfterAll
  static void stopServer() {
    process.destroy();
  }

  static void call(String method, Map<String, ?> body) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(server.controlUrl() + "/v1/" + method))
        .header("Authorization", "Bearer " + server.token())
        .POST(HttpRequest.BodyPublishers.ofString(JSON.toJson(body)))
        .build();
    var response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
  }

  static void checkUnderFault(String fault, boolean idempotent) throws Exception {
    call("reset", Map.of());
    call("createTopic", Map.of("name", "orders"));
    call("faults.inject", Map.of("name", fault));
    publishOrder(server.bootstrapServers(), idempotent);
    var expected = List.of(Map.of("value", "order-1"));
    call("assert.exactlyOnce", Map.of("output", "orders", "expected", expected));
    call("faults.verify", Map.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"lost-produce-response", "retriable-produce-error"})
  void orderIsStoredOnce(String fault) throws Exception {
    checkUnderFault(fault, true);
  }

  @Test
  void orderIsDuplicatedWithoutIdempotence() {
    var error =
        assertThrows(AssertionError.class, () -> checkUnderFault("lost-produce-response", false));
    assertTrue(error.getMessage().contains("Exactly-once"), error.getMessage());
  }
}
