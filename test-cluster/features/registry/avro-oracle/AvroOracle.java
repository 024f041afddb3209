import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.SchemaCompatibilityType;

/** Reads a JSON array of [old, new] schema texts. Prints a verdict for each, or null if invalid. */
public class AvroOracle {
  public record Verdict(String canonical, boolean backward, boolean forward) {}

  public static void main(String[] args) throws Exception {
    ObjectMapper mapper = new ObjectMapper();
    List<Verdict> verdicts = new ArrayList<>();
    for (String[] pair : mapper.readValue(System.in, String[][].class)) verdicts.add(compare(pair));
    mapper.writeValue(System.out, verdicts);
  }

  static Verdict compare(String[] pair) {
    Schema old, next;
    try {
      old = new Schema.Parser().parse(pair[0]);
      next = new Schema.Parser().parse(pair[1]);
    } catch (RuntimeException invalid) {
      return null;
    }
    return new Verdict(next.toString(), canRead(next, old), canRead(old, next));
  }

  static boolean canRead(Schema reader, Schema writer) {
    try {
      return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType()
          == SchemaCompatibilityType.COMPATIBLE;
    } catch (AvroRuntimeException error) {
      // Avro throws instead of returning a verdict if a field's aliases are ambiguous.
      if (error.getMessage().contains("matches multiple fields")) return false;
      throw error;
    }
  }
}
