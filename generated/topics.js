import { apis, errorCodes } from "./protocol.js";
import { explainLeaderless, leaderlessLines } from "./server.js";
import { CliError, ConnectionError, count, deleteTopics, exitCodes, outcomeText, printJson, printLine, red, table, withClient, yellow } from "./client2.js";
import "./output.js";
// packages/cli/src/commands/leaderless.ts
const timeoutMs = 3e3;
const partitionsPerPage = 2e3;
const keyOf = (topic, partition) => `${topic}/${partition}`;
async function leaderlessOf(client, topics, bootstrapServers) {
	const leaderless = topics.flatMap(({ name, partitions }) => partitions.filter((each) => each.leaderId < 0 && each.errorCode !== errorCodes.LISTENER_NOT_FOUND).toSorted((a, b) => a.partitionIndex - b.partitionIndex).map((each) => ({
		topic: name ?? "",
		partition: each.partitionIndex,
		replicas: each.replicaNodes,
		isr: each.isrNodes,
		up: each.replicaNodes.filter((id) => !each.offlineReplicas.includes(id))
	})));
	if (leaderless.length === 0) return [];
	const names = [...new Set(leaderless.map(({ topic }) => topic))];
	const brokerIds = [...new Set(leaderless.flatMap(({ up }) => up))];
	const [eligible, ...copies] = await Promise.all([orNothing(async () => eligibleOf(await client.anyBroker(), names)), ...brokerIds.map((id) => orNothing(async () => copiesOn(await client.broker(id), id, leaderless)))]);
	return leaderless.map((each) => {
		const key = keyOf(each.topic, each.partition);
		const known = copies.flatMap((onBroker) => onBroker?.get(key) ?? []);
		return explainLeaderless({
			...each,
			...eligible?.get(key),
			copies: known
		}, bootstrapServers);
	});
}
async function orNothing(ask) {
	try {
		return await ask();
	} catch (error) {
		if (error instanceof ConnectionError || error instanceof CliError) return null;
		throw error;
	}
}
async function eligibleOf(broker, names) {
	const found = new Map();
	let cursor = null;
	do {
		const request = {
			topics: names.map((name) => ({ name })),
			responsePartitionLimit: partitionsPerPage,
			cursor
		};
		const page = await broker.request(apis.describeTopicPartitions, request, timeoutMs);
		for (const { name, partitions } of page.topics) for (const { partitionIndex, eligibleLeaderReplicas, lastKnownElr } of partitions) found.set(keyOf(name, partitionIndex), {
			elr: eligibleLeaderReplicas ?? [],
			lastKnownElr: lastKnownElr ?? []
		});
		cursor = page.nextCursor;
	} while (cursor !== null);
	return found;
}
async function copiesOn(broker, nodeId, leaderless) {
	const topics = [...Map.groupBy(leaderless, ({ topic }) => topic)].map(([topic, each]) => ({
		topic,
		partitions: each.map(({ partition }) => partition)
	}));
	const { results } = await broker.request(apis.describeLogDirs, { topics }, timeoutMs);
	const partitions = results.flatMap((directory) => directory.topics.flatMap(({ name, partitions: told }) => told.filter(({ isFutureKey }) => !isFutureKey).map((each) => ({
		key: keyOf(name, each.partitionIndex),
		sizeBytes: each.partitionSize
	}))));
	return new Map(partitions.map(({ key, sizeBytes }) => [key, {
		nodeId,
		sizeBytes
	}]));
}
// packages/cli/src/commands/topics.ts
const requestTimeoutMs = 3e4;
function parseSetting(option, text) {
	const at = text.indexOf("=");
	if (at <= 0) throw new CliError(`${option} wants key=value, not "${text}".`, exitCodes.usage);
	return {
		name: text.slice(0, at),
		value: text.slice(at + 1)
	};
}
function reportOutcomes(json, done, items) {
	const failed = items.filter((item) => item.errorCode !== errorCodes.NONE);
	if (json === true) printJson(items.map(({ name, errorCode, errorMessage }) => ({
		name,
		ok: errorCode === 0,
		error: errorCode === 0 ? null : outcomeText(errorCode, errorMessage)
	})));
	else for (const item of items) if (item.errorCode === errorCodes.NONE) printLine(`${done} ${item.name}.`);
	else process.stderr.write(`${red("error:")} ${item.name}: ${outcomeText(item.errorCode, item.errorMessage)}\n`);
	if (failed.length > 0) process.exitCode = failed.length === items.length ? exitCodes.failed : exitCodes.partly;
}
async function create(names, options) {
	const assignments = parseAssignment(options);
	const configs = options.config.map((setting) => parseSetting("--config", setting));
	await withClient(options, async (client) => {
		const answer = await client.administer(apis.createTopics, {
			topics: names.map((name) => ({
				name,
				numPartitions: assignments.length > 0 ? -1 : options.partitions ?? -1,
				replicationFactor: assignments.length > 0 ? -1 : options.replicationFactor ?? -1,
				assignments,
				configs
			})),
			timeoutMs: requestTimeoutMs,
			validateOnly: false
		}, ({ topics }) => topics.map(({ errorCode }) => errorCode), 35e3);
		const isFine = (errorCode) => errorCode === errorCodes.TOPIC_ALREADY_EXISTS && options.ifNotExists === true;
		reportOutcomes(options.json, "Created topic", answer.topics.map((topic) => ({
			...topic,
			errorCode: isFine(topic.errorCode) ? errorCodes.NONE : topic.errorCode
		})));
		for (const topic of answer.topics) tellFragility(topic);
	});
}
function tellFragility({ name, replicationFactor, configs }) {
	const minimum = Number(configs?.find((config) => config.name === minInSync)?.value ?? 1);
	if (replicationFactor < 2 || minimum < replicationFactor) return;
	const copies = `${name} has ${replicationFactor} copies and takes records while ${minimum} are in sync (${minInSync})`;
	const effect = minimum > replicationFactor ? "it takes none with acks=all" : "with one node down it takes none with acks=all";
	process.stderr.write(`${yellow("note:")} ${copies}: ${effect}.\n`);
}
const minInSync = "min.insync.replicas";
function parseAssignment(options) {
	if (options.replicaAssignment === void 0) return [];
	if (options.partitions !== void 0 || options.replicationFactor !== void 0) throw new CliError("--replica-assignment says how many partitions and replicas there are; leave the other two out.", exitCodes.usage);
	return options.replicaAssignment.split(",").map((part, partitionIndex) => {
		const brokerIds = part.split(":").map(Number);
		if (part === "" || brokerIds.some((id) => !Number.isInteger(id) || id < 0)) throw new CliError(`--replica-assignment is written 1:2:3,2:3:1 (brokers of partition 0, of partition 1, …); "${part}" is not.`, exitCodes.usage);
		return {
			partitionIndex,
			brokerIds
		};
	});
}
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
async function describe(names, options) {
	await withClient(options, async (client) => {
		const topics = await describedTopics(client, names);
		const { typedBootstrapServer } = options;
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
		if (topic.errorCode === errorCodes.INVALID_TOPIC_EXCEPTION) throw new CliError(`"${topic.name}" is no legal topic name.`);
	}
	return metadata.topics.toSorted((a, b) => (a.name ?? "") < (b.name ?? "") ? -1 : 1);
}
async function alter(name, options) {
	await withClient(options, async (client) => {
		const answer = await client.administer(apis.createPartitions, {
			topics: [{
				name,
				count: options.partitions,
				assignments: null
			}],
			timeoutMs: requestTimeoutMs,
			validateOnly: false
		}, ({ results }) => results.map(({ errorCode }) => errorCode));
		reportOutcomes(options.json, "Altered topic", answer.results);
	});
}
async function remove(names, options) {
	await withClient(options, async (client) => {
		const outcomes = await deleteTopics(client, names);
		const isFine = (errorCode) => errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION && options.ifExists === true;
		reportOutcomes(options.json, "Deleted topic", outcomes.map((topic) => ({
			...topic,
			name: topic.name ?? "",
			errorCode: isFine(topic.errorCode) ? errorCodes.NONE : topic.errorCode
		})));
	});
}
export { alter, create, describe, leaderlessOf, list, parseSetting, remove, reportOutcomes };

//# sourceMappingURL=topics.js.map