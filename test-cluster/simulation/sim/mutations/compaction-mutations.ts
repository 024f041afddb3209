import { at, type Mutation } from './mutation.ts'

const recovery = at('log/src/recovery/recovery.ts')
const compaction = at('log/src/compaction/compaction.ts')
const start = at('log/src/compaction/start-compaction.ts')
const plan = at('log/src/compaction/compaction-plan.ts')
const filter = at('log/src/compaction/compaction-filter.ts')

/** These mutations break compaction and the opening of compacted logs. */
export const compactionMutations = {
  opensByPolicy: {
    row: null,
    rule: 'compaction gaps are treated as corruption when a log is opened with a different cleanup policy',
    edits: [
      recovery(
        '    // As in rebuildEpochs,',
        '    if (!config.cleanupCompact && header.baseOffset > nextOffset) return false\n    // As in rebuildEpochs,',
      ),
      recovery(
        'return { ...scan, nextOffset,',
        "return { ...scan, nextOffset, problem: scan.problem ?? (scan.position < segment.sizeBytes ? 'offset gap' : null),",
      ),
    ],
  },
  B13: {
    row: 'B13',
    rule: 'compaction lets uncommitted records supersede committed ones (KAFKA-13194)',
    edits: [plan('    if (end > limits.stableOffset) break\n', '')],
  },
  B39: {
    row: 'B39',
    rule: 'compaction removes a producer’s last batch and loses its sequence numbers (KAFKA-5413)',
    edits: [
      filter(
        'function replaceEmptiedBatch(header: BatchHeader, rules: FilterRules): Uint8Array | null {',
        'function replaceEmptiedBatch(header: BatchHeader, rules: FilterRules): Uint8Array | null {\n  if (rules.producers) return null',
      ),
    ],
  },
  remainsNotSynced: {
    row: null,
    rule: 'a compacted segment replaces the originals before it is durable',
    edits: [compaction('      cleaned.file.queueSync()\n', '')],
  },
  swapForgotten: {
    row: null,
    rule: 'recovery ignores a compacted segment that a crash has left as a .swap file',
    edits: [
      recovery('completeSwap(disk, directory, name)\n  }\n  const names', '{}\n  }\n  const names'),
    ],
  },
  tombstonesAtOnce: {
    row: null,
    rule: 'the first compaction removes tombstones regardless of delete.retention.ms',
    edits: [filter('if (isPastHorizon) continue', 'if (isPastHorizon || isScanned) continue')],
  },
  segmentsEndEarly: {
    row: null,
    rule: 'a compacted segment whose last batch was removed ends before the next segment starts',
    edits: [compaction('if (nextOffset < endOffset) {', 'if (nextOffset < 0) {')],
  },
  compactsAnyPolicy: {
    row: null,
    rule: 'topics with cleanup.policy=delete are also compacted',
    edits: [
      start(
        "if (!config.cleanupCompact || compactionHold === 'all')",
        "if (compactionHold === 'all')",
      ),
    ],
  },
} as const satisfies Record<string, Mutation>
