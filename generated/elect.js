import { errorCodes } from "./common.js";
import "./protocol.js";
import { leaderlessLines } from "./server.js";
import { CliError, UsageError } from "./tool.js";
import { nameOf } from "./client2.js";
import { createInterface } from "node:readline/promises";
import { printJson, printLine } from "./output2.js";
import { leaderlessOf } from "./leaderless.js";
import { requireSuccess, withClient } from "./client3.js";
import { electLeaders, partitionsOfTopics } from "./partitions.js";
import { reportOutcomes } from "./outcomes.js";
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
	if (options.partition !== void 0 && options.topic === void 0) throw new UsageError("--partition needs --topic.");
	await withClient(options, async (client) => {
		const { topic, partition } = options;
		const partitionsOf = async (name) => partition === void 0 ? partitionsOfTopics([await client.topic(name)]) : [{
			topic: name,
			partition
		}];
		const partitions = topic === void 0 ? null : await partitionsOf(topic);
		if (options.type === "unclean" && options.yes !== true && !await mayLose(client, options)) throw new CliError("Nothing was elected.");
		const answer = await electLeaders(client, options.type === "unclean", partitions);
		requireSuccess(answer);
		const items = answer.outcomes.filter((each) => each.errorCode !== errorCodes.ELECTION_NOT_NEEDED).map((each) => ({
			...each,
			name: nameOf(each)
		}));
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