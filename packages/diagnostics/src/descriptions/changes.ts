/** Describes administrative changes: topics, configs, reassignments and security. */
import type { ConfigChangeFacts } from '@trimaran/common'
import { subjectOf, type StoryEvent } from '../absences.ts'
import {
  counted,
  duration,
  named,
  nodes,
  partitions,
  partitionsThat,
  sizeText,
  someOf,
  topicNames,
} from '../words.ts'
import {
  byWhom,
  type EventOfKind,
  type KindsOf,
  type Describers,
  type DescriptionDraft,
} from './description.ts'

const topics = ({ about }: StoryEvent, one: string, many: string): string =>
  (about.topics?.length ?? 0) > 1
    ? `Topics ${topicNames(about.topics)} ${many}`
    : `Topic ${topicNames(about.topics)} ${one}`

function valueText(key: string, value: string | null): string {
  if (value === null) return 'default'
  if (!/^\d{1,15}$/.test(value)) return value === '' ? '""' : named(value, 32)
  if (key.endsWith('.ms')) return duration(Number(value))
  return key.endsWith('.bytes') ? sizeText(Number(value)) : value
}

const changeText = ({ key, from, to, isSecret }: ConfigChangeFacts): string =>
  isSecret
    ? `${named(key)} changed`
    : `${named(key)} ${valueText(key, from)} → ${valueText(key, to)}`

function configChanged(event: EventOfKind<'config.changed'>): DescriptionDraft {
  const { resource, changes } = event.facts
  const owner = {
    topic: topicNames(event.about.topics),
    group: `group ${named(event.about.group ?? '')}`,
    broker: `node ${subjectOf(event)}`,
    cluster: 'the cluster',
  }[resource]
  const [only, second] = changes ?? []
  const sentence =
    only === undefined
      ? `The configuration of ${owner} was changed`
      : second === undefined && !only.isSecret
        ? `${named(only.key)} of ${owner} was changed from ${valueText(only.key, only.from)} to ${valueText(only.key, only.to)}`
        : `The configuration of ${owner} was changed: ${someOf((changes ?? []).map(changeText))}`
  return { sentence, detail: byWhom(event) }
}

function aclsText(
  event: EventOfKind<'acl.created' | 'acl.deleted'>,
  done: string,
): DescriptionDraft {
  const { count, acls } = event.facts
  const principals = [...new Set(acls.map(({ principal }) => named(principal)))]
  const whose = principals.length === 0 ? '' : ` for ${someOf(principals, 2)}`
  return {
    sentence: `${counted(count, 'ACL')}${whose} ${count === 1 ? 'was' : 'were'} ${done}`,
    detail: byWhom(event),
  }
}

export const changeDescribers: Describers<
  KindsOf<'topic' | 'config' | 'feature' | 'reassign' | 'acl' | 'user' | 'quota' | 'token'>
> = {
  'topic.created': event => ({
    sentence: `${topics(event, 'was', 'were')} created with ${counted(event.facts.partitions, 'partition')}`,
    detail: event.facts.isAutomatic ? 'on first use' : byWhom(event),
    rule: `Each partition has ${counted(event.facts.replicationFactor, 'replica')}.`,
  }),
  'topic.grown': event => ({
    sentence: `${topics(event, 'was', 'were')} expanded from ${event.facts.from} to ${counted(event.facts.to, 'partition')}`,
    detail: byWhom(event),
    next: 'Existing keys may now map to different partitions.',
  }),
  'topic.deleted': event => ({
    sentence: `${topics(event, 'was', 'were')} deleted`,
    detail: byWhom(event),
    loss: 'All records.',
  }),
  'config.overridden': ({ facts }) => ({
    sentence: `The configured ${named(facts.key)}=${named(facts.configured)} has no effect`,
    detail: `the effective value is ${named(facts.effective)}, from ${facts.source}`,
    severity: 'warn',
    rule: `To fix it: ${named(facts.remedy, Infinity)}`,
  }),
  'config.override.ended': ({ facts }) => ({
    sentence: `The configured ${named(facts.key)} is no longer overridden`,
    severity: 'good',
  }),
  'config.changed': configChanged,
  'feature.changed': event => ({
    sentence: `Feature ${named(event.facts.name)} was turned ${event.facts.level > 0 ? 'on' : 'off'}`,
    detail: byWhom(event),
    ...(event.facts.level === 0 && {
      next: 'Its clients get UNSUPPORTED_VERSION. Groups and their offsets are kept.',
    }),
  }),
  'reassign.started': event => {
    const { adding, removing } = event.facts
    const way = [
      ...(removing.length === 0 ? [] : [` from ${nodes(removing)}`]),
      ...(adding.length === 0 ? [] : [` to ${nodes(adding)}`]),
    ]
    return {
      sentence: `${partitionsThat(event.about.topics, 'is', 'are')} being reassigned${way.join('')}`,
      detail: byWhom(event),
      rule: 'The old replicas stay until the new ones are in sync.',
    }
  },
  'reassign.cancelled': event => ({
    sentence: `The reassignment of ${partitions(event.about.topics)} was cancelled`,
    detail: byWhom(event),
  }),
  'reassign.completed': ({ about }) => ({
    sentence: `The reassignment of ${partitions(about.topics)} is complete`,
    severity: 'good',
  }),
  'acl.created': event => aclsText(event, 'created'),
  'acl.deleted': event => aclsText(event, 'deleted'),
  'user.changed': event => {
    const { count, users } = event.facts
    const [only] = users
    return {
      sentence:
        count === 1 && only !== undefined
          ? `The password of ${named(only.name)} was ${only.change}`
          : `${counted(count, 'password')} ${count === 1 ? 'was' : 'were'} changed`,
      detail: byWhom(event),
    }
  },
  'quota.changed': event => {
    const { count, quotas } = event.facts
    const [only] = quotas
    if (count !== 1 || only === undefined)
      return { sentence: `${counted(count, 'quota')} changed`, detail: byWhom(event) }
    const parts = Object.values(only.entity).map(name =>
      name === null ? 'the default' : named(name),
    )
    return {
      sentence: `${named(only.key)} of ${parts.join(', ')} was changed from ${only.from ?? 'none'} to ${only.to ?? 'none'}`,
      detail: byWhom(event),
    }
  },
  'token.changed': event => ({
    sentence: `${counted(event.facts.count, 'delegation token')} ${event.facts.count === 1 ? 'was' : 'were'} ${event.facts.change}`,
    detail: byWhom(event),
  }),
}
