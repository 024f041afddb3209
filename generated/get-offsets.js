import { partitionName } from "./client2.js";
import { CliError } from "./tool.js";
import { printLine } from "./output2.js";
import { clusterOptions, withCluster } from "./cluster2.js";
import { flag, one } from "./options.js";
import { logOffsets } from "./log-offsets.js";
import { topicPattern } from "./topic-pattern.js";
import { partitionsOfTopics } from "./partitions.js";
// packages/cli/src/scripts/admin/get-offsets.ts
const getOffsets = {
	purpose: "Shows where partitions end, begin, or were at some time.",
	options: {
		...clusterOptions,
		topic: one("The topics, as a regular expression; all of them without it."),
		partitions: one("Only these partitions: 0,1."),
		"topic-partitions": one("Topics with their partitions: orders:0,payments:2-5,.*:1-"),
		time: one("latest (-1), earliest (-2), max-timestamp (-3), or milliseconds since 1970."),
		"exclude-internal-topics": flag("Without topics such as __consumer_offsets."),
		offsets: one("Accepted for the tools of 1.x and 2.x."),
		"max-wait-ms": one("Accepted for the tools of 1.x and 2.x.")
	},
	run: async (options, context) => {
		if (options.has("topic-partitions") && (options.has("topic") || options.has("partitions"))) throw occurred("--topic-partitions cannot be used with --topic or --partitions");
		const timestamp = timestampOf(options.one("time") ?? "latest");
		const isWanted = filterOf(options);
		await withCluster(options, context, async (client) => {
			const found = await partitionsOf(client, options, isWanted);
			if (found.length === 0) throw occurred("Could not match any topic-partitions with the specified filters");
			const offsets = await logOffsets(client, found, timestamp);
			for (const { topic, partition } of found) {
				const name = partitionName(topic, partition);
				if (!offsets.has(name)) process.stderr.write(`Skip getting offsets for topic-partition ${name} due to error: it has no leader\n`);
			}
			const lines = found.map(({ topic, partition }) => ({
				name: partitionName(topic, partition),
				start: `${topic}:${partition}`
			})).toSorted((a, b) => a.name < b.name ? -1 : 1).filter(({ name }) => (offsets.get(name) ?? -1) >= 0);
			for (const { name, start } of lines) printLine(`${start}:${offsets.get(name)}`);
		});
	}
};
const occurred = (message) => new CliError(`Error occurred: ${message}`);
const times = {
	latest: -1,
	earliest: -2,
	"max-timestamp": -3,
	"earliest-local": -4,
	"latest-tiered": -5,
	"earliest-pending-upload": -6
};
function timestampOf(text) {
	const timestamp = Object.hasOwn(times, text) ? times[text] : Number(text.trim() || NaN);
	if (timestamp !== void 0 && Number.isSafeInteger(timestamp)) return timestamp;
	throw occurred(`Malformed time argument ${text}. Please use -1 or latest / -2 or earliest / -3 or max-timestamp / -4 or earliest-local / -5 or latest-tiered / -6 or earliest-pending-upload, or a specified long format timestamp`);
}
function filterOf(options) {
	const rules = options.one("topic-partitions");
	if (rules !== void 0) {
		const filters = rules.split(",").map(ruleOf);
		return (partition) => filters.some((filter) => filter(partition));
	}
	const pattern = topicPattern(options.one("topic") ?? ".*");
	const text = options.one("partitions") ?? "";
	const partitions = text === "" ? null : text.split(",").map(Number);
	if (partitions?.some((partition) => !Number.isInteger(partition)) === true) throw occurred(`--partitions expects a comma separated list of numeric partition ids, but received: ${text}`);
	return ({ topic, partition }) => pattern.test(topic) && (partitions === null || partitions.includes(partition));
}
function ruleOf(text) {
	const match = /^([^:]*)(?::(\d*)(-?)(\d*))?$/.exec(text.trim());
	if (match === null) throw occurred(`Invalid rule specification: ${text}`);
	const [, topics = "", from = "", dash = "", to = ""] = match;
	const pattern = topicPattern(topics || ".*");
	const first = from === "" ? 0 : Number(from);
	const end = dash === "" && from !== "" ? first + 1 : to === "" ? 1e400 : Number(to);
	return ({ topic, partition }) => pattern.test(topic) && partition >= first && partition < end;
}
async function partitionsOf(client, options, isWanted) {
	const { topics } = await client.metadata(null);
	const isShown = ({ isInternal }) => !(isInternal && options.has("exclude-internal-topics"));
	return partitionsOfTopics(topics.filter(isShown)).filter(isWanted);
}
export { getOffsets };

//# sourceMappingURL=get-offsets.js.map