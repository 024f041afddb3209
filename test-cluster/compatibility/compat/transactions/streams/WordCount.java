import java.io.IOException;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/**
 * Counts words with exactly_once_v2 until its standard input ends. The arguments are the bootstrap
 * servers, the topic of lines, the topic of counts, which also names the application, and a
 * directory for its state.
 */
public final class WordCount {
  private static final long PAUSE_NS = 10_000_000;
  private static final int LINES_PER_PAUSE = 100;
  private static int lineCount;

  /** Makes the work last for seconds on any machine, so that the test can kill a node in the midst of it. */
  private static void slowDown() {
    if (++lineCount % LINES_PER_PAUSE == 0) LockSupport.parkNanos(PAUSE_NS);
  }

  public static void main(String[] arguments) throws IOException {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
    Properties settings = new Properties();
    settings.put("bootstrap.servers", arguments[0]);
    settings.put("application.id", arguments[2]);
    settings.put("state.dir", arguments[3]);
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);

    StreamsBuilder builder = new StreamsBuilder();
    builder
        .<String, String>stream(arguments[1])
        .peek((key, line) -> slowDown())
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word)
        .count()
        .toStream()
        .mapValues(count -> count.toString())
        .to(arguments[2]);

    try (KafkaStreams streams = new KafkaStreams(builder.build(), settings)) {
      // A thread that dies is not replaced, because no broker response should be fatal.
      streams.setStateListener(
          (state, before) -> {
            if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
          });
      streams.start();
      System.in.readAllBytes();
    }
  }
}
