/** Describes administrative changes: topics, configs, mirrors, reassignments and security. */
import type { ConfigChangeFacts } from '@trimaran/common'
import { affectedNodeOf, type HistoryEvent } from '../history/node-outages.ts'
import {
  pluralize,
  formatDuration,
  displayName,
  formatNodeList,
  formatPartitions,
  partitionsWithVerb,
  formatSize,
  abbreviatedList,
  sortedUnique,
  formatTopicNames,
} from '../format.ts'
import {
  requesterText,
  type EventOfKind,
  type KindsOf,
  type Describers,
  type DescriptionDraft,
} from './description.ts'

const topicsSubject = ({ about }: HistoryEvent, singular: string, plural: string): string =>
  (about.topics?.length ?? 0) > 1
    ? `Topics ${formatTopicNames(about.topics)} ${plural}`
    : `Topic ${formatTopicNames(about.topics)} ${singular}`

function valueText(key: string, value: string | null): string {
  if (value === null) return 'default'
  if (!/^\d{1,15}$/.test(value)) return value === '' ? '""' : displayName(value, 32)
  if (key.endsWith('.ms')) return formatDuration(Number(value))
  return key.endsWith('.bytes') ? formatSize(Number(value)) : value
}

const changeText = ({ key, from, to, isSecret }: ConfigChangeFacts): string =>
  isSecret
    ? `${displayName(key)} changed`
    : `${displayName(key)} ${valueText(key, from)} → ${valueText(key, to)}`

function describeConfigChange(event: EventOfKind<'config.changed'>): DescriptionDraft {
  const { resource, changes } = event.facts
  const owner = {
    topic: formatTopicNames(event.about.topics),
    group: `group ${displayName(event.about.group ?? '')}`,
    broker: `node ${affectedNodeOf(event)}`,
    cluster: 'the cluster',
  }[resource]
  const [only, second] = changes ?? []
  const sentence =
    only === undefined
      ? `The configuration of ${owner} was changed`
      : second === undefined && !only.isSecret
        ? `${displayName(only.key)} of ${owner} was changed from ${valueText(only.key, only.from)} to ${valueText(only.key, only.to)}`
        : `The configuration of ${owner} was changed: ${abbreviatedList((changes ?? []).map(changeText))}`
  return { sentence, detail: requesterText(event) }
}

function describeAclChange(
  event: EventOfKind<'acl.created' | 'acl.deleted'>,
  verb: string,
): DescriptionDraft {
  const { count, acls } = event.facts
  const principals = [...new Set(acls.map(({ principal }) => displayName(principal)))]
  const principalsText = principals.length === 0 ? '' : ` for ${abbreviatedList(principals, 2)}`
  return {
    sentence: `${pluralize(count, 'ACL')}${principalsText} ${count === 1 ? 'was' : 'were'} ${verb}`,
    detail: requesterText(event),
  }
}

function describeMirrorChange(event: EventOfKind<'mirror.changed'>): DescriptionDraft {
  const { from, to, sourceClusterId } = event.facts
  const source = `cluster ${displayName(sourceClusterId)}`
  const predicates: Readonly<Record<string, string>> = {
    mirroring: `made a read-only mirror of ${source}`,
    promoted:
      from === 'frozen' || from === 'suspended'
        ? `made writable again, instead of moving back to ${source}`
        : `promoted from a mirror of ${source}`,
    frozen: `made read-only, in order to move back to ${source}`,
    returned: `moved back to ${source}`,
    none: `detached from ${source}`,
  }
  const predicate = predicates[to] ?? `put in the mirror state ${displayName(to)}`
  return {
    sentence: `${topicsSubject(event, 'was', 'were')} ${predicate}`,
    detail: requesterText(event),
  }
}

/** A broker passes its own values of these to the controller when it creates a topic. */
const autoCreationKeys = new Set(['num.partitions', 'default.replication.factor'])

export const changeDescribers: Describers<
  KindsOf<
    'topic' | 'config' | 'feature' | 'mirror' | 'reassign' | 'acl' | 'user' | 'quota' | 'token'
  >
