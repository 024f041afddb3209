/**
 * The page of one topic. In the API's response, `whyNot` holds the reason why each action is
 * disabled: `grow` is adding partitions, and `move` is reassigning them.
 */
import type { ComponentChildren, VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { useApi, type ResponseOf } from '../api.ts'
import { formatSize, formatNumber, pluralize } from '../format.ts'
import {
  BusyNotice,
  Card,
  Empty,
  lazy,
  Loaded,
  Menu,
  DialogButton,
  Table,
  Tabs,
  Title,
  toast,
  UnresponsiveNotice,
} from '../kit/index.ts'
import { href } from '../location.ts'
import { AddPartitions, DeleteTopic } from './dialogs.tsx'
import { toneOf, TopicState } from './topic-state.tsx'
import { Charts, Meters } from './traffic.tsx'

type TopicDetails = ResponseOf<'topic'>

const Records = lazy(async () => (await import('../records/records.tsx')).Records)
const Replicas = lazy(async () => (await import('./replicas.tsx')).Replicas)
const GroupList = lazy(async () => (await import('../groups/groups.tsx')).GroupList)
const Producers = lazy(async () => (await import('../clients/transactions.tsx')).TopicProducers)
const ClientRates = lazy(async () => (await import('../clients/rates.tsx')).ClientRates)
const SubjectList = lazy(async () => (await import('../schemas/schemas.tsx')).SubjectList)
const Settings = lazy(async () => (await import('../settings/settings.tsx')).Settings)
const Acls = lazy(async () => (await import('../access/acls.tsx')).Acls)
const WhyTab = lazy(async () => (await import('../why/why.tsx')).WhyTab)

/** A dialog's code is fetched when it is opened. */
const Produce = lazy(async () => (await import('../records/dialogs.tsx')).Produce)
const DeleteRecords = lazy(async () => (await import('../records/dialogs.tsx')).DeleteRecords)
const ReassignTopics = lazy(async () => (await import('../reassignments/plan.tsx')).ReassignTopics)
const AssignManually = lazy(async () => (await import('../reassignments/plan.tsx')).AssignManually)
const ElectPreferred = lazy(async () => (await import('../reassignments/plan.tsx')).ElectPreferred)

const Traffic = ({ topic }: { readonly topic: TopicDetails }): VNode => (
  <>
    <UnresponsiveNotice nodes={topic.silent.filter(id => topic.brokerIds.includes(id))} />
    <Charts {...topic} />
    <ClientRates topic={topic} />
    <div class="halves">
      <Meters rows={topic.meters} />
      <Card title="Nodes" note="that host its replicas">
        <Table
          label="Nodes"
          rows={topic.nodes}
          rowKey={row => row.nodeId}
          columns={[
            {
              title: 'Node',
              cell: ({ nodeId }) => <a href={href(['nodes', nodeId])}>Node {nodeId}</a>,
            },
            { title: 'Replicas', isNumber: true, cell: row => formatNumber(row.replicaCount) },
            { title: 'Leaders', isNumber: true, cell: row => formatNumber(row.leaderCount) },
            { title: 'Size', isNumber: true, cell: row => formatSize(row.sizeBytes) },
          ]}
        />
      </Card>
    </div>
  </>
)

const tabs: readonly (readonly [
  id: string,
  label: string,
  code: { readonly preload: () => void },
  draw: (topic: TopicDetails) => VNode,
])[] = [
  [
    'records',
    'Records',
    Records,
    ({ name, partitionCount, whyNot }) => (
      <Records topic={name} partitionCount={partitionCount} whyNotProduce={whyNot.write} />
    ),
  ],
  ['replicas', 'Replicas', Replicas, ({ name }) => <Replicas topic={name} />],
  ['traffic', 'Traffic', ClientRates, topic => <Traffic topic={topic} />],
  ['groups', 'Groups', GroupList, ({ name }) => <GroupList topic={name} />],
  ['producers', 'Producers', Producers, ({ name }) => <Producers topic={name} />],
  ['schemas', 'Schemas', SubjectList, ({ name }) => <SubjectList topic={name} />],
  ['settings', 'Settings', Settings, ({ name }) => <Settings of="topic" name={name} />],
  ['access', 'Access', Acls, ({ name }) => <Acls topic={name} />],
  ['why', 'Why', WhyTab, ({ name }) => <WhyTab topic={name} />],
]

interface TopicAction {
  readonly label: string
  /** The tab on which the action has its own button. On other tabs it is in the menu. */
  readonly tab?: string
  readonly disabledReason?: string | null
  readonly dialog: (close: () => void) => ComponentChildren
}

const buildActions = (details: TopicDetails, topic = details.name): TopicAction[] => [
  {
    label: 'Produce…',
    tab: 'records',
    disabledReason: details.whyNot.write,
    dialog: close => <Produce topic={topic} onClose={close} />,
  },
  {
    label: 'Reassign partitions…',
    tab: 'replicas',
    disabledReason: details.whyNot.move,
    dialog: close => <ReassignTopics topic={topic} onClose={close} />,
  },
  {
    label: 'Elect preferred leaders…',
    tab: 'replicas',
    disabledReason: details.whyNot.move,
    dialog: close => <ElectPreferred topic={topic} onClose={close} />,
  },
  {
    label: 'Assign replicas manually…',
    disabledReason: details.whyNot.move,
    dialog: close => <AssignManually topic={topic} onClose={close} />,
  },
  {
    label: 'Add partitions…',
    disabledReason: details.whyNot.grow,
    dialog: close => <AddPartitions topics={[details]} onClose={close} />,
  },
  {
    label: 'Delete records…',
    disabledReason: details.whyNot.delete,
    dialog: close => <DeleteRecords topic={topic} onClose={close} />,
  },
  {
    label: 'Delete topic…',
    disabledReason: details.whyNot.delete,
    dialog: close => <DeleteTopic topic={topic} onClose={close} />,
  },
]

function TopicActions({
  topic,
  tab,
}: {
  readonly topic: TopicDetails
  readonly tab: string
}): VNode {
  // Dialogs are rendered outside the menu, since closing the menu would hide them.
  const [opened, open] = useState<string | null>(null)
  const actions = buildActions(topic)
  return (
    <>
      {actions
        .filter(action => action.tab === tab)
        .map(({ label, disabledReason, dialog }) => (
          <DialogButton key={label} label={label} disabledReason={disabledReason}>
            {dialog}
          </DialogButton>
        ))}
      <Menu label="More">
        {actions
          .filter(action => action.tab !== tab)
          .map(({ label, disabledReason }) => (
            <button
              key={label}
              type="button"
              aria-disabled={disabledReason ? true : undefined}
              title={disabledReason ?? undefined}
              onClick={() => (disabledReason ? toast(disabledReason, 'warn') : open(label))}
            >
              {label}
            </button>
          ))}
      </Menu>
      {actions.find(({ label }) => label === opened)?.dialog(() => open(null))}
    </>
  )
}

function TopicSubtitle({ topic }: { readonly topic: TopicDetails }): VNode {
  const { partitionCount, replicationFactor, minInSyncReplicas, sizeBytes, remoteBytes } = topic
  const parts = [
    pluralize(partitionCount, 'partition'),
    pluralize(replicationFactor, 'replica'),
    minInSyncReplicas !== null && `min ISR ${minInSyncReplicas}`,
    sizeBytes !== null && `${formatSize(sizeBytes)}${remoteBytes === null ? '' : ' local'}`,
    remoteBytes !== null && `${formatSize(remoteBytes)} remote`,
    topic.mirror?.text,
  ]
  return (
    <span class="row">
      <span>{parts.filter(Boolean).join(' · ')}</span>
      {toneOf(topic) !== 'good' && <TopicState topic={topic} />}
    </span>
  )
}

export function Topic({
  topic: name,
  tab = 'records',
}: {
  readonly topic: string
  readonly tab?: string
}): VNode {
  const query = useApi('topic', { topic: name })
  const { data } = query
  const [, , code, render = () => <Empty title={`Unknown tab "${tab}"`} />] =
    tabs.find(([id]) => id === tab) ?? []
  // The tab is rendered only once the topic has arrived.
  useEffect(() => code?.preload(), [code])
  return (
    <>
      <Title
        name={name}
        parent={{ label: 'Topics', href: href(['topics']) }}
        note={data && <TopicSubtitle topic={data} />}
      >
        {data && <TopicActions topic={data} tab={tab} />}
      </Title>
      <Tabs
        label="Topic"
        current={tab}
        tabs={tabs.map(([id, label]) => ({ id, label, href: href(['topics', name, id]) }))}
      />
      <BusyNotice nodes={data?.busy ?? []} />
      <Loaded key={name} query={query}>
        {render}
      </Loaded>
    </>
  )
}
