import { sleepFor } from '@trimaran/common'
import { realClock } from '../../support/real-clock.ts'
import type { ScenarioChannel, Setup } from '../scenario.ts'
import type { Supervisor } from './supervisor.ts'

const pollIntervalMs = 10
const retryBackoffMs = 250
/** The time for a service that buffers its input to send the write that triggers the fault. */
const triggerTimeoutMs = 1500

interface Run {
  readonly channel: ScenarioChannel
  readonly supervisor: Supervisor
  readonly setup: Setup
  readonly isOver: () => boolean
}

async function awaitFault({ channel, supervisor, setup, isOver }: Run): Promise<void> {
  if (setup.scenario?.trigger === 'accepted') {
    // The later calls to an in-process service would go to its stopped instance.
    if (supervisor.supervision !== 'command') return
    await channel.call('onInputAccepted')
  }
  const deadlineMs = realClock.monotonicMs() + triggerTimeoutMs
  while (!isOver()) {
    const { hasFired, isFaultActive } = channel.progress()
    if (hasFired ? !isFaultActive : realClock.monotonicMs() >= deadlineMs) return
    await sleepFor(realClock, pollIntervalMs)
  }
}

/** Implements the fixture `send`. */
export async function sendInput<Item>(
  run: Run,
  items: readonly Item[],
  deliver: (item: Item) => unknown,
): Promise<void> {
  if (!Array.isArray(items as unknown) || typeof deliver !== 'function')
    throw new TypeError('send: expected an array, and a function that delivers one item')
  const { fault } = run.setup
  const { trigger, phase, lastWrite } = run.setup.scenario ?? {}
  const isAtEnd = lastWrite !== undefined || phase === 'last input'
  // Under a retriable error, later input must be able to overtake the retry.
  const isStaged = fault !== null && fault !== 'retriable-produce-error' && !isAtEnd
  const firstLate = isStaged ? items.length - Math.round(items.length / 3) : -1
  const skipped = phase === 'early' ? 0 : Math.floor(items.length / 3)
  const firstAffected = trigger === 'call' ? skipped : -1
  for (const [index, item] of items.entries()) {
    if (index === firstLate) await awaitFault(run)
    for (;;) {
      await run.supervisor.untilReady()
      if (index === firstAffected) await run.channel.call('beforeCall')
      try {
        await deliver(item)
        break
      } catch (error) {
        if (!run.isOver()) await run.channel.call('onGaveUp')
        await sleepFor(realClock, retryBackoffMs)
        // A service may report a fault to its caller, which then tries again.
        if (run.isOver() || !run.channel.progress().hasFired) throw error
      }
    }
  }
}
