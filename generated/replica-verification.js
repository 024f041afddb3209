import { errorCodes } from "./common.js";
import { setTimeout } from "node:timers/promises";
import { apis, forEachBatch } from "./protocol.js";
import { listOffsets, partitionName } from "./client2.js";
import { clusterOptions, withCluster } from "./cluster2.js";
import { one } from "./options.js";
import { logLine, timeText } from "./log2.js";
import { stopSignal } from "./stop-signal.js";
import { matchingTopics } from "./topic-search.js";
import { messageOf } from "./output2.js";
// packages/cli/src/scripts/data/replica-verification.ts
const debuggingReplicaId = -2;
const reportIntervalMs = 3e4;
const fetchBytes = 1048576;
const fetchBytesMax = 52428800;
const pauseMs = 1e3;
const replicaVerification = {
	purpose: "Compares the replicas of topics, batch by batch, and says how far they lag.",
	options: {
		...clusterOptions,
		"topics-include": one("A regular expression: the topics to compare (.*)."),
		"topic-white-list": one("What --topics-include was called until 2.x."),
		time: one("Where to begin: a timestamp, -1 at the end (the default), -2 at the beginning."),
		"report-interval-ms": one("Milliseconds between two reports (30000)."),
		"fetch-size": one("Bytes of a partition in one fetch."),
		"max-wait-ms": one("Accepted.")
	},
	run: (options, context) => withCluster(options, context, async (client) => {
		const expression = options.one("topics-include") ?? options.one("topic-white-list") ?? ".*";
		const topics = await matchingTopics(client, expression, true)();
		if (topics.length === 0) throw new Error(`No topics found that match ${expression}.`);
		const partitions = await partitionsOf(client, topics, options.wholeNumber("time") ?? -1);
		process.stdout.write(`${timeText()}: verification process is started\n`);
		const stop = stopSignal();
		await verify(client, partitions, options, stop);
		return stop.exitCode;
	})
};
async function partitionsOf(client, topics, time) {
	const found = [];
	for (const topic of topics) {
		const name = topic.name ?? "";
		const indexes = topic.partitions.map(({ partitionIndex }) => partitionIndex);
		const starts = await listOffsets(client, name, indexes, time);
		for (const { partitionIndex: partition, replicaNodes } of topic.partitions) {
			const verifiedOffset = Math.max(0, starts.get(partition) ?? 0);
			const about = {
				topic,
				partition,
				name: partitionName(name, partition)
			};
			found.push({
				...about,
				replicas: replicaNodes,
				verifiedOffset
			});
		}
	}
	return found;
}
async function verify(client, partitions, options, stop) {
	const intervalMs = options.wholeNumber("report-interval-ms") ?? reportIntervalMs;
	const maxBytes = options.wholeNumber("fetch-size") ?? fetchBytes;
	const brokers = [...new Set(partitions.flatMap(({ replicas }) => replicas))];
	let reportMs = performance.now() + intervalMs;
	while (!stop.isStopped) {
		const copies = await stop.orDone(Promise.all(brokers.map((broker) => copiesOf(client, broker, partitions, maxBytes))));
		if (copies === "stopped") return;
		let worst = {
			lag: -1,
			name: "",
			offset: -1
		};
		let hasMoved = false;
		for (const partition of partitions) {
			const before = partition.verifiedOffset;
			const all = copies.flatMap((each) => each.get(partition.name) ?? []);
			compare(partition, all);
			hasMoved ||= partition.verifiedOffset > before;
			const lag = Math.max(-1, ...all.map(({ highWatermark }) => highWatermark)) - partition.verifiedOffset;
			if (lag > worst.lag) worst = {
				lag,
				name: partition.name,
				offset: partition.verifiedOffset
			};
		}
		if (performance.now() >= reportMs) {
			reportMs = performance.now() + intervalMs;
			process.stdout.write(`${timeText()}: max lag is ${worst.lag} for partition ${worst.name} at offset ${worst.offset} among ${partitions.length} partitions\n`);
		}
		if (!hasMoved) await stop.orDone(setTimeout(Math.min(pauseMs, intervalMs)));
	}
}
function compare(partition, copies) {
	const [first, ...others] = copies;
	if (first === void 0 || copies.length < partition.replicas.length) return;
	for (const [at, batch] of first.batches.entries()) {
		for (const copy of copies) {
			const there = copy.batches[at];
			if (there === void 0 || there.lastOffset >= copy.highWatermark) return;
		}
		for (const other of others) tellDifference(partition, {
			first,
			batch
		}, other, at);
		partition.verifiedOffset = batch.lastOffset + 1;
	}
}
function tellDifference({ name }, { first, batch }, other, at) {
	const there = other.batches[at];
	if (there.lastOffset !== batch.lastOffset) throw new Error(`${timeText()}: partition ${name}: replica ${first.replica}'s offset ${batch.lastOffset} doesn't match replica ${other.replica}'s offset ${there.lastOffset}`);
	if (there.crc === batch.crc) return;
	process.stdout.write(`${timeText()}: partition ${name} has unmatched checksum at offset ${batch.lastOffset}; replica ${first.replica}'s checksum ${batch.crc}; replica ${other.replica}'s checksum ${there.crc}\n`);
}
async function copiesOf(client, replica, partitions, partitionMaxBytes) {
	const held = partitions.filter(({ replicas }) => replicas.includes(replica));
	const found = new Map();
	try {
		const answer = await (await client.broker(replica)).request(apis.fetch, {
			replicaId: debuggingReplicaId,
			replicaState: {
				replicaId: debuggingReplicaId,
				replicaEpoch: -1
			},
			maxWaitMs: 0,
			minBytes: 0,
			maxBytes: fetchBytesMax,
			isolationLevel: 0,
			rackId: "",
			topics: [...Map.groupBy(held, ({ topic }) => topic)].map(([topic, group]) => ({
				topic: topic.name ?? "",
				topicId: topic.topicId,
				partitions: group.map(({ partition, verifiedOffset }) => ({
					partition,
					fetchOffset: verifiedOffset,
					partitionMaxBytes
				}))
			}))
		});
		for (const { topic, topicId, partitions: answered } of answer.responses) for (const { partitionIndex, errorCode, highWatermark, records } of answered) {
			const asked = held.find((each) => each.partition === partitionIndex && (each.topic.name === topic || each.topic.topicId === topicId));
			if (asked === void 0 || errorCode !== errorCodes.NONE) continue;
			const batches = [];
			if (records !== null) forEachBatch(records, (header) => batches.push(header));
			found.set(asked.name, {
				replica,
				highWatermark,
				batches
			});
		}
	} catch (error) {
		logLine("WARN", `Broker ${replica} cannot be read: ${messageOf(error)}`);
	}
	return found;
}
export { replicaVerification };

//# sourceMappingURL=replica-verification.js.map