import { must } from '@trimaran/common'
import { checkedConfigValue, type ConfigDef, type ConfigValue, parseTable } from './config-def.ts'
import { brokerConfigDef } from './config-tables.ts'

/** Keys that Kafka does not have, or keeps internal. Clients cannot alter them, and see only those of the authorizer. */
export const ownConfigs: ReadonlyMap<string, ConfigDef> = parseTable(
  `
allow.everyone.if.no.acl.found | string | false | R |  | If true, the authorizer allows everything on a resource that no ACL matches.
broker.rack.file | string | null | R |  | A file that holds broker.rack.
compressed.batches.inspect | boolean | true | R |  | Whether compressed batches are unpacked and checked even if their topic does not need their content.
console.always.on | boolean | false | R |  | Whether the console runs from the node's start, so that its curves do not begin with the first visit.
console.anonymous.write | boolean | false | R |  | Gives console requests addressed to localhost full access without a login, on a node without security settings.
console.enable | boolean | true | R |  | Whether http.listener serves the console.
console.listener.name | string | null | R |  | The listener whose users and addresses the console has; by default the first that is not between brokers.
console.password | password | null | R |  | The password of console.user.
console.read.only | boolean | false | R |  | If true, nobody can change anything in the console.
console.schema.dir | string | null | R |  | A directory with the Avro schemas and Protobuf descriptor sets by which the console decodes records.
console.schema.registry.url | password | null | R |  | The schema registry by which the console decodes records; it may have a user and a password.
console.user | string | null | R |  | In a cluster without SASL and ACLs, only this user may open the console.
disk.reserve.bytes | long | -1 | R | >=-1 | Producers are refused while the volume of the logs has fewer bytes free; -1 lets it follow from the volume's size.
http.allowed.hosts | list |  | R |  | Further names under which http.listener is asked, and sites whose pages may ask it.
http.listener | string | null | R |  | The host:port of the console, /healthz, /metrics and /status, which are not served without it.
http.ssl.enable | boolean | false | R |  | Whether http.listener serves TLS, with the key store of listener.name.http.ssl.* or ssl.*.
http.token | password | null | R |  | With this token other machines may read /status, /metrics, /jolokia and /profile of a secured node.
http.token.file | string | null | R |  | A file that holds http.token.
http.trust.loopback | boolean | true | R |  | Whether direct requests to localhost need no http.token. Disable it if a proxy runs on the node's machine.
initial.acls | string | null | R |  | The ACLs that the cluster begins with; they are recorded once.
initial.scram.credentials | password | null | R |  | The SCRAM users that the cluster begins with, as --add-scram takes them; they are recorded once.
share.coordinator.state.topic.prune.interval.ms | int | 300000 | R | >=1 | How often a share coordinator deletes the records of its log that it no longer needs.
internal.topics.replicas.min | int | -1 | R | >=-1 | If positive, an internal topic whose replication factor is not given gets a replica on each registered broker, up to 3, and at least this many.
journal.stalled.after.ms | long | 120000 | R | >=100 | After this time the journal tells of a group that commits no progress, and of a transaction that stays open.
log.format | string | json | R |  | How the node's own log is written: json, a line per event, or text for people.
log.level | string | info | R |  | The least severe level that is logged, or silent.
memory.limit.bytes | long | -1 | R | >=-1 | The memory that the process may have, from which the sizes of its buffers follow; -1 is the limit of its container, 0 is none.
node.advertised.listener | string | null | R |  | The host:port that other nodes are told; by default it follows from the voters or node.listener.
node.id.offset | int | 0 | R | >=0 | The id of a node is its node.ordinal plus this number.
node.link.principals | string | null | R |  | The principals that count as nodes in addition to this node's own, as User:a;User:b. The default depends on the authorizer and super.users.
node.link.secret | password | null | R |  | The secret that nodes prove to each other; by default the password with which Kafka's brokers log in.
node.link.secret.fallback | boolean | false | R |  | Whether links also use the listeners' passwords and certificates, while only some nodes have node.link.secret.
node.link.secret.file | string | null | R |  | A file that holds node.link.secret. Further lines are secrets that are accepted, too.
node.link.security | string | auto | R |  | Whether nodes authenticate each other: auto, none, accept or require.
node.listener | string | null | R |  | The host:port where other nodes connect; by default that of the controller listener.
node.ordinal | string | null | R |  | The number of this pod in its StatefulSet, or the pod's name, which ends in it.
producer.id.expiration.check.interval.ms | int | 600000 | R | >=1 | How often a broker looks for producers that have been silent for producer.id.expiration.ms.
silence.detection.enable | boolean | true | R |  | Whether a node that is silent for much longer than usual counts as lost before the default time-outs end.
super.users | string | null | R |  | The principals to which the authorizer allows everything, separated by semicolons: User:a;User:b.
test.faults | boolean | false | R |  | Lets any process on this machine fail the node through its http.listener. For chaos tests only.
test.peer.addresses | string | null | R |  | Where other nodes are dialled (id@host:port,…), so that a proxy can cut links. Needs test.faults.
test.transaction.first.epoch | int | 0 | R | 0..32766 | The epoch with which a new transactional id begins, so that tests reach the last one soon.
test.transaction.version | int | 2 | R | 0..2 | The finalized level of transaction.version, for tests of older clusters' protocol. All nodes need the same.
v8.tuning | boolean | true | R |  | Whether a node in a process of its own sets V8's flags and starts garbage collections itself.
`,
  'broker',
)

/** The definition of a key that a node's configuration may have, be it Kafka's or not. */
export const settingDef = (key: string): ConfigDef | undefined =>
  ownConfigs.get(key) ?? brokerConfigDef(key)

/**
 * Reads the settings with which a node has started. The tables give each key its type and its default. Reading an
 * invalid value throws ClusterError BAD_CONFIG.
 */
export class Settings {
  readonly #given: ReadonlyMap<string, string>

  constructor(given: ReadonlyMap<string, string>) {
    this.#given = given
  }

  isGiven(key: string): boolean {
    return this.#given.has(key)
  }

  /** Returns null if the key is not given and has no default. */
  text(key: string): string | null {
    return this.#given.get(key)?.trim() ?? defOf(key).defaultValue
  }

  /** A value beyond 2^53 means "never" or "no limit", and is reduced to the largest safe integer. */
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
    return checkedConfigValue(defOf(key), this.text(key) ?? '')
  }
}

const defOf = (key: string): ConfigDef =>
  must(settingDef(key), `${key} has a row in a table of configs`)
