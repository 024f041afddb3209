import { parseOverrides } from "./tool.js";
// packages/cli/src/commands/start.ts
async function start(options) {
	const overrides = Object.fromEntries(parseOverrides(options.override));
	const { runNode } = await import("./run-node.js");
	await runNode({
		configFile: options.config ?? null,
		overrides,
		environment: process.env
	});
}
export { start };

//# sourceMappingURL=start.js.map