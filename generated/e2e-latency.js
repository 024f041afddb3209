import { errorCodes } from "./common.js";
import "./protocol.js";
import { ClusterClient, PartitionReader, Producer, listOffsets } from "./client2.js";
import { UsageError } from "./tool.js";
import { clientSettings, clusterOptions, tidyHosts, untilReached } from "./cluster2.js";
import { one } from "./options.js";
import { producerOptionsOf } from "./producer-settings.js";
import { stopSignal } from "./stop-signal.js";
import { createTopics } from "./topics.js";
import { throwIfRefused } from "./errors.js";
// packages/cli/src/scripts/data/e2e-latency.ts
const reportEvery = 1e3;
const waitMs = 6e4;
const names = [
	"bootstrap-server",
	"topic",
	"num-records",
	"producer-acks",
	"record-size"
];
const e2eLatency = {
	purpose: "Measures the time from sending a record to reading it, one after the other.",
	options: {
		...clusterOptions,
		topic: one("The topic; its first partition is used."),
		"num-records": one("How many records."),
		"producer-acks": one("1 or all."),
		"record-size": one("Bytes of each record."),
		"record-key-size": one("Accepted."),
		"num-headers": one("Accepted."),
		"record-header-key-size": one("Accepted."),
		"record-header-size": one("Accepted.")
	},
	run: async (options) => {
		const wanted = argumentsOf(options);
		const client = new ClusterClient({ bootstrapServers: tidyHosts(wanted["bootstrap-server"]) });
		try {
			await untilReached(client);
			const { topic } = wanted;
			await ensureTopic(client, topic);
			const settings = new Map([...wanted.settings, ["acks", wanted["producer-acks"]]]);
			const producer = new Producer(client, {
				topic,
				...producerOptionsOf(settings)
			});
			await producer.open();
			const counts = [wanted["num-records"], wanted["record-size"]].map(Number);
			const stop = stopSignal();
			const latencies = await measure({
				client,
				producer,
				topic,
				stop
			}, counts[0] ?? 0, counts[1] ?? 0);
			if (latencies.length > 0) printSummary(latencies);
			return stop.exitCode;
		} finally {
			await client.close();
		}
	}
};
async function ensureTopic(client, name) {
	const { topics } = await client.metadata([name]);
	if (topics[0]?.errorCode === errorCodes.NONE) return;
	process.stdout.write(`Topic "${name}" does not exist. Will create topic with 1 partition(s) and replication factor = 1\n`);
	for (const topic of await createTopics(client, [{
		name,
		partitions: 1,
		replicationFactor: 1
	}])) if (topic.errorCode !== errorCodes.TOPIC_ALREADY_EXISTS) throwIfRefused(topic);
	await client.topic(name, true);
}
function argumentsOf(options) {
	const { rest } = options;
	const values = names.map((name, at) => options.one(name) ?? rest[at]);
	if (names.filter((_, at) => values[at] === void 0).length > 0 || rest.length > names.length + 1) throw new UsageError("USAGE: kafka-e2e-latency.sh broker_list topic num_messages producer_acks message_size_bytes [optional] properties_file");
	const found = Object.fromEntries(names.map((name, at) => [name, values[at] ?? ""]));
	if (!["1", "all"].includes(found["producer-acks"] ?? "")) throw new UsageError("Latency testing requires synchronous acknowledgement. Please use 1 or all");
	const file = options.one("command-config") ?? rest[names.length];
	return {
		...found,
		settings: clientSettings(file)
	};
}
async function measure(about, count, size) {
	const { client, producer, topic, stop } = about;
	const nextOffset = (await listOffsets(client, topic, [0], -1)).get(0) ?? 0;
	const reader = new PartitionReader(client, { readCommitted: false });
	reader.assign([{
		topic,
		partition: 0,
		nextOffset,
		highWatermark: -1
	}]);
	const latencies = [];
	while (latencies.length < count) {
		const latencyMs = await stop.orDone(latencyOf(producer, reader, size));
		if (latencyMs === "stopped") break;
		if (latencies.length % reportEvery === 0) process.stdout.write(`${latencies.length}\t${latencyMs}\n`);
		latencies.push(latencyMs);
	}
	return latencies;
}
async function latencyOf(producer, reader, size) {
	const value = Buffer.alloc(size, 65 + Math.floor(Math.random() * 26));
	const startMs = performance.now();
	await producer.send({
		key: null,
		value
	}, 0);
	await producer.flush();
	while ((await reader.poll()).length === 0) if (performance.now() - startMs > waitMs) throw new Error(`poll() timed out before finding a result (timeout:[${waitMs}])`);
	return performance.now() - startMs;
}
function printSummary(latencies) {
	const average = latencies.reduce((sum, each) => sum + each, 0) / latencies.length;
	const sorted = latencies.toSorted((a, b) => a - b);
	const at = (share) => Math.floor(sorted[Math.floor(sorted.length * share)] ?? 0);
	process.stdout.write(`Avg latency: ${average.toFixed(4)} ms\n`);
	process.stdout.write(`Percentiles: 50th = ${at(.5)}, 99th = ${at(.99)}, 99.9th = ${at(.999)}\n`);
}
export { e2eLatency };

//# sourceMappingURL=e2e-latency.js.map