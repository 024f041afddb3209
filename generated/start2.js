import { CliError, exitCodes } from "./client2.js";
import "./output.js";
// packages/cli/src/commands/start.ts
function overridesOf(settings) {
	const overrides = {};
	for (const setting of settings) {
		const at = setting.indexOf("=");
		if (at <= 0) throw new CliError(`--override wants key=value, not "${setting}".`, exitCodes.usage);
		overrides[setting.slice(0, at)] = setting.slice(at + 1);
	}
	return overrides;
}
async function start(options) {
	const overrides = overridesOf(options.override);
	const { runNode } = await import("./run-node.js");
	await runNode({
		configFile: options.config ?? null,
		overrides,
		environment: process.env
	});
}
export { overridesOf, start };

//# sourceMappingURL=start2.js.map