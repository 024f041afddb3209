import { createSystemClock } from '@trimaran/runtime/clock'
import { realTimers } from '@trimaran/runtime/real-timers'

/** The system clock, unaffected by fake timers that a test installs. */
export const realClock = createSystemClock(realTimers)
