import { ClusterError } from "./common.js";
import { Cluster } from "./cluster-in-process.js";
import { Clients, encodeSeed, inOrder, toStored } from "./record.js";
import { Buffer } from "node:buffer";
import { setTimeout as setTimeout$1 } from "node:timers/promises";
import { ClusterClient, PartitionReader, Producer, listOffsets } from "./client2.js";
import { CliError } from "./tool.js";
// packages/cluster/src/testkit/topic-access.ts
const lookAgainMs$1 = 5;
var TopicAccess = class {
	#client;
	constructor(options) {
		const { bootstrapServers, clientId, timeoutMs } = options;
		this.#client = new ClusterClient({
			bootstrapServers,
			clientId,
			retryTimeoutMs: timeoutMs
		});
	}
	async produce(topic, seeds, options) {
		const { partitions } = await again(performance.now() + options.timeoutMs, () => this.#client.topic(topic));
		const stray = seeds.find(({ partition }) => (partition ?? 0) >= partitions.length);
		if (stray !== void 0) {
			const text = `topic ${topic} has no partition ${stray.partition}; it has ${partitions.length}, counted from 0`;
			throw new ClusterError("BAD_CONFIG", text);
		}
		const places = new Map();
		const failures = [];
		const producer = new Producer(this.#client, {
			topic,
			acks: -1,
			deliveryTimeoutMs: options.timeoutMs,
			requestTimeoutMs: Math.ceil(options.timeoutMs * 3 / 4),
			onDelivery: ({ partition, records, baseOffset, error }) => {
				if (error !== null) failures.push(error);
				else for (const [at, record] of records.entries()) places.set(record, {
					partition,
					offset: baseOffset + at
				});
			}
		});
		await producer.open();
		const records = seeds.map((seed) => ({
			...seed,
			timestampMs: seed.timestampMs ?? options.nowMs
		}));
		for (const record of records) await producer.send(record, record.partition ?? void 0);
		await producer.flush();
		const [failure] = failures;
		if (failure !== void 0) throw new ClusterError("RPC_UNAVAILABLE", `topic ${topic}: ${failure}`);
		return records.map((record) => {
			const { partition, offset } = places.get(record) ?? {
				partition: -1,
				offset: -1
			};
			const { key, value, headers = [], timestampMs } = record;
			return {
				partition,
				offset,
				timestamp: timestampMs,
				bytes: bytesOf({
					key,
					value,
					headers
				})
			};
		});
	}
	read(topic, untilMs) {
		return again(untilMs, () => this.#read(topic, untilMs));
	}
	wait(topic, count, untilMs) {
		return again(untilMs, async () => {
			const positions = await this.#positions(topic);
			const isOpen = () => true;
			return this.#gather(positions, (found) => found.length < count, {
				isOpen,
				untilMs
			});
		});
	}
	async close() {
		await this.#client.close();
	}
	async #read(topic, untilMs) {
		const positions = await this.#positions(topic);
		const ends = await this.#offsets(topic, positions, -1);
		const isOpen = ({ partition, nextOffset }) => nextOffset < (ends.get(partition) ?? 0);
		const found = await this.#gather(positions, () => positions.some(isOpen), {
			isOpen,
			untilMs
		});
		const left = positions.filter(isOpen).map(({ partition }) => partition);
		if (left.length === 0) return found;
		const text = `topic ${topic}: partition ${left.join(", ")} could not be read to its end`;
		throw new ClusterError("RPC_TIMEOUT", text);
	}
	async #positions(topic) {
		const { partitions } = await this.#client.topic(topic);
		const positions = partitions.map(({ partitionIndex: partition }) => ({
			topic,
			partition,
			nextOffset: 0,
			highWatermark: -1
		})).toSorted((a, b) => a.partition - b.partition);
		const starts = await this.#offsets(topic, positions, -2);
		for (const position of positions) position.nextOffset = starts.get(position.partition) ?? 0;
		return positions;
	}
	#offsets(topic, positions, timestamp) {
		const partitions = positions.map(({ partition }) => partition);
		return listOffsets(this.#client, topic, partitions, timestamp, true);
	}
	async #gather(positions, wantsMore, { isOpen, untilMs }) {
		const reader = new PartitionReader(this.#client, {
			readCommitted: true,
			maxWaitMs: 0
		});
		const found = [];
		for (let isOver = false; wantsMore(found) && !isOver; isOver = performance.now() > untilMs) {
			reader.assign(positions.filter(isOpen));
			const records = await reader.poll();
			found.push(...records.map(toRaw));
			if (records.length === 0) await setTimeout$1(lookAgainMs$1);
		}
		return inOrder(found);
	}
};
async function again(untilMs, attempt) {
	for (;;) try {
		return await attempt();
	} catch (error) {
		if (!(error instanceof CliError) || performance.now() > untilMs) throw error;
		await setTimeout$1(lookAgainMs$1);
	}
}
const toRaw = (record) => ({
	partition: record.partition,
	offset: record.offset,
	timestamp: record.timestampMs,
	bytes: bytesOf(record)
});
const bytesOf = ({ key, value, headers }) => ({
	key: copy(key),
	value: copy(value),
	headers: headers.map((header) => ({
		key: header.key,
		value: copy(header.value)
	}))
});
const copy = (bytes) => bytes === null ? null : Buffer.from(bytes);
// packages/cluster/src/testkit/until.ts
const { setTimeout, performance: performance$1 } = globalThis;
const lookAgainMs = 5;
var ClusterWaits = class {
	#sources;
	constructor(sources) {
		this.#sources = sources;
	}
	async stored(topic, count, options) {
		const { cluster, topics } = this.#sources;
		const timeoutMs = this.#limit("stored", options);
		checkCount("stored", count);
		const untilMs = performance$1.now() + timeoutMs;
		const wanted = `${text(count, "record")} in topic ${topic}`;
		await this.#until(timeoutMs, {
			look: () => cluster.topicNames().includes(topic) ? true : null,
			wanted,
			seen: () => `there is no such topic; ${listed("topic", cluster.topicNames())}`
		});
		const found = await topics().wait(topic, count, untilMs);
		if (found.length < count) throw this.#error(timeoutMs, wanted, `it has ${text(found.length, "record")}`);
		return found.map(toStored);
	}
	async consumed(group, topic, options) {
		const { cluster } = this.#sources;
		await this.#until(this.#limit("consumed", options), {
			look: () => cluster.lagOf(group, topic) === 0 ? true : null,
			wanted: `group ${group} to commit all of ${topic === void 0 ? "its topics" : `topic ${topic}`}`,
			seen: () => {
				const lag = cluster.lagOf(group, topic);
				const members = text(cluster.membersOf(group), "member");
				if (lag !== 1e400) return `${text(lag, "record")} are left, and the group has ${members}`;
				if (!cluster.groupIds().includes(group)) return `there is no such group; ${listed("group", cluster.groupIds())}`;
				return `its lag is unknown, and the group has ${members}`;
			}
		});
	}
	async members(group, count, options) {
		const { cluster } = this.#sources;
		checkCount("members", count);
		await this.#until(this.#limit("members", options), {
			look: () => cluster.membersOf(group) === count ? true : null,
			wanted: `group ${group} to have ${text(count, "member")}`,
			seen: () => cluster.groupIds().includes(group) ? `it has ${text(cluster.membersOf(group), "member")}` : `there is no such group; ${listed("group", cluster.groupIds())}`
		});
	}
	leader(topic, partition, options) {
		const { cluster } = this.#sources;
		return this.#until(this.#limit("leader", options), {
			look: () => cluster.leaderOf(topic, partition),
			wanted: `a leader of partition ${partition} of topic ${topic}`,
			seen: () => cluster.topicNames().includes(topic) ? "it has none" : `there is no such topic; ${listed("topic", cluster.topicNames())}`
		});
	}
	async markers(topic) {
		const { cluster, waitMs } = this.#sources;
		const due = () => cluster.explain().transactions.filter(({ state, partitions }) => state !== "Ongoing" && partitions.some((each) => each.topic === topic));
		for (const { transactionalId, startedMs, state } of due()) {
			const isSame = (other) => other.transactionalId === transactionalId && other.startedMs === startedMs;
			await this.#until(waitMs(), {
				look: () => due().some(isSame) ? null : true,
				wanted: `the markers in topic ${topic}`,
				seen: () => `transaction ${transactionalId} is in ${state}`
			});
		}
	}
	async #until(timeoutMs, { look, wanted, seen }) {
		const untilMs = performance$1.now() + timeoutMs;
		for (;;) {
			const found = look();
			if (found !== null) return found;
			if (performance$1.now() >= untilMs) throw this.#error(timeoutMs, wanted, seen());
			await new Promise((resolve) => setTimeout(resolve, lookAgainMs));
		}
	}
	#limit(verb, options = {}) {
		const { timeoutMs = this.#sources.waitMs() } = options;
		if (Number.isFinite(timeoutMs) && timeoutMs >= 0) return timeoutMs;
		throw new ClusterError("BAD_CONFIG", `until.${verb}: timeoutMs ${timeoutMs} is not a duration`);
	}
	#error(timeoutMs, wanted, seen) {
		const account = this.#sources.cluster.explain();
		return new ClusterError("RPC_TIMEOUT", `waited ${timeoutMs} ms for ${wanted}, but ${seen}.\n\n${String(account)}`);
	}
};
function checkCount(verb, count) {
	if (Number.isInteger(count) && count >= 0) return;
	throw new ClusterError("BAD_CONFIG", `until.${verb}: ${count} is not a count`);
}
const text = (count, noun) => `${count === 0 ? "no" : count} ${noun}${count === 1 ? "" : "s"}`;
const listed = (noun, names) => names.length === 0 ? "there are none" : `the ${noun}s are ${names.join(", ")}`;
// packages/cluster/src/testkit/local-cluster.ts
const defaultWaitMs = 4e3;
const waitMsMin = 100;
const testConfig = { "group.min.session.timeout.ms": 1e3 };
async function startCluster(options = {}) {
	const cluster = new LocalCluster(options);
	try {
		await cluster.start();
		return cluster;
	} catch (error) {
		await cluster.stop();
		throw error;
	}
}
var LocalCluster = class extends Cluster {
	#clients = new Clients(() => this.brokers);
	#topics = null;
	#nodeCount = this.nodeIds.length;
	#waitMs = defaultWaitMs;
	#lastWaitEndsMs = 1e400;
	#clusterWaits = new ClusterWaits({
		cluster: this,
		topics: () => this.#access,
		waitMs: () => this.waitMs
	});
	until = this.#clusterWaits;
	constructor(options = {}) {
		super({
			...options,
			config: {
				...testConfig,
				...options.config
			}
		});
	}
	get waitMs() {
		const leftMs = Math.round(this.#lastWaitEndsMs - performance.now());
		return Math.min(this.#waitMs, Math.max(leftMs, waitMsMin));
	}
	set waitMs(waitMs) {
		this.#waitMs = waitMs;
		this.#lastWaitEndsMs = 1e400;
	}
	endWaitsIn(testMs) {
		this.#waitMs = testMs;
		this.#lastWaitEndsMs = performance.now() + testMs;
	}
	get connect() {
		return this.#clients.connect;
	}
	async createTopic(options) {
		if (typeof options !== "object" || options === null) return super.createTopic(options);
		const { records = [], ...topic } = options;
		const seeds = records.map(encodeSeed);
		await super.createTopic(topic);
		if (seeds.length > 0) await this.#produce(topic.name, seeds);
	}
	async produce(topic, ...records) {
		if (typeof topic !== "string") throw new ClusterError("BAD_CONFIG", "produce: first the name of a topic, then its records, as in ('orders', { key: 'a' })");
		const seeds = records.map(encodeSeed);
		this.#mustExist(topic);
		return seeds.length === 0 ? [] : this.#produce(topic, seeds);
	}
	async records(topic) {
		this.#mustExist(topic);
		await this.#clusterWaits.markers(topic);
		return (await this.#access.read(topic, performance.now() + this.waitMs)).map(toStored);
	}
	get isAsStarted() {
		const { nodes } = this.explain();
		return nodes.every(({ clients }) => clients === 0) && nodes.length === this.#nodeCount && nodes.some(({ status }) => status?.quorum.voters.length === nodes.length);
	}
	async reset() {
		await this.disconnect();
		await super.reset();
	}
	async stop(nodeId) {
		if (nodeId === void 0) await this.disconnect();
		await super.stop(nodeId);
	}
	async disconnect() {
		const topics = this.#topics;
		this.#topics = null;
		await Promise.all([this.#clients.close(), topics?.close()]);
	}
	async #produce(topic, seeds) {
		const limits = {
			nowMs: this.clock.nowMs(),
			timeoutMs: this.waitMs
		};
		return (await this.#access.produce(topic, seeds, limits)).map(toStored);
	}
	get #access() {
		this.#topics ??= new TopicAccess({
			bootstrapServers: this.bootstrapServers,
			clientId: this.ownClientId,
			timeoutMs: this.waitMs
		});
		return this.#topics;
	}
	#mustExist(topic) {
		const names = this.topicNames();
		if (names.includes(topic) || topic.startsWith("__")) return;
		const known = names.length === 0 ? "there are none" : `the topics are ${names.join(", ")}`;
		throw new ClusterError("BAD_CONFIG", `there is no topic ${topic}; ${known}`);
	}
};
export { LocalCluster, startCluster };

//# sourceMappingURL=local-cluster.js.map