import { expect } from "@jest/globals";
import { p as StartClusterOptions } from "./types-index2.js";
import { r as Fixtures, t as ClusterTest } from "./types-lending-tests.js";
import { r as TestCluster } from "./types-local-cluster.js";
/** A test of Jest that has a cluster: `test('…', async ({ cluster }) => …)`. */
export declare const test: ClusterTest;
/** Returns `test` with clusters of another kind: `const test = testWith({ nodes: 5 })`. */
export declare const testWith: (options: StartClusterOptions) => ClusterTest;
export { type ClusterTest, type Fixtures, type TestCluster, expect };