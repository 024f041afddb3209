import type { SubjectRow } from '@trimaran/console/schemas/routes'
import type { VNode } from 'preact'
import { printableShellQuote } from '@trimaran/common/printable'
import { useApi } from '../api.ts'
import { formatNumber, pluralize } from '../format.ts'
import {
  Card,
  type Column,
  Empty,
  Loaded,
  StatusLabel,
  Table,
  Tag,
  Title,
  UserText,
} from '../kit/index.ts'
import { href } from '../location.ts'
import { usePaged } from '../paged.tsx'
import { session } from '../session.ts'

export const typeLabels = { AVRO: 'Avro', JSON: 'JSON Schema', PROTOBUF: 'Protobuf' } as const

/** Poll slowly: schemas rarely change, and each row of the list costs one registry request. */
export const pollOptions = { pollIntervalMs: 15_000, keepsPreviousData: true }

const columns: Column<SubjectRow>[] = [
  {
    title: 'Subject',
    cell: ({ subject }) => (
      <a href={href(['schemas', subject])}>
        <UserText>{subject}</UserText>
      </a>
    ),
  },
  {
    title: 'Type',
    cell: ({ latest, problem }) =>
      latest === null ? (
        <StatusLabel tone="warn">{problem}</StatusLabel>
      ) : (
        <Tag>{typeLabels[latest.type]}</Tag>
      ),
  },
  { title: 'Latest version', isNumber: true, cell: ({ latest }) => latest?.version },
  { title: 'Schema ID', isNumber: true, cell: ({ latest }) => latest?.id },
  {
    title: 'References',
    isNumber: true,
    cell: ({ latest }) => latest && formatNumber(latest.referenceCount),
  },
]

function NoRegistry(): VNode {
  const title = 'No schema registry is configured'
  if (session.value?.nodeId === null)
    return (
      <Empty title={title} command="trimaran console -b HOST:PORT --schema-registry-url URL">
        To browse schemas and decode records, start the console with the URL of a registry.
      </Empty>
    )
  return (
    <Empty title={title} command="trimaran cluster up --registry">
      Enable the built-in registry with <code>schema.registry.listener=http://HOST:8081</code> in
      the node's configuration, or use another one with <code>console.schema.registry.url</code>.
      For a local cluster, start it with this command:
    </Empty>
  )
}

function NoSubjects({
  search,
  topic,
}: {
  readonly search: string
  readonly topic: string | undefined
}): VNode {
  if (search !== '') return <Empty title={`No subject matches "${search}"`} />
  return (
    <Empty
      title={topic === undefined ? 'No subjects yet' : `No subject is named after ${topic}`}
      command={`trimaran schemas register ${printableShellQuote(topic ?? 'TOPIC')}-value schema.avsc`}
    >
      A subject appears here once a producer's serializer registers a schema, or you register one.
    </Empty>
  )
}

/** Lists subjects. With a topic, it is a tab of the topic page and lists only that topic's. */
export function SubjectList({ topic }: { readonly topic?: string }): VNode {
  const { search, page, filter, pager } = usePaged()
  const query = useApi('schemas', { topic, search, ...page }, pollOptions)
  const { data } = query
  if (data?.registry === null)
    return (
      <Card>
        <NoRegistry />
      </Card>
    )
  return (
    <Card
      title={data ? pluralize(data.total, 'subject') : 'Subjects'}
      note={data && `in the ${data.registry} registry`}
      end={filter('Filter subjects by name')}
    >
      <Loaded query={query}>
        {({ rows, total }) => (
          <>
            <Table
              label="Subjects"
              rows={rows}
              rowKey={row => row.subject}
              columns={columns}
              empty={<NoSubjects search={search} topic={topic} />}
            />
            {pager(total)}
          </>
        )}
      </Loaded>
    </Card>
  )
}

export const Schemas = (): VNode => (
  <>
    <Title name="Schemas" />
    <SubjectList />
  </>
)
