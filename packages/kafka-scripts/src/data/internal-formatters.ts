/** The console consumer's formatters for `__consumer_offsets` and `__transaction_state`. */
import { decodeInternalRecord, type RecordKind } from './internal-records.ts'
import type { Formatter } from './message-formatter.ts'

const noOutput = new Uint8Array()

/** The formatters of Kafka 3.9 and later, which print JSON with no separator between records. */
export const jsonFormatter =
  (kind: RecordKind): Formatter =>
  record => {
    const decoded = decodeInternalRecord(kind, record.key, record.value)
    if (decoded === null) return noOutput
    const { key, value } = decoded
    const valueText = value && `{"version":${value.version},"data":${value.data}}`
    return Buffer.from(`{"key":{"type":${key.version},"data":${key.data}},"value":${valueText}}`)
  }

interface OffsetFields {
  readonly offset: number
  readonly leaderEpoch?: number
  readonly metadata: string
  readonly commitTimestamp: number
  readonly expireTimestamp?: number
}

function offsetText(fields: OffsetFields): string {
  const { offset, leaderEpoch = -1, metadata, commitTimestamp, expireTimestamp = -1 } = fields
  const epoch = leaderEpoch < 0 ? 'Optional.empty' : `Optional[${leaderEpoch}]`
  const expires = expireTimestamp < 0 ? 'None' : `Some(${expireTimestamp})`
  return `OffsetAndMetadata(offset=${offset}, leaderEpoch=${epoch}, metadata=${metadata}, commitTimestamp=${commitTimestamp}, expireTimestamp=${expires})`
}

interface GroupFields {
  readonly protocolType: string
  readonly generation: number
  readonly protocol: string | null
  readonly members: readonly {
    readonly memberId: string
    readonly groupInstanceId?: string | null
    readonly clientId: string
    readonly clientHost: string
    readonly rebalanceTimeout: number
    readonly sessionTimeout: number
  }[]
}

function groupText(groupId: string, fields: GroupFields): string {
  const { protocolType, generation, protocol, members } = fields
  const texts = members.map(({ memberId, groupInstanceId = null, ...member }) => {
    const instance = groupInstanceId === null ? 'None' : `Some(${groupInstanceId})`
    return `${memberId} -> MemberMetadata(memberId=${memberId}, groupInstanceId=${instance}, clientId=${member.clientId}, clientHost=${member.clientHost}, sessionTimeoutMs=${member.sessionTimeout}, rebalanceTimeoutMs=${member.rebalanceTimeout}, supportedProtocols=List(${protocol ?? ''}), )`
  })
  const state = members.length === 0 ? 'Empty' : 'Stable'
  return `GroupMetadata(groupId=${groupId}, generation=${generation}, protocolType=Some(${protocolType}), currentState=${state}, members=HashMap(${texts.join(', ')}))`
}

/** The older formatters, which print one line per record in Scala's `toString` notation. */
export const textFormatter =
  (kind: 'offsets' | 'groups'): Formatter =>
  record => {
    const decoded = decodeInternalRecord(kind, record.key, record.value)
    if (decoded === null) return noOutput
    const { group, topic, partition } = JSON.parse(decoded.key.data) as Record<
      string,
      string | number
    >
    const value = decoded.value === null ? undefined : (JSON.parse(decoded.value.data) as unknown)
    const text =
      kind === 'offsets'
        ? `[${group},${topic},${partition}]::${value === undefined ? 'NULL' : offsetText(value as never)}`
        : `${group}::${value === undefined ? 'NULL' : groupText(String(group), value as never)}`
    return Buffer.from(`${text}\n`)
  }
