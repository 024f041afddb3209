import "./supported.js";
import { startHost } from "./host-process.js";
// packages/cluster/src/testkit/jest-setup.ts
const setupWith = (options) => async () => {
	if (process.env["TRIMARAN_TEST_HOST"] === void 0) await startHost(options);
};
var jest_setup_default = setupWith({});
export { jest_setup_default as default, setupWith };

//# sourceMappingURL=jest-setup.js.map