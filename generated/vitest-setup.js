import "./supported.js";
import { startHost } from "./host-process.js";
// packages/cluster/src/testkit/vitest-setup.ts
const setupWith = (options) => () => startHost(options);
var vitest_setup_default = setupWith({});
export { vitest_setup_default as default, setupWith };

//# sourceMappingURL=vitest-setup.js.map