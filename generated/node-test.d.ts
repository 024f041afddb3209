import { TestContext, TestOptions } from "node:test";
import { p as StartClusterOptions } from "./types-index2.js";
import { r as Fixtures } from "./types-lending-tests.js";
import { r as TestCluster } from "./types-local-cluster.js";
/** The function of a test gets these. */
export interface NodeFixtures extends Fixtures {
  /** This is the context that `node:test` gives to a test. */
  readonly context: TestContext;
}
type Body = (fixtures: NodeFixtures) => unknown;
/** As with `test` of `node:test`, options may stand between the name and the function. */
export type NodeTest = (name: string, ...rest: [Body] | [TestOptions, Body]) => Promise<void>;
/** Returns `test` with clusters of another kind: `const test = testWith({ nodes: 5 })`. */
export declare const testWith: (options: StartClusterOptions) => NodeTest;
/** A test that has a cluster: `test('…', async ({ cluster }) => …)`. */
export declare const test: NodeTest;
export type { TestCluster };