import { CliError } from "./client2.js";
import "./output.js";
import { ScriptUsageError, flag, optionsHelp, parseOptions } from "./options.js";
import { scripts } from "./table.js";
// packages/cli/src/scripts/run.ts
const failed = 1;
const kafkaRelease = "4.3.1";
async function runScript(called, args) {
	const name = called.replace(/\.sh$/, "");
	const load = Object.hasOwn(scripts, name) ? scripts[name] : void 0;
	if (load === void 0) {
		process.stderr.write(`${called} is none of Kafka's scripts. There are:\n`);
		process.stderr.write(`${Object.keys(scripts).toSorted().join("\n")}\n`);
		return failed;
	}
	const script = await load();
	const table = {
		...script.options,
		help: flag("Print this."),
		version: flag("Print the version.")
	};
	try {
		const options = parseOptions(table, script.takesAnything === true ? [] : args);
		if (options.has("help")) {
			process.stdout.write(`${script.purpose}\n\n${optionsHelp(table)}\n`);
			return 0;
		}
		if (options.has("version")) {
			process.stdout.write(`${kafkaRelease} (Trimaran)\n`);
			return 0;
		}
		return await script.run(options, {
			name,
			environment: process.env,
			args
		}) ?? 0;
	} catch (error) {
		const message = error instanceof Error ? error.message : String(error);
		process.stderr.write(`${message}\n`);
		if (error instanceof ScriptUsageError) process.stderr.write(`${name}.sh --help lists the options.\n`);
		else if (!(error instanceof CliError) && process.env["TRIMARAN_DEBUG"] !== void 0) process.stderr.write(`${error instanceof Error ? error.stack : ""}\n`);
		return failed;
	}
}
export { runScript };

//# sourceMappingURL=run.js.map