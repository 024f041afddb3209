/** The console's screens and tabs, and the element that is the first useful content of each. */
import { wideGroup, wideTopic } from './large-cluster.ts'

export interface Screen {
  readonly title: string
  /** The URL's fragment, after `#/`. */
  readonly path: string
  /** A CSS selector. */
  readonly content: string
  /** False if the screen has no data for a user without permissions on the cluster. */
  readonly isForEverybody: boolean
}

const rowOf = (table: string): string => `[aria-label="${table}"] tbody tr:not(.spacer)`
const topic = `topics/${wideTopic}`

const forEverybody = (title: string, path: string, content: string): Screen => ({
  title,
  path,
  content,
  isForEverybody: true,
})
const forAdmins = (title: string, path: string, content: string): Screen => ({
  ...forEverybody(title, path, content),
  isForEverybody: false,
})

/** The health status, the topics and the groups arrive separately, and all of them count. */
const overviewContent = `main:has(.verdict):has(${rowOf('Groups')}) ${rowOf('Topics')}`
export const overview = forEverybody('Overview', '', overviewContent)

export const screens: readonly Screen[] = [
  overview,
  forEverybody('Why', 'why', '[aria-label="Causes and effects"]'),
  forEverybody('Topics', 'topics', rowOf('Topics')),
  forEverybody('Topic: Records', topic, rowOf('Records')),
  forEverybody('Topic: Replicas', `${topic}/replicas`, rowOf('Partitions')),
  forEverybody('Topic: Traffic', `${topic}/traffic`, rowOf('Nodes')),
  forEverybody('Topic: Groups', `${topic}/groups`, rowOf('Groups')),
  forEverybody('Topic: Producers', `${topic}/producers`, rowOf('Producers')),
  forEverybody('Topic: Settings', `${topic}/settings`, rowOf('Settings')),
  forAdmins('Topic: Access', `${topic}/access`, rowOf('ACLs')),
  forEverybody('Topic: Why', `${topic}/why`, '[aria-label="Causes and effects"]'),
  forAdmins('Schemas', 'schemas', rowOf('Subjects')),
  forEverybody('Groups', 'groups', rowOf('Groups')),
  forEverybody('Group', `groups/${wideGroup}`, rowOf('Partitions')),
  forEverybody('Nodes', 'nodes', rowOf('Nodes')),
  forAdmins('Nodes: Metadata', 'nodes?tab=metadata', rowOf('Children')),
  forEverybody('Node', 'nodes/1', 'main dd'),
  forEverybody('Node: Topics', 'nodes/1/topics', rowOf('Topics')),
  forAdmins('Node: Settings', 'nodes/1/settings', rowOf('Settings')),
  forAdmins('Clients', 'clients', rowOf('Clients')),
  forAdmins('Clients: Rates', 'clients/rates', rowOf('Client rates')),
  forAdmins('Clients: Transactions', 'clients/transactions', rowOf('Transactional IDs')),
  forAdmins('Reassignments', 'moves', rowOf('Replicas and leaders per node')),
  forAdmins('Access: ACLs', 'access', rowOf('ACLs')),
  forAdmins('Access: Users', 'access/users', rowOf('Users')),
  forAdmins('Access: Quotas', 'access/quotas', rowOf('Quotas')),
]
