import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes the batches that standard input describes. The README of the clients has the format. */
public final class Batches {
  private static KafkaProducer<String, String> connect(
      String servers, String topic, String mode, String codec) {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", servers);
    config.put("compression.type", codec);
    config.put("enable.idempotence", !mode.equals("plain"));
    // Only a flush sends a batch.
    config.put("linger.ms", 10_000);
    if (mode.equals("transactional")) config.put("transactional.id", topic + codec);
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    if (mode.equals("transactional")) producer.initTransactions();
    return producer;
  }

  public static void main(String[] args) {
    Map<String, KafkaProducer<String, String>> producers = new HashMap<>();
    for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
      String[] fields = lines.nextLine().split(" ");
      String topic = fields[0];
      String mode = fields[1];
      String codec = fields[2];
      var producer =
          producers.computeIfAbsent(topic + codec, key -> connect(args[0], topic, mode, codec));
      if (mode.equals("transactional")) producer.beginTransaction();
      for (int at = 4; at < fields.length; at++) {
        String[] parts = fields[at].split("=");
        var record = new ProducerRecord<>(topic, parts[0], parts.length > 1 ? parts[1] : null);
        record.headers().add("codec", codec.getBytes(StandardCharsets.UTF_8));
        producer.send(record);
      }
      producer.flush();
      if (!mode.equals("transactional")) continue;
      if (fields[3].equals("commit")) producer.commitTransaction();
      else producer.abortTransaction();
    }
    producers.values().forEach(KafkaProducer::close);
  }
}
