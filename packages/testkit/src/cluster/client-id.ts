/**
 * The client ID that the test kit uses to produce and read records. `failNext` ignores these
 * requests, because they are not under test.
 */
export const testkitClientId = 'trimaran-testkit'
