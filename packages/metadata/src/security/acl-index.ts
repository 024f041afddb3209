import { inSlices, runToCompletion, type Steps } from '@trimaran/common'
import {
  type Acl,
  aclPermissions,
  Authorizer,
  type AuthorizerSettings,
  hasValidSubnet,
} from '@trimaran/protocol'
import { emptyImage, persistent } from '../image/image.ts'
import type { Image } from '../image/image-types.ts'
import { canMatchHost } from './security-rules.ts'
import { enforcesSubnets } from './subnet-acls.ts'

/** Comparing, grouping or indexing one ACL takes about 1 µs. */
const operationsPerStep = 32

/** The complete, immutable index of one metadata image's ACLs. */
export interface AclIndex {
  readonly acls: Image['acls']
  readonly authorizer: Authorizer
  /** The DENY ACLs whose host is neither an IP address nor a subnet. */
  readonly unenforced: ReadonlySet<Acl>
  /** The number of ACLs whose host is a subnet. */
  readonly subnetCount: number
  readonly enforcesSubnets: boolean
}

type AclImage = Pick<Image, 'acls' | 'featureLevels'>

/** Indexes a node's ACLs once for all of its listeners. */
export class AclIndexer {
  readonly settings: AuthorizerSettings
  /** The published image keeps its index while the next one is prepared. */
  readonly #indexes = new WeakMap<Image['acls'], AclIndex>()
  #latest: AclIndex

  constructor(settings: AuthorizerSettings) {
    this.settings = settings
    const authorizer = new Authorizer([], settings)
    const { acls } = emptyImage
    this.#latest = {
      acls,
      authorizer,
      unenforced: new Set(),
      subnetCount: 0,
      enforcesSubnets: false,
    }
  }

  /** Builds the index in one step unless `prepare` has completed for these ACLs. */
  indexOf(image: AclImage): AclIndex {
    return this.#cached(image) ?? runToCompletion(this.#build(image))
  }

  /** Call this before an image is published, so that no request has to build its index. */
  *prepare(image: AclImage): Steps {
    if (this.#cached(image) === undefined) yield* inSlices(this.#build(image), operationsPerStep)
  }

  /** A cluster can begin to enforce subnets without a change to its ACLs. */
  #cached(image: AclImage): AclIndex | undefined {
    const index = this.#indexes.get(image.acls)
    return index?.enforcesSubnets === enforcesSubnets(image) ? index : undefined
  }

  /** Indexes only the differences from the latest index, which remains valid for its own image. */
  *#build(image: AclImage): Steps<AclIndex> {
    const { acls } = image
    const base = this.#latest
    const added: Acl[] = []
    const removed: Acl[] = []
    const unenforced = new Set(base.unenforced)
    let { subnetCount } = base
    yield* persistent(base.acls).compareInSteps(persistent(acls), (before, after) => {
      if (before !== undefined) {
        removed.push(before)
        unenforced.delete(before)
        if (hasValidSubnet(before)) subnetCount--
      }
      if (after === undefined) return
      added.push(after)
      if (hasValidSubnet(after)) subnetCount++
      else if (after.permissionType === aclPermissions.deny && !canMatchHost(after))
        unenforced.add(after)
    })
    const isEnforcing = enforcesSubnets(image)
    const authorizer = yield* base.authorizer.withChanges(added, removed, isEnforcing)
    this.#latest = { acls, authorizer, unenforced, subnetCount, enforcesSubnets: isEnforcing }
    this.#indexes.set(acls, this.#latest)
    return this.#latest
  }
}
