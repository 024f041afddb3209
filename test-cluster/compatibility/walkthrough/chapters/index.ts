import type { Chapter } from '../row.ts'
import { compose } from './compose.ts'
import { groups } from './groups.ts'
import { logs } from './logs.ts'
import { monitoring } from './monitoring.ts'
import { records } from './records.ts'
import { replication } from './replication.ts'
import { server } from './server.ts'
import { tools } from './tools.ts'
import { topics } from './topics.ts'
import { transactions } from './transactions.ts'
import { development, firstBroker, severalHosts, threeMachines } from './tutorials.ts'
import { zookeeper } from './zookeeper.ts'

export const chapters: readonly Chapter[] = [
  server,
  tools,
  topics,
  records,
  transactions,
  logs,
  replication,
  groups,
  monitoring,
  zookeeper,
  compose,
  firstBroker,
  threeMachines,
  development,
  severalHosts,
]
