package orders;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.CommonDelegatingErrorHandler;
import org.springframework.kafka.listener.CommonErrorHandler;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/** Stores batches of orders in PostgreSQL. HikariCP waits 30 s for a connection. */
@SpringBootApplication
public class OrderStore {
  private static final String INSERT =
      "INSERT INTO " + System.getenv("ORDERS_TABLE")
          + " VALUES ((?::jsonb ->> 'id')::bigint) ON CONFLICT DO NOTHING";

  private final JdbcTemplate database;

  OrderStore(JdbcTemplate database) {
    this.database = database;
  }

  public static void main(String[] args) {
    SpringApplication.run(OrderStore.class, args);
  }

  /**
   * The default handler skips a batch after ten attempts, so this one retries without a limit. The
   * bug of 4.1.0 is in the delegating handler, which selects a handler by the type of exception.
   */
  @Bean
  static CommonErrorHandler errorHandler() {
    var backOff = new FixedBackOff(3000, FixedBackOff.UNLIMITED_ATTEMPTS);
    return new CommonDelegatingErrorHandler(new DefaultErrorHandler(backOff));
  }

  @KafkaListener(topics = "orders", groupId = "order-store", batch = "true")
  void store(List<String> orders) {
    database.batchUpdate(INSERT, orders.stream().map(order -> new Object[] {order}).toList());
  }
}
