import type { VNode } from 'preact'
import { useApi, useDebounced } from '../api.ts'
import { Card, CopyButton, Empty, SearchBox, Loaded, Pager, Table, UserText } from '../kit/index.ts'
import { hrefWith, setQuery, useQuery } from '../location.ts'

const limit = 200
const linkTo = (names: readonly string[]): string =>
  hrefWith({ path: `/${names.join('/')}`, offset: null })

const Crumbs = ({ names }: { readonly names: readonly string[] }): VNode => (
  <p class="crumbs mono">
    <a href={linkTo([])}>root</a>
    {names.map((name, at) => (
      <>
        {' / '}
        <a href={linkTo(names.slice(0, at + 1))}>
          <UserText>{name}</UserText>
        </a>
      </>
    ))}
  </p>
)

/** Pretty-prints JSON, but keeps a list of numbers, such as an ISR, on one line. */
const formatJson = (value: unknown): string =>
  JSON.stringify(value, null, 2).replaceAll(/\[\n[\s\d,-]+\]/g, list =>
    JSON.stringify(JSON.parse(list)).replaceAll(',', ', '),
  )

/** Shows the cluster metadata as a tree, using Kafka's ZooKeeper paths. */
export function MetadataTree(): VNode {
  const [path] = useQuery('path', '/')
  const offset = Number(useQuery('offset', '0')[0]) || 0
  const query = useApi(
    'metadata',
    { path: useDebounced(path), offset, limit },
    { keepsPreviousData: true },
  )
  const names = (query.data?.path ?? path).split('/').filter(Boolean)
  return (
    <>
      <div class="row">
        <SearchBox
          label="Path, such as /brokers/ids"
          value={path === '/' ? '' : path}
          onChange={text => setQuery({ path: text, offset: null })}
        />
        <Crumbs names={names} />
      </div>
      <Loaded query={query}>
        {({ rows, total, value }) => (
          <div class="halves">
            <Card title="Children" note="read-only, using Kafka's ZooKeeper paths">
              <Table
                label="Children"
                rows={rows}
                rowKey={row => row.name}
                columns={[
                  {
                    title: 'Name',
                    cell: ({ name, hasChildren }) => (
                      <a class="mono" href={linkTo([...names, name])}>
                        <UserText>{hasChildren ? `${name}/` : name}</UserText>
                      </a>
                    ),
                  },
                ]}
                empty={<Empty title="This path has no children" />}
              />
              <Pager
                offset={offset}
                limit={limit}
                total={total}
                onChange={first => setQuery({ offset: first || null })}
              />
            </Card>
            {value !== null && (
              <Card title="Value" end={<CopyButton text={formatJson(value)} />} padded>
                <pre class="entry" tabIndex={0}>
                  <UserText keepsLines>{formatJson(value)}</UserText>
                </pre>
              </Card>
            )}
          </div>
        )}
      </Loaded>
    </>
  )
}
