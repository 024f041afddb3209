import { errorCodes } from "./common.js";
import "./protocol.js";
import { leaderlessLines } from "./server.js";
import { deleteTopics } from "./client2.js";
import { CliError, UsageError, count, parseSetting } from "./tool.js";
import { printJson, printLine, red, table, yellow } from "./output2.js";
import { leaderlessOf } from "./leaderless.js";
import { withClient } from "./client3.js";
import { createPartitions, createTopics, parseAssignment } from "./topics.js";
import { reportOutcomes } from "./outcomes.js";
// packages/cli/src/commands/topics.ts
async function create(names, options) {
	const { partitions, replicationFactor, replicaAssignment } = options;
	if (replicaAssignment !== void 0 && (partitions ?? replicationFactor) !== void 0) throw new UsageError("--replica-assignment says how many partitions and replicas there are; leave the other two out.");
	const assignments = parseAssignment(replicaAssignment);
	const configs = options.config.map((setting) => parseSetting("--config", setting));
	const wanted = names.map((name) => ({
		name,
		partitions,
		replicationFactor,
		assignments,
		configs
	}));
	const created = await withClient(options, (client) => createTopics(client, wanted));
	const tolerated = options.ifNotExists === true ? errorCodes.TOPIC_ALREADY_EXISTS : null;
	reportOutcomes(options.json, "Created topic", created, tolerated);
	for (const topic of created) tellFragility(topic);
}
function tellFragility({ name, replicationFactor, configs }) {
	const minimum = Number(configs?.find((config) => config.name === minInSync)?.value ?? 1);
	if (replicationFactor < 2 || minimum < replicationFactor) return;
	const copies = `${name} has ${replicationFactor} copies and takes records while ${minimum} are in sync (${minInSync})`;
	const effect = minimum > replicationFactor ? "it takes none with acks=all" : "with one node down it takes none with acks=all";
	process.stderr.write(`${yellow("note:")} ${copies}: ${effect}.\n`);
}
const minInSync = "min.insync.replicas";
async function list(options) {
	await withClient(options, async (client) => {
		const { brokers, topics: all } = await client.metadata(null);
		const topics = all.filter((topic) => !(options.excludeInternal === true && topic.isInternal));
		if (options.size === true) {
			const { tellSizes } = await import("./topic-sizes.js");
			await tellSizes(client, {
				brokers,
				topics
			}, options);
			return;
		}
		const names = topics.map((topic) => topic.name ?? "").toSorted();
		if (options.json === true) printJson(names);
		else for (const name of names) printLine(name);
	});
}
async function describe(names, options, command) {
	await withClient(options, async (client) => {
		const topics = await describedTopics(client, names);
		const typedBootstrapServer = command.getOptionValueSource("bootstrapServer") === "cli" ? options.bootstrapServer : null;
		const accounts = await leaderlessOf(client, topics, typedBootstrapServer);
		const leaderless = new Map(accounts.map((each) => [`${each.topic}/${each.partition}`, each]));
		const rows = topics.flatMap((topic) => topic.partitions.filter((partition) => options.unavailablePartitions !== true || partition.leaderId < 0).filter((partition) => options.underReplicatedPartitions !== true || partition.isrNodes.length < partition.replicaNodes.length).toSorted((a, b) => a.partitionIndex - b.partitionIndex).map((partition) => ({
			topic: topic.name ?? "",
			topicId: topic.topicId,
			partition: partition.partitionIndex,
			leader: partition.leaderId,
			leaderEpoch: partition.leaderEpoch,
			replicas: partition.replicaNodes,
			isr: partition.isrNodes,
			offline: partition.offlineReplicas,
			leaderless: leaderless.get(`${topic.name}/${partition.partitionIndex}`) ?? null
		})));
		if (options.json === true) {
			printJson(rows);
			return;
		}
		if (names.length > 0) for (const topic of topics) printLine(`${topic.name}  ${topic.topicId}  ${count(topic.partitions.length, "partition")}, replication factor ${topic.partitions[0]?.replicaNodes.length ?? 0}`);
		if (rows.length === 0 && isFiltered(options)) {
			printLine("There is no such partition.");
			return;
		}
		printLine(table([
			"TOPIC",
			"PARTITION",
			"LEADER",
			"EPOCH",
			"REPLICAS",
			"ISR",
			"OFFLINE"
		], rows.map((row) => [
			row.topic,
			row.partition,
			row.leader < 0 ? red("none") : row.leader,
			row.leaderEpoch,
			row.replicas.join(","),
			row.isr.length < row.replicas.length ? yellow(row.isr.join(",")) : row.isr.join(","),
			row.offline.length === 0 ? "-" : red(row.offline.join(","))
		])));
		const shown = rows.flatMap((row) => row.leaderless ?? []);
		const lines = leaderlessLines(shown, typedBootstrapServer);
		if (lines.length > 0) printLine(`\n${lines.join("\n")}`);
	});
}
const isFiltered = (options) => options.unavailablePartitions === true || options.underReplicatedPartitions === true;
async function describedTopics(client, names) {
	const metadata = await client.metadata(names.length === 0 ? null : names);
	for (const topic of metadata.topics) {
		if (topic.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) throw new CliError(`There is no topic "${topic.name}".`);
		if (topic.errorCode === errorCodes.INVALID_TOPIC_EXCEPTION) throw new CliError(`"${topic.name}" is not a legal topic name.`);
	}
	return metadata.topics.toSorted((a, b) => (a.name ?? "") < (b.name ?? "") ? -1 : 1);
}
async function alter(name, options) {
	const wanted = [{
		name,
		count: options.partitions,
		assignments: null
	}];
	const outcomes = await withClient(options, (client) => createPartitions(client, wanted));
	reportOutcomes(options.json, "Altered topic", outcomes);
}
async function remove(names, options) {
	const outcomes = await withClient(options, (client) => deleteTopics(client, names));
	const tolerated = options.ifExists === true ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION : null;
	reportOutcomes(options.json, "Deleted topic", outcomes, tolerated);
}
export { alter, create, describe, list, remove };

//# sourceMappingURL=topics2.js.map