import { Command, CommanderError } from "./commander.js";
import { CliError, exitCodes, productVersion } from "./tool.js";
import { chaos, cluster, configs, consume, dumpLog, elect, groups, perf, produce, quorum, reassign, script, scripts, start, topics, transactions } from "./cli-program.js";
// packages/cli/src/program.ts
const verbs = [
	start,
	cluster,
	topics,
	produce,
	consume,
	perf,
	chaos,
	groups,
	transactions,
	configs,
	quorum,
	elect,
	reassign,
	dumpLog,
	scripts,
	script
];
function buildProgram() {
	const program = new Command("trimaran").description("A Kafka-compatible, Raft-replicated cluster, and the tools for it (and for any Kafka cluster).").version(productVersion).showHelpAfterError("(add --help for what is possible)").exitOverride();
	for (const add of verbs) add(program);
	return program;
}
async function run(argv) {
	if (argv[2] === "script") {
		const { runScript } = await import("./run.js");
		return runScript(argv[3] ?? "", argv.slice(4));
	}
	try {
		if (argv[2] === "container") {
			const { runContainer } = await import("./container.js");
			return await runContainer(argv.slice(3), process.env);
		}
		await buildProgram().parseAsync([...argv]);
		return typeof process.exitCode === "number" ? process.exitCode : exitCodes.done;
	} catch (error) {
		if (error instanceof CommanderError) return error.exitCode === 0 ? exitCodes.done : exitCodes.usage;
		const { messageOf, printStack, red } = await import("./output.js");
		process.stderr.write(`${red("error:")} ${messageOf(error)}\n`);
		printStack(error);
		return error instanceof CliError ? error.exitCode : exitCodes.failed;
	}
}
export { buildProgram, run };

//# sourceMappingURL=program2.js.map