import { enableCompileCache, registerHooks } from "node:module";
// packages/cluster/src/processes/node-process.ts
enableCompileCache();
const ownPackages = new Map();
if (import.meta.filename.endsWith(".ts")) registerHooks({ resolve(specifier, context, next) {
	if (specifier.startsWith(".") && specifier.endsWith(".ts")) return {
		url: new URL(specifier, context.parentURL).href,
		format: "module-typescript",
		shortCircuit: true
	};
	if (!specifier.startsWith("@trimaran/")) return next(specifier, context);
	const known = ownPackages.get(specifier);
	if (known !== void 0) return known;
	const found = next(specifier, context);
	ownPackages.set(specifier, {
		...found,
		shortCircuit: true
	});
	return found;
} });
const { runNode } = await import("./run-node.js");
await runNode({
	configFile: process.argv[2] ?? null,
	overrides: {},
	environment: process.env
}).catch((error) => {
	process.stderr.write(`error: ${error instanceof Error ? error.message : String(error)}\n`);
	process.exitCode = 1;
});
export {};

//# sourceMappingURL=node-process.js.map