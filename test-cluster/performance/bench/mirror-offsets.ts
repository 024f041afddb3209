/** Measures how old a standby's group offsets get while every group keeps committing. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { requestOffsetsOfGroups } from '@trimaran/admin/group-snapshot'
import { splitIntoChunks } from '@trimaran/admin/request-round'
import type { ClusterClient } from '@trimaran/client'
import { must } from '@trimaran/common'
import { readObservations } from '@trimaran/mirror/standby/observations'
import { apis, errorCodes } from '@trimaran/protocol'
import { poll } from './client.ts'
import { cpuTimeMs } from './processes.ts'

export interface OffsetsSetup {
  /** Each cluster has one node. */
  readonly source: ClusterClient
  readonly target: ClusterClient
  /** It has enough records for every commit to advance. */
  readonly topic: string
  readonly partitionCount: number
  readonly copierPid: number
}

export interface OffsetsSample {
  /** The highest age that the target reported. */
  readonly ageMaxSeconds: number
  /** The copier's CPU time for one pass over all groups. */
  readonly cpuMsPerPass: number
}

/** As often as the copier's passes, so that each pass finds every group changed. */
const commitIntervalMs = 2000
const samplingIntervalMs = 50

async function commitAll(setup: OffsetsSetup, groupIds: readonly string[], offset: number) {
  const { source, topic: name, partitionCount: length } = setup
  const partitions = Array.from({ length }, (_, partitionIndex) => ({
    partitionIndex,
    committedOffset: offset,
    committedLeaderEpoch: -1,
    committedMetadata: '',
  }))
  const coordinator = await source.coordinator(groupIds[0]!)
  const commit = (groupId: string) =>
    poll('the source accepts a commit', async () => {
      const topics = [{ name, partitions }]
      const request = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics }
      const response = await coordinator.requestUpTo(apis.offsetCommit, 8, request)
      return response.topics[0]?.partitions[0]?.errorCode === errorCodes.NONE || null
    })
  for (const chunk of splitIntoChunks(groupIds, 100)) await Promise.all(chunk.map(commit))
}

/** The reported age counts only if the target really has the commits that preceded it. */
async function verifyCopied({ target }: OffsetsSetup, groupIds: readonly string[], offset: number) {
  const groups = await requestOffsetsOfGroups(await target.coordinator(groupIds[0]!), groupIds)
  for (const { groupId, topics } of groups) {
    const offsets = topics.flatMap(each => each.partitions.map(at => at.committedOffset))
    assert(offsets.length > 0 && Math.min(...offsets) >= offset, `${groupId} is outdated`)
  }
}

/** The group IDs of a larger count include those of a smaller one. */
export async function measureOffsetsAge(
  setup: OffsetsSetup,
  groupCount: number,
  passCount: number,
): Promise<OffsetsSample> {
  const { target, topic, copierPid } = setup
  const groupIds = Array.from({ length: groupCount }, (_, index) => `group-${index}`)
  /** Entry `i` is the time by which all groups had committed offset `i`. */
  const committedAtMs: number[] = []
  const commitNext = async (): Promise<void> => {
    await commitAll(setup, groupIds, committedAtMs.length)
    committedAtMs.push(Date.now())
  }
  const copiedAtMs = async (): Promise<number> =>
    (await readObservations(target, [{ topic, partition: 0 }]))[0]?.groupOffsetsAtMs ?? 0
  await commitNext()
  const hasAllGroups = async () => (await copiedAtMs()) > committedAtMs[0]! || null
  await poll('the groups are copied', hasAllGroups, samplingIntervalMs)
  const finished = new AbortController()
  const keepCommitting = async (): Promise<void> => {
    while (!finished.signal.aborted) await Promise.all([commitNext(), sleep(commitIntervalMs)])
  }
  const sample = async (): Promise<OffsetsSample> => {
    const cpuBeforeMs = cpuTimeMs(copierPid)
    let [lastMs, ageMaxMs] = [await copiedAtMs(), 0]
    for (let left = passCount; left > 0; left--) {
      const previousMs = lastMs
      const findNewer = async () => ((lastMs = await copiedAtMs()) > previousMs ? true : null)
      await poll('the next pass ends', findNewer, samplingIntervalMs)
      ageMaxMs = Math.max(ageMaxMs, Date.now() - previousMs)
    }
    const cpuMsPerPass = (cpuTimeMs(copierPid) - cpuBeforeMs) / passCount
    const due = committedAtMs.findLastIndex(atMs => atMs < lastMs)
    await verifyCopied(setup, groupIds, must(due < 0 ? undefined : due, 'a commit was copied'))
    return { ageMaxSeconds: ageMaxMs / 1000, cpuMsPerPass }
  }
  const [result] = await Promise.all([sample().finally(() => finished.abort()), keepCommitting()])
  return result
}
