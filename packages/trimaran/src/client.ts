export {
  ClientError,
  clientSecurityOf,
  ClusterClient,
  ConnectionError,
  KafkaConnection,
  Producer,
  ShareConsumer,
} from '@trimaran/client'
export type {
  AcknowledgeFailure,
  AcknowledgeType,
  AcquiredRecord,
  ClientOptions,
  ClientProblem,
  ClientSecurity,
  ConnectOptions,
  Delivery,
  OutgoingRecord,
  ProducerOptions,
  ShareConsumerOptions,
} from '@trimaran/client'
