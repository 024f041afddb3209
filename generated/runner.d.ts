import { i as Runner, n as ClusterTests, r as Fixtures, t as ClusterTest } from "./types-lending-tests.js";
import { r as TestCluster } from "./types-local-cluster.js";
/** Returns the functions of a runner, each of whose tests has a cluster: `test('…', async ({ cluster }) => …)`. */
export declare const testsFor: (runner: Runner) => ClusterTests;
export type { ClusterTest, ClusterTests, Fixtures, Runner, TestCluster };