import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Calls what the pages of consoles call, in an order in which each can succeed, and prints a line
 * for each that fails.
 */
public final class Console {
  private static final String TOPIC = "orders";
  private static final String GROUP = "billing";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final ConfigResource TOPIC_CONFIG =
      new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
  private static final ConfigResource BROKER_CONFIG =
      new ConfigResource(ConfigResource.Type.BROKER, "1");

  private final Admin admin;
  private int calls;

  private Console(Admin admin) {
    this.admin = admin;
  }

  public static void main(String[] arguments) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0]);
    try (Admin admin = Admin.create(settings)) {
      Console console = new Console(admin);
      NewTopic topic = new NewTopic(TOPIC, 2, (short) 1);
      console.call("createTopics", admin.createTopics(List.of(topic)).all());
      try (KafkaProducer<String, String> producer =
          new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
        for (int number = 0; number < 5; number++)
          producer.send(new ProducerRecord<>(TOPIC, 0, "key", "value")).get();
      }
      console.detectFeatures();
      console.openBrokers();
      console.openTopic();
      console.openGroup();
      console.openSecurity();
      console.call("deleteTopics", admin.deleteTopics(List.of(TOPIC)).all());
      System.out.println(console.calls + " calls");
    }
  }

  /** Prints the values from which Kafbat UI decides which pages and buttons to offer. */
  private void detectFeatures() throws Exception {
    var options = new DescribeClusterOptions().includeAuthorizedOperations(true);
    var cluster = admin.describeCluster(options);
    String controllerId = cluster.controller().get().idString();
    var node = new ConfigResource(ConfigResource.Type.BROKER, controllerId);
    var config = admin.describeConfigs(List.of(node)).all().get().get(node);
    for (String key : List.of("inter.broker.protocol.version", "delete.topic.enable"))
      System.out.println(key + ": " + (config.get(key) == null ? null : config.get(key).value()));
    var features = admin.describeFeatures().featureMetadata().get().finalizedFeatures();
    System.out.println("metadata.version: " + features.get("metadata.version").maxVersionLevel());
    var operations = cluster.authorizedOperations().get();
    System.out.println("may alter: " + operations.contains(AclOperation.ALTER));
    var quorum = admin.describeMetadataQuorum().quorumInfo().get();
    System.out.println("quorum leader: " + quorum.leaderId());
  }

  private void openBrokers() throws Exception {
    var options = new DescribeClusterOptions().includeAuthorizedOperations(true);
    call("describeCluster", admin.describeCluster(options).authorizedOperations());
    call("describeConfigs of a broker", admin.describeConfigs(List.of(BROKER_CONFIG)).all());
    call("incrementalAlterConfigs of a broker", set(BROKER_CONFIG, "log.cleaner.threads", "1"));
    var directories = admin.describeLogDirs(List.of(1)).allDescriptions();
    call("describeLogDirs", directories);
    String directory = directories.get().get(1).keySet().iterator().next();
    var replica = new TopicPartitionReplica(TOPIC, 0, 1);
    call("alterReplicaLogDirs", admin.alterReplicaLogDirs(Map.of(replica, directory)).all());
  }

  private void openTopic() throws Exception {
    call("listTopics", admin.listTopics().listings());
    call("describeTopics", admin.describeTopics(List.of(TOPIC)).allTopicNames());
    var options = new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true);
    call("describeConfigs", admin.describeConfigs(List.of(TOPIC_CONFIG), options).all());
    call("incrementalAlterConfigs", set(TOPIC_CONFIG, "retention.ms", "1000000"));
    var three = Map.of(TOPIC, NewPartitions.increaseTo(3));
    call("createPartitions", admin.createPartitions(three).all());
    for (var spec : List.of(OffsetSpec.earliest(), OffsetSpec.latest(), OffsetSpec.forTimestamp(1)))
      call("listOffsets", admin.listOffsets(Map.of(PARTITION, spec)).all());
    call("describeProducers", admin.describeProducers(List.of(PARTITION)).all());
    var same = Map.of(PARTITION, Optional.of(new NewPartitionReassignment(List.of(1))));
    call("alterPartitionReassignments", admin.alterPartitionReassignments(same).all());
    var first = Map.of(PARTITION, RecordsToDelete.beforeOffset(1));
    call("deleteRecords", admin.deleteRecords(first).all());
  }

  private void openGroup() throws Exception {
    var second = new TopicPartition(TOPIC, 1);
    var offsets = Map.of(PARTITION, new OffsetAndMetadata(3), second, new OffsetAndMetadata(0));
    call("alterConsumerGroupOffsets", admin.alterConsumerGroupOffsets(GROUP, offsets).all());
    call("listConsumerGroups", admin.listConsumerGroups().all());
    call("describeConsumerGroups", admin.describeConsumerGroups(List.of(GROUP)).all());
    call("listConsumerGroupOffsets", admin.listConsumerGroupOffsets(GROUP).all());
    var first = Set.of(PARTITION);
    call("deleteConsumerGroupOffsets", admin.deleteConsumerGroupOffsets(GROUP, first).all());
    call("deleteConsumerGroups", admin.deleteConsumerGroups(List.of(GROUP)).all());
  }

  private void openSecurity() throws Exception {
    call("describeAcls", admin.describeAcls(AclBindingFilter.ANY).values());
    var entity = new ClientQuotaEntity(Map.of("user", "shop", "client-id", "web"));
    var rate = new ClientQuotaAlteration.Op("producer_byte_rate", 1000.0);
    var quotas = List.of(new ClientQuotaAlteration(entity, List.of(rate)));
    call("alterClientQuotas", admin.alterClientQuotas(quotas).all());
    call("describeClientQuotas", admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
  }

  private KafkaFuture<Void> set(ConfigResource resource, String key, String value) {
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    return admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all();
  }

  private void call(String name, KafkaFuture<?> response) throws Exception {
    calls++;
    try {
      response.get();
    } catch (ExecutionException error) {
      System.out.println(name + ": " + error.getCause().getClass().getSimpleName());
    }
  }
}
