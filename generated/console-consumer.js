import { ClusterClient } from "./client2.js";
import { bootstrapServersFor, clusterOptions, untilReached } from "./cluster2.js";
import { flag, many, one } from "./options.js";
import { recordSource } from "./consumer-source.js";
import { formatterFor } from "./formatters.js";
import { logLine } from "./log2.js";
import { pollPatiently } from "./patience.js";
import { fstatSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { messageOf, writeOut } from "./output2.js";
import { settingsOf } from "./settings.js";
import { stopSignal } from "./stop-signal.js";
// packages/cli/src/scripts/data/record-printer.ts
const pipeBytes = 65536;
const headMs = 20;
var RecordPrinter = class {
	#format;
	#skipsErrors;
	count = 0;
	constructor(format, skipsErrors) {
		this.#format = format;
		this.#skipsErrors = skipsErrors;
	}
	async print(records, done) {
		const texts = [];
		try {
			for (const record of records) {
				this.count++;
				done(record);
				try {
					texts.push(this.#format(record));
				} catch (error) {
					if (!this.#skipsErrors) throw error;
					logLine("ERROR", `Error processing message, skipping this message: ${messageOf(error)}`);
				}
			}
		} finally {
			await writeAll(texts);
		}
	}
};
async function writeAll(texts) {
	const last = texts.at(-1);
	if (last === void 0) return;
	const others = Buffer.concat(texts.slice(0, -1));
	if (!(others.length > 0 && others.length < pipeBytes && fstatSync(1).isFIFO())) {
		await writeOut(Buffer.concat([others, last]));
		return;
	}
	await writeOut(others);
	await setTimeout(headMs);
	await writeOut(last);
}
// packages/cli/src/scripts/data/console-consumer.ts
const files = ["consumer.config", "command-config"];
const lines = ["consumer-property", "command-property"];
const fetchWaitMs = 500;
const consoleConsumer = {
	purpose: "Reads topics and prints their records.",
	options: {
		...clusterOptions,
		topic: one("The topic to read."),
		include: one("A regular expression: all topics that it matches."),
		whitelist: one("What --include was called until 3.x."),
		blacklist: one("A regular expression: all topics but those (Kafka 1.x)."),
		partition: one("One partition alone."),
		offset: one("Where to begin in it: earliest, latest or a number."),
		"from-beginning": flag("Begin with the oldest record, unless the group has been there."),
		group: one("The consumer group; its offsets are committed."),
		"max-messages": one("End after so many records."),
		"timeout-ms": one("End when nothing has come for so long."),
		"isolation-level": one("read_committed leaves out what transactions have not committed."),
		"skip-message-on-error": flag("Go on after a record that cannot be printed."),
		formatter: one("What prints the records: the name of one of the classes of Kafka."),
		"formatter-property": many("A setting of the formatter: print.key=true, key.separator=: …"),
		property: many("What --formatter-property was called until 4.x."),
		"formatter-config": one("A properties file for the formatter."),
		"key-deserializer": one("How keys are read: the name of one of the classes of Kafka."),
		"value-deserializer": one("How values are read."),
		"consumer-property": many("A setting of the consumer: auto.offset.reset=earliest …"),
		"command-property": many("The same."),
		"consumer.config": one("A properties file for the consumer."),
		"enable-systest-events": flag("Also print when the consumer has ended."),
		"new-consumer": flag("Accepted for the tools of 1.x and earlier."),
		"delete-consumer-offsets": flag("Accepted for the tools of 1.x and earlier."),
		"csv-reporter-enabled": flag("Accepted for the tools of 1.x and earlier."),
		"metrics-dir": one("Accepted for the tools of 1.x and earlier.")
	},
	run: async (options, context) => {
		const settings = settingsOf(options, {
			files,
			lines
		});
		const printer = new RecordPrinter(await formatterFor(options.one("formatter") ?? "DefaultMessageFormatter", formatterSettings(options)), options.has("skip-message-on-error"));
		const stop = stopSignal();
		await consume({
			options,
			context,
			settings,
			printer,
			stop
		});
		return stop.exitCode;
	}
};
function formatterSettings(options) {
	const typed = settingsOf(options, {
		files: ["formatter-config"],
		lines: ["property", "formatter-property"]
	});
	for (const name of ["key", "value"]) {
		const className = options.one(`${name}-deserializer`);
		if (className !== void 0 && !typed.has(`${name}.deserializer`)) typed.set(`${name}.deserializer`, className);
	}
	return typed;
}
async function consume({ options, context, settings, printer, stop }) {
	const timeoutMs = options.limit("timeout-ms");
	const clientOptions = {
		bootstrapServers: bootstrapServersFor(options, context),
		clientId: settings.get("client.id") ?? "console-consumer"
	};
	const client = new ClusterClient(clientOptions);
	const source = recordSource(client, clientOptions, options, settings);
	try {
		if (await stop.orDone(untilReached(client, timeoutMs)) === "stopped") return;
		await printAll(source, printer, stop, {
			messages: options.limit("max-messages"),
			timeoutMs
		});
	} finally {
		await source.close().catch((error) => logLine("ERROR", messageOf(error)));
		await client.close();
		process.stderr.write(`Processed a total of ${printer.count} messages\n`);
		if (options.has("enable-systest-events")) process.stdout.write("shutdown_complete\n");
	}
}
async function printAll(source, printer, stop, limits) {
	let lastMs = null;
	let waitMs = 0;
	while (printer.count < limits.messages) {
		const polled = await pollPatiently(() => source.poll(waitMs), stop);
		if (polled === "stopped") return;
		lastMs ??= performance.now();
		if (polled.length > 0) {
			const wanted = polled.slice(0, limits.messages - printer.count);
			await printer.print(wanted, (record) => source.done(record));
			lastMs = performance.now();
		} else if (performance.now() - lastMs >= limits.timeoutMs) {
			logLine("ERROR", "Error processing message, terminating consumer process: ");
			process.stderr.write("org.apache.kafka.common.errors.TimeoutException\n");
			return;
		}
		const leftMs = limits.timeoutMs - (performance.now() - lastMs);
		waitMs = polled.length > 0 ? 0 : Math.max(0, Math.min(fetchWaitMs, Math.ceil(leftMs)));
	}
}
export { consoleConsumer };

//# sourceMappingURL=console-consumer.js.map