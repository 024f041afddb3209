import { inSlices, runToCompletion, type Steps } from '@trimaran/common'
import { type Acl, aclPermissions, Authorizer, type AuthorizerSettings } from '@trimaran/protocol'
import { emptyImage, persistent } from './image.ts'
import type { Image } from './image-types.ts'
import { canMatchHost } from './security-rules.ts'

/** Comparing, grouping or indexing one ACL takes about 1 µs. */
const operationsPerStep = 32

/** The complete, immutable index of one metadata image's ACLs. */
export interface AclIndex {
  readonly acls: Image['acls']
  readonly authorizer: Authorizer
  /** The DENY ACLs whose host matches no client. */
  readonly unenforced: ReadonlySet<Acl>
}

/** Indexes a node's ACLs once for all of its listeners. */
export class AclIndexer {
  readonly settings: AuthorizerSettings
  /** The published image keeps its index while the next one is prepared. */
  readonly #indexes = new WeakMap<Image['acls'], AclIndex>()
  #latest: AclIndex

  constructor(settings: AuthorizerSettings) {
    this.settings = settings
    const authorizer = new Authorizer([], settings)
    this.#latest = { acls: emptyImage.acls, authorizer, unenforced: new Set() }
  }

  /** Builds the index in one step unless `prepare` has completed for these ACLs. */
  indexOf(acls: Image['acls']): AclIndex {
    return this.#indexes.get(acls) ?? runToCompletion(this.#build(acls))
  }

  /** Call this before an image is published, so that no request has to build its index. */
  *prepare(acls: Image['acls']): Steps {
    if (!this.#indexes.has(acls)) yield* inSlices(this.#build(acls), operationsPerStep)
  }

  /** Indexes only the differences from the latest index, which remains valid for its own image. */
  *#build(acls: Image['acls']): Steps<AclIndex> {
    const base = this.#latest
    const added: Acl[] = []
    const removed: Acl[] = []
    const unenforced = new Set(base.unenforced)
    yield* persistent(base.acls).compareInSteps(persistent(acls), (before, after) => {
      if (before !== undefined) {
        removed.push(before)
        unenforced.delete(before)
      }
      if (after === undefined) return
      added.push(after)
      if (after.permissionType === aclPermissions.deny && !canMatchHost(after))
        unenforced.add(after)
    })
    const authorizer = yield* base.authorizer.withChanges(added, removed)
    this.#latest = { acls, authorizer, unenforced }
    this.#indexes.set(acls, this.#latest)
    return this.#latest
  }
}
