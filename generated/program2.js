import { CliError, exitCodes, red } from "./client2.js";
import { Command, CommanderError } from "./commander.js";
import "./output.js";
import { addAdmin, addChaos, addCluster, addConsume, addDumpLog, addGroups, addPerf, addProduce, addReassign, addScripts, addStart, addTopics } from "./cli-program.js";
// packages/cli/src/program.ts
function buildProgram() {
	const program = new Command("trimaran").description("A Kafka-compatible, Raft-replicated cluster, and the tools for it (and for any Kafka cluster).").version("0.1.0").showHelpAfterError("(add --help for what is possible)").exitOverride();
	for (const add of [
		addStart,
		addCluster,
		addTopics,
		addProduce,
		addConsume,
		addPerf,
		addChaos,
		addGroups,
		addAdmin,
		addReassign,
		addDumpLog,
		addScripts
	]) add(program);
	const inherit = (command) => {
		command.exitOverride();
		command.commands.forEach(inherit);
	};
	inherit(program);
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
		const message = error instanceof Error ? error.message : String(error);
		process.stderr.write(`${red("error:")} ${message}\n`);
		if (!(error instanceof CliError) && process.env["TRIMARAN_DEBUG"] !== void 0) process.stderr.write(`${error instanceof Error ? error.stack : ""}\n`);
		return error instanceof CliError ? error.exitCode : exitCodes.failed;
	}
}
export { buildProgram, run };

//# sourceMappingURL=program2.js.map