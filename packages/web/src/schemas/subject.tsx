import type { SchemaVersion } from '@trimaran/console/schemas/routes'
import type { VNode } from 'preact'
import { type ResponseOf, useApi } from '../api.ts'
import { pluralize } from '../format.ts'
import {
  Card,
  CopyButton,
  DescriptionList,
  Loaded,
  Select,
  Table,
  Tag,
  Title,
  UserText,
} from '../kit/index.ts'
import { href, setQuery, useQuery } from '../location.ts'
import { ReferenceDiff, SchemaDiff, SchemaText } from './listing.tsx'
import { formatSchema } from './schema-lines.ts'
import { pollOptions, typeLabels } from './schemas.tsx'

interface DetailsProps {
  readonly details: ResponseOf<'schemas/subject'>
}

const levelDescriptions = new Map([
  ['NONE', 'New versions are not checked.'],
  ['BACKWARD', 'A new version must be able to read data written with the latest one.'],
  [
    'BACKWARD_TRANSITIVE',
    'A new version must be able to read data written with every earlier version.',
  ],
  ['FORWARD', 'The latest version must be able to read data written with a new one.'],
  ['FORWARD_TRANSITIVE', 'Every earlier version must be able to read data written with a new one.'],
  ['FULL', 'A new version must be backward and forward compatible with the latest one.'],
  ['FULL_TRANSITIVE', 'A new version must be backward and forward compatible with all others.'],
])

function useVersion(key: string): number | undefined {
  const [text] = useQuery(key, '')
  return /^[1-9]\d{0,9}$/.test(text) ? Number(text) : undefined
}

function VersionControls({ details: { versions, selected, compared } }: DetailsProps): VNode {
  const options = versions
    .toReversed()
    .map((version, index) => [version, index === 0 ? `${version} (latest)` : `${version}`] as const)
  return (
    <>
      <Select
        label="Version"
        value={selected.version}
        options={options}
        onChange={version =>
          setQuery({ version, ...(version === compared?.version && { compare: null }) })
        }
      />
      {versions.length > 1 && (
        <Select<number | null>
          label="Compare with"
          value={compared?.version ?? null}
          options={[[null, 'none'], ...options.filter(([version]) => version !== selected.version)]}
          onChange={compare => setQuery({ version: selected.version, compare })}
        />
      )}
    </>
  )
}

const References = ({ references }: Pick<SchemaVersion, 'references'>): VNode => (
  <Card title="References">
    <Table
      label="References"
      rows={references}
      rowKey={row => row.name}
      columns={[
        {
          title: 'Subject',
          cell: ({ subject, version }) => (
            <a href={href(['schemas', subject], { version })}>
              <UserText>{subject}</UserText>
            </a>
          ),
        },
        { title: 'Name', cell: row => row.name },
        { title: 'Version', isNumber: true, cell: row => row.version },
      ]}
    />
  </Card>
)

function Details({ details: { selected, compared, level, isLevelGlobal } }: DetailsProps): VNode {
  const title =
    compared === null ? 'Schema' : `Changes from version ${compared.version} to ${selected.version}`
  const copy = (
    <CopyButton
      text={formatSchema(selected).join('\n')}
    >{`Copy version ${selected.version}`}</CopyButton>
  )
  const compatibility = level !== null && (
    <>
      <UserText>{level}</UserText> {isLevelGlobal && <Tag>global default</Tag>}
      <p class="note">{levelDescriptions.get(level)}</p>
    </>
  )
  return (
    <div class="split">
      <div class="stack">
        <Card title={title} end={copy}>
          {compared === null ? (
            <SchemaText version={selected} />
          ) : (
            <SchemaDiff from={compared} to={selected} />
          )}
        </Card>
        {compared !== null && <ReferenceDiff from={compared} to={selected} />}
      </div>
      <div class="stack">
        <Card title={`Version ${selected.version}`} padded>
          <DescriptionList
            facts={[
              ['Schema ID', selected.id],
              ['Type', typeLabels[selected.type]],
              ['Compatibility', compatibility],
              ['References', selected.references.length === 0 && 'None'],
            ]}
          />
        </Card>
        {selected.references.length > 0 && <References references={selected.references} />}
      </div>
    </div>
  )
}

function SubjectPage({ subject }: { readonly subject: string }): VNode {
  const input = { subject, version: useVersion('version'), compare: useVersion('compare') }
  const query = useApi('schemas/subject', input, pollOptions)
  const { data } = query
  return (
    <>
      <Title
        name={subject}
        parent={{ label: 'Schemas', href: href(['schemas']) }}
        note={data && pluralize(data.versions.length, 'version')}
      >
        {data && <VersionControls details={data} />}
      </Title>
      <Loaded query={query}>{details => <Details details={details} />}</Loaded>
    </>
  )
}

/**
 * The page keeps its data while another version loads. The `key` prop remounts it for a different
 * subject, so that the previous subject's data is not shown.
 */
export const Subject = ({ subject }: { readonly subject: string }): VNode => (
  <SubjectPage key={subject} subject={subject} />
)
