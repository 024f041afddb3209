import { type RunObserver, schedulerOf } from '@trimaran/common'
import { openThreadProbe } from '@trimaran/runtime/thread-usage'
import { onLoopDelaySample } from '../metrics/metrics.ts'
import { StallDetector } from './stall-detector.ts'
import { StallReporter, type StallReporterPorts } from './stall-reporter.ts'

export interface StallMonitor {
  readonly onRun: RunObserver
  stop(): void
}

/** Use it only if the node owns its process. Otherwise it would report the application's work. */
export function monitorStalls(ports: StallReporterPorts): StallMonitor {
  const reporter = new StallReporter(ports)
  const detector = new StallDetector(ports.clock, openThreadProbe, stall => reporter.report(stall))
  const stopSampling = onLoopDelaySample((dueMs, nextDueMs) => detector.onSample(dueMs, nextDueMs))
  // Jobs on the host's clock have another scheduler than those on the node's clock.
  const stopObserving = schedulerOf(ports.clock).observe(detector.onRun)
  return {
    onRun: detector.onRun,
    stop() {
      stopSampling()
      stopObserving()
      detector.stop()
    },
  }
}
