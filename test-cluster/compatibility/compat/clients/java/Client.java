import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Scanner;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs the common sequence of application operations with Apache's own client. It compiles with
 * every version from 2.8 on. The README of the clients describes how the programs report to the
 * test.
 */
public final class Client {
  private static final long STEP_TIMEOUT_S = 90;
  private static final long POLL_INTERVAL_MS = 50;
  /** How long records are written before and after a broker is killed. */
  private static final long WRITING_MS = 8_000;
  private static final long WRITE_INTERVAL_MS = 5;
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final int RECORDS_PER_CODEC = 50;

  private final String servers;
  private final String prefix;
  private final Admin admin;
  private final Map<String, KafkaProducer<String, String>> producers = new ConcurrentHashMap<>();
  private final List<ConsumerRecord<String, String>> written = new ArrayList<>();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          run -> {
            Thread thread = new Thread(run);
            thread.setDaemon(true);
            return thread;
          });

  private interface Step {
    void run() throws Exception;
  }

  /** Returns an error message, or null on success. */
  private interface Check {
    String problem() throws Exception;
  }

  private Client(String servers, String prefix) {
    this.servers = servers;
    this.prefix = prefix;
    this.admin = Admin.create(Map.of("bootstrap.servers", servers));
  }

  public static void main(String[] arguments) throws IOException {
    // The class that reports the version is internal, and its package differs between releases.
    Properties build = new Properties();
    build.load(Admin.class.getResourceAsStream("/kafka/kafka-version.properties"));
    String version = build.getProperty("version").trim();
    say("\"client\": \"Apache Java client\", \"version\": \"" + version + "\"");
    Client client = new Client(arguments[0], arguments[1]);
    client.step("admin", client::administer);
    client.step("topic", () -> client.create(client.prefix + "-codecs", 1, Map.of()));
    for (String codec : CODECS) client.step(codec, () -> client.writeAndRead(codec));
    client.step("seek", client::seek);
    client.step("group", client::group);
    client.step("commits", client::commits);
    client.step("topic", () -> client.create(client.prefix + "-survivor", 3, Map.of()));
    say("\"ready\": true");
    new Scanner(System.in).nextLine();
    client.step("failover", client::failover);
    System.exit(0);
  }

  private static void say(String fields) {
    System.out.println("{" + fields + "}");
  }

  private void step(String name, Step step) {
    String error = "";
    Future<?> done =
        threads.submit(
            () -> {
              step.run();
              return null;
            });
    try {
      done.get(STEP_TIMEOUT_S, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      error = String.valueOf(failed.getCause());
    } catch (TimeoutException | InterruptedException late) {
      error = "not done within " + STEP_TIMEOUT_S + " s";
    }
    String text = error.replaceAll("[\\\\\"\\p{Cntrl}]", " ");
    say("\"step\": \"" + name + "\"" + (error.isEmpty() ? "" : ", \"error\": \"" + text + "\""));
  }

  private static void until(Check check) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STEP_TIMEOUT_S / 3);
    for (String problem; (problem = check.problem()) != null; Thread.sleep(POLL_INTERVAL_MS)) {
      if (System.nanoTime() > deadline) throw new AssertionError(problem);
    }
  }

  private static void expect(boolean isSo, Object otherwise) {
    if (!isSo) throw new AssertionError(otherwise);
  }

  private void create(String topic, int partitions, Map<String, String> settings) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 3).configs(settings))).all().get();
  }

  private void administer() throws Exception {
    String topic = prefix + "-admin";
    create(topic, 2, Map.of("retention.ms", "123456789"));
    untilPartitions(topic, 2);
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    String value = admin.describeConfigs(List.of(resource)).all().get().get(resource).get("retention.ms").value();
    expect(value.equals("123456789"), "retention.ms is " + value);
    admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(3))).all().get();
    untilPartitions(topic, 3);
    admin.deleteTopics(List.of(topic)).all().get();
    untilPartitions(topic, 0);
  }

  private void untilPartitions(String topic, int expected) throws Exception {
    // This uses a consumer, because the admin client has no call for it that all versions
    // share.
    try (KafkaConsumer<String, String> consumer = consumer(Map.of("allow.auto.create.topics", "false"))) {
      until(
          () -> {
            int partitions;
            try {
              partitions = Objects.requireNonNullElse(consumer.partitionsFor(topic), List.of()).size();
            } catch (UnknownTopicOrPartitionException gone) {
              partitions = 0;
            }
            return partitions == expected ? null : topic + " has " + partitions + " partitions, not " + expected;
          });
    }
  }

  private KafkaConsumer<String, String> consumer(Map<String, Object> more) {
    Map<String, Object> options = new ConcurrentHashMap<>(more);
    options.put("bootstrap.servers", servers);
    options.put("enable.auto.commit", "false");
    options.put("auto.offset.reset", "earliest");
    return new KafkaConsumer<>(options, new StringDeserializer(), new StringDeserializer());
  }

  private static List<ProducerRecord<String, String>> records(String topic, String from, int count, int partitions) {
    String text = " " + "text that can be compressed ".repeat(30);
    return IntStream.range(0, count)
        .mapToObj(
            at -> {
              String key = from + "-" + at;
              ProducerRecord<String, String> record = new ProducerRecord<>(topic, at % partitions, key, key + text);
              record.headers().add("from", from.getBytes());
              return record;
            })
        .collect(Collectors.toList());
  }

  private void write(String codec, Collection<ProducerRecord<String, String>> records) throws Exception {
    KafkaProducer<String, String> producer =
        producers.computeIfAbsent(
            codec,
            type ->
                new KafkaProducer<>(
                    Map.of("bootstrap.servers", servers, "acks", "all", "compression.type", type, "linger.ms", 1),
                    new StringSerializer(),
                    new StringSerializer()));
    List<Future<RecordMetadata>> sent = records.stream().map(producer::send).collect(Collectors.toList());
    for (Future<RecordMetadata> one : sent) one.get();
  }

  /** Reads from an offset, or from a time if that is not negative. */
  private List<ConsumerRecord<String, String>> read(String topic, int count, long offset, long timeMs) {
    TopicPartition partition = new TopicPartition(topic, 0);
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(Map.of())) {
      consumer.assign(List.of(partition));
      long from = timeMs < 0 ? offset : consumer.offsetsForTimes(Map.of(partition, timeMs)).get(partition).offset();
      consumer.seek(partition, from);
      while (records.size() < count) consumer.poll(Duration.ofSeconds(1)).forEach(records::add);
    }
    return records.subList(0, count);
  }

  private void writeAndRead(String codec) throws Exception {
    String topic = prefix + "-codecs";
    List<ProducerRecord<String, String>> sent = records(topic, codec, RECORDS_PER_CODEC, 1);
    write(codec, sent);
    long first = written.size();
    List<ConsumerRecord<String, String>> read = read(topic, RECORDS_PER_CODEC, first, -1);
    for (int at = 0; at < read.size(); at++) {
      ConsumerRecord<String, String> record = read.get(at);
      boolean isSame = record.key().equals(sent.get(at).key()) && record.value().equals(sent.get(at).value());
      boolean hasHeader = new String(record.headers().lastHeader("from").value()).equals(codec);
      expect(isSame && hasHeader && record.offset() == first + at, "record " + at + " came back as " + record);
    }
    written.addAll(read);
  }

  private void seek() {
    String topic = prefix + "-codecs";
    ConsumerRecord<String, String> target = written.get(written.size() * 2 / 3);
    ConsumerRecord<String, String> byOffset = read(topic, 1, target.offset(), -1).get(0);
    expect(byOffset.key().equals(target.key()), "offset " + target.offset() + " gave " + byOffset);
    long first = written.stream().filter(one -> one.timestamp() >= target.timestamp()).findFirst().get().offset();
    ConsumerRecord<String, String> byTime = read(topic, 1, 0, target.timestamp()).get(0);
    expect(byTime.offset() == first, "time " + target.timestamp() + " gave " + byTime + ", not offset " + first);
  }

  /** Reads as a member of a group, and commits what it consumed. */
  private final class Member {
    final List<String> keys = new ArrayList<>();
    private volatile boolean isLeaving;
    private final Future<?> ended;

    Member(String group) {
      ended = threads.submit(() -> run(group));
    }

    private void run(String group) {
      try (KafkaConsumer<String, String> consumer =
          consumer(Map.of("group.id", group, "heartbeat.interval.ms", 500))) {
        consumer.subscribe(List.of(group));
        while (!isLeaving) {
          for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
            synchronized (keys) {
              keys.add(record.key());
            }
          }
          try {
            consumer.commitSync();
          } catch (RebalanceInProgressException again) {
            // The next poll joins the group again, and the next commit has these records, too.
          }
        }
      }
    }

    List<String> seen() {
      synchronized (keys) {
        return new ArrayList<>(keys);
      }
    }

    void leave() throws Exception {
      isLeaving = true;
      ended.get();
    }
  }

  /** Waits until the given number of members share all three partitions, each with at least one. */
  private void untilShared(String group, int members) throws Exception {
    until(
        () -> {
          // From 4.0 on, the admin client fails to describe a group that no member has joined yet.
          if (admin.listConsumerGroups().valid().get().stream().noneMatch(each -> each.groupId().equals(group)))
            return "there is no group " + group;
          List<Set<Integer>> assigned =
              admin.describeConsumerGroups(List.of(group)).all().get().get(group).members().stream()
                  .map(
                      member ->
                          member.assignment().topicPartitions().stream()
                              .map(TopicPartition::partition)
                              .collect(Collectors.toSet()))
                  .collect(Collectors.toList());
          Set<Integer> all = new TreeSet<>();
          assigned.forEach(all::addAll);
          boolean fits = assigned.size() == members && all.size() == 3 && assigned.stream().noneMatch(Set::isEmpty);
          return fits ? null : members + " members do not share three partitions, but have " + assigned;
        });
  }

  private static void untilRead(Collection<ProducerRecord<String, String>> sent, Member... members) throws Exception {
    until(
        () -> {
          Set<String> missing = sent.stream().map(ProducerRecord::key).collect(Collectors.toSet());
          for (Member member : members) missing.removeAll(member.seen());
          return missing.isEmpty() ? null : missing.size() + " of " + sent.size() + " records are not read";
        });
  }

  private void group() throws Exception {
    String name = prefix + "-group";
    create(name, 3, Map.of());
    Member first = new Member(name);
    untilShared(name, 1);
    List<ProducerRecord<String, String>> alone = records(name, "alone", 30, 3);
    write("none", alone);
    untilRead(alone, first);
    Member second = new Member(name);
    untilShared(name, 2);
    List<ProducerRecord<String, String>> both = records(name, "both", 30, 3);
    write("none", both);
    untilRead(both, first, second);
    expect(!second.seen().isEmpty(), "the second member read nothing");
    first.leave();
    untilShared(name, 1);
    second.leave();
  }

  /** Rejoins the group, which must resume where the last member stopped. */
  private void commits() throws Exception {
    String name = prefix + "-group";
    List<ProducerRecord<String, String>> later = records(name, "later", 12, 3);
    write("none", later);
    Member third = new Member(name);
    untilRead(later, third);
    expect(third.seen().size() == later.size(), third.seen().size() - later.size() + " records were read again");
    third.leave();
  }

  /** Writes and reads while the test kills a broker that leads partitions. */
  private void failover() throws Exception {
    String topic = prefix + "-survivor";
    Member reader = new Member(topic);
    List<ProducerRecord<String, String>> acknowledged = new ArrayList<>();
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WRITING_MS);
    while (System.nanoTime() < end) {
      String key = String.valueOf(acknowledged.size());
      ProducerRecord<String, String> record = new ProducerRecord<>(topic, acknowledged.size() % 3, key, key);
      write("none", List.of(record));
      acknowledged.add(record);
      Thread.sleep(WRITE_INTERVAL_MS);
    }
    untilRead(acknowledged, reader);
    reader.leave();
  }
}
