/** The routes of the console's record browser. */
import type { Permission } from '../permissions.ts'
import { get, stream } from '../route.ts'
import { deleteRecords } from './delete-records.ts'
import { exportFields, exportRecords } from './export.ts'
import { follow, followFields } from './follow.ts'
import { describeRecord, partFields, locationFields, streamRecordBytes } from './one-record.ts'
import { produce, produceAgain } from './produce.ts'
import { groupsByProgress } from './group-progress.ts'
import { browseFields, search, searchFields } from './search.ts'

const permissions = ({ topic }: { readonly topic: string }): Permission[] => [
  ['read', 'topic', topic],
]

const searches = { max: 2, name: 'searches' }
/**
 * The concurrency limit for reading one page or one record. These requests finish quickly, so they
 * have their own limit, and running searches cannot block them.
 */
const reads = { max: 4, name: 'record reads' }

export const recordRoutes = {
  records: stream({ input: browseFields, permissions, concurrency: reads, lines: search }),
  'records/search': stream({
    input: searchFields,
    permissions,
    concurrency: searches,
    lines: search,
  }),
  'records/export': stream({
    input: exportFields,
    permissions,
    concurrency: searches,
    lines: exportRecords,
  }),
  'records/follow': stream({ input: followFields, permissions, lines: follow }),
  record: get({ input: locationFields, permissions, handle: describeRecord }),
  'record/groups': get({ input: locationFields, handle: groupsByProgress }),
  'record/bytes': stream({
    input: partFields,
    permissions,
    concurrency: reads,
    lines: streamRecordBytes,
  }),
  'actions/produce': produce,
  'actions/produce-again': produceAgain,
  'actions/delete-records': deleteRecords,
}
