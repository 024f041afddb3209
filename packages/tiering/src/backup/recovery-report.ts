/**
 * `quorum recover` adopts the later uploads of known topics, and the later schemas. Everything else
 * stays as it is on the disks, so this reports what else the bucket has from after that time.
 */
import { dataLossReportWindowMs } from '@trimaran/common'
import { type Image, internalTopics, isRecoveredTier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { findLastWrittenTier, hasObjects, listDirectories } from '../format/discovery.ts'
import { topicsPrefix } from '../format/keys.ts'
import { nullIfLost } from '../operational-error.ts'
import { readIntactOwner } from '../ownership/owner-object.ts'
import { activeTier } from '../ownership/tier-updates.ts'
import { readImage } from '../restore/plan.ts'
import { findMetadataBackup, isGroupStateTopic } from './format.ts'
import { schemasTopicName } from './schema-backups.ts'

const namesMax = 5

interface Differences {
  readonly sourceId: string
  /** The names of the topics that only the bucket has, or their IDs if no backup names them. */
  readonly absentTopics: readonly string[]
  readonly hasOtherAccess: boolean
}

/** Every password change draws a new salt. */
const describeAccess = ({ acls, scramCredentials, delegationTokens }: Image): string =>
  [
    ...acls.keys(),
    ...delegationTokens.keys(),
    ...[...scramCredentials].flatMap(([user, credentials]) =>
      [...credentials.values()].map(({ salt }) => `${user} ${Buffer.from(salt).toString('hex')}`),
    ),
  ]
    .toSorted()
    .join()

async function findDifferences(context: TierContext, sourceId: string): Promise<Differences> {
  const { store, clock } = context
  const backup = await findMetadataBackup(store, sourceId).catch(nullIfLost)
  const stored = backup && (await readImage(store, backup, clock).catch(nullIfLost))
  const image = context.image()
  const names = new Map([...(stored?.topicsById ?? [])].map(([id, { name }]) => [id, name]))
  // The last uploads can be newer than the last metadata backup.
  for await (const id of listDirectories(store, topicsPrefix(sourceId))) {
    if (names.has(id) || image.topicsById.has(id) || stored?.deletedTieredTopics.has(id)) continue
    if (await hasObjects(store, `${topicsPrefix(sourceId)}${id}/`)) names.set(id, id)
  }
  const absentTopics = [...names]
    .filter(([id]) => !image.topicsById.has(id) && !image.deletedTieredTopics.has(id))
    .map(([, name]) => name)
    .filter(name => !internalTopics.has(name) && name !== schemasTopicName(context))
  const hasOtherAccess = stored !== null && describeAccess(stored) !== describeAccess(image)
  return { sourceId, absentTopics: absentTopics.toSorted(), hasOtherAccess }
}

export class RecoveryReport {
  readonly #context: TierContext
  /** Warnings bypass the topic ACLs, so they name topics only if there is no authorizer. */
  readonly #mayNameTopics: boolean
  #survey: { tierId: string; untilWallMs: number; differences: Differences | null } | null = null
  /** The topics whose inherited backup has later records, and when that was detected. */
  readonly #outdated = new Map<string, { tierId: string; wallMs: number }>()

  constructor(context: TierContext, hasAuthorizer: boolean) {
    this.#context = context
    this.#mayNameTopics = !hasAuthorizer
  }

  get needsSurvey(): boolean {
    const image = this.#context.image()
    return isRecoveredTier(image) && this.#survey?.tierId !== image.tier?.id
  }

  /** Compares the metadata with the adopted tier. One broker is enough. */
  async survey(): Promise<void> {
    const context = this.#context
    const tier = activeTier(context)
    const { store, clock } = context
    const nowWallMs = clock.wallMs()
    const recoveredWallMs = (await readIntactOwner(store, tier.id))?.createdWallMs ?? nowWallMs
    const untilWallMs = recoveredWallMs + dataLossReportWindowMs
    const inheritedIds = nowWallMs < untilWallMs ? tier.inherited.map(({ id }) => id) : []
    const sourceId = await findLastWrittenTier(store, inheritedIds)
    const differences = sourceId === null ? null : await findDifferences(context, sourceId)
    this.#survey = { tierId: tier.id, untilWallMs, differences }
    if (differences === null) return
    const { absentTopics, hasOtherAccess } = differences
    if (absentTopics.length === 0 && !hasOtherAccess) return
    context.logEvent('warn', 'the bucket has changes that the recovered metadata lack', {
      inheritedTier: sourceId,
      absentTopics: absentTopics.join(','),
      hasOtherAccess,
    })
  }

  /** A log lacks records that its backup in an inherited tier has. */
  onOutdatedLog(topicName: string, tierId: string): void {
    const { image, clock } = this.#context
    if (isRecoveredTier(image()) && topicName !== schemasTopicName(this.#context))
      this.#outdated.set(topicName, { tierId, wallMs: clock.wallMs() })
  }

  warnings(): string[] {
    const { image, clock } = this.#context
    const tierId = image().tier?.id
    const nowWallMs = clock.wallMs()
    for (const [key, each] of this.#outdated)
      if (each.tierId !== tierId || nowWallMs >= each.wallMs + dataLossReportWindowMs)
        this.#outdated.delete(key)
    const outdated = [...this.#outdated.keys()].toSorted()
    const compacted = outdated.filter(name => !isGroupStateTopic(name))
    const survey = this.#survey
    const isCurrent = survey !== null && survey.tierId === tierId && nowWallMs < survey.untilWallMs
    const { sourceId, absentTopics = [], hasOtherAccess } = (isCurrent && survey.differences) || {}
    const restore = `run "trimaran restore --tier ${sourceId ?? image().tier?.inherited.at(-1)?.id}" on a new cluster`
    return [
      absentTopics.length > 0 &&
        `The bucket has ${this.#describe(absentTopics, 'topic')} that the recovered metadata ` +
          `lack. To read their uploaded records, ${restore}.`,
      hasOtherAccess === true &&
        'The recovered users, ACLs or delegation tokens differ from their last backup in the ' +
          'bucket. Review them, and repeat any later revocation of access.',
      compacted.length > 0 &&
        `The bucket has later records of ${this.#describe(compacted, 'compacted topic')}, which ` +
          `a quorum recovery does not adopt. To read them, ${restore}.`,
      compacted.length < outdated.length &&
        'The bucket has later group offsets, which a quorum recovery does not adopt. Groups ' +
          'resume from the offsets on the disks, and may process records again.',
    ].filter(each => each !== false)
  }

  #describe(names: readonly string[], noun: string): string {
    const listed = names.slice(0, namesMax).join(', ') + (names.length > namesMax ? ', …' : '')
    return `${names.length} ${noun}(s) (${this.#mayNameTopics ? listed : "see the node's log"})`
  }
}
