import { UsageError } from "./tool.js";
import { flag, optionsHelp, parseOptions } from "./options.js";
import { scripts } from "./table.js";
import { messageOf, printStack } from "./output2.js";
// packages/cli/src/scripts/run.ts
const failed = 1;
const kafkaRelease = "4.3.1";
async function runScript(called, args) {
	const name = called.replace(/\.sh$/, "");
	const load = Object.hasOwn(scripts, name) ? scripts[name] : void 0;
	if (load === void 0) {
		process.stderr.write(`${called} is not one of Kafka's scripts. There are:\n`);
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
		process.stderr.write(`${messageOf(error)}\n`);
		if (error instanceof UsageError) process.stderr.write(`${name}.sh --help lists the options.\n`);
		printStack(error);
		return failed;
	}
}
export { runScript };

//# sourceMappingURL=run.js.map