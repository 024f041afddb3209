import "./supported.js";
export { ClientError, ClusterClient, ConnectionError, GroupMember, KafkaConnection, PartitionReader, Producer, RetriableError, TransactionalProducer, byLeader, commitOffsets, earliest, fetchCommitted, fetchCommittedOffsets, latest, listOffsets, murmur2, outcomeText, parseBootstrap, partitionForKey, partitionName, softwareOf, withClient } from "./client2.js";
