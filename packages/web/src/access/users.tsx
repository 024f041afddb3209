import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useApi, type ResponseOf } from '../api.ts'
import { formatNumber, pluralize } from '../format.ts'
import { SelectField, TextField } from '../inputs.tsx'
import {
  ActionDialog,
  Card,
  type Column,
  Empty,
  Loaded,
  DialogButton,
  Table,
  UserText,
} from '../kit/index.ts'
import { href } from '../location.ts'
import { usePaged } from '../paged.tsx'
import { Mistake } from './mistake.tsx'

const mechanisms = [
  ['both', 'both'],
  ['SCRAM-SHA-256', 'SCRAM-SHA-256'],
  ['SCRAM-SHA-512', 'SCRAM-SHA-512'],
] as const

function SetUser({
  user,
  onClose,
}: {
  readonly user?: string
  readonly onClose: () => void
}): VNode {
  const [name, setName] = useState(user ?? '')
  const [password, setPassword] = useState('')
  const [mechanism, setMechanism] = useState<(typeof mechanisms)[number][0]>('both')
  return (
    <ActionDialog
      title={user === undefined ? 'Add a user' : `Change the password of ${user}`}
      action="actions/set-user"
      input={
        name === '' || password === ''
          ? null
          : { name, password, mechanism, isNew: user === undefined }
      }
      submitLabel={user === undefined ? 'Add user' : 'Set password'}
      onClose={onClose}
    >
      <div class="fields">
        {user === undefined && <TextField label="Name" value={name} onChange={setName} />}
        <TextField label="Password" type="password" value={password} onChange={setPassword} />
        <SelectField
          label="Mechanism"
          value={mechanism}
          options={mechanisms}
          onChange={setMechanism}
        />
      </div>
    </ActionDialog>
  )
}

const columns: Column<ResponseOf<'users'>['rows'][number]>[] = [
  {
    title: 'Name',
    cell: row => (
      <>
        <UserText>{row.name}</UserText>
        <Mistake reason={row.mistake} />
      </>
    ),
  },
  {
    title: 'SCRAM credentials',
    cell: row =>
      row.credentials
        .map(each => `${each.mechanism} (${formatNumber(each.iterations)} iterations)`)
        .join(', '),
  },
  {
    title: 'Actions',
    hidesTitle: true,
    isNumber: true,
    cell: ({ name }) => (
      <>
        <a class="button small" href={href(['access'], { for: `User:${name}`, user: name })}>
          ACLs
        </a>{' '}
        <DialogButton label="Change password…" class="small">
          {close => <SetUser user={name} onClose={close} />}
        </DialogButton>{' '}
        <DialogButton label="Delete…" class="small">
          {close => (
            <ActionDialog
              title={`Delete ${name}`}
              action="actions/delete-user"
              input={{ name }}
              submitLabel="Delete user"
              onClose={close}
            />
          )}
        </DialogButton>
      </>
    ),
  },
]

export function Users(): VNode {
  const { search, page, filter, pager } = usePaged()
  const query = useApi('users', { search, ...page }, { keepsPreviousData: true })
  const controls = (
    <>
      {filter('Filter users')}
      <DialogButton label="Add user…" class="main" disabledReason={query.data?.whyNot}>
        {close => <SetUser onClose={close} />}
      </DialogButton>
    </>
  )
  return (
    <Card
      title={query.data ? pluralize(query.data.total, 'user') : 'Users'}
      note="with SCRAM credentials"
      end={controls}
    >
      <Loaded query={query}>
        {({ rows, total }) => (
          <>
            <Table
              label="Users"
              rows={rows}
              rowKey={row => row.name}
              columns={columns}
              empty={
                <Empty title={search === '' ? 'No SCRAM users' : `No user matches "${search}"`}>
                  PLAIN, OAuth and mTLS users are not stored in the cluster, so they are not listed.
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
