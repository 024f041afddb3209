import { setImmediate, setTimeout } from "node:timers/promises";
import { ClusterClient } from "./client2.js";
import { bootstrapServersFor, clusterOptions } from "./cluster2.js";
import { one } from "./options.js";
import { tellEvent } from "./events.js";
import { RecordSink, maxBlockMsOf } from "./record-sink.js";
import { settingsOf } from "./settings.js";
import { stopSignal } from "./stop-signal.js";
// packages/cli/src/scripts/data/verifiable-producer.ts
const recordsPerTurn = 500;
const verifiableProducer = {
	purpose: "Writes increasing numbers to a topic and prints a line of JSON for each.",
	options: {
		...clusterOptions,
		topic: one("The topic to write to."),
		"max-messages": one("End after so many; without it, on Ctrl-C."),
		throughput: one("Records per second; without it, as fast as possible."),
		acks: one("Who must have a record: -1, 1 or 0."),
		"producer.config": one("A properties file for the producer."),
		"message-create-time": one("The timestamp of the first record, in milliseconds."),
		"value-prefix": one("A number before every value, with a dot after it."),
		"repeating-keys": one("Keys from 0 up to this number, over and over.")
	},
	run: async (options, context) => {
		const topic = options.need("topic");
		const settings = settingsOf(options, {
			files: ["producer.config", "command-config"],
			lines: []
		});
		const acks = options.one("acks");
		if (acks !== void 0) settings.set("acks", acks);
		const client = new ClusterClient({
			bootstrapServers: bootstrapServersFor(options, context),
			retryTimeoutMs: maxBlockMsOf(settings)
		});
		const counts = {
			sent: 0,
			acked: 0
		};
		const sink = new RecordSink(client, topic, settings, (delivery) => {
			if (delivery.error === null) counts.acked += delivery.records.length;
			tellDelivery(topic, delivery);
		});
		const stop = stopSignal();
		const startMs = performance.now();
		const throughput = options.wholeNumber("throughput") ?? -1;
		try {
			tellEvent("startup_complete");
			await sendNumbers(options, {
				throughput,
				stop
			}, async (record) => {
				counts.sent++;
				await stop.orDone(sink.send(record));
			});
		} finally {
			await sink.flush();
			await client.close();
		}
		tellEvent("shutdown_complete");
		const seconds = (performance.now() - startMs) / 1e3;
		tellEvent("tool_data", {
			...counts,
			target_throughput: throughput,
			avg_throughput: counts.acked / seconds
		});
		return stop.exitCode;
	}
};
async function sendNumbers(options, { throughput, stop }, send) {
	const limit = options.limit("max-messages");
	const prefix = options.wholeNumber("value-prefix");
	const keyCount = options.wholeNumber("repeating-keys");
	const createMs = options.wholeNumber("message-create-time") ?? -1;
	const startMs = performance.now();
	for (let number = 0; number < limit && !stop.isStopped; number++) {
		const aheadMs = throughput <= 0 ? 0 : number * 1e3 / throughput - performance.now() + startMs;
		if (aheadMs > 1) await stop.orDone(setTimeout(aheadMs));
		else if (number % recordsPerTurn === 0) await setImmediate();
		await send({
			key: keyCount === void 0 ? null : Buffer.from(String(number % keyCount)),
			value: Buffer.from(prefix === void 0 ? `${number}` : `${prefix}.${number}`),
			...createMs < 0 ? {} : { timestampMs: Math.round(createMs + performance.now() - startMs) }
		});
	}
}
function tellDelivery(topic, { partition, records, baseOffset, error }) {
	for (const [at, { key, value }] of records.entries()) {
		const texts = {
			key: key === null ? null : Buffer.from(key).toString(),
			value: value === null ? null : Buffer.from(value).toString()
		};
		if (error === null) {
			const offset = baseOffset < 0 ? -1 : baseOffset + at;
			tellEvent("producer_send_success", {
				...texts,
				offset,
				topic,
				partition
			});
		} else tellEvent("producer_send_error", {
			...texts,
			topic,
			message: error
		});
	}
}
export { verifiableProducer };

//# sourceMappingURL=verifiable-producer.js.map