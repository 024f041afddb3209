import type { VNode } from 'preact'
import { Tabs, Title } from '../kit/index.ts'
import { href } from '../location.ts'
import { Acls } from './acls.tsx'
import { Quotas } from './quotas.tsx'
import { Users } from './users.tsx'

const tabs = [
  { id: 'acls', label: 'ACLs', href: href(['access']) },
  { id: 'users', label: 'Users', href: href(['access', 'users']) },
  { id: 'quotas', label: 'Quotas', href: href(['access', 'quotas']) },
]

export const Access = ({ tab = 'acls' }: { readonly tab?: string }): VNode => (
  <>
    <Title name="Access" />
    <Tabs label="Access" tabs={tabs} current={tab} />
    {tab === 'users' ? <Users /> : tab === 'quotas' ? <Quotas /> : <Acls />}
  </>
)
