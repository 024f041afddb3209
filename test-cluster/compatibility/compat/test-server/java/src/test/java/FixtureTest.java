import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import trimaran.junit.Cluster;
import trimaran.junit.WithCluster;

/** test-server.extended.test.ts runs these by name. Some of them are meant to fail. */
@WithCluster
class FixtureTest {
  @Test
  void testEmpty(Cluster cluster) {
    assertEquals("[]", cluster.call("topicNames").toString());
    cluster.call("createTopic", Map.of("name", "orders"));
  }

  @Test
  void testRecords(Cluster cluster) {
    var value = List.of(9007199254740993L, Collections.singletonMap("note", null));
    var records = List.of(Map.of("key", "é", "value", value));
    cluster.call("createTopic", Map.of("name", "orders", "records", records));
    var stored = cluster.call("records", Map.of("topic", "orders")).getAsJsonArray();
    var first = stored.get(0).getAsJsonObject();
    assertEquals("é", first.get("key").getAsString());
    assertEquals("[9007199254740993,{\"note\":null}]", first.get("value").toString());
  }

  @Test
  @WithCluster({"--nodes", "1", "--registry"})
  void testOptions(Cluster cluster) {
    assertEquals(List.of(cluster.bootstrapServers()), cluster.brokers());
    assertTrue(cluster.registryUrl().startsWith("http://"));
  }

  @Test
  void testOptional(Cluster cluster) {
    cluster.call("holdNext", Map.of("api", "produce", "topic", "ordres", "optional", true));
  }

  @Test
  void testSkipped(Cluster cluster) {
    cluster.call("holdNext", Map.of("api", "produce", "topic", "ordres"));
    Assumptions.abort();
  }

  @Test
  void testUnfired(Cluster cluster) {
    cluster.call("holdNext", Map.of("api", "produce", "topic", "ordres"));
  }

  @Test
  void testMisspelled(Cluster cluster) {
    cluster.call("holdNext", Map.of("api", "produce", "topic", "payments"));
    cluster.call("createTopic", Map.of("name", "orders", "partitons", 3));
  }

  @Test
  @WithCluster({"--nodez", "1"})
  void testUnstarted(Cluster cluster) {}

  @Test
  void testKilled(Cluster cluster) {
    // This skips the shutdown hooks and the extension's cleanup, as SIGKILL would.
    Runtime.getRuntime().halt(137);
  }
}
