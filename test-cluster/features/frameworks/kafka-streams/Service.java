import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** Runs a topology until SIGTERM, and exits if it fails, so that its supervisor restarts it. */
final class Service {
  static void run(StreamsBuilder builder, Map<String, String> settings) {
    var config = new Properties();
    config.put("bootstrap.servers", System.getenv("KAFKA_BROKERS"));
    config.put("state.dir", System.getenv("TEST_DIR"));
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.StringSerde.class);
    config.putAll(settings);

    var streams = new KafkaStreams(builder.build(), config);
    streams.setStateListener((state, previous) -> {
      // System.exit would wait for the shutdown hook, which waits for this thread.
      if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
    });
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }
}
