import { quotaKinds, quotaQuantity } from '@trimaran/common/setting-units'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useApi, type ResponseOf } from '../api.ts'
import { formatByteRate, pluralize } from '../format.ts'
import { byteRateOptions, SelectField, TextField, useNumberField } from '../inputs.tsx'
import {
  ActionDialog,
  Card,
  type Column,
  Empty,
  Loaded,
  DialogButton,
  Table,
  Tag,
  UserText,
} from '../kit/index.ts'
import { usePaged } from '../paged.tsx'
import { Mistake } from './mistake.tsx'

type Quota = ResponseOf<'quotas'>['rows'][number]

const ipKey = 'connection_creation_rate'
const isByteRate = (key: string): boolean => quotaKinds.get(key)?.[1] === 'bytes/s'
const unitLabel = (key: string): string =>
  quotaKinds.get(key)?.[1] === 'percent' ? '% of a thread' : 'per second'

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
  const limit = useNumberField({
    ...quotaQuantity(key),
    ...(isByteRate(key)
      ? byteRateOptions('Limit, MB/s', quota?.value)
      : { label: `Limit, ${unitLabel(key)}`, initial: String(quota?.value ?? '') }),
  })
  const [user, setUser] = useState('')
  const [clientId, setClientId] = useState('')
  const [ip, setIp] = useState('')
  const entity =
    quota?.entity ??
    (key === ipKey
      ? { ip: parseEntityName(ip) }
      : { user: parseEntityName(user), 'client-id': parseEntityName(clientId) })
  const { value } = limit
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
            options={[...quotaKinds].map(([each, [name]]) => [each, name])}
            onChange={setKey}
          />
        )}
        {limit.field}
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
  {
    title: 'Quota',
    cell: row => (
      <>
        {quotaKinds.get(row.key)?.[0] ?? <UserText>{row.key}</UserText>}
        <Mistake reason={row.mistake} />
      </>
    ),
  },
  {
    title: 'Limit per node',
    isNumber: true,
    cell: ({ key, value }) =>
      isByteRate(key) ? formatByteRate(value) : `${value} ${unitLabel(key)}`,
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
