import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.HostInfo;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.ReadOnlyKeyValueStore;

/**
 * An instance of a word count in a streams group. It answers each line of words on its standard
 * input with the results of interactive queries, and stops when that input ends. The arguments are
 * the bootstrap servers, the topic of lines, the topic of counts, which also names the application,
 * a directory for its state, and the host name of its endpoint.
 */
public final class Counter {
  private static final String STORE = "counts";

  public static void main(String[] arguments) throws IOException {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
    Properties settings = new Properties();
    settings.put("bootstrap.servers", arguments[0]);
    settings.put("application.id", arguments[2]);
    settings.put("state.dir", arguments[3]);
    // Streams only advertises this address. Nothing listens on it.
    settings.put("application.server", arguments[4] + ":80");
    settings.put("group.protocol", "streams");
    settings.put("processing.guarantee", "exactly_once_v2");
    // Without a cache, every increment is an output record, which shows any gap or duplicate.
    settings.put("statestore.cache.max.bytes", 0);
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);

    StreamsBuilder builder = new StreamsBuilder();
    builder
        .<String, String>stream(arguments[1])
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word)
        .count(Materialized.as(STORE))
        .toStream()
        .mapValues(count -> count.toString())
        .to(arguments[2]);

    KafkaStreams streams = new KafkaStreams(builder.build(), settings);
    // A thread that dies is not replaced, because no broker response should be fatal.
    streams.setStateListener(
        (state, before) -> {
          if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
        });
    streams.start();
    ObjectMapper json = new ObjectMapper();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; )
      System.out.println(json.writeValueAsString(query(streams, line.split(" "))));
    streams.close(
        CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
  }

  /** Returns null during a rebalance. */
  private static Map<String, Object> query(KafkaStreams streams, String[] words) {
    if (streams.state() != KafkaStreams.State.RUNNING) return null;
    Map<String, Object> endpoints = new HashMap<>();
    for (var client : streams.metadataForAllStreamsClients()) {
      var active = names(client.topicPartitions());
      var standby = names(client.standbyTopicPartitions());
      endpoints.put(client.host(), Map.of("active", active, "standby", standby));
    }
    Map<String, Object> owners = new HashMap<>();
    Map<String, Long> counts = new HashMap<>();
    for (String word : words) {
      var metadata = streams.queryMetadataForKey(STORE, word, new StringSerializer());
      if (metadata == null) return null;
      List<String> hosts = new ArrayList<>(List.of(metadata.activeHost().host()));
      metadata.standbyHosts().stream().map(HostInfo::host).forEach(hosts::add);
      owners.put(word, hosts);
      counts.put(word, localCount(streams, word, metadata.partition()));
    }
    return Map.of("endpoints", endpoints, "owners", owners, "counts", counts);
  }

  /** Returns null unless this instance has an active or standby copy of the word's count. */
  private static Long localCount(KafkaStreams streams, String word, int partition) {
    try {
      ReadOnlyKeyValueStore<String, Long> store =
          streams.store(
              StoreQueryParameters.fromNameAndType(
                      STORE, QueryableStoreTypes.<String, Long>keyValueStore())
                  .withPartition(partition)
                  .enableStaleStores());
      return store.get(word);
    } catch (InvalidStateStoreException notLocal) {
      return null;
    }
  }

  private static List<String> names(Collection<?> partitions) {
    return partitions.stream().map(Object::toString).sorted().toList();
  }
}
