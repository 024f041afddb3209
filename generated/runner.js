import "./supported.js";
import { lendingTests, openLender } from "./lending-tests.js";
// packages/cluster/src/testkit/runner.ts
const testsFor = (runner) => lendingTests(runner, openLender(() => import("./pool.js")));
export { testsFor };

//# sourceMappingURL=runner.js.map