> = {
  'topic.created': event => ({
    sentence: `${topicsSubject(event, 'was', 'were')} created with ${pluralize(event.facts.partitions, 'partition')}`,
    detail: event.facts.isAutomatic ? 'on first use' : requesterText(event),
    rule: `Each partition has ${pluralize(event.facts.replicationFactor, 'replica')}.`,
  }),
  'topic.grown': event => ({
    sentence: `${topicsSubject(event, 'was', 'were')} expanded from ${event.facts.from} to ${pluralize(event.facts.to, 'partition')}`,
    detail: requesterText(event),
    next: 'Existing keys may now map to different partitions.',
  }),
  'topic.deleted': event => ({
    sentence: `${topicsSubject(event, 'was', 'were')} deleted`,
    detail: requesterText(event),
    loss: 'All records.',
  }),
  'config.overridden': ({ facts }) => ({
    sentence: `The configured ${displayName(facts.key)}=${displayName(facts.configured)} ${autoCreationKeys.has(facts.key) ? 'applies only to topics that this node creates on first use' : 'has no effect'}`,
    detail: `the effective value is ${displayName(facts.effective)}, from ${facts.source}`,
    severity: 'warn',
    rule: `To fix it: ${displayName(facts.remedy, Infinity)}`,
  }),
  'config.override.ended': ({ facts }) => ({
    sentence: `The configured ${displayName(facts.key)} is no longer overridden`,
    severity: 'good',
  }),
  'config.changed': describeConfigChange,
  'feature.changed': event => ({
    sentence: `Feature ${displayName(event.facts.name)} was turned ${event.facts.level > 0 ? 'on' : 'off'}`,
    detail: requesterText(event),
    ...(event.facts.level === 0 && {
      next: 'Its clients get UNSUPPORTED_VERSION. Groups and their offsets are kept.',
    }),
  }),
  'mirror.changed': describeMirrorChange,
  'reassign.started': event => {
    const { adding, removing } = event.facts
    // The lists cover several partitions, so a node can both gain and lose replicas.
    const nodes = sortedUnique([...removing, ...adding])
    const direction =
      nodes.length < removing.length + adding.length
        ? [` among ${formatNodeList(nodes)}`]
        : [
            ...(removing.length === 0 ? [] : [` from ${formatNodeList(removing)}`]),
            ...(adding.length === 0 ? [] : [` to ${formatNodeList(adding)}`]),
          ]
    return {
      sentence: `${partitionsWithVerb(event.about.topics, 'is', 'are')} being reassigned${direction.join('')}`,
      detail: requesterText(event),
      rule: 'The old replicas stay until the new ones are in sync.',
    }
  },
  'reassign.cancelled': event => ({
    sentence: `The reassignment of ${formatPartitions(event.about.topics)} was cancelled`,
    detail: requesterText(event),
  }),
  'reassign.completed': ({ about }) => ({
    sentence: `The reassignment of ${formatPartitions(about.topics)} is complete`,
    severity: 'good',
  }),
  'acl.created': event => describeAclChange(event, 'created'),
  'acl.deleted': event => describeAclChange(event, 'deleted'),
  'user.changed': event => {
    const { count, users } = event.facts
    const [only] = users
    return {
      sentence:
        count === 1 && only !== undefined
          ? `The password of ${displayName(only.name)} was ${only.change}`
          : `${pluralize(count, 'password')} ${count === 1 ? 'was' : 'were'} changed`,
      detail: requesterText(event),
    }
  },
  'quota.changed': event => {
    const { count, quotas } = event.facts
    const [only] = quotas
    if (count !== 1 || only === undefined)
      return { sentence: `${pluralize(count, 'quota')} changed`, detail: requesterText(event) }
    const parts = Object.values(only.entity).map(name =>
      name === null ? 'the default' : displayName(name),
    )
    return {
      sentence: `${displayName(only.key)} of ${parts.join(', ')} was changed from ${only.from ?? 'none'} to ${only.to ?? 'none'}`,
      detail: requesterText(event),
    }
  },
  'token.changed': event => ({
    sentence: `${pluralize(event.facts.count, 'delegation token')} ${event.facts.count === 1 ? 'was' : 'were'} ${event.facts.change}`,
    detail: requesterText(event),
  }),
}
