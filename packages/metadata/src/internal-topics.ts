export const consumerOffsetsTopic = '__consumer_offsets'
export const transactionStateTopic = '__transaction_state'
export const shareGroupStateTopic = '__share_group_state'
/** The metadata log. Clients cannot read or write it, but DescribeQuorum uses its name. */
export const clusterMetadataTopic = '__cluster_metadata'
/** Clients may read these topics, but only brokers write them. */
export const internalTopics: ReadonlySet<string> = new Set([
  consumerOffsetsTopic,
  transactionStateTopic,
  shareGroupStateTopic,
])
