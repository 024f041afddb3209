import { apis, errorCodes } from "./protocol.js";
import { leaderlessLines } from "./server.js";
import { CliError, exitCodes, outcomeText, printJson, printLine, withClient } from "./client2.js";
import { createInterface } from "node:readline/promises";
import "./output.js";
import { leaderlessOf, reportOutcomes } from "./topics.js";
// packages/cli/src/confirm.ts
async function confirmed(question, { input, output } = {
	input: process.stdin,
	output: process.stderr
}) {
	if (input.isTTY !== true) return true;
	const terminal = createInterface({
		input,
		output
	});
	try {
		return (await terminal.question(`${question} Type yes to go on: `)).trim() === "yes";
	} finally {
		terminal.close();
	}
}
// packages/cli/src/commands/elect.ts
async function elect(options) {
	if (options.partition !== void 0 && options.topic === void 0) throw new CliError("--partition needs --topic.", exitCodes.usage);
	await withClient(options, async (client) => {
		const { topic } = options;
		const partitionsOf = async (name) => options.partition === void 0 ? (await client.topic(name)).partitions.map((each) => each.partitionIndex) : [options.partition];
		const topicPartitions = topic === void 0 ? null : [{
			topic,
			partitions: await partitionsOf(topic)
		}];
		if (options.type === "unclean" && options.yes !== true && !await mayLose(client, options)) throw new CliError("Nothing was elected.");
		const answer = await client.administer(apis.electLeaders, {
			electionType: options.type === "preferred" ? 0 : 1,
			topicPartitions,
			timeoutMs: 3e4
		}, ({ errorCode }) => [errorCode]);
		if (answer.errorCode !== errorCodes.NONE) throw new CliError(outcomeText(answer.errorCode));
		const items = answer.replicaElectionResults.flatMap((result) => result.partitionResult.filter((each) => each.errorCode !== errorCodes.ELECTION_NOT_NEEDED).map((each) => ({
			name: `${result.topic}-${each.partitionId}`,
			errorCode: each.errorCode,
			errorMessage: each.errorMessage
		})));
		if (items.length > 0) reportOutcomes(options.json, "Elected a leader for", items);
		else if (options.json === true) printJson([]);
		else printLine("No election was needed.");
	});
}
async function mayLose(client, options) {
	if (process.stdin.isTTY !== true) return true;
	const { topics } = await client.metadata(options.topic === void 0 ? null : [options.topic]);
	const leaderless = (await leaderlessOf(client, topics, null)).filter(({ partition }) => options.partition === void 0 || partition === options.partition);
	if (leaderless.length === 0) return true;
	process.stderr.write(`${leaderlessLines(leaderless, null).join("\n")}\n\n`);
	return confirmed("This elects a leader for each of them, and what only the others have is lost.");
}
export { elect };

//# sourceMappingURL=elect.js.map