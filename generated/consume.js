import { PartitionReader, Subscription, listOffsets } from "./client2.js";
import { UsageError } from "./tool.js";
import { writeOut } from "./output2.js";
import { stopSignal } from "./stop-signal.js";
import { withClient } from "./client3.js";
// packages/cli/src/commands/consume.ts
const commitIntervalMs = 1e3;
async function consume(topics, options) {
	checkOptions(topics, options);
	const format = formatter(options.format);
	const stop = stopSignal();
	await withClient(options, async (client) => {
		const source = options.group === void 0 ? await stop.orDone(assignedSource(client, topics, options)) : groupSource(client, topics, options, options.group);
		if (source === "stopped") return;
		let printed = 0;
		let lastRecordMs = performance.now();
		try {
			for (;;) {
				const records = await stop.orDone(source.poll());
				if (records === "stopped") return;
				for (const record of records) {
					if (!await writeOut(format(record))) return;
					source.printed(record);
					lastRecordMs = performance.now();
					if (++printed === options.maxMessages) return;
				}
				if (options.exitAtEnd === true && source.isAtEnd()) return;
				if (options.timeoutMs !== void 0 && performance.now() - lastRecordMs > options.timeoutMs) return;
			}
		} finally {
			await source.close();
		}
	});
}
function checkOptions(topics, options) {
	if (options.offset !== void 0 && options.partition === void 0) throw new UsageError("--offset needs --partition.");
	if (options.partition !== void 0 && topics.length > 1) throw new UsageError("--partition goes with one topic.");
	if (options.group !== void 0 && options.partition !== void 0) throw new UsageError("--group shares the partitions out itself; omit --partition.");
}
async function assignedSource(client, topics, options) {
	const positions = [];
	for (const topic of topics) {
		const all = (await client.topic(topic)).partitions.map((partition) => partition.partitionIndex);
		if (options.partition !== void 0 && !all.includes(options.partition)) throw new UsageError(`${topic} has partitions 0 to ${all.length - 1}, not ${options.partition}.`);
		const wanted = options.partition === void 0 ? all : [options.partition];
		const starts = await startOffsets(client, topic, wanted, options);
		for (const partition of wanted) positions.push({
			topic,
			partition,
			nextOffset: starts.get(partition) ?? 0,
			highWatermark: -1
		});
	}
	const reader = readerFor(client, options);
	reader.assign(positions);
	return {
		poll: () => reader.poll(),
		printed: () => {},
		isAtEnd: () => reader.isAtEnd,
		close: async () => {}
	};
}
function readerFor(client, options) {
	const readCommitted = options.isolation === "read_committed";
	if (options.offset !== void 0) return new PartitionReader(client, { readCommitted });
	const to = options.fromBeginning === true ? -2 : -1;
	return new PartitionReader(client, {
		readCommitted,
		whenGone: {
			to,
			tell: tellGone
		}
	});
}
function tellGone({ topic, partition, nextOffset }, to) {
	const what = to > nextOffset ? `offsets ${nextOffset} to ${to - 1} were deleted before they were read` : `offset ${nextOffset} is beyond the end of its log, which may be that of a new topic`;
	process.stderr.write(`${topic}-${partition}: ${what}. Going on at ${to}.\n`);
}
async function startOffsets(client, topic, partitions, options) {
	const { offset } = options;
	if (offset !== void 0) return new Map(partitions.map((partition) => [partition, offset]));
	return listOffsets(client, topic, partitions, options.fromBeginning === true ? -2 : -1, options.isolation === "read_committed");
}
function groupSource(client, topics, options, groupId) {
	const subscription = new Subscription(client, {
		findTopics: () => Promise.all(topics.map((topic) => client.topic(topic))),
		groupId,
		readCommitted: options.isolation === "read_committed",
		startAt: options.fromBeginning === true ? -2 : -1,
		autoCommitMs: commitIntervalMs,
		tellGone
	});
	return {
		poll: () => subscription.poll(),
		printed: (record) => subscription.done(record),
		isAtEnd: () => subscription.isAtEnd,
		close: () => subscription.close()
	};
}
const textOf = (bytes) => bytes === null ? "" : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("utf8");
function formatter(format) {
	switch (format) {
		case "value": return (record) => `${textOf(record.value)}\n`;
		case "key-value": return (record) => `${textOf(record.key)}\t${textOf(record.value)}\n`;
		case "json": return (record) => `${JSON.stringify(jsonOf(record))}\n`;
		default: return patternFormatter(format);
	}
}
function jsonOf(record) {
	return {
		topic: record.topic,
		partition: record.partition,
		offset: record.offset,
		timestampMs: record.timestampMs,
		key: record.key === null ? null : textOf(record.key),
		value: record.value === null ? null : textOf(record.value),
		headers: record.headers.map(({ key, value }) => ({
			key,
			value: value === null ? null : textOf(value)
		}))
	};
}
function patternFormatter(format) {
	const fields = {
		t: (record) => record.topic,
		p: (record) => String(record.partition),
		o: (record) => String(record.offset),
		T: (record) => String(record.timestampMs),
		k: (record) => textOf(record.key),
		v: (record) => textOf(record.value),
		s: (record) => textOf(record.value),
		"%": () => "%"
	};
	const unescaped = format.replaceAll("\\n", "\n").replaceAll("\\t", "	");
	for (const [, letter = ""] of unescaped.matchAll(/%(.)/g)) if (fields[letter] === void 0) throw new UsageError(`--format does not know %${letter}; it knows %t %p %o %T %k %v %%.`);
	return (record) => unescaped.replaceAll(/%(.)/g, (_, letter) => fields[letter]?.(record) ?? "");
}
export { consume };

//# sourceMappingURL=consume.js.map