import { p as StartClusterOptions } from "./types-index2.js";
import { r as TestCluster } from "./types-local-cluster.js";
/** The function of a test gets these. */
interface Fixtures {
  /** A cluster as good as new, for this test alone. */
  readonly cluster: TestCluster;
}
type Run = (name: string, body: () => Promise<void>, timeoutMs?: number) => unknown;
type Hook = (hook: () => Promise<void>, timeoutMs?: number) => unknown;
/** The functions that a test runner must have. */
interface Runner {
  readonly test: Run & {
    readonly only: Run;
    readonly skip: Run;
  };
  readonly beforeAll: Hook;
  readonly afterAll: Hook;
}
type RunWithCluster = (name: string, body: (fixtures: Fixtures) => unknown, timeoutMs?: number) => void;
/** A test that has a cluster: `test('…', async ({ cluster }) => …)`. */
interface ClusterTest extends RunWithCluster {
  readonly only: RunWithCluster;
  readonly skip: RunWithCluster;
}
/** The functions of a runner, with clusters. */
interface ClusterTests {
  readonly test: ClusterTest;
  /** Returns `test` with clusters of another kind: `testWith({ nodes: 5 })`. */
  readonly testWith: (options: StartClusterOptions) => ClusterTest;
}
export { Runner as i, ClusterTests as n, Fixtures as r, ClusterTest as t };