import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.Map;
import org.apache.kafka.streams.StreamsBuilder;

/** Writes an invoice for each order. Kafka Streams commits every 30 s. */
public final class Billing {
  public static void main(String[] args) {
    var builder = new StreamsBuilder();
    builder.<String, String>stream("orders").mapValues(Billing::invoice).to("invoices");
    Service.run(builder, Map.of("application.id", "billing", "isolation.level", "read_committed"));
  }

  private static String invoice(String order) {
    var invoice = new JsonObject();
    invoice.add("orderId", JsonParser.parseString(order).getAsJsonObject().get("id"));
    return invoice.toString();
  }
}
