import java.util.Map;
import org.apache.kafka.streams.StreamsBuilder;

/** Counts the orders of each customer exactly once, in a RocksDB store with a changelog topic. */
public final class OrderCounts {
  public static void main(String[] args) {
    var builder = new StreamsBuilder();
    builder.<String, String>stream("orders")
        .groupByKey()
        .count()
        .toStream()
        .mapValues(count -> count.toString())
        .to("order-counts");
    Service.run(
        builder,
        Map.of("application.id", "order-counts", "processing.guarantee", "exactly_once_v2"));
  }
}
