/** Adds and removes voters of the metadata quorum, one at a time (KIP-853). */
import { setTimeout as sleep } from 'node:timers/promises'
import { parseBootstrap, type ClusterClient } from '@trimaran/client'
import { formatCount, CliError } from '@trimaran/common/tool'
import { bold, dim, printJson, printLine } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import {
  describeQuorum,
  addVoter,
  removeVoter,
  type Quorum,
  type QuorumMember,
} from '@trimaran/admin/quorum'

interface VoterOptions extends ClientCommandOptions {
  readonly id: number
  readonly directoryId?: string
}

interface AddOptions extends VoterOptions {
  readonly controller?: string
  readonly timeout: number
}

const pollEveryMs = 100
/**
 * A running observer fetches twice per second, so one that has not fetched for this long is down.
 */
const fetchAgeMaxMs = 5_000

export async function add(options: AddOptions): Promise<void> {
  await withClient(options, async client => {
    const { quorum, observer } = await observerToAdd(client, options)
    const [address] =
      options.controller === undefined ? [observer.address] : parseBootstrap(options.controller)
    if (address === undefined || address === null) {
      throw new CliError(
        `The address of node ${options.id} is unknown. Specify its controller listener with --controller host:port.`,
      )
    }
    await addVoter(client, { ...observer, address }, options.timeout)
    const voters = [...quorum.voters.map(({ id }) => id), options.id].toSorted((a, b) => a - b)
    printResult(options, observer.directoryId, voters, `Node ${options.id} is now a voter`)
  })
}

/** Waits for the observer to catch up, since it may have just started. */
async function observerToAdd(
  client: ClusterClient,
  { id, directoryId, timeout }: AddOptions,
): Promise<{ readonly quorum: Quorum; readonly observer: QuorumMember }> {
  const deadlineMs = performance.now() + timeout
  for (;;) {
    const quorum = await describeQuorum(client)
    const isRequested = (each: QuorumMember): boolean =>
      each.id === id && (directoryId === undefined || each.directoryId === directoryId)
    const voter = quorum.voters.find(each => each.id === id)
    if (voter !== undefined) {
      throw new CliError(
        `Node ${id} is already a voter (directory ${voter.directoryId}). To add it with another directory, remove this voter first.`,
      )
    }
    const observer = quorum.observers.find(isRequested)
    const fetchAgeMs = observer === undefined ? 0 : msSinceLastFetch(observer, quorum)
    if (fetchAgeMs > fetchAgeMaxMs) {
      throw new CliError(
        `Node ${id} is down: its last fetch was ${Math.round(fetchAgeMs / 1_000)} s ago. Start it first.`,
      )
    }
    if (observer !== undefined && observer.logEndOffset >= quorum.highWatermark) {
      return { quorum, observer }
    }
    if (performance.now() > deadlineMs) throw new CliError(notReadyReason(quorum, id, directoryId))
    await sleep(pollEveryMs)
  }
}

/**
 * Returns the time since the member's last fetch, on the leader's clock. The leader reports the
 * current time as its own last fetch.
 */
function msSinceLastFetch(member: QuorumMember, { voters }: Quorum): number {
  const nowMs = Math.max(...voters.map(each => each.lastFetchTimestampMs))
  return member.lastFetchTimestampMs < 0 ? 0 : nowMs - member.lastFetchTimestampMs
}

function notReadyReason(quorum: Quorum, id: number, directoryId: string | undefined): string {
  const observer = quorum.observers.find(each => each.id === id)
  if (observer === undefined) {
    return `Node ${id} is not fetching the metadata log. Start it with the controller role and controller.quorum.bootstrap.servers. If it is already running, check its log.`
  }
  if (directoryId !== undefined && observer.directoryId !== directoryId) {
    return `Node ${id} has directory id ${observer.directoryId}, not ${directoryId}.`
  }
  return `Node ${id} has not caught up with the metadata log: its log end offset is ${observer.logEndOffset}, and the high watermark is ${quorum.highWatermark}.`
}

export async function remove(options: VoterOptions): Promise<void> {
  await withClient(options, async client => {
    const quorum = await describeQuorum(client)
    const voter = quorum.voters.find(({ id }) => id === options.id)
    const directoryId = options.directoryId ?? voter?.directoryId
    if (directoryId === undefined) {
      const ids = quorum.voters.map(({ id }) => id).join(', ')
      throw new CliError(`Node ${options.id} is not a voter; the voters are ${ids}.`)
    }
    await removeVoter(client, options.id, directoryId)
    const voters = quorum.voters.map(({ id }) => id).filter(id => id !== options.id)
    printResult(options, directoryId, voters, `Node ${options.id} is no longer a voter`)
  })
}

function printResult(
  { id, json }: VoterOptions,
  directoryId: string,
  voters: readonly number[],
  heading: string,
): void {
  if (json === true) printJson({ id, directoryId, voters })
  else {
    printLine(`${bold(heading)}; the voters are ${voters.join(', ')}.`)
    printLine(dim(faultToleranceText(voters.length)))
  }
}

/**
 * Says how many failures the quorum tolerates. For an even number of voters, also points out that
 * one more voter would tolerate one more failure.
 */
function faultToleranceText(voterCount: number): string {
  const toleratedFailures = Math.floor((voterCount - 1) / 2)
  const tolerance = `${formatCount(voterCount, 'voter')} can tolerate ${toleratedFailures === 0 ? 'no failures' : formatCount(toleratedFailures, 'failure')}`
  return voterCount % 2 === 0
    ? `${tolerance}; ${voterCount + 1} would tolerate ${toleratedFailures + 1}.`
    : `${tolerance}.`
}
