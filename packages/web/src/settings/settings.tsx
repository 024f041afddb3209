/** The Settings tab, which lists and changes the configs of a topic, a node or all nodes. */
import { tableFilter } from '@trimaran/common/table-filter'
import type { SettingRow, Source } from '@trimaran/console/settings/routes'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useApi } from '../api.ts'
import { formatSize, pluralize, formatDuration } from '../format.ts'
import {
  ActionDialog,
  Card,
  Checkbox,
  Command,
  Empty,
  Field,
  SearchBox,
  Loaded,
  DialogButton,
  Table,
  Tag,
  UserText,
  type Column,
} from '../kit/index.ts'
import { useQuery } from '../location.ts'

interface Owner {
  readonly of: 'topic' | 'node'
  /** A topic name, a node ID, or `default` for all nodes. */
  readonly name: string
}

const sources: Readonly<Record<Source, string>> = {
  topic: 'this topic',
  group: 'this group',
  broker: 'this node',
  allBrokers: 'cluster-wide',
  file: 'config file',
  default: 'default',
  unknown: 'unknown',
}

/**
 * Formats a millisecond or byte value for people, such as `7 days` for 604800000. Returns null if
 * the raw value is clearer.
 */
function humanReadableValue(key: string, value: string | null): string | null {
  const format = key.endsWith('.ms') ? formatDuration : key.endsWith('.bytes') ? formatSize : null
  if (format === null || value === null || !/^-?\d+$/.test(value)) return null
  if (value === '9223372036854775807' || (value === '-1' && key.includes('retention')))
    return 'no limit'
  return Number(value) < 1000 ? null : format(Number(value))
}

function Value({
  name,
  value,
  isSecret = false,
}: {
  readonly name: string
  readonly value: string | null
  readonly isSecret?: boolean
}): VNode {
  if (value === null || value === '')
    return <span class="soft">{isSecret ? 'hidden' : value === null ? 'not set' : 'empty'}</span>
  const readable = humanReadableValue(name, value)
  return (
    <>
      <code>
        <UserText>{value}</UserText>
      </code>
      {readable !== null && <span class="soft"> · {readable}</span>}
    </>
  )
}

interface ChangeProps extends Owner {
  /** If omitted, the user enters the key. */
  readonly row?: SettingRow
  readonly onDone: (rollback: string | null) => void
  readonly onClose: () => void
}

function Change({ of, name, row, onDone, onClose }: ChangeProps): VNode {
  const [key, setKey] = useState(row?.name ?? '')
  const [value, setValue] = useState(row?.value ?? '')
  const [isRemoved, setRemoved] = useState(false)
  const isChanged = key !== '' && (isRemoved || value !== (row?.value ?? ''))
  return (
    <ActionDialog
      title={row === undefined ? 'Set a value' : `Change ${row.name}`}
      action="actions/change-settings"
      input={isChanged ? { of, name, settings: { [key.trim()]: isRemoved ? null : value } } : null}
      submitLabel="Change setting"
      onDone={({ wayBack }) => onDone(wayBack)}
      onClose={onClose}
    >
      {row?.documentation && (
        <p class="note">
          <UserText>{row.documentation}</UserText>
        </p>
      )}
      {row === undefined && (
        <Field label="Key">
          <input
            autocomplete="off"
            spellcheck={false}
            value={key}
            onInput={event => setKey(event.currentTarget.value)}
          />
        </Field>
      )}
      <Field label="Value" hint={!isRemoved && humanReadableValue(key, value)}>
        <input
          {...(row?.isSecret || /password/.test(key) ? { type: 'password' } : { type: 'text' })}
          autocomplete="off"
          spellcheck={false}
          disabled={isRemoved}
          value={value}
          onInput={event => setValue(event.currentTarget.value)}
        />
      </Field>
      {row?.isOwn && (
        <Checkbox checked={isRemoved} onChange={setRemoved}>
          Remove this override and use the default
        </Checkbox>
      )}
    </ActionDialog>
  )
}

const shownColumns: readonly Column<SettingRow>[] = [
  {
    title: 'Setting',
    cell: row => (
      <code title={row.documentation ?? undefined}>
        <UserText>{row.name}</UserText>
      </code>
    ),
  },
  { title: 'Value', cell: row => <Value {...row} /> },
  {
    title: 'Source',
    cell: ({ source, isOwn }) =>
      source === 'default' ? (
        <span class="soft">default</span>
      ) : (
        <Tag tone={isOwn ? 'good' : 'plain'}>{sources[source]}</Tag>
      ),
  },
  {
    title: 'Fallback value',
    hint: 'The value that applies if the current value is removed',
    cell: ({ name, fallback, isSecret }) =>
      fallback && <Value name={name} value={fallback.value} isSecret={isSecret} />,
  },
]

export function Settings(owner: Owner): VNode {
  const query = useApi('settings', { of: owner.of, name: owner.name }, { pollIntervalMs: 5000 })
  const [filter, setFilter] = useQuery('filter', '')
  const [rollback, setRollback] = useState<string | null>(null)
  const disabledReason = query.data?.whyNotChange
  const change = (row: SettingRow): VNode =>
    row.isReadOnly ? (
      <span class="soft">requires a restart</span>
    ) : (
      <DialogButton label="Change…" class="small" disabledReason={disabledReason}>
        {close => <Change {...owner} row={row} onDone={setRollback} onClose={close} />}
      </DialogButton>
    )
  const matches = tableFilter(filter)
  const empty = (
    <Empty title={filter === '' ? 'No cluster-wide settings' : `No setting matches "${filter}"`} />
  )
  return (
    <>
      <div class="row">
        <SearchBox label="Filter settings" value={filter} onChange={setFilter} />
        <div class="row end">
          <DialogButton label="Set a value…" disabledReason={disabledReason}>
            {close => <Change {...owner} onDone={setRollback} onClose={close} />}
          </DialogButton>
        </div>
      </div>
      {rollback !== null && (
        <Card title="Rollback" note="reverts your last change" padded>
          <Command>{rollback}</Command>
        </Card>
      )}
      <Loaded query={query}>
        {({ rows }) => (
          <Card
            title="Settings"
            note={
              rows.length > 0 &&
              `${pluralize(rows.filter(row => row.source !== 'default').length, 'differs', 'differ')} from the default`
            }
          >
            <Table
              label="Settings"
              rows={rows.filter(row => matches([row.name, row.value], [sources[row.source]]))}
              rowKey={row => row.name}
              columns={[
                ...shownColumns,
                { title: 'Change', hidesTitle: true, isNumber: true, cell: change },
              ]}
              empty={empty}
            />
          </Card>
        )}
      </Loaded>
    </>
  )
}
