import { must } from '@trimaran/common'
import {
  parseConfigValueOrThrow,
  type ConfigDef,
  type ConfigValue,
  parseTable,
} from './config-def.ts'
import { brokerConfigDef } from './config-tables.ts'

/**
 * Keys that Kafka does not have, or keeps internal. Clients cannot alter them. DescribeConfigs
 * lists only two: `allow.everyone.if.no.acl.found` and `super.users`.
 */
export const trimaranConfigs: ReadonlyMap<string, ConfigDef> = parseTable(
  `
allow.everyone.if.no.acl.found | string | false | R |  | If true, the authorizer allows everything on a resource that no ACL matches.
allow.missing.authorizer | boolean | false | R |  | Lets a node without an authorizer, which allows everything, join a cluster whose other nodes enforce ACLs. Set it to remove the authorizer with a rolling restart.
broker.rack.file | string | null | R |  | File that contains the value of broker.rack.
compressed.batches.inspect | boolean | true | R |  | Whether compressed batches are decompressed and validated even if their topic does not require it.
console.always.on | boolean | false | R |  | Whether the console starts with the node, so that its charts have history before the first visit.
console.anonymous.write | boolean | false | R |  | Gives console requests addressed to localhost full access without a login, on a node without security settings.
console.enable | boolean | true | R |  | Whether http.listener serves the console.
console.listener.name | string | null | R |  | Listener whose users and addresses the console uses. Defaults to the first one that is not the inter-broker listener.
console.password | password | null | R |  | The password of console.user.
console.read.only | boolean | false | R |  | If true, the console allows no changes.
console.schema.dir | string | null | R |  | Directory with the Avro schemas and Protobuf descriptor sets that the console uses to decode records.
console.schema.registry.url | password | null | R |  | URL of the schema registry that the console uses to decode records. It may include a user name and password.
console.user | string | null | R |  | In a cluster without SASL and ACLs, only this user may open the console.
controller.listener.allow.anonymous | boolean | false | R |  | Lets unauthenticated Kafka clients on other machines use the controller listener of a secured cluster. ACLs still apply.
disconnect.detection.enable | boolean | null | R |  | Whether the controller fences a broker as soon as its connections break. By default, this follows silence.detection.enable, and an explicit broker.session.timeout.ms limits it to refused connections.
disk.reserve.bytes | long | -1 | R | >=-1 | Produce requests are rejected while the log volume has less free space than this; -1 derives it from the volume's size.
http.allowed.hosts | list |  | R |  | Additional host names that http.listener accepts, and origins whose pages may send it requests.
http.listener | string | null | R |  | The host:port for the console, /healthz, /metrics and /status. They are disabled if this is not set.
http.ssl.enable | boolean | false | R |  | Whether http.listener uses TLS, with the keystore from listener.name.http.ssl.* or ssl.*.
http.token | password | null | R |  | Token that authorizes access to /status, /metrics, /jolokia and /profile on a secured node.
http.token.file | string | null | R |  | File that contains the value of http.token.
http.trust.loopback | boolean | null | R |  | Whether direct requests to localhost need no http.token. Defaults to false on a secured node, where true admits every local user and some proxies.
certificate.expiry.warning.ms | long | 2419200000 | R | >=0 | How long before a TLS certificate expires the node reports a health warning. Lower it for short-lived certificates.
acks.one.wait.for.followers | boolean | true | R |  | Whether acks=1 waits for the followers that could be elected. If false, the leader's write suffices, as on Kafka, and any leader change can lose acknowledged records.
initial.acls | string | null | R |  | ACLs to bootstrap the cluster with. They are applied only once.
initial.scram.credentials | password | null | R |  | SCRAM users to bootstrap the cluster with, in the format of --add-scram. They are applied only once.
share.coordinator.state.topic.prune.interval.ms | int | 300000 | R | >=1 | Interval at which the share coordinator prunes obsolete records from its log.
internal.topics.replicas.min | int | -1 | R | >=-1 | If positive, an internal topic without a configured replication factor gets one replica per registered broker, up to 3, and at least this many.
journal.stalled.after.ms | long | 120000 | R | >=100 | Time after which the journal reports a group that commits no progress, or a transaction that stays open.
request.stalled.after.ms | long | 10000 | R | >=100 | Time after which fetch or produce requests that keep failing on a partition make the cluster unhealthy.
leader.failover.balance.enable | boolean | true | R |  | Whether a failover elects the in-sync replica whose broker leads the fewest partitions. If false, it follows the assignment order, as Kafka does.
log.format | string | json | R |  | Format of the node's application log: json (one line per event) or text.
log.level | string | info | R |  | Minimum level of the node's application log, or silent.
log.scrub.enable | boolean | true | R |  | Whether the broker checks its logs for corruption in the background.
log.scrub.initial.delay.ms | long | 600000 | R | >=0 | Time after startup before the scrubber starts or resumes a pass.
log.scrub.interval.ms | long | 604800000 | R | >=100 | Time between the starts of two scrub passes.
log.scrub.io.max.bytes.per.second | long | 8388608 | R | >=1024 | Read rate of the scrubber in each log directory.
memory.limit.bytes | long | -1 | R | >=-1 | Memory limit of the process, from which buffer sizes are derived; -1 uses the container's limit, and 0 is unlimited.
metrics.series.max | int | 1000 | R | >=1 | Series per partition, group, topic or client metric, above which they are aggregated. Each group keeps its lag per topic.
node.advertised.listener | string | null | R |  | The host:port advertised to other nodes. By default it is derived from the voters, the controller listener or the inter-broker listener.
node.id.offset | int | 0 | R | >=0 | Added to node.ordinal to compute the node ID.
node.link.principals | string | null | R |  | Principals that are accepted as nodes in addition to this node's own, as User:a;User:b. The default depends on the authorizer and super.users.
node.link.secret | password | null | R |  | Shared secret with which nodes authenticate each other. Defaults to the inter-broker SASL password, or else to a super user's PLAIN password.
node.link.secret.fallback | boolean | false | R |  | Whether nodes also authenticate with the listeners' passwords and certificates, while node.link.secret is being rolled out.
node.link.secret.file | string | null | R |  | File that contains node.link.secret. Secrets on additional lines are also accepted.
node.link.security | string | auto | R |  | Whether nodes authenticate each other: auto, none, accept or require.
node.listener | string | null | R |  | The host:port for connections from other nodes. Defaults to the controller listener's address.
node.ordinal | string | null | R |  | The pod's ordinal in its StatefulSet, or the pod name that ends in it.
producer.id.expiration.check.interval.ms | int | 600000 | R | >=1 | Interval between checks for producers that have been idle for producer.id.expiration.ms.
remote.log.cache.bytes | long | 134217728 | R | >=1 | Memory for objects downloaded from tiered storage.
remote.log.chunk.bytes | int | 4194304 | R | 1..67108864 | Size of a data object in tiered storage, unless one batch is larger.
remote.log.delete.delay.ms | long | 600000 | R | >=0 | How long an unreferenced object stays in tiered storage.
remote.log.format.upgrade.enable | boolean | false | R |  | On controllers: upgrades an existing tier to the newest bucket format, which needs fewer requests. The cluster then cannot be rolled back.
remote.log.recovery.point.ms | long | 600000 | R | >=1 | Target age of the oldest change that cannot yet be restored from tiered storage.
replaced.log.dir.ids | list |  | R |  | Ids of log directories whose data is gone for good. Their replicas start empty and are replicated again.
restored.log.dir.ids | list |  | R |  | Outdated copies of log directories to use anyway, each as the ID:GENERATION that the node logs. An entry applies only once.
rest.proxy.allow.plaintext | boolean | false | R |  | Lets an http:// REST proxy on a network address take the passwords and tokens of a SASL_SSL listener, as behind a TLS proxy.
rest.proxy.auth.listener.name | string | null | R |  | Kafka listener whose authentication the REST proxy applies. Defaults to one that requires authentication, if there is one.
rest.proxy.listener | string | null | R |  | The http://host:port or https://host:port on which to produce over HTTP, or a comma-separated list with one scheme. It is disabled if this is not set.
schema.registry.allow.plaintext | boolean | false | R |  | Lets an http:// schema registry on a network address take the passwords and tokens of a SASL_SSL listener, as behind a TLS proxy.
schema.registry.auth.listener.name | string | null | R |  | Kafka listener whose authentication the schema registry applies. Defaults to one that requires authentication, if there is one.
schema.registry.listener | string | null | R |  | The http://host:port or https://host:port of the built-in schema registry, or a comma-separated list with one scheme. It is disabled if this is not set.
schema.registry.topic | string | _schemas | R |  | Topic in which the schema registry stores its state. It must be the same on all nodes.
schema.registry.topic.listed | boolean | false | R |  | Lists the schema registry's topic as an ordinary topic instead of an internal one for clients that may delete it, such as a replicator that skips internal topics.
silence.detection.enable | boolean | true | R |  | Enables failure detection: a node that is unresponsive for much longer than usual is considered failed before the default timeouts expire.
silence.detection.min.timeout.ms | int | 2500 | R | 1500..9000 | The shortest time without a message after which a node is considered unresponsive. A higher value tolerates longer network outages, and delays failover. An explicit broker.session.timeout.ms replaces it for brokers.
super.users | string | null | R |  | Principals that bypass authorization, separated by semicolons: User:a;User:b.
test.faults | boolean | false | R |  | Lets any local process inject faults into the node through http.listener. For chaos tests only.
test.peer.addresses | string | null | R |  | Overrides the addresses of other nodes (id@host:port,…), so that a proxy can simulate network partitions. Requires test.faults.
test.remote.log.page.segments | int | 256 | R | >=1 | Segments per manifest page, so that tests fill pages quickly.
test.transaction.first.epoch | int | 0 | R | 0..32766 | Initial producer epoch of a new transactional ID, so that tests reach epoch exhaustion quickly.
test.transaction.version | int | 2 | R | 0..2 | Finalized level of transaction.version, for testing the older protocol. It must be the same on all nodes.
v8.tuning | boolean | true | R |  | Whether a node that runs in its own process sets V8 flags and triggers garbage collections itself.
zero.copy.enable | boolean | true | R |  | Whether large fetches from disk use sendfile. It applies to Linux, on listeners without TLS.
zero.copy.verify.interval.ms | long | 60000 | R | >=0 | How long a zero-copy fetch trusts records that the node has written or verified; 0 verifies checksums on every fetch. Unless it is set explicitly, it applies only to clients that are known to verify checksums. Unless it is 0, those clients also get older records of a partition with one replica after a check of only the batch headers.
`,
  'broker',
)

