import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * Starts the image that it is given with each class that testcontainers has for Kafka, and prints
 * what it read back of a record.
 */
public final class Modules {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
  private static final String TOPIC = "orders";

  @SuppressWarnings("deprecation")
  public static void main(String[] arguments) {
    DockerImageName image = DockerImageName.parse(arguments[0]);
    DockerImageName apache = image.asCompatibleSubstituteFor("apache/kafka");
    DockerImageName confluent = image.asCompatibleSubstituteFor("confluentinc/cp-kafka");
    Function<DockerImageName, org.testcontainers.containers.KafkaContainer> older =
        org.testcontainers.containers.KafkaContainer::new;

    tryOut("KafkaContainer", new KafkaContainer(apache), KafkaContainer::getBootstrapServers);
    tryOut(
        "ConfluentKafkaContainer",
        new ConfluentKafkaContainer(confluent),
        ConfluentKafkaContainer::getBootstrapServers);
    tryOut(
        "containers.KafkaContainer",
        older.apply(confluent),
        org.testcontainers.containers.KafkaContainer::getBootstrapServers);
    tryOut(
        "containers.KafkaContainer.withKraft",
        older.apply(confluent).withKraft(),
        org.testcontainers.containers.KafkaContainer::getBootstrapServers);
  }

  private static <C extends GenericContainer<?>> void tryOut(
      String name, C container, Function<C, String> serversOf) {
    container.withStartupTimeout(START_TIMEOUT);
    try (container) {
      container.start();
      String servers = serversOf.apply(container);
      write(servers, "written with " + name);
      System.out.println(read(servers));
    }
  }

  private static void write(String servers, String value) {
    Map<String, Object> settings = Map.of("bootstrap.servers", servers);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(TOPIC, value));
    }
  }

  private static String read(String servers) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", servers, "group.id", "reader", "auto.offset.reset", "earliest");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(TOPIC));
      return consumer.poll(READ_TIMEOUT).iterator().next().value();
    }
  }
}
