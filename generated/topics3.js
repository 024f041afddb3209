import { apis } from "./protocol.js";
import { deleteTopics, partitionName } from "./client2.js";
import { UsageError } from "./tool.js";
import { clusterOptions, withCluster } from "./cluster2.js";
import { exceptionText, throwIfRefused } from "./errors.js";
import { flag, many, one } from "./options.js";
import { atMostOneOf, oneActionOf } from "./exclusive.js";
import { topicPattern } from "./topic-pattern.js";
import { errorCodes } from "./common.js";
import { describePartitions } from "./partitions.js";
import { alterConfigs, configSources, describeConfigs, toDefault, topicResource } from "./configs.js";
import { listReassignments } from "./reassignments.js";
import { messageOf } from "./output2.js";
import { createPartitions, createTopics, parseAssignment } from "./topics.js";
// packages/cli/src/scripts/admin/java-order.ts
const loadFactor = .75;
const smallestCapacity = 16;
function inJavaOrder(entries) {
	let capacity = smallestCapacity;
	while (entries.length > capacity * loadFactor) capacity *= 2;
	const place = ({ name }) => {
		let hash = 0;
		for (let at = 0; at < name.length; at++) hash = 31 * hash + name.charCodeAt(at) | 0;
		return (hash ^ hash >>> 16) & capacity - 1;
	};
	return entries.toSorted((a, b) => place(a) - place(b));
}
// packages/cli/src/scripts/admin/topics-describe.ts
const filters = [
	"under-replicated-partitions",
	"unavailable-partitions",
	"under-min-isr-partitions",
	"at-min-isr-partitions"
];
const hasFilter = (options) => filters.some((name) => options.has(name));
async function configsOf(client, names) {
	if (names.length === 0) return new Map();
	const results = await describeConfigs(client, names.map(topicResource));
	return new Map(results.map(({ resourceName, configs, ...outcome }) => {
		throwIfRefused(outcome);
		return [resourceName, inJavaOrder(configs.map(({ name, value, configSource }) => ({
			name,
			value,
			isDefault: configSource === configSources.default
		})))];
	}));
}
async function describeTopics(client, found, options) {
	const names = found.map(({ name }) => name ?? "");
	const [configs, details, { brokers }] = await Promise.all([
		configsOf(client, names),
		partitionDetails(client, names),
		client.metadata([])
	]);
	const live = new Set(brokers.map(({ nodeId }) => nodeId));
	const lines = [];
	for (const topic of found) {
		const settings = configs.get(topic.name ?? "") ?? [];
		const own = settings.filter(({ isDefault }) => !isDefault);
		const minInSync = Number(settings.find(({ name }) => name === "min.insync.replicas")?.value ?? 1);
		const partitions = topic.partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex).map((partition) => rowOf(topic, partition, details));
		const isListed = !options.has("topics-with-overrides") || own.length > 0;
		if (!hasFilter(options) && isListed) lines.push(topicLine(topic, partitions, own));
		if (options.has("topics-with-overrides")) continue;
		const about = {
			options,
			live,
			minInSync
		};
		lines.push(...partitions.filter((row) => isWanted(row, about)).map(partitionLine));
	}
	if (lines.length > 0) process.stdout.write(`${lines.join("\n")}\n`);
}
async function partitionDetails(client, names) {
	const broker = await client.anyBroker();
	const canDescribe = names.length > 0 && broker.versionOf(apis.describeTopicPartitions) !== null;
	const canList = broker.versionOf(apis.listPartitionReassignments) !== null;
	const [described, moves] = await Promise.all([canDescribe ? describePartitions(client, names) : null, canList ? listReassignments(client, null, throwIfRefused) : null]);
	return {
		described,
		moves
	};
}
function rowOf({ name }, partition, { described, moves }) {
	const topic = name ?? "";
	const key = partitionName(topic, partition.partitionIndex);
	const eligible = described?.get(key)?.eligibleLeaderReplicas ?? null;
	const lastEligible = described?.get(key)?.lastKnownElr ?? null;
	const move = moves?.get(key) ?? null;
	return {
		topic,
		partition,
		replicationFactor: partition.replicaNodes.length - (move?.adding.length ?? 0),
		eligible,
		lastEligible,
		move
	};
}
function topicLine(topic, [first], own) {
	return [
		`Topic: ${topic.name}`,
		...topic.topicId === "AAAAAAAAAAAAAAAAAAAAAA" ? [] : [`TopicId: ${topic.topicId}`],
		`PartitionCount: ${topic.partitions.length}`,
		`ReplicationFactor: ${first?.replicationFactor ?? 0}`,
		`Configs: ${own.map(({ name, value }) => `${name}=${value}`).join(",")}`
	].join("	");
}
function partitionLine({ topic, partition, eligible, lastEligible, move }) {
	const { partitionIndex, leaderId, replicaNodes, isrNodes } = partition;
	return [
		`Topic: ${topic}`,
		`Partition: ${partitionIndex}`,
		`Leader: ${leaderId < 0 ? "none" : leaderId}`,
		`Replicas: ${replicaNodes.join(",")}`,
		`Isr: ${isrNodes.join(",")}`,
		...move === null ? [] : [`Adding Replicas: ${move.adding.join(",")}`, `Removing Replicas: ${move.removing.join(",")}`],
		`Elr: ${eligible?.join(",") ?? "N/A"}`,
		`LastKnownElr: ${lastEligible?.join(",") ?? "N/A"}`
	].map((field) => `\t${field}`).join("");
}
function isWanted({ partition: { leaderId, isrNodes }, replicationFactor }, about) {
	const { options, live, minInSync } = about;
	if (!hasFilter(options)) return true;
	return options.has("under-replicated-partitions") && isrNodes.length < replicationFactor || options.has("unavailable-partitions") && !live.has(leaderId) || options.has("under-min-isr-partitions") && (leaderId < 0 || isrNodes.length < minInSync) || options.has("at-min-isr-partitions") && isrNodes.length === minInSync;
}
// packages/cli/src/scripts/admin/topics.ts
const actions = [
	"list",
	"describe",
	"create",
	"alter",
	"delete"
];
const topics = {
	purpose: "Creates, deletes, describes and changes topics.",
	options: {
		...clusterOptions,
		list: flag("List the topics."),
		describe: flag("Show partitions, leaders, replicas and settings."),
		create: flag("Create a topic."),
		alter: flag("Change the number of partitions."),
		delete: flag("Delete a topic."),
		topic: one("The topic; a regular expression unless it is created."),
		"topic-id": one("The topic to describe, by its id."),
		partitions: one("How many partitions; the default of the cluster without it."),
		"replication-factor": one("Copies of each partition; the default of the cluster without it."),
		"replica-assignment": one("The brokers of each partition: 1:2,2:3."),
		config: many("A setting of the new topic: name=value."),
		"delete-config": many("A setting that goes back to its default (Kafka 1.x and 2.x)."),
		"if-exists": flag("No error if the topic is not there."),
		"if-not-exists": flag("No error if the topic is there."),
		"exclude-internal": flag("Without topics such as __consumer_offsets."),
		"under-replicated-partitions": flag("Only partitions with a replica out of the ISR."),
		"unavailable-partitions": flag("Only partitions without a live leader."),
		"under-min-isr-partitions": flag("Only partitions that refuse records with acks=all."),
		"at-min-isr-partitions": flag("Only partitions that would after one more failure."),
		"topics-with-overrides": flag("Only topics with settings of their own."),
		"partition-size-limit-per-response": one("Accepted for the tools of 3.8 and later."),
		force: flag("Accepted for the tools of 1.x and 2.x."),
		"disable-rack-aware": flag("Accepted for the tools of 1.x and 2.x.")
	},
	run: async (options, context) => {
		const action = oneActionOf(options, actions);
		if (action !== "list" && action !== "describe") options.need("topic");
		try {
			await withCluster(options, context, (client) => carryOut(action, client, options));
			return 0;
		} catch (error) {
			if (error instanceof UsageError) throw error;
			const message = messageOf(error);
			process.stdout.write(`Error while executing topic command : ${message}\n`);
			process.stderr.write(`ERROR ${exceptionText(error)}\n`);
			return 1;
		}
	}
};
async function carryOut(action, client, options) {
	if (action === "create") return create(client, options);
	const found = await matchingTopics(client, options);
	if (action === "list") {
		process.stdout.write(`${found.map(({ name }) => name).join("\n")}\n`);
		return;
	}
	const wanted = options.one("topic-id") ?? options.one("topic");
	if (wanted !== void 0 && found.length === 0 && !options.has("if-exists") && !hasFilter(options)) throw new Error(`Topic '${wanted}' does not exist as expected`);
	if (action === "describe") return describeTopics(client, found, options);
	if (found.length === 0) return void 0;
	return action === "alter" ? alter(client, found, options) : remove(client, found);
}
async function matchingTopics(client, options) {
	const { topics: all } = await client.metadata(null);
	const id = options.one("topic-id");
	const text = options.one("topic");
	const pattern = text === void 0 || id !== void 0 ? null : topicPattern(text);
	return all.filter((topic) => (id === void 0 || topic.topicId === id) && (pattern === null || pattern.test(topic.name ?? "")) && !(topic.isInternal && options.has("exclude-internal"))).toSorted((a, b) => (a.name ?? "") < (b.name ?? "") ? -1 : 1);
}
async function create(client, options) {
	const name = options.need("topic");
	const assignments = parseAssignment(options.one("replica-assignment")?.trim() || void 0);
	const partitions = countOf(options, "partitions");
	const replicationFactor = countOf(options, "replication-factor");
	atMostOneOf(options, ["replica-assignment", "partitions"]);
	atMostOneOf(options, ["replica-assignment", "replication-factor"]);
	if (/[._]/.test(name)) process.stdout.write("WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. To avoid issues it is best to use either, but not both.\n");
	await client.metadata([]);
	const wanted = {
		name,
		partitions,
		replicationFactor,
		assignments,
		configs: options.all("config").map(settingOf)
	};
	for (const topic of await createTopics(client, [wanted])) {
		if (topic.errorCode === errorCodes.TOPIC_ALREADY_EXISTS && options.has("if-not-exists")) continue;
		throwIfRefused(topic);
		process.stdout.write(`Created topic ${name}.\n`);
	}
}
function countOf(options, name) {
	const count = options.wholeNumber(name);
	if (count !== void 0 && count < 1) throw new UsageError(`--${name} must be greater than 0, and ${count} is not.`);
	return count;
}
function settingOf(text) {
	const at = text.indexOf("=");
	if (at <= 0) throw new Error("requirement failed: Invalid topic config: all configs to be added must be in the format \"key=val\".");
	return [text.slice(0, at).trim(), text.slice(at + 1).trim()];
}
async function alter(client, found, options) {
	const changes = [...options.all("config").map(settingOf), ...options.all("delete-config").map(toDefault)];
	const count = countOf(options, "partitions");
	if (count === void 0 && changes.length === 0) throw new UsageError("Missing required argument \"[partitions]\"");
	if (changes.length > 0) {
		const resources = found.map(({ name }) => topicResource(name ?? ""));
		const responses = await alterConfigs(client, resources, changes);
		for (const each of responses) throwIfRefused(each);
		for (const { name } of found) process.stdout.write(`Updated config for topic ${name}.\n`);
	}
	if (count === void 0) return;
	const added = parseAssignment(options.one("replica-assignment")?.trim() || void 0);
	const wanted = found.map(({ name, partitions }) => ({
		name: name ?? "",
		count,
		assignments: added.length === 0 ? null : added.slice(partitions.length)
	}));
	for (const each of await createPartitions(client, wanted)) throwIfRefused(each);
}
async function remove(client, found) {
	const names = found.map(({ name }) => name ?? "");
	for (const each of await deleteTopics(client, names)) throwIfRefused(each);
}
export { topics };

//# sourceMappingURL=topics3.js.map