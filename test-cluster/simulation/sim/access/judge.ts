/** Checks a response against the permission tables and the reference authorizer (A1 to A3). */
import { zeroUuid } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { violated } from '../../checkers/violation.ts'
import {
  denialCodes,
  formatCallName,
  type Call,
  type Denials,
  type AuthorizationContext,
} from './call.ts'

/** The groups and transactional IDs that may exist. Topics come from the metadata image. */
export interface KnownNames {
  readonly groups: readonly string[]
  readonly transactionalIds: readonly string[]
}

type Fields = Readonly<Record<string, unknown>>

const denials: ReadonlySet<number> = new Set(Object.values(denialCodes))
const nameFields = [
  'topicId',
  'name',
  'topic',
  'topicName',
  'groupId',
  'key',
  'transactionalId',
  'resourceName',
]
const partitionFields = ['partitionIndex', 'partition', 'index']

interface ErrorAt {
  /**
   * The names and the partition of the item, like `group/topic/0`. It is empty for the whole
   * response.
   */
  readonly path: string
  readonly errorCode: number
}

function errorsIn(value: unknown, above: readonly unknown[] = []): ErrorAt[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return []
  if (Array.isArray(value)) return value.flatMap(item => errorsIn(item, above))
  const fields = value as Fields
  const label = [...nameFields, ...partitionFields]
    .map(field => fields[field])
    .find(each => each !== undefined && each !== null && each !== '' && each !== zeroUuid)
  const path = label === undefined ? above : [...above, label]
  const errorCode = fields['errorCode'] ?? fields['partitionErrorCode']
  const directErrors = typeof errorCode === 'number' ? [{ path: path.join('/'), errorCode }] : []
  return [...directErrors, ...Object.values(fields).flatMap(field => errorsIn(field, path))]
}

function textsIn(value: unknown, texts = new Set<string>()): Set<string> {
  if (typeof value === 'string') texts.add(value)
  else if (typeof value === 'object' && value !== null && !(value instanceof Uint8Array)) {
    for (const field of Object.values(value)) textsIn(field, texts)
  }
  return texts
}

function fits(expected: Denials, errors: readonly ErrorAt[]): boolean {
  const denied = errors.filter(({ errorCode }) => denials.has(errorCode))
  if (typeof expected === 'number') {
    if (expected === errorCodes.NONE) return denied.length === 0
    const isRejected = ({ path, errorCode }: ErrorAt): boolean =>
      errorCode === expected || (path === '' && errorCode === errorCodes.NONE)
    return denied.length > 0 && errors.every(isRejected)
  }
  // A top-level or group-level error, such as NOT_COORDINATOR, covers all nested items.
  const failed = errors.filter(
    ({ errorCode }) => errorCode !== errorCodes.NONE && !denials.has(errorCode),
  )
  const isCovered = (item: string): boolean =>
    failed.some(({ path }) => path === '' || item.startsWith(`${path}/`))
  const deniedCodes = denied.map(({ path, errorCode }) => `${path} ${errorCode}`)
  const wanted = expected.filter(item => deniedCodes.includes(item) || !isCovered(item))
  return deniedCodes.toSorted().join() === wanted.toSorted().join()
}

function hiddenNames({ oracle, image }: AuthorizationContext, known: KnownNames): string[] {
  const topics = [...image.topicsByName.values()].filter(
    ({ name }) => !oracle.may('describe', 'topic', name),
  )
  return [
    ...topics.flatMap(({ name, id }) => [name, id]),
    ...known.groups.filter(id => !oracle.may('describe', 'group', id)),
    ...known.transactionalIds.filter(id => !oracle.may('describe', 'transactionalId', id)),
  ]
}

/** READ implies DESCRIBE, unless an ACL denies DESCRIBE explicitly. */
const readableTopicIds = ({ oracle, image, topics }: AuthorizationContext): string[] =>
  topics
    .filter(({ name }) => oracle.may('read', 'topic', name))
    .flatMap(({ name }) => image.topicsByName.get(name)?.id ?? [])

/** Checks a decoded request and response. Returns whether anything was denied. */
export function judge(
  call: Call,
  scene: AuthorizationContext,
  known: KnownNames,
  { request, response }: { readonly request: unknown; readonly response: unknown },
): boolean {
  const fail = (id: string, what: string): never =>
    violated(
      id,
      `${formatCallName(call)} v${scene.version} of ${scene.oracle.visitor.principal} ${what}: ${JSON.stringify({ request, response }, withoutBytes)}`,
    )
  const expected = call.denials(scene)
  if (!fits(expected, errorsIn(response))) fail('A1', `should deny ${JSON.stringify(expected)}`)
  const isRejected = typeof expected === 'number' && expected !== errorCodes.NONE
  if (isRejected || call.seesAll?.(scene) !== true) {
    // An incremental fetch covers the topics listed in the session's first request.
    const inSession =
      scene.session && scene.topics.map(({ name, id }) => (scene.version >= 13 ? id : name))
    const [targets, reported] = [textsIn([request, inSession]), textsIn(response)]
    const allowedIds = call.returnsReadableTopicIds && !isRejected ? readableTopicIds(scene) : []
    const revealed = hiddenNames(scene, known).filter(
      name => reported.has(name) && !targets.has(name) && !allowedIds.includes(name),
    )
    if (revealed.length > 0) fail('A2', `reveals ${revealed.join()}`)
  }
  const [reported, wanted] = (call.also?.(scene, response as never) ?? []).map(each =>
    JSON.stringify(each),
  )
  if (reported !== wanted) fail('A3', `returns ${reported} instead of ${wanted}`)
  return typeof expected === 'number' ? isRejected : expected.length > 0
}

const withoutBytes = (_key: string, value: unknown): unknown =>
  value instanceof Uint8Array ? `${value.length} bytes` : value
