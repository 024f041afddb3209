import { ClusterClient, Subscription, partitionName } from "./client2.js";
import { bootstrapServersFor, clusterOptions, untilReached } from "./cluster2.js";
import { flag, one } from "./options.js";
import { tellGone } from "./consumer-source.js";
import { tellEvent } from "./events.js";
import { pollPatiently } from "./patience.js";
import { isReadCommitted, settingsOf } from "./settings.js";
import { stopSignal } from "./stop-signal.js";
import { namedTopics } from "./topic-search.js";
// packages/cli/src/scripts/data/verifiable-consumer.ts
const autoCommitMs = 5e3;
const verifiableConsumer = {
	purpose: "Reads a topic as a member of a group and prints a line of JSON for whatever happens.",
	options: {
		...clusterOptions,
		topic: one("The topic to read."),
		"group-id": one("The consumer group."),
		"max-messages": one("End after so many; without it, on Ctrl-C."),
		verbose: flag("Print every record."),
		"enable-autocommit": flag("Commit every five seconds, and not after each fetch."),
		"reset-policy": one("Where a group begins that is new: earliest (the default) or latest."),
		"consumer.config": one("A properties file for the consumer."),
		"group-instance-id": one("Accepted."),
		"group-protocol": one("Accepted; the member is a classic one."),
		"group-remote-assignor": one("Accepted."),
		"session-timeout": one("Accepted."),
		"assignment-strategy": one("Accepted; partitions are assigned in ranges.")
	},
	run: async (options, context) => {
		const topic = options.need("topic");
		const groupId = options.need("group-id");
		const settings = settingsOf(options, {
			files: ["consumer.config", "command-config"],
			lines: []
		});
		const client = new ClusterClient({ bootstrapServers: bootstrapServersFor(options, context) });
		const stop = stopSignal();
		const tellPartitions = (name) => (partitions) => tellEvent(name, { partitions: partitions.map((each) => ({
			topic: each.topic,
			partition: each.partition
		})) });
		const subscription = new Subscription(client, {
			findTopics: namedTopics(client, [topic]),
			groupId,
			readCommitted: isReadCommitted(settings.get("isolation.level")),
			startAt: options.one("reset-policy") === "latest" ? -1 : -2,
			autoCommitMs: options.has("enable-autocommit") ? autoCommitMs : null,
			tellGone,
			onAssigned: tellPartitions("partitions_assigned"),
			onRevoked: tellPartitions("partitions_revoked")
		});
		try {
			tellEvent("startup_complete");
			await stop.orDone(untilReached(client, 1e400));
			await consume(subscription, options, stop);
		} finally {
			await subscription.close();
			await client.close();
		}
		tellEvent("shutdown_complete");
		return stop.exitCode;
	}
};
async function consume(subscription, options, stop) {
	const limit = options.limit("max-messages");
	for (let consumed = 0; consumed < limit && !stop.isStopped;) {
		const polled = await pollPatiently(() => subscription.poll(), stop);
		if (polled === "stopped") return;
		if (polled.length === 0) continue;
		const records = polled.slice(0, limit - consumed);
		consumed += records.length;
		if (options.has("verbose")) records.forEach(tellRecord);
		tellEvent("records_consumed", {
			count: records.length,
			partitions: summaryOf(records)
		});
		for (const record of records) subscription.done(record);
		if (options.has("enable-autocommit")) continue;
		const offsets = await subscription.commit();
		tellEvent("offsets_committed", {
			offsets,
			success: true
		});
	}
}
const textOf = (bytes) => bytes === null ? null : Buffer.from(bytes).toString();
function tellRecord({ key, value, topic, partition, offset }) {
	const texts = {
		key: textOf(key),
		value: textOf(value)
	};
	tellEvent("record_data", {
		...texts,
		topic,
		partition,
		offset
	});
}
const summaryOf = (records) => [...Map.groupBy(records, ({ topic, partition }) => partitionName(topic, partition)).values()].map((group) => {
	const [first, last] = [group[0], group.at(-1)];
	return {
		topic: first.topic,
		partition: first.partition,
		count: group.length,
		minOffset: first.offset,
		maxOffset: last.offset
	};
});
export { verifiableConsumer };

//# sourceMappingURL=verifiable-consumer.js.map