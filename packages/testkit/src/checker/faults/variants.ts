/** The scripts of the scenarios that only commands get. */
import { crashInBurst, failWritesInBurst } from './burst-scripts.ts'
import { failFinalFlush, failPartition, failPartitionAndRecur } from './produce-outage.ts'
import { evictRepeatedly, restartRepeatedly } from './repetition-scripts.ts'
import { startDuringErrors } from './rolling-restart.ts'
import { atHeartbeat, crashAfterRevocation, scaleOutInSteps } from './scale-out.ts'
import type { Variant } from '../scenario.ts'
import type { Script } from './scripts.ts'
import { timeOutAfterWrite } from './transaction-timeout.ts'
import { hideTopics } from './unknown-topic.ts'

export const variantScripts: Readonly<Record<Variant, Script>> = {
  'lowest partition': { triggers: [], start: fault => failPartition(fault, Math.min) },
  'highest partition': { triggers: [], start: failPartitionAndRecur },
  'final flush': { triggers: [], start: failFinalFlush },
  'application restart': { triggers: [], start: startDuringErrors },
  'repeated restarts': { triggers: [], start: restartRepeatedly },
  'repeated evictions': { triggers: [], start: evictRepeatedly },
  'all partitions move': atHeartbeat(scaleOutInSteps),
  'after a revocation': atHeartbeat(crashAfterRevocation),
  'after a write': { triggers: [], respond: timeOutAfterWrite },
  'output topics': { triggers: [], start: fault => hideTopics(fault, 'outputs') },
  'produce errors': { triggers: [], start: failWritesInBurst },
  'repeated crashes': { triggers: [], start: crashInBurst },
}
