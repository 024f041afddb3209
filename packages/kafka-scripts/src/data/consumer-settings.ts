import { earliest, latest } from '@trimaran/client'
import type { AssignorName } from '@trimaran/client/assignors'
import type { GroupTerms, StartAt } from '@trimaran/client/subscription'
import { UsageError } from '@trimaran/common/tool'
import { durationMs } from '../admin/moments.ts'
import { logLine } from './log.ts'
import { wholeSetting } from './settings.ts'

/** The settings of Kafka's consumer that every script which reads in a group carries out. */
export const groupSettings = [
  'auto.offset.reset',
  'group.protocol',
  'group.remote.assignor',
  'isolation.level',
  'partition.assignment.strategy',
  'session.timeout.ms',
]

export function startAtOf(policy: string): StartAt {
  const text = policy.trim()
  if (text === 'earliest') return earliest
  if (text === 'latest') return latest
  if (text === 'none') return text
  const [, duration] = /^by_duration:(.*)$/.exec(text) ?? []
  const agoMs = duration === undefined ? -1 : durationMs(duration)
  if (agoMs >= 0) return { agoMs }
  throw new UsageError(
    `auto.offset.reset is earliest, latest, none or by_duration:PT1H, not "${policy}".`,
  )
}

const assignorByClass: Readonly<Record<string, AssignorName>> = {
  RangeAssignor: 'range',
  RoundRobinAssignor: 'roundrobin',
  StickyAssignor: 'sticky',
  CooperativeStickyAssignor: 'cooperative-sticky',
}

function assignorOf(className: string): AssignorName {
  const name = className.trim().replace('org.apache.kafka.clients.consumer.', '')
  if (Object.hasOwn(assignorByClass, name)) return assignorByClass[name] as AssignorName
  throw new UsageError(
    `The assignor "${className}" cannot be loaded here; there are ${Object.keys(assignorByClass).join(', ')}, in org.apache.kafka.clients.consumer.`,
  )
}

/** Each protocol leaves the settings of the other one aside. */
const foreignSettings = {
  classic: ['group.remote.assignor'],
  consumer: ['partition.assignment.strategy', 'session.timeout.ms'],
}

export function memberTermsOf(settings: ReadonlyMap<string, string>): GroupTerms {
  const typed = settings.get('group.protocol') ?? 'classic'
  const protocol = typed.trim().toLowerCase()
  if (protocol !== 'classic' && protocol !== 'consumer')
    throw new UsageError(`group.protocol is classic or consumer, not "${typed}".`)
  const foreign = foreignSettings[protocol].filter(name => settings.has(name))
  if (foreign.length > 0)
    logLine('WARN', `Without effect with group.protocol=${protocol}: ${foreign.join(', ')}.`)
  return {
    protocol,
    assignors: settings.get('partition.assignment.strategy')?.split(',').map(assignorOf),
    sessionTimeoutMs: wholeSetting(settings, 'session.timeout.ms'),
    remoteAssignor: settings.get('group.remote.assignor')?.trim(),
    onUnsupported: reason => logLine('WARN', `${reason} The member is a classic one.`),
  }
}
