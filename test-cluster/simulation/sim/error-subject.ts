import type { Device } from './device.ts'
import { type NodeDisks, replicaNameOf } from './disk.ts'

export type Fields = Readonly<Record<string, unknown>>

/** What a logged error is about. Only a fault of that replica or of those disks can explain it. */
export interface ErrorSubject {
  /** As `replicaNameOf` returns it, or empty if the error is not about a replica. */
  readonly replica: string
  /** A replica that is being moved has two. */
  readonly devices: readonly Device[]
}

const coordinatorTopics: Readonly<Record<string, string>> = {
  'group coordinator cannot load its partition': '__consumer_offsets',
  'transaction coordinator cannot load its partition': '__transaction_state',
  'share coordinator cannot load its partition': '__share_group_state',
}

export function subjectOf(disks: NodeDisks, phrase: string, fields: Fields): ErrorSubject {
  const { topic = fields['topicName'] ?? coordinatorTopics[phrase], partition, err } = fields
  const paths = ['directory', 'path', 'logDirectory', 'from', 'to']
    .map(name => fields[name])
    .filter(value => typeof value === 'string')
  const replica =
    typeof topic === 'string'
      ? `${topic.toLowerCase()}-${Number(partition)}`
      : replicaNameOf(paths[0] ?? '')
  if (paths.length > 0) return { replica, devices: paths.map(path => disks.deviceAt(path)) }
  // A replica has no folder until its first record, but an I/O error has the path in its message.
  const words = err instanceof Error ? err.message.split(/[\s/:]/) : []
  const devices = disks.all.filter(
    ({ logs, path }) =>
      words.includes(path) ||
      (replica !== '' &&
        logs.list(path).some(name => replicaNameOf(`${path}/${name}`) === replica)),
  )
  return { replica, devices: devices.length > 0 ? devices : [disks] }
}
