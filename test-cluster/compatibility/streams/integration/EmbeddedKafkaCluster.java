package org.apache.kafka.streams.integration.utils;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.server.util.MockTime;
import org.apache.kafka.test.TestUtils;

/**
 * Replaces the class of the same name in Apache's test jar, which runs brokers in the JVM. This one
 * asks the parent process for an external cluster. It has only the members that the selected test
 * classes use.
 */
public class EmbeddedKafkaCluster {
  private static final BufferedReader PARENT = new BufferedReader(new InputStreamReader(System.in));

  public final MockTime time = new MockTime(System.currentTimeMillis(), System.nanoTime());
  private final int nodes;
  private final Properties settings;
  private String bootstrapServers;
  private Admin admin;

  public EmbeddedKafkaCluster(int nodes) {
    this(nodes, new Properties());
  }

  public EmbeddedKafkaCluster(int nodes, Properties settings) {
    this.nodes = nodes;
    this.settings = settings;
  }

  public void start() {
    bootstrapServers = request(Map.of("event", "start", "nodes", nodes, "settings", settings));
  }

  public void stop() {
    if (admin != null) admin.close();
    admin = null;
    request(Map.of("event", "stop"));
  }

  public String bootstrapServers() {
    return bootstrapServers;
  }

  public void createTopics(String... names) throws InterruptedException {
    for (String name : names) createTopic(name);
  }

  public void createTopic(String name) throws InterruptedException {
    createTopic(name, 1);
  }

  public void createTopic(String name, int partitions) throws InterruptedException {
    createTopic(name, partitions, 1);
  }

  public void createTopic(String name, int partitions, int replicas) throws InterruptedException {
    createTopic(name, partitions, replicas, Map.of());
  }

  public void createTopic(String name, int partitions, int replicas, Map<String, String> configs)
      throws InterruptedException {
    NewTopic topic = new NewTopic(name, partitions, (short) replicas).configs(configs);
    await(admin().createTopics(List.of(topic)).all(), TopicExistsException.class);
    TestUtils.waitForCondition(() -> topicNames().contains(name), name + " is not listed");
  }

  public void deleteTopic(String name) {
    await(admin().deleteTopics(List.of(name)).all(), UnknownTopicOrPartitionException.class);
  }

  public void deleteTopics(String... names) {
    for (String name : names) deleteTopic(name);
  }

  public void deleteAllTopics() {
    topicNames().forEach(this::deleteTopic);
  }

  public void setGroupSessionTimeout(String group, int ms) {
    setGroupConfig(group, "streams.session.timeout.ms", ms);
  }

  public void setGroupHeartbeatTimeout(String group, int ms) {
    setGroupConfig(group, "streams.heartbeat.interval.ms", ms);
  }

  public void setGroupStandbyReplicas(String group, int replicas) {
    setGroupConfig(group, "streams.num.standby.replicas", replicas);
  }

  public void setGroupStreamsInitialRebalanceDelay(String group, int ms) {
    setGroupConfig(group, "streams.initial.rebalance.delay.ms", ms);
  }

  private void setGroupConfig(String group, String key, int value) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    ConfigEntry entry = new ConfigEntry(key, Integer.toString(value));
    List<AlterConfigOp> changes = List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET));
    await(admin().incrementalAlterConfigs(Map.of(resource, changes)).all(), null);
  }

  private Collection<String> topicNames() {
    return await(admin().listTopics().names(), null);
  }

  private Admin admin() {
    if (admin == null) admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers));
    return admin;
  }

  private static <T> T await(KafkaFuture<T> future, Class<?> toleratedError) {
    try {
      return future.get();
    } catch (ExecutionException | InterruptedException error) {
      if (toleratedError != null && toleratedError.isInstance(error.getCause())) return null;
      throw new IllegalStateException(error);
    }
  }

  private static String request(Map<String, Object> event) {
    Runner.report(event);
    try {
      return PARENT.readLine();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
