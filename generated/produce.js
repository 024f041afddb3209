import { Producer } from "./client2.js";
import { CliError, count, exitCodes } from "./tool.js";
import { linesOf } from "./lines.js";
import { dim, printJson } from "./output2.js";
import { withClient } from "./client3.js";
// packages/cli/src/commands/produce.ts
const lingerMs = 5;
async function produce(topic, options) {
	await withClient(options, async (client) => {
		const totals = {
			acknowledged: 0,
			failed: 0,
			firstError: ""
		};
		const onDelivery = (delivery) => {
			if (delivery.error === null) totals.acknowledged += delivery.records.length;
			else {
				totals.failed += delivery.records.length;
				totals.firstError ||= `partition ${delivery.partition}: ${delivery.error}`;
			}
		};
		const acks = options.acks === "all" ? -1 : options.acks === "1" ? 1 : 0;
		const producer = new Producer(client, {
			topic,
			acks,
			compression: options.compression,
			onDelivery,
			onDelay: (delay) => process.stderr.write(`${delayText(topic, delay)}\n`)
		});
		await producer.open();
		const startedMs = performance.now();
		try {
			await sendLines(producer, options);
		} finally {
			await producer.flush();
		}
		const seconds = (performance.now() - startedMs) / 1e3;
		if (options.json === true) printJson({
			topic,
			...totals,
			seconds
		});
		else if (process.stderr.isTTY === true || totals.failed > 0) process.stderr.write(dim(`${count(totals.acknowledged, "record")} ${acks === 0 ? "sent" : "acknowledged"} in ${seconds.toFixed(2)} s\n`));
		if (totals.failed > 0) throw new CliError(`${count(totals.failed, "record")} not acknowledged (${totals.firstError}).`, exitCodes.partly);
	});
}
function delayText(topic, { partition, error, leader, ...copies }) {
	const missing = copies.replicas.filter((id) => !copies.inSync.includes(id));
	return `${topic}-${partition} takes no records yet (${leader < 0 ? "it has no leader" : `${error}; in sync: ${copies.inSync.join(", ")}${missing.length === 0 ? "" : `, not ${missing.join(", ")}`}`}). Retrying…`;
}
async function sendLines(producer, options) {
	let linger = null;
	try {
		for await (const line of linesOf(process.stdin)) {
			await producer.send(recordOf(line, options.keySeparator), options.partition);
			linger ??= setTimeout(() => {
				linger = null;
				producer.flush();
			}, lingerMs);
		}
	} finally {
		if (linger !== null) clearTimeout(linger);
		process.stdin.destroy();
	}
}
function recordOf(line, separator) {
	if (separator === void 0) return {
		key: null,
		value: line
	};
	const at = line.indexOf(separator);
	if (at >= 0) return {
		key: line.subarray(0, at),
		value: line.subarray(at + separator.length)
	};
	const text = line.toString();
	throw new CliError(`The line ${JSON.stringify(text.slice(0, 80))} has no key separator ${JSON.stringify(separator)}.`);
}
export { produce };

//# sourceMappingURL=produce.js.map