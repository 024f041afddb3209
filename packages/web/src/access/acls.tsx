import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useApi, useDebounced, type ResponseOf } from '../api.ts'
import { pluralize } from '../format.ts'
import { SelectField, TextField, CheckboxGroup } from '../inputs.tsx'
import {
  ActionDialog,
  Card,
  Checkbox,
  type Column,
  Command,
  Empty,
  Loaded,
  Notice,
  DialogButton,
  StatusLabel,
  Table,
  Tag,
  UserText,
} from '../kit/index.ts'
import { setQuery, useQuery } from '../location.ts'
import { usePaged } from '../paged.tsx'
import { Mistake } from './mistake.tsx'

type Acl = ResponseOf<'acls'>['rows'][number]
type MarkedAcl = Acl & { readonly mistake: string | null | undefined }

const configs = ['describe-configs', 'alter-configs']
const operationsByType = {
  topic: ['read', 'write', 'create', 'delete', 'alter', 'describe', ...configs],
  group: ['read', 'delete', 'describe', ...configs],
  'transactional-id': ['write', 'describe'],
  cluster: ['create', 'alter', 'describe', 'cluster-action', 'idempotent-write', ...configs],
}
type ResourceType = keyof typeof operationsByType
const types = [
  ['topic', 'Topic'],
  ['group', 'Group'],
  ['transactional-id', 'Transactional ID'],
  ['cluster', 'Cluster'],
] as const

const permissions = [
  ['allow', 'Allow'],
  ['deny', 'Deny'],
] as const
const patterns = [
  ['literal', 'Literal'],
  ['prefixed', 'Prefixed'],
] as const

interface AddProps {
  readonly topic?: string | undefined
  readonly onClose: () => void
}

const NameField = (props: {
  readonly label: string
  readonly value: string
  readonly onChange: (value: string) => void
}): VNode => <TextField placeholder="name or *" {...props} />

interface ChoiceProps<T> {
  readonly value: T
  readonly onChange: (value: T) => void
}

const PermissionField = (props: ChoiceProps<'allow' | 'deny'>): VNode => (
  <SelectField label="Permission" options={permissions} {...props} />
)

const PatternField = (props: ChoiceProps<'literal' | 'prefixed'>): VNode => (
  <SelectField label="Pattern type" options={patterns} {...props} />
)

/** True for the names that the API may ask the user to confirm. */
const isUnusual = (name: string): boolean =>
  !/^(?:User:)?\*$/.test(name) && /[^\w.@/-]/.test(name.replace(/^User:/, ''))

function AddAcl({ topic = '', onClose }: AddProps): VNode {
  const [permission, setPermission] = useState<'allow' | 'deny'>('allow')
  const [principal, setPrincipal] = useState('')
  const [host, setHost] = useState('')
  const [resourceType, setType] = useState<ResourceType>('topic')
  const [resourceName, setName] = useState(topic)
  const [patternType, setPattern] = useState<'literal' | 'prefixed'>('literal')
  const [selected, setSelected] = useState<string[]>([])
  const available = [...operationsByType[resourceType], 'all']
  const operations = available.filter(each => selected.includes(each))
  const isCluster = resourceType === 'cluster'
  const isComplete = principal !== '' && operations.length > 0 && (isCluster || resourceName !== '')
  const [isExact, setExact] = useState(false)
  const offersExact =
    isUnusual(principal) || (!isCluster && resourceType !== 'topic' && isUnusual(resourceName))
  const input = {
    exact: offersExact && isExact,
    permission,
    principal,
    host: host.trim() || '*',
    resourceType,
    operations,
    ...(!isCluster && { resourceName, patternType }),
  }
  return (
    <ActionDialog
      title="Add an ACL"
      action="actions/create-acl"
      input={isComplete ? input : null}
      submitLabel="Add ACL"
      onClose={onClose}
    >
      <div class="fields">
        <PermissionField value={permission} onChange={setPermission} />
        <NameField label="User" value={principal} onChange={setPrincipal} />
        <TextField label="Host" placeholder="any" value={host} onChange={setHost} />
      </div>
      <div class="fields">
        <SelectField
          label="Resource type"
          value={resourceType}
          options={types}
          onChange={setType}
        />
        {!isCluster && <NameField label="Name" value={resourceName} onChange={setName} />}
        {!isCluster && <PatternField value={patternType} onChange={setPattern} />}
      </div>
      {offersExact && (
        <Checkbox checked={isExact} onChange={setExact}>
          Exact names
        </Checkbox>
      )}
      <CheckboxGroup
        label="Operations"
        available={available}
        selected={selected}
        onChange={setSelected}
      />
    </ActionDialog>
  )
}

const Resource = ({ resourceType, resourceName = '', patternType }: Acl): VNode => (
  <>
    <span class="soft">{resourceType.replace('-', ' ')}</span>{' '}
    {resourceType !== 'cluster' && <UserText>{resourceName}</UserText>}{' '}
    {patternType === 'prefixed' && <Tag>prefixed</Tag>}
  </>
)

