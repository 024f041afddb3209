/** Entry point of each worker thread. It lists all job types and should import little else. */
import { digestKeys, rewriteBatches } from '@trimaran/log/compaction-jobs'
import { checkBatches } from '@trimaran/protocol/check-batches'
import { extractRecords } from '@trimaran/protocol/extract-records'
import { serveJobs } from './serve-jobs.ts'

serveJobs([checkBatches, digestKeys, extractRecords, rewriteBatches])
