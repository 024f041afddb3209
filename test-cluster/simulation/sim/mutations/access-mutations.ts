import { at, type Mutation, testIn } from './mutation.ts'

const authorizer = at('protocol/src/authorizer.ts')
const gate = at('broker/src/access/access-control.ts')
const rules = at('broker/src/access/rules.ts')

export const accessMutations = {
  denyBehindPrefix: {
    row: null,
    rule: 'a DENY is ignored if a prefix allows the operation',
    edits: [
      authorizer(
        'allowing ??= acl',
        "allowing ??= acl\nif (isPrefixed(acl)) return { isAllowed: true, rule: 'acl', acl }",
      ),
    ],
    focus: 'access',
  },
  removedAclCounts: {
    row: null,
    rule: 'the ACL index is not rebuilt after an ACL is removed',
    edits: [
      gate(
        'this.#current?.acls !== image.acls',
        '!this.#current || this.#current.acls.size < image.acls.size',
      ),
    ],
    focus: 'access',
  },
  cachedRightsStay: {
    row: null,
    rule: 'a connection keeps its cached topic permissions when the ACLs change',
    edits: [gate('const topics = { read:', 'const topics = permissions?.topics ?? { read:')],
    focus: 'access',
  },
  deniedPartitionForgotten: {
    row: null,
    rule: 'the response to a partially denied request omits one denied partition',
    edits: [
      rules(
        '?? []), ...denied]',
        '?? []), ...denied.map((item, at) => at === 0 && item.partitions ? { ...item, partitions: item.partitions.slice(1) } : item)]',
      ),
    ],
    focus: 'access',
  },
  sessionEndNotChecked: {
    row: null,
    rule: 'a connection is served after the end of its SASL session (KAFKA-9241)',
    edits: [at('protocol/src/sasl/session.ts')('nowMs >= this.#expiresAtMs', 'false')],
    isBeyondSeeds: true,
    test: testIn('broker/test/sasl.test.ts')(
      'after the end of its session a client of SaslAuthenticate v%s is closed (KAFKA-9241)',
    ),
  },
} as const satisfies Record<string, Mutation>
