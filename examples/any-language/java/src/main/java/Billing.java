import com.google.gson.Gson;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes an invoice for each order. After an error it exits, and its supervisor restarts it. */
public class Billing {
  record Order(long id, long cents) {}

  record Invoice(long orderId, long cents) {}

  private static volatile boolean stopping;

  public static void main(String[] args) throws Exception {
    var brokers = System.getenv("KAFKA_BROKERS");
    Map<String, Object> consumerConfig = Map.of(
        "bootstrap.servers", brokers,
        "group.id", "billing",
        "auto.offset.reset", "earliest",
        "isolation.level", "read_committed",
        "enable.auto.commit", false,
        "key.deserializer", StringDeserializer.class,
        "value.deserializer", StringDeserializer.class);
    Map<String, Object> producerConfig = Map.of(
        "bootstrap.servers", brokers,
        "key.serializer", StringSerializer.class,
        "value.serializer", StringSerializer.class);

    var closed = new CompletableFuture<Void>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      stopping = true;
      closed.join();
    }));

    var gson = new Gson();
    try (var consumer = new KafkaConsumer<String, String>(consumerConfig);
        var producer = new KafkaProducer<String, String>(producerConfig)) {
      consumer.subscribe(List.of("orders"));
      while (!stopping) {
        var records = consumer.poll(Duration.ofMillis(200));
        for (var record : records) {
          var order = gson.fromJson(record.value(), Order.class);
          var invoice = gson.toJson(new Invoice(order.id(), order.cents()));
          producer.send(new ProducerRecord<>("invoices", record.key(), invoice)).get();
        }
        // The offsets are committed only after the invoices have been acknowledged.
        if (!records.isEmpty()) consumer.commitSync();
      }
    } finally {
      closed.complete(null);
    }
  }
}
