import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

/**
 * Rejects and releases records in two share groups, and prints their dead-letter records. One group
 * copies records to an existing topic. The other writes headers to a topic that the broker creates.
 */
public class DeadLetters {
  static final String PREFIX = "errors.deadletterqueue.";
  static final List<String> CODECS = List.of("none", "gzip", "zstd");
  static final StringDeserializer STRINGS = new StringDeserializer();
  static String bootstrap;

  static Map<String, Object> config(String... pairs) {
    var config = new HashMap<String, Object>(Map.of("bootstrap.servers", bootstrap));
    for (int i = 0; i < pairs.length; i += 2) config.put(pairs[i], pairs[i + 1]);
    return config;
  }

  static void set(Admin admin, ConfigResource resource, String key, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
  }

  public static void main(String[] args) throws Exception {
    bootstrap = args[0];
    var groups = List.of("copies", "headers");
    try (var admin = Admin.create(config())) {
      var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
      for (var name : groups) configure(admin, name, "dlq." + name);
      var jobs = new NewTopic("jobs", Optional.of(CODECS.size()), Optional.empty());
      var queue = new NewTopic("dlq.copies", Optional.of(2), Optional.empty());
      queue.configs(Map.of(PREFIX + "group.enable", "true"));
      admin.createTopics(List.of(jobs, queue)).all().get();
      for (var codec : CODECS) produce(codec);
      set(admin, brokers, PREFIX + "auto.create.topics.enable", "true");
      for (var name : groups) {
        consume(name);
        print("dlq." + name);
      }
      var created = new ConfigResource(ConfigResource.Type.TOPIC, "dlq.headers");
      for (var entry : admin.describeConfigs(List.of(created)).all().get().get(created).entries()) {
        if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
          System.out.println("config " + entry.name() + "=" + entry.value());
      }
    }
  }

  static void configure(Admin admin, String name, String topic) throws Exception {
    var group = new ConfigResource(ConfigResource.Type.GROUP, name);
    set(admin, group, "share.auto.offset.reset", "earliest");
    set(admin, group, "share.delivery.count.limit", "2");
    set(admin, group, "share.partition.max.record.locks", "100");
    set(admin, group, PREFIX + "topic.name", topic);
    set(admin, group, PREFIX + "copy.record.enable", String.valueOf(name.equals("copies")));
  }

  static void produce(String codec) {
    var strings = new StringSerializer();
    var config = config("compression.type", codec, "linger.ms", "5000");
    String[][] records = {{"a", "ok"}, {"b", "bad"}, {null, ""}, {"d", null}, {"e", "late"}};
    try (var producer = new KafkaProducer<>(config, strings, strings)) {
      for (var each : records) {
        var record = new ProducerRecord<>("jobs", CODECS.indexOf(codec), each[0], each[1]);
        record.headers().add("trace", new byte[] {'1'});
        producer.send(record);
      }
    }
  }

  /** Offset 0 is accepted, 1 and 2 are rejected, 3 is always released, and 4 is rejected late. */
  static void consume(String group) {
    var config = config("group.id", group, "share.acknowledgement.mode", "explicit");
    try (var consumer = new KafkaShareConsumer<>(config, STRINGS, STRINGS)) {
      consumer.subscribe(List.of("jobs"));
      for (int left = 7 * CODECS.size(); left > 0; consumer.commitSync()) {
        for (var record : consumer.poll(Duration.ofMillis(500))) {
          long offset = record.offset();
          var type = offset == 0 ? AcknowledgeType.ACCEPT : AcknowledgeType.REJECT;
          if (offset == 3 || (offset == 4 && record.deliveryCount().orElseThrow() == 1))
            type = AcknowledgeType.RELEASE;
          consumer.acknowledge(record, type);
          left--;
        }
      }
    }
  }

  static void print(String topic) throws Exception {
    var config = config("auto.offset.reset", "earliest", "allow.auto.create.topics", "false");
    try (var consumer = new KafkaConsumer<>(config, STRINGS, STRINGS)) {
      while (consumer.partitionsFor(topic).isEmpty()) Thread.sleep(200);
      var partitions = consumer.partitionsFor(topic).stream();
      consumer.assign(partitions.map(each -> new TopicPartition(topic, each.partition())).toList());
      for (int left = 4 * CODECS.size(); ; ) {
        var records = consumer.poll(Duration.ofSeconds(2));
        if (left <= 0 && records.isEmpty()) return;
        left -= records.count();
        for (var each : records) {
          System.out.printf("%s-%d %s", topic, each.partition(), each.timestampType());
          System.out.printf(" key=%s value=%s", each.key(), each.value());
          for (var header : each.headers())
            System.out.printf(" %s=%s", header.key(), new String(header.value()));
          System.out.println();
        }
      }
    }
  }
}
