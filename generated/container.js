import { buildProgram, run } from "./program2.js";
import { readVariables } from "./environment.js";
import { accessSync, constants, statSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
// packages/cli/src/image/other-program.ts
function findProgram(name, path = "") {
	return (name.includes("/") ? [resolve(name)] : path.split(delimiter).map((directory) => join(directory, name))).find(isProgram) ?? null;
}
function isProgram(file) {
	try {
		accessSync(file, constants.X_OK);
		return statSync(file).isFile();
	} catch {
		return false;
	}
}
function replaceBy(program, args, variables) {
	const environment = Object.fromEntries(Object.entries(variables).filter((entry) => entry[1] !== void 0));
	process.execve?.("/usr/bin/env", [
		"env",
		"--default-signal=PIPE",
		program,
		...args
	], environment);
	throw new Error(`${program} cannot be run in the place of Node here`);
}
// packages/cli/src/image/container.ts
const kafkaStart = /^(?:.*\/)?kafka-server-start(?:\.sh)?$/;
const variable = /^([A-Za-z_][A-Za-z0-9_]*)=(.*)$/s;
async function runContainer(args, environment) {
	const first = args.findIndex((arg) => !variable.test(arg));
	const rest = first < 0 ? [] : args.slice(first);
	const given = readVariables(first < 0 ? args : args.slice(0, first), variable);
	const [name] = rest;
	if (name === void 0 || name === "start" || kafkaStart.test(name)) {
		const { startContainer } = await import("./start4.js");
		return startContainer(rest.slice(1), {
			...environment,
			...given
		});
	}
	const program = buildProgram().commands.some((command) => command.name() === name) ? null : findProgram(name, environment["PATH"]);
	if (program !== null) replaceBy(program, rest.slice(1), {
		...environment,
		...given
	});
	return run([
		"node",
		"trimaran",
		...rest
	]);
}
export { runContainer };

//# sourceMappingURL=container.js.map