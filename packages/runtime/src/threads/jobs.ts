/** Entry point of each worker thread. It lists all job types and should import little else. */
import { digestKeys, rewriteBatches } from '@trimaran/log/compaction-jobs'
import { checkBatches } from '@trimaran/protocol/check-batches'
import { extractRecords } from '@trimaran/protocol/extract-records'
import { checkAndScanBatches } from '@trimaran/protocol/schema-references'
import { serveJobs } from './serve-jobs.ts'

serveJobs([checkAndScanBatches, checkBatches, digestKeys, extractRecords, rewriteBatches])
