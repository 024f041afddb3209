import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useApi, type ResponseOf } from '../api.ts'
import { formatByteRate, pluralize } from '../format.ts'
import { SelectField, parseNumberField, TextField } from '../inputs.tsx'
import {
  ActionDialog,
  Card,
  type Column,
  Empty,
  Loaded,
  DialogButton,
  Table,
  Tag,
} from '../kit/index.ts'
import { usePaged } from '../paged.tsx'

type Quota = ResponseOf<'quotas'>['rows'][number]

const ipKey = 'connection_creation_rate'
const megabyte = 1_000_000
const kinds = new Map<string, readonly [name: string, unit: string]>([
  ['producer_byte_rate', ['Produce', 'MB/s']],
  ['consumer_byte_rate', ['Fetch', 'MB/s']],
  ['request_percentage', ['Request time', '% of a thread']],
  ['controller_mutation_rate', ['Partition mutations', 'per second']],
  [ipKey, ['Connection creation', 'per second']],
])
const unitFactor = (key: string): number => (key.endsWith('byte_rate') ? megabyte : 1)

const parseEntityName = (text: string): string | null | undefined =>
  text === '*' ? null : text || undefined

function SetQuota({
  quota,
  onClose,
}: {
  readonly quota?: Quota
  readonly onClose: () => void
}): VNode {
  const [key, setKey] = useState(quota?.key ?? 'producer_byte_rate')
  const [amount, setAmount] = useState(
    quota === undefined ? '' : String(quota.value / unitFactor(key)),
  )
  const [user, setUser] = useState('')
  const [clientId, setClientId] = useState('')
  const [ip, setIp] = useState('')
  const entity =
    quota?.entity ??
    (key === ipKey
      ? { ip: parseEntityName(ip) }
      : { user: parseEntityName(user), 'client-id': parseEntityName(clientId) })
  const value = parseNumberField(amount, unitFactor(key))
  const isComplete = value !== undefined && Object.values(entity).some(each => each !== undefined)
  const placeholder = '* for the default'
  return (
    <ActionDialog
      title="Set a quota"
      action="actions/set-quotas"
      input={isComplete ? { entity, values: { [key]: value } } : null}
      submitLabel="Set quota"
      onClose={onClose}
    >
      <div class="fields">
        {quota === undefined && (
          <SelectField
            label="Quota"
            value={key}
            options={[...kinds].map(([each, [name]]) => [each, name])}
            onChange={setKey}
          />
        )}
        <TextField
          label={`Limit, ${kinds.get(key)?.[1] ?? key}`}
          value={amount}
          onChange={setAmount}
        />
      </div>
      {quota === undefined && (
        <div class="fields">
          {key === ipKey && (
            <TextField label="IP address" placeholder={placeholder} value={ip} onChange={setIp} />
          )}
          {key !== ipKey && (
            <TextField label="User" placeholder={placeholder} value={user} onChange={setUser} />
          )}
          {key !== ipKey && (
            <TextField
              label="Client ID"
              placeholder={placeholder}
              value={clientId}
              onChange={setClientId}
            />
          )}
        </div>
      )}
    </ActionDialog>
  )
}

const nameColumn = (title: string, type: keyof Quota['entity']): Column<Quota> => ({
  title,
  cell: ({ entity }) => (entity[type] === null ? <Tag>default</Tag> : entity[type]),
})

const columns: Column<Quota>[] = [
  nameColumn('User', 'user'),
  nameColumn('Client ID', 'client-id'),
  nameColumn('IP address', 'ip'),
  { title: 'Quota', cell: row => kinds.get(row.key)?.[0] ?? row.key },
  {
    title: 'Limit per node',
    isNumber: true,
    cell: ({ key, value }) =>
      unitFactor(key) === 1 ? `${value} ${kinds.get(key)?.[1] ?? ''}` : formatByteRate(value),
  },
  {
    title: 'Actions',
    hidesTitle: true,
    isNumber: true,
    cell: row => (
      <>
        <DialogButton label="Change…" class="small">
          {close => <SetQuota quota={row} onClose={close} />}
        </DialogButton>{' '}
        <DialogButton label="Delete…" class="small">
          {close => (
            <ActionDialog
              title="Delete a quota"
              action="actions/delete-quotas"
              input={{ entity: row.entity, keys: [row.key] }}
              submitLabel="Delete quota"
              onClose={close}
            />
          )}
        </DialogButton>
      </>
    ),
  },
]

export function Quotas(): VNode {
  const { search, page, filter, pager } = usePaged()
  const query = useApi('quotas', { search, ...page }, { keepsPreviousData: true })
  const controls = (
    <>
      {filter('Filter quotas')}
      <DialogButton label="Set quota…" class="main" disabledReason={query.data?.whyNot}>
        {close => <SetQuota onClose={close} />}
      </DialogButton>
    </>
  )
  return (
    <Card title={query.data ? pluralize(query.data.total, 'quota') : 'Quotas'} end={controls}>
      <Loaded query={query}>
        {({ rows, total }) => (
          <>
            <Table
              label="Quotas"
              rows={rows}
              rowKey={row => JSON.stringify([row.entity, row.key])}
              columns={columns}
              empty={
                <Empty title={search === '' ? 'No quotas' : `No quota matches "${search}"`}>
                  Quotas throttle clients that exceed a byte rate, request time or connection rate.
                </Empty>
              }
            />
            {pager(total)}
          </>
        )}
      </Loaded>
    </Card>
  )
}
