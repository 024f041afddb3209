import { runConsume, runEndToEnd, runProduce } from "./perf2.js";
import { CliError, UsageError } from "./tool.js";
import { printJson, printLine } from "./output2.js";
import { producerProperties } from "./perf-properties.js";
import { createWriteStream, mkdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { pipeline } from "node:stream/promises";
import { parseBootstrap } from "./client2.js";
import { readState } from "./cluster-state.js";
// packages/cli/src/commands/perf-profile.ts
const { get } = process.getBuiltinModule("node:http");
const profileSecondsMax = 120;
const profileSecondsOpen = 10;
async function withProfiles(options, load) {
	const { profile } = options;
	if (profile === void 0) return load();
	const nodes = profiledNodes(options);
	mkdirSync(profile, { recursive: true });
	const ended = new AbortController();
	const seconds = Math.min(profileSecondsMax, options.duration ?? profileSecondsOpen);
	const profiles = Promise.all(nodes.map((node) => profileNode(node, seconds, (options.warmUp ?? 0) * 1e3, profile, ended.signal)));
	profiles.catch(() => {});
	try {
		const report = await load();
		const files = await profiles;
		process.stderr.write(`CPU profiles (Chrome DevTools, speedscope): ${files.map((file) => resolve(file)).join(" ")}\n`);
		return report;
	} finally {
		ended.abort();
		await profiles.catch(() => {});
	}
}
function profiledNodes({ bootstrapServer, dir }) {
	const state = readState(dir);
	const isLocal = parseBootstrap(bootstrapServer).some(({ host, port }) => [
		"localhost",
		"127.0.0.1",
		"::1"
	].includes(host) && state?.nodes.some((node) => node.port === port) === true);
	if (state === null || !isLocal) {
		const what = state === null ? "there is none" : `the one there is not at ${bootstrapServer}`;
		throw new UsageError(`Profiles are taken of a cluster started by \`trimaran cluster up\`, and in ${resolve(dir)} ${what}. Name its directory with --dir and its nodes with --bootstrap-server.`);
	}
	return state.nodes;
}
async function profileNode(node, seconds, delayMs, directory, signal) {
	await new Promise((settle, fail) => {
		const timer = setTimeout(settle, delayMs);
		signal.addEventListener("abort", () => {
			clearTimeout(timer);
			fail(new Error("the load has ended"));
		});
	});
	const file = join(directory, `node-${node.id}.cpuprofile`);
	const response = await new Promise((settle, fail) => {
		const path = `/profile?seconds=${seconds}`;
		get({
			host: "127.0.0.1",
			port: node.httpPort,
			path,
			signal
		}, settle).on("error", fail);
	}).catch((error) => {
		throw new CliError(`Node ${node.id} could not be profiled: ${error.message}`);
	});
	if (response.statusCode !== 200) {
		const text = (await response.setEncoding("utf8").toArray()).join("");
		throw new CliError(`Node ${node.id} could not be profiled: ${text.trim()}`);
	}
	try {
		await pipeline(response, createWriteStream(file));
		return file;
	} catch (error) {
		rmSync(file, { force: true });
		throw new CliError(`Node ${node.id} could not be profiled: ${error.message}`);
	}
}
// packages/cli/src/commands/perf.ts
const defaultRecordSizeBytes = 1024;
const endToEndSeconds = 10;
async function untilInterrupted(run) {
	const controller = new AbortController();
	const abort = () => controller.abort();
	process.once("SIGINT", abort);
	process.once("SIGTERM", abort);
	try {
		return await run(controller.signal);
	} finally {
		process.removeListener("SIGINT", abort);
		process.removeListener("SIGTERM", abort);
	}
}
const rates = (moved) => `${moved.recordsPerSecond.toFixed(1)} records/sec (${moved.megabytesPerSecond.toFixed(2)} MB/sec)`;
const liveLine = (verb) => ({ records, averageMs, maxMs, ...progress }) => printLine(`${records} records ${verb}, ${rates(progress)}, ${averageMs.toFixed(1)} ms avg latency, ${maxMs.toFixed(1)} ms max latency.`);
const percentiles = (latency) => [
	`${latency.averageMs.toFixed(2)} ms avg latency`,
	`${latency.maxMs.toFixed(2)} ms max latency`,
	`${latency.p50Ms.toFixed(1)} ms 50th`,
	`${latency.p95Ms.toFixed(1)} ms 95th`,
	`${latency.p99Ms.toFixed(1)} ms 99th`,
	`${latency.p999Ms.toFixed(1)} ms 99.9th`
].join(", ");
function printTroubles({ errors, aborted, throttledMs }) {
	const named = Object.entries(errors).map(([name, times]) => `${name} × ${times}`);
	if (named.length > 0) printLine(`Tried again after: ${named.join(", ")}.`);
	if (throttledMs > 0) printLine(`Quotas asked for pauses of ${throttledMs} ms in all.`);
	if (aborted) printLine("Interrupted: this is what was measured until then.");
}
const milliseconds = (seconds) => seconds === void 0 ? {} : { durationMs: seconds * 1e3 };
async function perfProduce(topic, options) {
	const { numRecords, payloadFile, duration } = options;
	if (payloadFile !== void 0 && options.recordSize !== void 0) throw new UsageError("--record-size and --payload-file exclude each other.");
	if (numRecords === void 0 && duration === void 0) throw new UsageError("Say when it ends: --num-records or --duration.");
	const load = {
		bootstrapServers: options.bootstrapServer,
		topic,
		throughput: options.throughput,
		workers: options.workers,
		producers: options.producers,
		...numRecords === void 0 ? {} : { numRecords },
		...milliseconds(duration),
		warmUpMs: (options.warmUp ?? 0) * 1e3,
		...payloadFile === void 0 ? { recordSizeBytes: options.recordSize ?? defaultRecordSizeBytes } : { payloadFile },
		...producerProperties(options.producerProperty),
		...options.json === true ? {} : { onProgress: liveLine("sent") }
	};
	const report = await untilInterrupted((signal) => withProfiles({
		...options,
		bootstrapServer: load.bootstrapServers
	}, () => runProduce({
		...load,
		signal
	})));
	if (options.json === true) {
		printJson({
			topic,
			...report
		});
		return;
	}
	printLine(`${report.records} records sent, ${rates(report)}, ${percentiles(report.latency)}.`);
	printTroubles(report);
}
async function perfConsume(topics, options) {
	const { messages, group, duration, fromBeginning = false } = options;
	const hasEnd = messages !== void 0 || duration !== void 0;
	if (!hasEnd && !fromBeginning) throw new UsageError("Say when it ends: --messages, --duration, or --from-beginning to read what is there.");
	const report = await untilInterrupted((signal) => withProfiles(options, () => runConsume({
		bootstrapServers: options.bootstrapServer,
		topics,
		signal,
		fromBeginning,
		untilEnd: !hasEnd,
		workers: options.workers,
		members: options.members,
		...group === void 0 ? {} : { group },
		...messages === void 0 ? {} : { numRecords: messages },
		...milliseconds(duration),
		...options.json === true ? {} : { onProgress: (progress) => printLine(`${progress.records} records read, ${rates(progress)}.`) }
	})));
	if (options.json === true) {
		printJson({
			topics,
			...report
		});
		return;
	}
	const { firstRecordMs, groupFormedMs } = report;
	const first = firstRecordMs === null ? "" : `, first record after ${firstRecordMs.toFixed(1)} ms`;
	const formed = groupFormedMs === null ? "" : `, group formed in ${groupFormedMs.toFixed(0)} ms`;
	printLine(`${report.records} records read, ${rates(report)}${first}${formed}.`);
	printTroubles(report);
}
async function perfEndToEnd(topic, options) {
	const { numRecords, duration, throughput } = options;
	const isOpen = numRecords === void 0 && duration === void 0;
	const load = {
		bootstrapServers: options.bootstrapServer,
		topic,
		throughput,
		recordSizeBytes: options.recordSize,
		...numRecords === void 0 ? {} : { numRecords },
		...milliseconds(isOpen ? endToEndSeconds : duration),
		warmUpMs: (options.warmUp ?? 0) * 1e3,
		...producerProperties(options.producerProperty),
		...options.json === true ? {} : { onProgress: liveLine("read") }
	};
	const report = await untilInterrupted((signal) => withProfiles({
		...options,
		bootstrapServer: load.bootstrapServers
	}, () => runEndToEnd({
		...load,
		signal
	})));
	if (options.json === true) {
		printJson({
			topic,
			...report
		});
		return;
	}
	printLine(`${report.records} records sent and read, ${rates(report)}.`);
	printLine(`Acknowledged: ${percentiles(report.acknowledged)}.`);
	printLine(`End to end: ${percentiles(report.endToEnd)}.`);
	printTroubles(report);
}
export { perfConsume, perfEndToEnd, perfProduce };

//# sourceMappingURL=perf3.js.map