import { p as StartClusterOptions } from "./types-index2.js";
import { TestAPI, expect } from "vitest";
import { r as Fixtures } from "./types-lending-tests.js";
import { r as TestCluster } from "./types-local-cluster.js";
/** Returns `test` with clusters of another kind: `const test = testWith({ nodes: 5 })`. */
export declare const testWith: (options: StartClusterOptions) => TestAPI<Fixtures>;
/** A test of vitest that has a cluster: `test('…', async ({ cluster }) => …)`. */
export declare const test: TestAPI<Fixtures>;
export { type Fixtures, type TestCluster, expect };