const columns: Column<MarkedAcl>[] = [
  {
    title: 'Resource',
    cell: row => (
      <>
        <Resource {...row} />
        <Mistake reason={row.mistake} />
      </>
    ),
  },
  {
    title: 'User',
    cell: row =>
      row.principal === 'User:*' ? <Tag>all users</Tag> : row.principal.replace(/^User:/, ''),
  },
  {
    title: 'Permission',
    cell: row =>
      row.permission === 'allow' ? (
        <StatusLabel>Allow</StatusLabel>
      ) : (
        <StatusLabel tone="bad">Deny</StatusLabel>
      ),
  },
  { title: 'Operation', cell: row => row.operation },
  {
    title: 'Host',
    cell: row => (row.host === '*' ? <span class="soft">any</span> : row.host),
  },
  {
    title: 'Delete',
    hidesTitle: true,
    isNumber: true,
    cell: ({ mistake: _mistake, ...row }) => (
      <DialogButton label="Delete…" class="small">
        {close => (
          <ActionDialog
            title="Delete an ACL"
            action="actions/delete-acl"
            input={row}
            submitLabel="Delete ACL"
            onClose={close}
          />
        )}
      </DialogButton>
    ),
  },
]

function PermissionCheck({ topic }: { readonly topic: string | undefined }): VNode {
  const [principal, setPrincipal] = useQuery('user', '')
  const [type, setType] = useQuery('type', 'topic')
  const [name, setName] = useQuery('name', '')
  const [host, setHost] = useQuery('host', '')
  const resourceType =
    (topic === undefined && types.find(([each]) => each === type)?.[0]) || 'topic'
  const resourceName = resourceType === 'cluster' ? undefined : (topic ?? name)
  const checkInput = useDebounced(
    principal === '' || resourceName === ''
      ? null
      : { principal, resourceType, resourceName, host: host || undefined },
  )
  const query = useApi('acls/check', checkInput, { keepsPreviousData: true })
  return (
    <Card title="Check permissions" note="evaluated with the brokers' authorization rules" padded>
      <div class="fields">
        <TextField label="User" value={principal} onChange={setPrincipal} />
        <TextField label="Host" placeholder="any" value={host} onChange={setHost} />
        {topic === undefined && (
          <SelectField
            label="Resource type"
            value={resourceType}
            options={types}
            onChange={setType}
          />
        )}
        {topic === undefined && resourceType !== 'cluster' && (
          <TextField label="Name" value={name} onChange={setName} />
        )}
      </div>
      {checkInput !== null && (
        <Loaded query={query}>
          {({ rows, warnings, command }) => (
            <>
              <dl class="facts">
                {rows.flatMap(({ operation, isAllowed, reason }) => [
                  <dt>{operation}</dt>,
                  <dd>
                    <StatusLabel tone={isAllowed ? 'good' : 'bad'}>
                      {isAllowed ? 'Yes:' : 'No:'}
                    </StatusLabel>{' '}
                    <small>
                      <UserText>{reason}</UserText>
                    </small>
                  </dd>,
                ])}
              </dl>
              {warnings.map(each => (
                <Notice tone="warn">{each}</Notice>
              ))}
              <Command>{command}</Command>
            </>
          )}
        </Loaded>
      )}
    </Card>
  )
}

const noAuthorizer = (
  <Card>
    <Empty title="Authorization is disabled" command="trimaran cluster up --secure">
      Without authorizer.class.name, every client has full access. To start a local cluster with
      users and ACLs, run:
    </Empty>
  </Card>
)

/**
 * Lists ACLs. With a topic, it is a tab of the topic page and lists only the ACLs that apply to
 * that topic.
 */
export function Acls({ topic }: { readonly topic?: string }): VNode {
  const { search, page, filter, pager } = usePaged()
  const user = useQuery('for', '')[0] || undefined
  const query = useApi('acls', { topic, user, search, ...page }, { keepsPreviousData: true })
  const controls = (
    <>
      {user !== undefined && (
        <button type="button" onClick={() => setQuery({ for: null, from: null })}>
          Show all ACLs
        </button>
      )}
      {filter('Filter ACLs')}
      <DialogButton label="Add ACL…" class="main" disabledReason={query.data?.whyNot}>
        {close => <AddAcl topic={topic} onClose={close} />}
      </DialogButton>
    </>
  )
  const subject = topic ?? user
  const note = user === undefined ? '' : `for ${user} or all users`
  const emptyTitle =
    search === ''
      ? `No ACL${subject === undefined ? 's yet' : ` applies to ${subject}`}`
      : `No ACL matches "${search}"`
  return (
    <Loaded query={query}>
      {({ rows, mistakes, total, isEnabled }) =>
        isEnabled ? (
          <div class="split">
            <Card title={pluralize(total, 'ACL')} note={note} end={controls}>
              <Table
                label="ACLs"
                rows={rows.map((row, index) => ({ ...row, mistake: mistakes[index] }))}
                rowKey={row => JSON.stringify(row)}
                columns={columns}
                empty={<Empty title={emptyTitle} />}
              />
              {pager(total)}
            </Card>
            <PermissionCheck topic={topic} />
          </div>
        ) : (
          noAuthorizer
        )
      }
    </Loaded>
  )
}
