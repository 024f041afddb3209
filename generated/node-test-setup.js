import "./supported.js";
import { startHost } from "./host-process.js";
// packages/cluster/src/testkit/node-test-setup.ts
let end = async () => {};
async function globalSetup() {
	end = await startHost();
}
async function globalTeardown() {
	await end();
}
export { globalSetup, globalTeardown };

//# sourceMappingURL=node-test-setup.js.map