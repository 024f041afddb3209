import { ClusterClient, GroupMember, PartitionReader, Subscription, listOffsets } from "./client2.js";
import { UsageError } from "./tool.js";
import { logLine } from "./log2.js";
import { isReadCommitted, isTrue, wholeSetting } from "./settings.js";
import { setTimeout } from "node:timers/promises";
import { matchingTopics, namedTopics } from "./topic-search.js";
// packages/cli/src/scripts/data/shown-group.ts
const joinAfterMs = 1e3;
const farewellMs = 500;
function withShownGroup(source, options, findTopics) {
	const client = new ClusterClient(options);
	let member = null;
	let joining = null;
	const join = async () => {
		const topics = (await findTopics(client)).map(({ name }) => name ?? "");
		if (topics.length === 0) return;
		const groupId = `console-consumer-${Math.floor(Math.random() * 1e5)}`;
		member ??= new GroupMember(client, groupId, topics);
		await member.join();
	};
	const timer = setInterval(() => {
		if (joining !== null || member?.needsRejoin === false) return;
		joining = join().catch(() => {}).finally(() => joining = null);
	}, joinAfterMs);
	return {
		poll: (waitMs) => source.poll(waitMs),
		done: (record) => source.done(record),
		close: async () => {
			clearInterval(timer);
			const leaving = member?.leave().catch(() => {}) ?? Promise.resolve();
			await Promise.race([leaving, setTimeout(farewellMs, void 0, { ref: false })]);
			await client.close();
			await source.close();
		}
	};
}
// packages/cli/src/scripts/data/consumer-source.ts
const autoCommitMs = 5e3;
function recordSource(client, clientOptions, options, settings) {
	const groupId = groupOf(options, settings);
	const partition = options.wholeNumber("partition");
	if (partition === void 0 && options.has("offset")) throw new UsageError("The partition is required when offset is specified.");
	const findTopics = topicsOf(client, options, settings);
	const readCommitted = isReadCommitted(options.one("isolation-level") ?? settings.get("isolation.level"));
	if (partition !== void 0) {
		if (groupId !== null) throw new UsageError("Options group and partition cannot be specified together.");
		const start = startOf(options);
		return new OnePartition(client, {
			topic: options.need("topic"),
			partition,
			start,
			readCommitted
		});
	}
	const commits = groupId !== null && isTrue(settings.get("enable.auto.commit") ?? "true");
	const subscription = new Subscription(client, {
		findTopics,
		groupId,
		readCommitted,
		startAt: resetOf(options, settings),
		autoCommitMs: commits ? wholeSetting(settings, "auto.commit.interval.ms") ?? autoCommitMs : null,
		tellGone
	});
	return groupId !== null ? subscription : withShownGroup(subscription, clientOptions, (other) => topicsOf(other, options, settings)());
}
function tellGone({ topic, partition, nextOffset }, to) {
	logLine("WARN", `Fetch position ${nextOffset} is out of range for partition ${topic}-${partition}, resetting offset to ${to}`);
}
function topicsOf(client, options, settings) {
	const topic = options.one("topic");
	const except = options.one("blacklist");
	const expression = options.one("include") ?? options.one("whitelist") ?? (except === void 0 ? void 0 : `(?!(?:${except})$).*`);
	if (topic === void 0 === (expression === void 0)) throw new UsageError("Exactly one of --include/--topic is required.");
	if (topic !== void 0) return namedTopics(client, [topic]);
	const withInternal = settings.get("exclude.internal.topics")?.trim() === "false";
	return matchingTopics(client, expression ?? "", withInternal);
}
function groupOf(options, settings) {
	const typed = options.one("group");
	const configured = settings.get("group.id");
	if (typed !== void 0 && configured !== void 0 && typed !== configured) throw new UsageError(`The group ids provided in different places (directly using '--group', via '--consumer-property', or via '--consumer.config') do not match. Detected group ids: '${typed}', '${configured}'`);
	return typed ?? configured ?? null;
}
function resetOf(options, settings) {
	const reset = settings.get("auto.offset.reset")?.trim();
	const fromBeginning = options.has("from-beginning");
	if (fromBeginning && reset !== void 0 && reset !== "earliest") throw new UsageError(`Can't simultaneously specify --from-beginning and 'auto.offset.reset=${reset}', please remove one option`);
	return fromBeginning || reset === "earliest" ? -2 : -1;
}
function startOf(options) {
	const text = options.one("offset");
	if (text !== void 0 && options.has("from-beginning")) throw new UsageError("Options from-beginning and offset cannot be specified together.");
	const word = text?.toLowerCase() ?? (options.has("from-beginning") ? "earliest" : "latest");
	if (word === "earliest") return -2;
	if (word === "latest") return -1;
	if (/^\d{1,15}$/.test(word)) return Number(word);
	throw new UsageError(`The provided offset value '${text}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`);
}
var OnePartition = class {
	#client;
	#wanted;
	#reader;
	#isPlaced = false;
	constructor(client, wanted) {
		this.#client = client;
		this.#wanted = wanted;
		const to = wanted.start === -2 ? -2 : -1;
		this.#reader = new PartitionReader(client, {
			readCommitted: wanted.readCommitted,
			whenGone: {
				to,
				tell: tellGone
			}
		});
	}
	async poll(waitMs) {
		if (!this.#isPlaced) await this.#place();
		return this.#reader.poll(waitMs);
	}
	async #place() {
		const { topic, partition, start, readCommitted } = this.#wanted;
		const { partitions } = await this.#client.topic(topic, true);
		if (!partitions.some(({ partitionIndex }) => partitionIndex === partition)) throw new UsageError(`${topic} has ${partitions.length} partitions, and no ${partition}.`);
		const nextOffset = start >= 0 ? start : (await listOffsets(this.#client, topic, [partition], start, readCommitted)).get(partition) ?? 0;
		this.#reader.assign([{
			topic,
			partition,
			nextOffset,
			highWatermark: -1
		}]);
		this.#isPlaced = true;
	}
	done() {}
	async close() {}
};
export { recordSource, tellGone };

//# sourceMappingURL=consumer-source.js.map