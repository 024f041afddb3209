import { ClusterClient, Subscription } from "./client2.js";
import { UsageError } from "./tool.js";
import { tidyHosts, untilReached } from "./cluster2.js";
import { flag, one } from "./options.js";
import { tellGone } from "./consumer-source.js";
import { logLine } from "./log2.js";
import { pollPatiently } from "./patience.js";
import { RecordSink, maxBlockMsOf } from "./record-sink.js";
import { isReadCommitted, settingsOf } from "./settings.js";
import { stopSignal } from "./stop-signal.js";
import { matchingTopics } from "./topic-search.js";
// packages/cli/src/scripts/data/mirror-maker.ts
const commitIntervalMs = 6e4;
const mirrorMaker = {
	purpose: "Copies topics from one cluster to another, each record at least once.",
	options: {
		"consumer.config": one("A properties file: bootstrap.servers of the source, and group.id."),
		"producer.config": one("A properties file: bootstrap.servers of the target."),
		include: one("A regular expression: the topics to copy."),
		whitelist: one("What --include was called until 2.x."),
		"abort.on.send.failure": one("false goes on after records that the target refuses."),
		"offset.commit.interval.ms": one("How often the position is committed (60000)."),
		"num.streams": one("Accepted; one stream copies everything."),
		"new.consumer": flag("Accepted."),
		"message.handler": one("Not supported."),
		"message.handler.args": one("Not supported."),
		"consumer.rebalance.listener": one("Not supported."),
		"rebalance.listener.args": one("Not supported.")
	},
	run: async (options) => {
		for (const name of ["message.handler", "consumer.rebalance.listener"]) if (options.has(name)) throw new UsageError(`--${name} names a class of Java, which cannot be loaded here.`);
		const from = settingsOf(options, {
			files: ["consumer.config"],
			lines: []
		});
		const to = settingsOf(options, {
			files: ["producer.config"],
			lines: []
		});
		const source = clientOf(from, "consumer.config");
		const target = clientOf(to, "producer.config");
		const stop = stopSignal();
		const subscription = new Subscription(source, {
			findTopics: matchingTopics(source, includedBy(options), false),
			groupId: from.get("group.id") ?? "mirror-maker",
			readCommitted: isReadCommitted(from.get("isolation.level")),
			startAt: from.get("auto.offset.reset") === "earliest" ? -2 : -1,
			autoCommitMs: options.wholeNumber("offset.commit.interval.ms") ?? commitIntervalMs,
			tellGone
		});
		try {
			const reached = Promise.all([untilReached(source), untilReached(target)]);
			if (await stop.orDone(reached) !== "stopped") {
				await refuseItself(source, target);
				await copyAll(subscription, new Target(target, to, options), stop);
			}
		} finally {
			await subscription.close();
			await Promise.all([source.close(), target.close()]);
		}
		return stop.exitCode;
	}
};
function includedBy(options) {
	const expression = options.one("include") ?? options.one("whitelist");
	if (expression === void 0) throw new UsageError("--include names the topics to copy; .* is all of them.");
	return expression;
}
function clientOf(settings, option) {
	const servers = settings.get("bootstrap.servers");
	if (servers === void 0) throw new UsageError(`--${option} is a file that has to say bootstrap.servers.`);
	return new ClusterClient({
		bootstrapServers: tidyHosts(servers),
		clientId: settings.get("client.id") ?? "mirror-maker",
		retryTimeoutMs: maxBlockMsOf(settings)
	});
}
async function refuseItself(source, target) {
	const [from, to] = await Promise.all([source.metadata([]), target.metadata([])]);
	if (from.clusterId !== null && from.clusterId === to.clusterId) throw new UsageError(`Source and target are the same cluster, ${from.clusterId}.`);
}
async function copyAll(subscription, target, stop) {
	while (!stop.isStopped) {
		const records = await pollPatiently(() => subscription.poll(), stop);
		if (records === "stopped") return;
		if (records.length === 0) continue;
		await target.write(records);
		for (const record of records) subscription.done(record);
	}
}
var Target = class {
	#client;
	#settings;
	#aborts;
	#sinks = new Map();
	#failure = null;
	constructor(client, settings, options) {
		this.#client = client;
		this.#settings = settings;
		this.#aborts = options.one("abort.on.send.failure")?.trim() !== "false";
	}
	async write(records) {
		for (const { topic, key, value, headers, timestampMs } of records) await this.#sink(topic).send({
			key,
			value,
			headers,
			timestampMs
		});
		await Promise.all([...this.#sinks.values()].map((sink) => sink.flush()));
		if (this.#failure !== null && this.#aborts) throw new Error(this.#failure);
		this.#failure = null;
	}
	#sink(topic) {
		let sink = this.#sinks.get(topic);
		if (sink !== void 0) return sink;
		sink = new RecordSink(this.#client, topic, this.#settings, ({ error, records }) => {
			if (error === null) return;
			this.#failure = `${records.length} records of ${topic} were not copied: ${error}`;
			logLine("ERROR", this.#failure);
		});
		this.#sinks.set(topic, sink);
		return sink;
	}
};
export { mirrorMaker };

//# sourceMappingURL=mirror-maker.js.map