import { at, type Mutation, testIn } from './mutation.ts'

export const quotaMutations = {
  throttledTwice: {
    row: null,
    rule: 'a throttle is applied twice: the connection is muted after the throttle time has elapsed',
    edits: [
      at('broker/src/quotas/client-quotas.ts')(
        'const response = encode(',
        'if (throttleTimeMs > 0) this.#client.mutedUntilMs += throttleTimeMs; const response = encode(',
      ),
    ],
    test: testIn('broker/test/client-quotas.test.ts')(
      'a throttled request gets a response immediately, and the mute ends with the throttle time',
    ),
    isBeyondSeeds: true,
  },
  producersWaitForThrottled: {
    row: null,
    rule: 'the high watermark waits for a throttled replica that is not in sync',
    edits: [
      at('replication/src/leader/leader-state.ts')('!replica.isThrottled &&', ''),
      at('replication/src/leader/replica-progress.ts')('if (replica.isThrottled) return', ''),
    ],
    test: testIn('replication/test/throttles.ci.test.ts')(
      'never delays a producer with acks=all, during or after the reassignment',
    ),
    isBeyondSeeds: true,
  },
} as const satisfies Record<string, Mutation>
