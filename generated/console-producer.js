import { ClusterClient } from "./client2.js";
import { UsageError } from "./tool.js";
import { linesOf } from "./lines.js";
import { bootstrapServersFor, clusterOptions } from "./cluster2.js";
import { flag, many, one, optional } from "./options.js";
import { isTrue, settingsOf } from "./settings.js";
import { logLine } from "./log2.js";
import { RecordSink, maxBlockMsOf } from "./record-sink.js";
import { stopSignal, untilStopped } from "./stop-signal.js";
// packages/cli/src/scripts/data/line-reader.ts
const different = [
	["headers.delimiter", "headers.separator"],
	["headers.delimiter", "headers.key.separator"],
	["headers.separator", "headers.key.separator"],
	["null.marker", "key.separator"],
	["null.marker", "headers.separator"],
	["null.marker", "headers.delimiter"],
	["null.marker", "headers.key.separator"]
];
const defaults = {
	"key.separator": "	",
	"headers.delimiter": "	",
	"headers.separator": ",",
	"headers.key.separator": ":"
};
function lineReader(settings) {
	const textOf = (name) => settings.get(name) ?? defaults[name];
	for (const [one, other] of different) if (textOf(one) !== void 0 && textOf(one) === textOf(other)) throw new Error(`${one} and ${other} may not be equal`);
	const separator = (name) => Buffer.from(textOf(name) ?? "");
	const ignoresErrors = isTrue(settings.get("ignore.error"));
	const nullMarker = settings.get("null.marker");
	const orNull = (bytes) => nullMarker !== void 0 && bytes.equals(Buffer.from(nullMarker)) ? null : bytes;
	const hasHeaders = isTrue(settings.get("parse.headers"));
	const hasKey = isTrue(settings.get("parse.key"));
	return (line, lineNumber) => {
		let rest = line;
		const take = (name, called) => {
			const by = separator(name);
			const at = rest.indexOf(by);
			if (at < 0 && ignoresErrors) return null;
			if (at < 0) throw new Error(`No ${called} found on line number ${lineNumber}: '${line.toString()}'`);
			const part = rest.subarray(0, at);
			rest = rest.subarray(at + by.length);
			return part;
		};
		const headerText = hasHeaders ? take("headers.delimiter", "headers delimiter") : null;
		const key = hasKey ? take("key.separator", "key separator") : null;
		const headers = splitBy(headerText === null ? null : orNull(headerText), separator("headers.separator")).map((pair) => headerOf(pair, separator("headers.key.separator"), {
			lineNumber,
			ignoresErrors,
			orNull
		}));
		return {
			key: key === null ? null : orNull(key),
			value: orNull(rest),
			headers
		};
	};
}
function splitBy(text, separator) {
	if (text === null) return [];
	const parts = [];
	let from = 0;
	for (let at = text.indexOf(separator); at >= 0; at = text.indexOf(separator, from)) {
		parts.push(text.subarray(from, at));
		from = at + separator.length;
	}
	parts.push(text.subarray(from));
	while (parts.length > 1 && parts.at(-1)?.length === 0) parts.pop();
	return parts;
}
function headerOf(pair, separator, how) {
	const at = pair.indexOf(separator);
	if (at < 0 && how.ignoresErrors) return {
		key: pair.toString(),
		value: null
	};
	if (at < 0) throw new Error(`No header key separator found in pair '${pair.toString()}' on line number ${how.lineNumber}`);
	const key = how.orNull(pair.subarray(0, at));
	if (key === null) throw new Error("Header keys should not be equal to the null marker as they can't be null");
	return {
		key: key.toString(),
		value: how.orNull(pair.subarray(at + separator.length))
	};
}
// packages/cli/src/scripts/data/console-producer.ts
const settingOptions = {
	"request-required-acks": "acks",
	"batch-size": "batch.size",
	"max-partition-memory-bytes": "batch.size",
	"max-block-ms": "max.block.ms"
};
const consoleProducer = {
	purpose: "Reads lines from standard input and writes each to a topic.",
	options: {
		...clusterOptions,
		topic: one("The topic to write to. It is created if the brokers may do that."),
		"reader-property": many("How lines are read: parse.key=true, key.separator=: …"),
		property: many("What --reader-property was called until 4.x."),
		"reader-config": one("A properties file with the same."),
		"line-reader": one("Only the LineMessageReader of Kafka."),
		"producer-property": many("A setting of the producer: acks=all, compression.type=gzip …"),
		"command-property": many("The same."),
		"producer.config": one("A properties file for the producer."),
		"request-required-acks": one("Who must have a record: all (-1), 1 or 0."),
		"compression-codec": optional("none, gzip (also without a value), snappy, lz4 or zstd."),
		sync: flag("One record at a time."),
		"batch-size": one("Bytes of a batch."),
		"max-partition-memory-bytes": one("The same."),
		"max-block-ms": one("How long the topic is waited for."),
		timeout: one("Accepted; records are sent as soon as the input pauses."),
		"message-send-max-retries": one("Accepted; a record is tried until it is stored or too late."),
		"retry-backoff-ms": one("Accepted."),
		"request-timeout-ms": one("Accepted."),
		"metadata-expiry-ms": one("Accepted."),
		"max-memory-bytes": one("Accepted."),
		"socket-buffer-size": one("Accepted."),
		"queue-size": one("Accepted for the tools of 1.x and earlier."),
		"queue-enqueuetimeout-ms": one("Accepted for the tools of 1.x and earlier."),
		"key-serializer": one("Accepted for the tools of 1.x and earlier."),
		"value-serializer": one("Accepted for the tools of 1.x and earlier."),
		"old-producer": flag("Accepted for the tools of 1.x and earlier.")
	},
	run: async (options, context) => {
		const topic = options.need("topic");
		const settings = producerSettings(options);
		const read = lineReader(readerSettings(options));
		const client = new ClusterClient({
			bootstrapServers: bootstrapServersFor(options, context),
			clientId: settings.get("client.id") ?? "console-producer",
			retryTimeoutMs: maxBlockMsOf(settings)
		});
		let hasFailed = false;
		const sink = new RecordSink(client, topic, settings, (delivery) => {
			if (delivery.error !== null) hasFailed = true;
			tellFailed(topic, delivery);
		});
		const stop = stopSignal();
		const afterEach = async () => {
			if (options.has("sync")) await sink.flush();
			if (options.has("sync") && hasFailed) throw new Error(`${topic} did not take the record.`);
		};
		try {
			await sendLines(async (line, number) => sink.send(read(line, number)).then(afterEach), stop);
		} finally {
			await sink.flush();
			await client.close();
		}
		return stop.exitCode === 0 && hasFailed ? 1 : stop.exitCode;
	}
};
function tellFailed(topic, { records, error }) {
	if (error === null) return;
	const sizeOf = (bytes) => bytes === null ? "null" : `${bytes.length} bytes`;
	for (const { key, value } of records) logLine("ERROR", `Error when sending message to topic ${topic} with key: ${sizeOf(key)}, value: ${sizeOf(value)} with error: ${error}`);
}
function producerSettings(options) {
	const settings = settingsOf(options, {
		files: ["producer.config", "command-config"],
		lines: ["producer-property", "command-property"]
	});
	for (const [option, name] of Object.entries(settingOptions)) {
		const value = options.one(option);
		if (value !== void 0) settings.set(name, value);
	}
	if (options.has("compression-codec")) settings.set("compression.type", options.one("compression-codec") || "gzip");
	return settings;
}
function readerSettings(options) {
	const className = options.one("line-reader");
	if (className !== void 0 && !/(^|[.$])LineMessageReader$/.test(className)) throw new UsageError(`The line reader ${className} is a class of Java, which cannot be loaded here; there is only LineMessageReader.`);
	return settingsOf(options, {
		files: ["reader-config"],
		lines: ["property", "reader-property"]
	});
}
async function sendLines(send, stop) {
	const isTerminal = process.stdin.isTTY === true && process.stdout.isTTY === true;
	const lines = linesOf(untilStopped(process.stdin, stop));
	try {
		for (let lineNumber = 1;; lineNumber++) {
			if (isTerminal) process.stdout.write(">");
			const next = await lines.next();
			if (next.done === true) return;
			if (await stop.orDone(send(next.value, lineNumber)) === "stopped") return;
		}
	} finally {
		process.stdin.destroy();
	}
}
export { consoleProducer };

//# sourceMappingURL=console-producer.js.map