/** Returns the definition of any node config key, whether Kafka's or Trimaran's. */
export const settingDef = (key: string): ConfigDef | undefined =>
  trimaranConfigs.get(key) ?? brokerConfigDef(key)

/**
 * Typed access to a node's static configuration, with defaults from the config tables. Reading an
 * invalid value throws ClusterError BAD_CONFIG.
 */
export class Settings {
  readonly #properties: ReadonlyMap<string, string>

  constructor(properties: ReadonlyMap<string, string>) {
    this.#properties = properties
  }

  isSet(key: string): boolean {
    return this.#properties.has(key)
  }

  /** Returns null if the key is not given and has no default. */
  text(key: string): string | null {
    return this.#properties.get(key)?.trim() ?? requireConfigDef(key).defaultValue
  }

  /**
   * A value beyond 2^53 means "never" or "no limit", and is reduced to the largest safe integer.
   */
  number(key: string): number {
    const value = Number(this.#value(key))
    return Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, value))
  }

  boolean(key: string): boolean {
    return this.#value(key) === true
  }

  list(key: string): readonly string[] {
    return this.#value(key) as readonly string[]
  }

  #value(key: string): ConfigValue {
    return parseConfigValueOrThrow(requireConfigDef(key), this.text(key) ?? '')
  }
}

const requireConfigDef = (key: string): ConfigDef =>
  must(settingDef(key), `${key} is not defined in any config table`)
