import { nameOf } from "./client2.js";
import { CliError, UsageError } from "./tool.js";
import { describeProducers, describeTransaction, fenceProducer, hangs, listTransactions, openTransactions, writeAbortMarker } from "./partition-producers.js";
import { printLine } from "./output2.js";
import { clusterOptions, withCluster } from "./cluster2.js";
import { one } from "./options.js";
import { tabbedTable } from "./columns.js";
import { subcommandOf } from "./subcommand.js";
// packages/cli/src/scripts/admin/transactions.ts
const minuteMs = 6e4;
const timeoutMinutesMax = 15;
const fenceTimeoutMs = 3e4;
const commands = {
	list,
	describe,
	"describe-producers": producers,
	abort,
	"find-hanging": findHanging,
	forceTerminateTransaction: terminate
};
const names = Object.keys(commands);
const transactions = {
	purpose: names.join(" | "),
	options: {
		...clusterOptions,
		"transactional-id": {
			...one("The id to describe or to fence."),
			alias: "transactionalId"
		},
		"duration-filter": one("List only transactions that have run for more milliseconds."),
		"transactional-id-pattern": one("List only ids that match this regular expression."),
		topic: one("The topic to look at."),
		partition: one("Its partition."),
		"broker-id": one("Ask the replicas on this broker, not the leaders."),
		"max-transaction-timeout": one("Find only transactions without a write for so many minutes; 15 by default."),
		"start-offset": one("Abort the transaction that begins there."),
		"producer-id": one("Instead of --start-offset: abort the transaction of this producer."),
		"producer-epoch": one("The epoch of that producer."),
		"coordinator-epoch": one("The epoch in its last marker.")
	},
	run: (options, context) => {
		const command = commands[subcommandOf(options, names)];
		return withCluster(options, context, (client) => command(client, options));
	}
};
const printTable = (head, rows) => printLine(tabbedTable([head.split(" "), ...rows]));
function needNumber(options, name) {
	const value = options.wholeNumber(name);
	if (value === void 0) throw new UsageError(`Missing required argument --${name}`);
	return value;
}
const partitionIn = (options) => ({
	topic: options.need("topic"),
	partition: needNumber(options, "partition")
});
async function list(client, options) {
	const listing = await listTransactions(client, {
		durationFilter: options.wholeNumber("duration-filter") ?? -1,
		transactionalIdPattern: options.one("transactional-id-pattern") ?? null
	});
	printTable("TransactionalId Coordinator ProducerId TransactionState", listing.transactions.map((each) => [
		each.transactionalId,
		each.coordinator,
		each.producerId,
		each.state
	]));
}
async function describe(client, options) {
	const id = options.need("transactional-id");
	const { coordinator, producerId, producerEpoch, state, timeoutMs, startedMs, partitions } = await describeTransaction(client, id);
	const times = startedMs === null ? ["None", "None"] : [startedMs, Date.now() - startedMs];
	const due = partitions.map(nameOf).join();
	printTable("CoordinatorId TransactionalId ProducerId ProducerEpoch TransactionState TransactionTimeoutMs CurrentTransactionStartTimeMs TransactionDurationMs TopicPartitions", [[
		coordinator,
		id,
		producerId,
		producerEpoch,
		state,
		timeoutMs,
		...times,
		due
	]]);
}
async function producers(client, options) {
	const scope = {
		...partitionIn(options),
		brokerId: options.wholeNumber("broker-id")
	};
	printTable("ProducerId ProducerEpoch LatestCoordinatorEpoch LastSequence LastTimestamp CurrentTransactionStartOffset", (await describeProducers(client, scope)).map((each) => [
		each.producerId,
		each.producerEpoch,
		each.coordinatorEpoch,
		each.lastSequence,
		each.lastTimestampMs,
		each.startOffset ?? "None"
	]));
}
async function findHanging(client, options) {
	const topic = options.one("topic");
	const partition = options.wholeNumber("partition");
	const brokerId = options.wholeNumber("broker-id");
	if (topic === void 0 && brokerId === void 0) throw new UsageError("find-hanging needs --topic or --broker-id.");
	if (topic === void 0 && partition !== void 0) throw new UsageError("--partition needs --topic.");
	const quietMs = (options.wholeNumber("max-transaction-timeout") ?? timeoutMinutesMax) * minuteMs;
	const open = await openTransactions(client, {
		topic,
		partition,
		brokerId
	});
	const nowMs = Date.now();
	printTable("Topic Partition ProducerId ProducerEpoch CoordinatorEpoch StartOffset LastTimestamp Duration(min)", open.filter((each) => hangs(each) && nowMs - each.lastTimestampMs > quietMs).map((each) => [
		each.topic,
		each.partition,
		each.producerId,
		each.producerEpoch,
		each.coordinatorEpoch,
		each.startOffset ?? -1,
		each.lastTimestampMs,
		Math.floor((nowMs - each.lastTimestampMs) / minuteMs)
	]));
}
async function abort(client, options) {
	const place = partitionIn(options);
	const startOffset = options.wholeNumber("start-offset");
	if (startOffset !== void 0) {
		const found = (await describeProducers(client, place)).find((each) => each.startOffset === startOffset);
		if (found !== void 0) return writeAbortMarker(client, found);
		throw new CliError(`Could not find any open transactions starting at offset ${startOffset} on partition ${nameOf(place)}`);
	}
	if (!options.has("producer-id")) throw new UsageError("abort needs --start-offset, or --producer-id, --producer-epoch and --coordinator-epoch.");
	return writeAbortMarker(client, {
		...place,
		producerId: needNumber(options, "producer-id"),
		producerEpoch: needNumber(options, "producer-epoch"),
		coordinatorEpoch: needNumber(options, "coordinator-epoch")
	});
}
function terminate(client, options) {
	const transactionalId = options.need("transactional-id");
	return fenceProducer(client, {
		transactionalId,
		timeoutMs: fenceTimeoutMs
	});
}
export { transactions };

//# sourceMappingURL=transactions2.js.map