import { earliest, latest } from '@trimaran/client'
import type { AssignorName } from '@trimaran/client/assignors'
import type { GroupOptions, AutoOffsetReset } from '@trimaran/client/subscription'
import { UsageError } from '@trimaran/common/tool'
import { durationMs } from '../admin/times.ts'
import { logLine } from './log.ts'
import { integerSetting } from './settings.ts'

/** The consumer properties that all group-based scripts support. */
export const groupSettings = [
  'auto.offset.reset',
  'group.protocol',
  'group.remote.assignor',
  'isolation.level',
  'partition.assignment.strategy',
  'session.timeout.ms',
]

export function parseOffsetResetPolicy(policy: string): AutoOffsetReset {
  const text = policy.trim()
  if (text === 'earliest') return earliest
  if (text === 'latest') return latest
  if (text === 'none') return text
  const [, duration] = /^by_duration:(.*)$/.exec(text) ?? []
  const agoMs = duration === undefined ? -1 : durationMs(duration)
  if (agoMs >= 0) return { agoMs }
  throw new UsageError(
    `auto.offset.reset must be earliest, latest, none or by_duration:PT1H, not "${policy}".`,
  )
}

const assignorByClass: Readonly<Record<string, AssignorName>> = {
  RangeAssignor: 'range',
  RoundRobinAssignor: 'roundrobin',
  StickyAssignor: 'sticky',
  CooperativeStickyAssignor: 'cooperative-sticky',
}

function parseAssignor(className: string): AssignorName {
  const name = className.trim().replace('org.apache.kafka.clients.consumer.', '')
  if (Object.hasOwn(assignorByClass, name)) return assignorByClass[name] as AssignorName
  throw new UsageError(
    `The assignor "${className}" cannot be loaded. Supported classes in org.apache.kafka.clients.consumer: ${Object.keys(assignorByClass).join(', ')}.`,
  )
}

/** The properties that each group protocol ignores. */
const ignoredByProtocol = {
  classic: ['group.remote.assignor'],
  consumer: ['partition.assignment.strategy', 'session.timeout.ms'],
}

export function parseGroupOptions(settings: ReadonlyMap<string, string>): GroupOptions {
  const configured = settings.get('group.protocol') ?? 'classic'
  const protocol = configured.trim().toLowerCase()
  if (protocol !== 'classic' && protocol !== 'consumer')
    throw new UsageError(`group.protocol must be classic or consumer, not "${configured}".`)
  const ignored = ignoredByProtocol[protocol].filter(name => settings.has(name))
  if (ignored.length > 0)
    logLine('WARN', `Ignored with group.protocol=${protocol}: ${ignored.join(', ')}.`)
  return {
    protocol,
    assignors: settings.get('partition.assignment.strategy')?.split(',').map(parseAssignor),
    sessionTimeoutMs: integerSetting(settings, 'session.timeout.ms'),
    remoteAssignor: settings.get('group.remote.assignor')?.trim(),
    onUnsupported: reason => logLine('WARN', `${reason} Falling back to the classic protocol.`),
  }
}
