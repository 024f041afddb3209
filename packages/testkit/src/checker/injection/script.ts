import type { EncodedRecord } from '../../cluster/records/record.ts'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import type { Call, InjectedFault } from './injected-fault.ts'

/** What a fault does in the cluster. */
export interface Script {
  /**
   * What is missing until the script calls `confirm`, without which the scenario is untested. For
   * other scripts, their trigger is the evidence of an effect.
   */
  readonly unconfirmed?: string
  /** If true, the test may end with an error while the fault lasts, as a process may exit. */
  readonly mayEndTest?: boolean
  /** If true, the rest of the input waits until the consumers have joined again. */
  readonly causesRejoin?: boolean
  /** Runs from the start of the test, and meanwhile controls the stages of the input. */
  readonly prepare?: (fault: InjectedFault) => Promise<void>
  /** Responds in place of the broker. */
  readonly respond?: (fault: InjectedFault, call: Call) => Promise<Response>
  /** Runs while the request continues. */
  readonly start?: (fault: InjectedFault) => Promise<void>
  /** Delays the request that triggers `start`. */
  readonly holdMs?: number
  /** Delays input until `start` has taken effect. */
  readonly holdInput?: (fault: InjectedFault) => Promise<void> | undefined
  /** Runs before the test writes its first record to an input topic. */
  readonly precede?: (fault: InjectedFault, topic: string, first: EncodedRecord) => Promise<void>
  /** Runs while the request or its response is held. `topics` are those that delivered records. */
  readonly act?: (
    fault: InjectedFault,
    exchange: Exchange,
    topics: readonly string[],
  ) => Promise<void>
  /**
   * Checks each fetch that delivers an input topic or the application's own transactional output,
   * and returns any problem. With it, `act` runs for every input topic.
   */
  readonly checkDelivery?: (exchange: Exchange, topic: string) => string | null
  /** Changes each fetch response that has records. */
  readonly rewriteDelivery?: (exchange: Exchange, response: readonly Uint8Array[]) => Response
}
