import { beside, errorCodes, errorInfo } from "./common.js";
import { DECOMPRESSED_BYTES_MAX, Writer, apis, batchCrc, compressions, decodeResponse, encodeBatch, forEachBatch, int16At, int32At, recordCursor, responseReader, sequenceAfter, setInt16, setInt32, setInt64, uint32At } from "./protocol.js";
import { ClientError, ClusterClient, ConnectionError, GroupMember, TransactionalProducer, listOffsets, outcomeText, parseBootstrap, partitionName } from "./client2.js";
import { existsSync, readFileSync } from "node:fs";
import { randomBytes } from "node:crypto";
import { Worker } from "node:worker_threads";
import { connect } from "node:net";
import { setTimeout as setTimeout$1 } from "node:timers/promises";
// packages/perf/src/histogram.ts
const subBuckets = 128;
const subBits = 7;
const exactMicros = 256;
const microsMax = 2 ** 31 - 1;
const bucketCount = 3200;
function bucketOf(micros) {
	if (micros < exactMicros) return micros;
	const shift = 31 - Math.clz32(micros) - subBits;
	return exactMicros + (shift - 1) * subBuckets + (micros >>> shift) - subBuckets;
}
function microsOf(bucket) {
	if (bucket < exactMicros) return bucket;
	const shift = Math.floor((bucket - exactMicros) / subBuckets) + 1;
	return (subBuckets + (bucket - exactMicros) % subBuckets) * 2 ** shift + (2 ** shift - 1) / 2;
}
var LatencyHistogram = class {
	#buckets = new Float64Array(bucketCount);
	#count = 0;
	#sumMs = 0;
	#maxMs = 0;
	get count() {
		return this.#count;
	}
	get sumMs() {
		return this.#sumMs;
	}
	record(latencyMs, times = 1) {
		const bucket = bucketOf(Math.min(microsMax, Math.max(0, Math.round(latencyMs * 1e3))));
		this.#buckets[bucket] = (this.#buckets[bucket] ?? 0) + times;
		this.#count += times;
		this.#sumMs += latencyMs * times;
		if (latencyMs > this.#maxMs) this.#maxMs = latencyMs;
	}
	merge(other) {
		for (let at = 0; at < bucketCount; at++) this.#buckets[at] = (this.#buckets[at] ?? 0) + (other.buckets[at] ?? 0);
		this.#count += other.count;
		this.#sumMs += other.sumMs;
		this.#maxMs = Math.max(this.#maxMs, other.maxMs);
	}
	data() {
		return {
			buckets: this.#buckets,
			count: this.#count,
			sumMs: this.#sumMs,
			maxMs: this.#maxMs
		};
	}
	percentileMs(percent) {
		const rank = Math.ceil(percent / 100 * this.#count);
		let seen = 0;
		for (let at = 0; at < bucketCount; at++) {
			seen += this.#buckets[at] ?? 0;
			if (seen > 0 && seen >= rank) return Math.min(microsOf(at) / 1e3, this.#maxMs);
		}
		return this.#maxMs;
	}
	summary() {
		return {
			count: this.#count,
			averageMs: this.#count === 0 ? 0 : this.#sumMs / this.#count,
			p50Ms: this.percentileMs(50),
			p95Ms: this.percentileMs(95),
			p99Ms: this.percentileMs(99),
			p999Ms: this.percentileMs(99.9),
			maxMs: this.#maxMs
		};
	}
};
// packages/perf/src/report.ts
const MEGABYTE = 1048576;
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
function moved(records, bytes, elapsedMs) {
	const seconds = elapsedMs / 1e3;
	return {
		records,
		bytes,
		elapsedMs,
		recordsPerSecond: seconds > 0 ? records / seconds : 0,
		megabytesPerSecond: seconds > 0 ? bytes / MEGABYTE / seconds : 0
	};
}
function latencyOf(tallies) {
	const all = new LatencyHistogram();
	for (const { latency } of tallies) all.merge(latency);
	return all.summary();
}
function loadReport(tallies, extra, fixedMs) {
	const fromMs = Math.min(...tallies.map((each) => each.fromMs));
	const lastMs = Math.max(...tallies.map((each) => each.lastMs));
	const errors = {};
	for (const tally of tallies) for (const [name, times] of Object.entries(tally.errors)) errors[name] = (errors[name] ?? 0) + times;
	const total = (pick) => sum(tallies.map(pick));
	return {
		...moved(total((tally) => tally.records), total((tally) => tally.bytes), tallies.length === 0 ? 0 : fixedMs ?? Math.max(0, lastMs - fromMs)),
		totalRecords: total((tally) => tally.totalRecords),
		totalBytes: total((tally) => tally.totalBytes),
		requests: total((tally) => tally.requests),
		throttledMs: total((tally) => tally.throttledMs),
		errors,
		...extra
	};
}
// packages/perf/src/crew.ts
const progressMs = 1e3;
const farewellMs = 2e3;
var Crew = class {
	#options;
	#threads;
	#outcomes = [];
	#memberships = new Map();
	#members;
	#endsTogether;
	#cpuMs = 0;
	#startedMs = 0;
	#groupFormedMs = null;
	#onBeats = null;
	constructor(options, assignments, group = {
		members: 0,
		endsTogether: false
	}) {
		this.#options = options;
		this.#members = group.members;
		this.#endsTogether = group.endsTogether;
		this.#threads = assignments.map((assignment) => this.#thread(assignment));
	}
	#thread(assignment) {
		const worker = new Worker(new URL(beside(import.meta, "worker")), { workerData: assignment });
		const thread = {
			worker,
			ready: Promise.withResolvers(),
			done: Promise.withResolvers(),
			exited: new Promise((settle) => worker.once("exit", () => settle())),
			beat: null,
			owesBeat: false,
			isDone: false
		};
		thread.ready.promise.catch(() => {});
		thread.done.promise.catch(() => {});
		const fail = (error) => {
			thread.ready.reject(error);
			thread.done.reject(error);
		};
		worker.on("message", (message) => this.#hear(thread, message, fail));
		worker.on("error", (error) => fail(error instanceof Error ? error : new Error(String(error))));
		worker.on("exit", () => fail(new Error("a thread of the load ended early")));
		return thread;
	}
	#hear(thread, message, fail) {
		switch (message.type) {
			case "ready":
				thread.ready.resolve();
				return;
			case "beat":
				this.#beat(thread, message.beat);
				return;
			case "joined":
				this.#joined(message.membership);
				return;
			case "failed": {
				const { problem } = message;
				fail(problem === null ? new Error(message.message) : new ClientError(message.message, problem));
				return;
			}
			case "done":
				this.#outcomes.push(message.outcome);
				this.#cpuMs += message.cpuMs;
				thread.isDone = true;
				this.#beat(thread, message.beat);
				thread.done.resolve();
				if (this.#endsTogether) this.#tellAll("stop");
		}
	}
	#beat(thread, beat) {
		const isAwaited = thread.owesBeat;
		thread.beat = beat;
		thread.owesBeat = false;
		if (isAwaited && this.#threads.every(({ owesBeat }) => !owesBeat)) this.#onBeats?.();
	}
	#joined(membership) {
		this.#memberships.set(membership.member, membership);
		if (this.#groupFormedMs !== null || this.#memberships.size < this.#members) return;
		const all = [...this.#memberships.values()];
		if (all.some((each) => each.generationId !== membership.generationId)) return;
		this.#groupFormedMs = Math.max(...all.map((each) => each.atMs)) - this.#startedMs;
		this.#tellAll("formed");
	}
	#tellAll(command) {
		for (const { worker } of this.#threads) worker.postMessage(command);
	}
	async run() {
		const { signal } = this.#options;
		const abort = () => this.#tellAll("abort");
		signal?.addEventListener("abort", abort);
		let progress = null;
		try {
			if (signal?.aborted === true) abort();
			await Promise.all(this.#threads.map(({ ready }) => ready.promise));
			this.#startedMs = performance.timeOrigin + performance.now();
			this.#tellAll("start");
			progress = this.#report();
			await Promise.all(this.#threads.map(({ done }) => done.promise));
			return {
				outcomes: this.#outcomes,
				cpuMs: this.#cpuMs,
				aborted: signal?.aborted ?? false,
				groupFormedMs: this.#groupFormedMs
			};
		} finally {
			signal?.removeEventListener("abort", abort);
			if (progress !== null) clearInterval(progress);
			await this.#dismiss();
		}
	}
	#report() {
		const { onProgress } = this.#options;
		if (onProgress === void 0) return null;
		const startMs = performance.now();
		let last = {
			atMs: startMs,
			...totals([])
		};
		this.#onBeats = () => {
			const now = {
				atMs: performance.now(),
				...totals(this.#threads.map(({ beat }) => beat))
			};
			const waited = now.latencyCount - last.latencyCount;
			onProgress({
				...moved(now.records - last.records, now.bytes - last.bytes, now.atMs - last.atMs),
				elapsedMs: now.atMs - startMs,
				averageMs: waited === 0 ? 0 : (now.latencySumMs - last.latencySumMs) / waited,
				maxMs: now.intervalMsMax
			});
			last = now;
		};
		return setInterval(() => {
			for (const thread of this.#threads) {
				if (thread.isDone || thread.owesBeat) continue;
				thread.owesBeat = true;
				thread.worker.postMessage("beat");
			}
		}, progressMs);
	}
	async #dismiss() {
		this.#tellAll("abort");
		const late = setTimeout(() => {
			for (const { worker } of this.#threads) worker.terminate();
		}, farewellMs);
		await Promise.all(this.#threads.map(({ exited }) => exited));
		clearTimeout(late);
	}
};
function totals(beats) {
	const total = {
		records: 0,
		bytes: 0,
		latencySumMs: 0,
		latencyCount: 0,
		intervalMsMax: 0
	};
	for (const beat of beats) {
		if (beat === null) continue;
		total.records += beat.records;
		total.bytes += beat.bytes;
		total.latencySumMs += beat.latencySumMs;
		total.latencyCount += beat.latencyCount;
		total.intervalMsMax = Math.max(total.intervalMsMax, beat.intervalMsMax);
	}
	return total;
}
// packages/perf/src/options.ts
const wrong = (text) => {
	throw new ClientError(text, { kind: "badOption" });
};
function whole(name, value, min, max = 2 ** 31 - 1) {
	if (value === void 0) return;
	if (!Number.isInteger(value) || value < min || value > max) wrong(`${name} must be a whole number from ${min} to ${max}, not ${value}.`);
}
const batchBytesMax = 67108864;
const workersMax = 64;
function checkLoad(options) {
	parseBootstrap(options.bootstrapServers);
	whole("workers", options.workers, 1, workersMax);
}
function checkProduce(options) {
	checkLoad(options);
	const { signal: _, onProgress: __, ...plain } = options;
	const acks = options.acks ?? -1;
	const checked = {
		clientId: "trimaran-perf",
		workers: 1,
		payloadDelimiter: "\n",
		throughput: -1,
		warmUpMs: 0,
		acks,
		idempotence: acks === -1,
		compression: "none",
		batchBytes: 16384,
		lingerMs: 0,
		maxInFlight: 5,
		partitionsPerRequest: 1e6,
		producers: 1,
		partitioner: "sticky",
		requestTimeoutMs: 3e4,
		deliveryTimeoutMs: 12e4,
		retryBackoffMs: 100,
		...plain
	};
	checkSizes(checked);
	checkTransactions(checked);
	checkEnd("numRecords or durationMs", checked.numRecords, checked.durationMs);
	if (![
		-1,
		0,
		1
	].includes(acks)) wrong(`acks must be -1, 0 or 1, not ${acks}.`);
	if (!compressions.includes(checked.compression)) wrong(`compression must be one of ${compressions.join(", ")}, not ${checked.compression}.`);
	if (checked.idempotence && acks !== -1) wrong("idempotence needs acks -1 (all).");
	if (checked.idempotence && checked.maxInFlight > 5) wrong("idempotence allows 5 requests in flight at most; brokers remember no more batches.");
	const { throughput } = checked;
	if (throughput !== -1 && !(Number.isFinite(throughput) && throughput > 0)) wrong(`throughput must be -1 (unlimited) or above 0, not ${throughput}.`);
	if (checked.workers > checked.producers) wrong(`${checked.workers} workers need at least as many producers, not ${checked.producers}.`);
	return checked;
}
function checkSizes(checked) {
	const { recordSizeBytes, payloadFile } = checked;
	whole("recordSizeBytes", recordSizeBytes, 1, batchBytesMax);
	whole("numRecords", checked.numRecords, 1, Number.MAX_SAFE_INTEGER);
	whole("durationMs", checked.durationMs, 1);
	whole("warmUpMs", checked.warmUpMs, 0);
	whole("batchBytes", checked.batchBytes, 1, batchBytesMax);
	whole("lingerMs", checked.lingerMs, 0);
	whole("maxInFlight", checked.maxInFlight, 1, 1e3);
	whole("partitionsPerRequest", checked.partitionsPerRequest, 1);
	whole("producers", checked.producers, 1, 1e4);
	whole("requestTimeoutMs", checked.requestTimeoutMs, 1);
	whole("deliveryTimeoutMs", checked.deliveryTimeoutMs, 1);
	whole("retryBackoffMs", checked.retryBackoffMs, 0);
	if (recordSizeBytes === void 0 && payloadFile === void 0) wrong("recordSizeBytes or payloadFile is needed.");
	if (recordSizeBytes !== void 0 && payloadFile !== void 0) wrong("recordSizeBytes and payloadFile exclude each other.");
	if (checked.payloadDelimiter === "") wrong("payloadDelimiter must not be empty.");
	if (payloadFile !== void 0 && !existsSync(payloadFile)) wrong(`There is no file ${payloadFile} to take payloads from.`);
}
function checkTransactions({ transactions, idempotence, producers }) {
	if (transactions === void 0) return;
	if (transactions.id === "") wrong("The transactional id must not be empty.");
	whole("transactions.durationMs", transactions.durationMs, 1);
	whole("transactions.timeoutMs", transactions.timeoutMs, 1);
	if (!idempotence) wrong("transactions need idempotence and acks -1 (all).");
	if (producers > 1) wrong(`A transactional id is for one producer, not for ${producers}.`);
}
function checkEnd(what, ...ends) {
	if (ends.every((end) => end === void 0 || end === false)) wrong(`The load has no end: ${what} is needed.`);
}
function checkConsume(options) {
	checkLoad(options);
	const { signal: _, onProgress: __, ...plain } = options;
	const checked = {
		clientId: "trimaran-perf",
		workers: 1,
		members: 1,
		fromBeginning: false,
		untilEnd: false,
		fetchMaxBytes: 52428800,
		partitionMaxBytes: 1048576,
		fetchMinBytes: 1,
		fetchMaxWaitMs: 500,
		...plain
	};
	if (checked.topics.length === 0) wrong("topics must name at least one topic.");
	if (checked.group === void 0 && checked.members > 1) wrong("members need a group; one consumer reads by assignment.");
	if (checked.group === void 0 && checked.workers > 1) wrong("workers above 1 need a group; one consumer reads by assignment.");
	whole("members", checked.members, 1, 1e4);
	if (checked.workers > checked.members) wrong(`${checked.workers} workers need at least as many members, not ${checked.members}.`);
	whole("numRecords", checked.numRecords, 1, Number.MAX_SAFE_INTEGER);
	whole("durationMs", checked.durationMs, 1);
	whole("fetchMaxBytes", checked.fetchMaxBytes, 1);
	whole("partitionMaxBytes", checked.partitionMaxBytes, 1);
	whole("fetchMinBytes", checked.fetchMinBytes, 0);
	whole("fetchMaxWaitMs", checked.fetchMaxWaitMs, 0);
	checkEnd("numRecords, durationMs or untilEnd", checked.numRecords, checked.durationMs, checked.untilEnd);
	return checked;
}
function checkEndToEnd(options) {
	const checked = checkProduce(options);
	if (checked.throughput === -1) wrong("throughput must be above 0: latency without a schedule is that of a queue.");
	if (checked.acks === 0) wrong("acks must not be 0: there would be no acknowledgement to measure.");
	if ((checked.recordSizeBytes ?? 0) < 16) wrong(`recordSizeBytes must be at least 16: the value carries its time.`);
	whole("fetchMaxWaitMs", options.fetchMaxWaitMs, 0);
	return {
		...checked,
		fetchMaxWaitMs: options.fetchMaxWaitMs ?? 500
	};
}
// packages/perf/src/run.ts
const shares = (count, readTotal = null) => Array.from({ length: count }, (_, index) => ({
	index,
	count,
	readTotal
}));
const retriesOf = (tallies) => tallies.reduce((total, { retries }) => total + retries, 0);
async function runProduce(options) {
	const checked = checkProduce(options);
	const result = await new Crew(options, shares(checked.workers).map((share) => ({
		kind: "produce",
		share,
		options: checked
	}))).run();
	const tallies = result.outcomes.map(({ tally }) => tally);
	const isFixed = checked.throughput === -1 && checked.numRecords === void 0 && !result.aborted;
	return {
		...loadReport(tallies, {
			cpuMs: result.cpuMs,
			aborted: result.aborted
		}, isFixed ? checked.durationMs : void 0),
		retries: retriesOf(tallies),
		latency: latencyOf(tallies)
	};
}
async function runConsume(options) {
	const checked = checkConsume(options);
	const readTotal = checked.workers > 1 && checked.numRecords !== void 0 ? new BigInt64Array(new SharedArrayBuffer(8)) : null;
	const result = await new Crew(options, shares(checked.workers, readTotal).map((share) => ({
		kind: "consume",
		share,
		options: checked
	})), {
		members: checked.group === void 0 ? 0 : checked.members,
		endsTogether: checked.numRecords !== void 0
	}).run();
	const tallies = result.outcomes.map(({ tally }) => tally);
	const fromMs = Math.min(...tallies.map((tally) => tally.fromMs));
	const firstMs = Math.min(...tallies.map((tally) => tally.firstMs ?? 1e400));
	return {
		...loadReport(tallies, {
			cpuMs: result.cpuMs,
			aborted: result.aborted
		}),
		firstRecordMs: Number.isFinite(firstMs) ? firstMs - fromMs : null,
		groupFormedMs: result.groupFormedMs
	};
}
async function runEndToEnd(options) {
	const checked = checkEndToEnd(options);
	const result = await new Crew(options, shares(1).map((share) => ({
		kind: "e2e",
		share,
		options: checked
	}))).run();
	const produced = result.outcomes.map(({ tally }) => tally);
	const consumed = result.outcomes.flatMap((outcome) => outcome.consumed ?? []);
	return {
		...loadReport(produced, {
			cpuMs: result.cpuMs,
			aborted: result.aborted
		}),
		retries: retriesOf(produced),
		acknowledged: latencyOf(produced),
		endToEnd: latencyOf(consumed)
	};
}
// packages/perf/src/fetch-format.ts
const topicIdVersion$1 = 13;
const replicaTagVersion = 15;
const correlationIdAt$1 = 8;
var FetchRequest = class {
	bytes;
	#positions;
	#offsetsAt;
	constructor(settings, positions) {
		const { version } = settings;
		const offsetsAt = [];
		const writer = new Writer(256 + positions.length * 64);
		writer.int32(0);
		writer.int16(apis.fetch.key);
		writer.int16(version);
		writer.int32(0);
		writer.nullableString(settings.clientId);
		writer.uvarint(0);
		if (version < replicaTagVersion) writer.int32(-1);
		writer.int32(settings.maxWaitMs);
		writer.int32(settings.minBytes);
		writer.int32(settings.maxBytes);
		writer.int8(0);
		writer.int32(0);
		writer.int32(-1);
		const topics = [...Map.groupBy(positions, (position) => position.topic)];
		this.#positions = topics.flatMap(([, group]) => group);
		writer.compactArrayLength(topics.length);
		for (const [topic, group] of topics) {
			if (version >= topicIdVersion$1) writer.uuid(topic.topicId);
			else writer.compactString(topic.topic);
			writer.compactArrayLength(group.length);
			for (const { partition } of group) {
				writer.int32(partition);
				writer.int32(-1);
				offsetsAt.push(writer.sizeBytes);
				writer.int64(0);
				writer.int32(-1);
				writer.int64(-1);
				writer.int32(settings.partitionMaxBytes);
				writer.uvarint(0);
			}
			writer.uvarint(0);
		}
		writer.compactArrayLength(0);
		writer.compactString("");
		writer.uvarint(0);
		const bytes = writer.finishOne();
		this.bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
		this.#offsetsAt = offsetsAt;
		setInt32(this.bytes, 0, this.bytes.length - 4);
	}
	renew(correlationId) {
		setInt32(this.bytes, correlationIdAt$1, correlationId);
		this.#positions.forEach((position, index) => setInt64(this.bytes, this.#offsetsAt[index], position.nextOffset));
		return this.bytes;
	}
};
const topicKey = (version, { topic, topicId }) => version >= topicIdVersion$1 ? topicId : topic;
const fieldsBytesMax = 65536;
const pieceBytes = 1024;
const cutOff = new Error("cut off");
var FetchParser = class {
	#version;
	#events;
	#step = this.#beginAnswer;
	#bytes = Buffer.alloc(0);
	#at = 0;
	#end = 0;
	#rest = Buffer.allocUnsafeSlow(fieldsBytesMax);
	#restBytes = 0;
	#skip = 0;
	#arriving = null;
	#correlationId = 0;
	#errorCode = 0;
	#throttleMs = 0;
	#topicsLeft = 0;
	#topic = "";
	#partitionsLeft = 0;
	#recordsLeft = 0;
	constructor(version, events) {
		this.#version = version;
		this.#events = events;
	}
	push(bytes, end) {
		let at = 0;
		while (this.#restBytes > 0) {
			const kept = this.#restBytes;
			const added = Math.min(end - at, pieceBytes, fieldsBytesMax - kept);
			if (added === 0 && at < end) throw new ConnectionError("an answer to a fetch has no end");
			bytes.copy(this.#rest, kept, at, at + added);
			this.#restBytes = 0;
			const readTo = this.#read(this.#rest, 0, kept + added, kept);
			if (readTo < kept) {
				this.#restBytes = kept + added;
				if (readTo > 0) this.#rest.copyWithin(0, readTo, kept + added);
				this.#restBytes -= readTo;
				if (at + added === end) return;
				at += added;
				continue;
			}
			at += readTo - kept;
		}
		const readTo = this.#read(bytes, at, end, end);
		const left = end - readTo;
		if (left > fieldsBytesMax) throw new ConnectionError("an answer to a fetch has no end");
		bytes.copy(this.#rest, 0, readTo, end);
		this.#restBytes = left;
	}
	#read(bytes, from, end, enough) {
		this.#bytes = bytes;
		this.#at = from;
		this.#end = end;
		for (;;) {
			const skipped = Math.min(this.#skip, this.#end - this.#at);
			this.#at += skipped;
			this.#skip -= skipped;
			if (this.#skip === 0 && this.#arriving !== null) {
				this.#events.onBatch(this.#arriving);
				this.#arriving = null;
			}
			if (this.#skip > 0 || this.#at >= enough) return this.#at;
			const begunAt = this.#at;
			try {
				this.#step();
			} catch (error) {
				if (error !== cutOff) throw error;
				this.#at = begunAt;
				return begunAt;
			}
		}
	}
	#need(count) {
		const at = this.#at;
		if (at + count > this.#end) throw cutOff;
		this.#at = at + count;
		return at;
	}
	#int8() {
		return this.#bytes[this.#need(1)];
	}
	#int16() {
		return this.#bytes.readInt16BE(this.#need(2));
	}
	#int32() {
		return int32At(this.#bytes, this.#need(4));
	}
	#int64() {
		const at = this.#need(8);
		return int32At(this.#bytes, at) * 4294967296 + uint32At(this.#bytes, at + 4);
	}
	#uvarint() {
		let value = 0;
		for (let shift = 0;; shift += 7) {
			const byte = this.#int8();
			value += (byte & 127) * 2 ** shift;
			if (byte < 128) return value;
			if (shift > 28) throw new ConnectionError("an answer to a fetch has no end");
		}
	}
	#tags() {
		for (let left = this.#uvarint(); left > 0; left--) {
			this.#uvarint();
			this.#need(this.#uvarint());
		}
	}
	#beginAnswer() {
		this.#int32();
		const correlationId = this.#int32();
		this.#tags();
		const throttleMs = this.#int32();
		const errorCode = this.#int16();
		this.#int32();
		const topics = this.#uvarint() - 1;
		this.#correlationId = correlationId;
		this.#throttleMs = throttleMs;
		this.#errorCode = errorCode;
		this.#topicsLeft = Math.max(0, topics);
		this.#step = this.#topicsLeft > 0 ? this.#beginTopic : this.#endAnswer;
	}
	#beginTopic() {
		const topic = this.#version >= topicIdVersion$1 ? this.#bytes.toString("base64url", this.#need(16), this.#at) : this.#bytes.toString("utf8", this.#need(this.#uvarint() - 1), this.#at);
		const partitions = this.#uvarint() - 1;
		this.#topic = topic;
		this.#partitionsLeft = partitions;
		this.#step = partitions > 0 ? this.#beginPartition : this.#endTopic;
	}
	#beginPartition() {
		const partition = this.#int32();
		const errorCode = this.#int16();
		const highWatermark = this.#int64();
		this.#int64();
		this.#int64();
		const aborted = this.#uvarint() - 1;
		for (let left = aborted; left > 0; left--) {
			this.#need(16);
			this.#tags();
		}
		this.#int32();
		const recordBytes = this.#uvarint() - 1;
		this.#recordsLeft = Math.max(0, recordBytes);
		if (errorCode === errorCodes.NONE) this.#events.onPartition(this.#topic, partition, highWatermark);
		else this.#events.onError(this.#topic, partition, errorCode);
		this.#step = this.#recordsLeft > 0 ? this.#batch : this.#endPartition;
	}
	#batch() {
		if (this.#recordsLeft < 61) {
			this.#passOver(this.#recordsLeft);
			return;
		}
		const at = this.#need(61);
		const bytes = this.#bytes;
		const sizeBytes = int32At(bytes, at + 8) + 12;
		if (sizeBytes < 61) throw new ConnectionError("an answer to a fetch has a batch without records");
		if (sizeBytes <= this.#recordsLeft) {
			const baseOffset = int32At(bytes, at) * 4294967296 + uint32At(bytes, at + 4);
			const isControl = (bytes[at + 21 + 1] & 32) !== 0;
			this.#arriving = {
				baseOffset,
				lastOffset: baseOffset + int32At(bytes, at + 23),
				recordCount: isControl ? 0 : int32At(bytes, at + 57),
				sizeBytes
			};
		}
		const taken = Math.min(sizeBytes, this.#recordsLeft);
		this.#recordsLeft -= 61;
		this.#passOver(taken - 61);
	}
	#passOver(count) {
		this.#skip = count;
		this.#recordsLeft -= count;
		if (this.#recordsLeft <= 0) this.#step = this.#endPartition;
	}
	#endPartition() {
		this.#tags();
		this.#partitionsLeft--;
		this.#step = this.#partitionsLeft > 0 ? this.#beginPartition : this.#endTopic;
	}
	#endTopic() {
		this.#tags();
		this.#topicsLeft--;
		this.#step = this.#topicsLeft > 0 ? this.#beginTopic : this.#endAnswer;
	}
	#endAnswer() {
		this.#tags();
		this.#step = this.#beginAnswer;
		this.#events.onEnd(this.#correlationId, this.#errorCode, this.#throttleMs);
	}
};
// packages/perf/src/group-reader.ts
const rejoinCheckMs = 20;
var GroupReader = class {
	#options;
	#client;
	#member;
	#consumer = null;
	#owned = [];
	#isFormed = false;
	#isClosed = false;
	#check = null;
	#working = null;
	constructor(options) {
		const { bootstrapServers, clientId, group, topics } = options;
		this.#options = options;
		this.#client = new ClusterClient({
			bootstrapServers,
			clientId
		});
		this.#member = new GroupMember(this.#client, group, topics);
	}
	get positions() {
		return this.#consumer?.positions ?? null;
	}
	start() {
		this.#look();
	}
	formed() {
		this.#isFormed = true;
		this.#look();
	}
	checkTimeouts(nowMs) {
		this.#consumer?.checkTimeouts(nowMs);
	}
	#look() {
		if (this.#isClosed || this.#working !== null) return;
		if (this.#check !== null) clearTimeout(this.#check);
		this.#working = this.#step().catch((error) => {
			if (!this.#isClosed) this.#options.onFatal(error);
		}).finally(() => {
			this.#working = null;
			if (!this.#isClosed) this.#check = setTimeout(() => this.#look(), rejoinCheckMs);
		});
	}
	async #step() {
		if (this.#member.needsRejoin) {
			await this.#letGo();
			const assigned = await this.#member.join();
			const committed = await this.#member.committed(assigned);
			this.#owned = assigned.map(({ topic, partition }) => this.#options.positionOf(topic, partition, committed.get(partitionName(topic, partition))));
			this.#options.onJoined(this.#member.generationId, assigned.length);
		}
		if (!this.#isFormed || this.#consumer !== null || this.#isClosed) return;
		const consumer = this.#options.consumerOf(this.#owned);
		this.#consumer = consumer;
		await consumer.open();
		consumer.start();
	}
	async #letGo() {
		const consumer = this.#consumer;
		if (consumer === null) return;
		consumer.close();
		this.#consumer = null;
		await this.#member.commit(consumer.positions.map(({ topic, partition, nextOffset }) => ({
			topic: topic.topic,
			partition,
			offset: nextOffset
		})));
	}
	async close() {
		this.#isClosed = true;
		if (this.#check !== null) clearTimeout(this.#check);
		await this.#working;
		await this.#letGo();
		await this.#member.leave();
		await this.#client.close();
	}
};
// packages/perf/src/prepared-batch.ts
const crcAt = 17;
const producerIdAt = 43;
const producerEpochAt = 51;
const sequenceAt = 53;
const sequenceBits = 31;
const notIdempotent = {
	producerId: -1,
	producerEpoch: -1
};
var PreparedBatch = class PreparedBatch {
	recordCount;
	payloadBytes;
	sizeBytes;
	body;
	#head;
	#isIdempotent;
	#crc;
	#flips;
	constructor(bytes, body, flips, identity, counts) {
		this.recordCount = counts.recordCount;
		this.payloadBytes = counts.payloadBytes;
		this.sizeBytes = bytes.length;
		this.body = body;
		this.#isIdempotent = identity.producerId >= 0;
		this.#flips = flips;
		setInt64(bytes, producerIdAt, identity.producerId);
		setInt16(bytes, producerEpochAt, identity.producerEpoch);
		setInt32(bytes, sequenceAt, this.#isIdempotent ? 0 : -1);
		this.#crc = batchCrc(bytes, 0, bytes.length);
		setInt32(bytes, crcAt, this.#crc);
		this.#head = bytes.slice(0, 61);
	}
	static of(values, timestampMs, compression = "none") {
		const records = values.map((value) => ({
			value,
			timestampMs
		}));
		const bytes = encodeBatch({
			records,
			compression
		});
		const body = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).subarray(61);
		return new PreparedBatch(bytes, body, flipsOf(bytes), notIdempotent, {
			recordCount: values.length,
			payloadBytes: values.reduce((sum, value) => sum + value.length, 0)
		});
	}
	by(identity) {
		const bytes = new Uint8Array(this.sizeBytes);
		bytes.set(this.#head);
		bytes.set(this.body, 61);
		return new PreparedBatch(bytes, this.body, this.#flips, identity, this);
	}
	crcWith(sequence) {
		let crc = this.#crc;
		for (let rest = sequence; rest !== 0; rest &= rest - 1) crc ^= this.#flips[31 - Math.clz32(rest & -rest)] ?? 0;
		return crc >>> 0;
	}
	writeHead(into, at, sequence) {
		into.set(this.#head, at);
		if (this.#isIdempotent) {
			setInt32(into, at + sequenceAt, sequence);
			setInt32(into, at + crcAt, this.crcWith(sequence));
		}
		return at + 61;
	}
};
function flipsOf(bytes) {
	const flips = new Int32Array(sequenceBits);
	setInt32(bytes, sequenceAt, 0);
	const crc = batchCrc(bytes, 0, bytes.length);
	for (let bit = 0; bit < sequenceBits; bit++) {
		setInt32(bytes, sequenceAt, 2 ** bit);
		flips[bit] = batchCrc(bytes, 0, bytes.length) ^ crc;
	}
	return flips;
}
// packages/perf/src/load-cluster.ts
const nowhere = {
	leaders: new Map(),
	addresses: new Map()
};
var LoadCluster = class {
	client;
	#layouts = new Map();
	#topics = new Map();
	#refreshing = null;
	constructor(options) {
		this.client = new ClusterClient(options);
	}
	async open(topics) {
		for (const name of topics) {
			const { topicId } = await this.client.topic(name);
			this.#topics.set(name, {
				topic: name,
				topicId
			});
		}
		await this.refresh();
	}
	topic(name) {
		return this.#topics.get(name) ?? {
			topic: name,
			topicId: ""
		};
	}
	layout(topic) {
		return this.#layouts.get(topic) ?? nowhere;
	}
	partitions(topic) {
		return [...this.layout(topic).leaders.keys()].toSorted((a, b) => a - b);
	}
	chosenPartitions(topic, partitions = this.partitions(topic)) {
		const known = this.partitions(topic);
		const unknown = partitions.find((partition) => !known.includes(partition));
		if (unknown !== void 0 || partitions.length === 0) throw new ClientError(`Topic ${topic} has no partition ${unknown ?? 0}; it has ${known.length}.`, { kind: "badOption" });
		return partitions;
	}
	refresh() {
		this.#refreshing ??= this.#ask().finally(() => this.#refreshing = null);
		return this.#refreshing;
	}
	async #ask() {
		const answer = await this.client.metadata([...this.#topics.keys()]);
		const addresses = new Map(answer.brokers.map(({ nodeId, host, port }) => [nodeId, {
			host,
			port
		}]));
		for (const topic of answer.topics) {
			if (topic.name === null || topic.errorCode !== errorCodes.NONE) continue;
			const leaders = new Map(topic.partitions.map(({ partitionIndex, leaderId }) => [partitionIndex, leaderId]));
			this.#layouts.set(topic.name, {
				leaders,
				addresses
			});
		}
	}
	async version(definition, min) {
		const broker = await this.client.anyBroker();
		const version = broker.versionOf(definition);
		if (version === null || version < min) throw new ClientError(`${broker.host}:${broker.port} speaks ${definition.name} up to version ${version ?? "none"}; ${min} at least is needed.`);
		return version;
	}
	async identity(isIdempotent) {
		if (!isIdempotent) return notIdempotent;
		return this.client.retry(async () => {
			const answer = await this.client.request(apis.initProducerId, {
				transactionalId: null,
				transactionTimeoutMs: 6e4
			});
			if (answer.errorCode !== errorCodes.NONE) throw new ConnectionError(outcomeText(answer.errorCode));
			return {
				producerId: answer.producerId,
				producerEpoch: answer.producerEpoch
			};
		});
	}
};
// packages/perf/src/leader-search.ts
var LeaderSearch = class {
	#options;
	#pause = null;
	#isRefreshing = false;
	#isClosed = false;
	constructor(options) {
		this.#options = options;
	}
	get isPausing() {
		return this.#pause !== null;
	}
	get isClosed() {
		return this.#isClosed;
	}
	request() {
		if (this.#pause !== null || this.#isRefreshing || this.#isClosed) return;
		this.#pause = setTimeout(() => {
			this.#pause = null;
			this.#isRefreshing = true;
			this.#refresh();
		}, this.#options.backoffMs);
	}
	close() {
		this.#isClosed = true;
		if (this.#pause !== null) clearTimeout(this.#pause);
	}
	async #refresh() {
		try {
			await this.#options.refresh();
			this.#isRefreshing = false;
			if (!this.#isClosed) await this.#options.refreshed();
		} catch (error) {
			this.#isRefreshing = false;
			this.#options.onFatal(error);
		}
	}
};
// packages/perf/src/raw-socket.ts
const connectTimeoutMs = 3e3;
const received = Buffer.allocUnsafeSlow(262144);
var RawSocket = class RawSocket {
	#socket;
	#isOpen = true;
	constructor(socket) {
		this.#socket = socket;
	}
	static async connect(address, events) {
		const name = `${address.host}:${address.port}`;
		let opened = null;
		const give = (why) => {
			if (opened === null || !opened.#isOpen) return;
			opened.close();
			events.onBroken(new ConnectionError(`${name}: ${why}`));
		};
		const socket = connect({
			...address,
			noDelay: true,
			onread: {
				buffer: received,
				callback: (count, bytes) => {
					try {
						if (opened !== null && opened.#isOpen) events.onBytes(bytes, count);
					} catch (error) {
						give(error.message);
					}
					return true;
				}
			}
		});
		await new Promise((settle, fail) => {
			const refuse = (why) => {
				clearTimeout(timer);
				socket.destroy();
				fail(new ConnectionError(`${name}: ${why}`));
			};
			const timer = setTimeout(() => refuse("no answer"), connectTimeoutMs);
			socket.once("error", (error) => refuse(error.message));
			socket.once("connect", () => {
				clearTimeout(timer);
				socket.removeAllListeners("error");
				settle();
			});
		});
		opened = new RawSocket(socket);
		socket.on("error", (error) => give(error.message));
		socket.on("close", () => give("the connection was closed"));
		return opened;
	}
	write(parts, onWritten) {
		const last = parts.length - 1;
		this.#socket.cork();
		for (let at = 0; at < last; at++) this.#socket.write(parts[at]);
		if (onWritten === void 0) this.#socket.write(parts[last]);
		else this.#socket.write(parts[last], (error) => {
			if (error === null || error === void 0) onWritten();
		});
		this.#socket.uncork();
	}
	close() {
		this.#isOpen = false;
		this.#socket.destroy();
	}
};
var FrameAssembler = class {
	#onFrame;
	#partial = Buffer.alloc(0);
	#partialBytes = 0;
	constructor(onFrame) {
		this.#onFrame = onFrame;
	}
	reset() {
		this.#partialBytes = 0;
	}
	push(bytes, end) {
		let at = 0;
		while (this.#partialBytes > 0 && at < end) {
			const wanted = this.#wanted();
			const taken = Math.min(wanted - this.#partialBytes, end - at);
			this.#keep(bytes, at, at + taken, wanted);
			at += taken;
			if (this.#partialBytes >= 4 && this.#partialBytes === this.#wanted()) {
				const frameEnd = this.#partialBytes;
				this.#partialBytes = 0;
				this.#onFrame(this.#partial, 4, frameEnd);
			}
		}
		while (end - at >= 4) {
			const frameEnd = at + 4 + sizeAt(bytes, at);
			if (frameEnd > end) break;
			this.#onFrame(bytes, at + 4, frameEnd);
			at = frameEnd;
		}
		if (at < end) this.#keep(bytes, at, end, end - at);
	}
	#wanted() {
		return this.#partialBytes < 4 ? 4 : 4 + sizeAt(this.#partial, 0);
	}
	#keep(bytes, from, to, capacity) {
		if (this.#partial.length < capacity) {
			const larger = Buffer.allocUnsafeSlow(capacity);
			larger.set(this.#partial.subarray(0, this.#partialBytes));
			this.#partial = larger;
		}
		this.#partial.set(bytes.subarray(from, to), this.#partialBytes);
		this.#partialBytes += to - from;
	}
};
function sizeAt(bytes, at) {
	const size = bytes.readInt32BE(at);
	if (size < 4 || size > 268435456) throw new ConnectionError(`a frame of ${size} bytes: this is not a Kafka listener`);
	return size;
}
// packages/perf/src/load-consumer.ts
const retryBackoffMs = 100;
const answerTimeoutMs = 3e4;
var LoadConsumer = class {
	#settings;
	#host;
	#positions;
	#byKey;
	#links = new Map();
	#outOfRange = new Set();
	#nextCorrelationId = 1;
	#search;
	constructor(settings, host, positions) {
		this.#settings = settings;
		this.#host = host;
		this.#positions = positions;
		this.#search = new LeaderSearch({
			backoffMs: retryBackoffMs,
			refresh: host.refresh,
			refreshed: async () => {
				await this.#resetOffsets();
				this.#arrange();
				await this.#connectAll();
				this.start();
			},
			onFatal: host.onFatal
		});
		this.#byKey = new Map(positions.map((position) => [`${topicKey(settings.version, position.topic)} ${position.partition}`, position]));
	}
	get positions() {
		return this.#positions;
	}
	open() {
		this.#arrange();
		return this.#connectAll();
	}
	async #connectAll() {
		await Promise.all([...this.#links.values()].map((link) => this.#connect(link)));
	}
	start() {
		for (const link of this.#links.values()) this.#fetch(link);
	}
	close() {
		this.#search.close();
		for (const link of this.#links.values()) {
			link.socket?.close();
			this.#tell(link);
		}
	}
	checkTimeouts(nowMs) {
		for (const link of this.#links.values()) {
			const { sentMs } = link;
			if (sentMs !== null && nowMs - sentMs > answerTimeoutMs + this.#settings.maxWaitMs) this.#broken(link);
		}
	}
	#arrange() {
		for (const link of this.#links.values()) link.positions = [];
		for (const position of this.#positions) {
			const { leaders } = this.#host.layout(position.topic.topic);
			const nodeId = leaders.get(position.partition) ?? -1;
			if (nodeId < 0) {
				this.#search.request();
				continue;
			}
			let link = this.#links.get(nodeId);
			if (link === void 0) {
				link = {
					nodeId,
					positions: [],
					request: null,
					socket: null,
					isOpening: false,
					sentMs: null,
					records: 0,
					bytes: 0
				};
				this.#links.set(nodeId, link);
			}
			link.positions.push(position);
		}
		for (const link of this.#links.values()) link.request = null;
	}
	async #connect(link) {
		if (link.isOpening || link.socket !== null || link.positions.length === 0) return;
		link.isOpening = true;
		try {
			const [first] = link.positions;
			const address = this.#host.layout(first.topic.topic).addresses.get(link.nodeId);
			if (address === void 0) throw new ConnectionError(`broker ${link.nodeId} is not alive`);
			const reader = this.#host.reader(this.#events(link));
			const socket = await RawSocket.connect(address, {
				onBytes: (bytes, end) => reader.push(bytes, end),
				onBroken: () => this.#broken(link)
			});
			if (this.#search.isClosed) socket.close();
			else link.socket = socket;
		} catch (error) {
			if (!(error instanceof ConnectionError)) throw error;
			this.#host.onTrouble("disconnected");
			this.#search.request();
		} finally {
			link.isOpening = false;
		}
	}
	#fetch(link) {
		const { socket, positions } = link;
		if (this.#search.isClosed || socket === null || link.sentMs !== null || positions.length === 0) return;
		const isCrowded = positions.length * this.#settings.partitionMaxBytes > this.#settings.maxBytes;
		if (isCrowded) positions.push(...positions.splice(0, Math.ceil(positions.length / 2)));
		if (link.request === null || isCrowded) link.request = new FetchRequest(this.#settings, positions);
		this.#nextCorrelationId = this.#nextCorrelationId + 1 & 0x7fffffff;
		link.sentMs = performance.now();
		socket.write([link.request.renew(this.#nextCorrelationId)]);
	}
	#events(link) {
		let position = null;
		return {
			onPartition: (topic, partition, highWatermark) => {
				position = this.#byKey.get(`${topic} ${partition}`) ?? null;
				if (position !== null) position.highWatermark = highWatermark;
			},
			onError: (topic, partition, errorCode) => {
				position = null;
				this.#onError(this.#byKey.get(`${topic} ${partition}`), errorCode);
			},
			onBatch: (batch) => {
				if (position === null || batch.lastOffset < position.nextOffset) return 1e400;
				const from = position.nextOffset;
				const before = batch.baseOffset >= from ? 0 : from - batch.baseOffset;
				link.records += Math.max(0, batch.recordCount - before);
				link.bytes += batch.sizeBytes;
				position.nextOffset = batch.lastOffset + 1;
				return from;
			},
			onEnd: (_correlationId, errorCode, throttleMs) => {
				link.sentMs = null;
				if (throttleMs > 0) this.#host.onThrottled(throttleMs);
				if (errorCode !== errorCodes.NONE) this.#onError(void 0, errorCode);
				this.#tell(link);
				if (errorCode === errorCodes.NONE && !this.#search.isPausing) this.#fetch(link);
			}
		};
	}
	#tell(link) {
		const { records, bytes } = link;
		link.records = 0;
		link.bytes = 0;
		if (bytes > 0) this.#host.onRead(records, bytes);
	}
	async #resetOffsets() {
		const positions = [...this.#outOfRange];
		this.#outOfRange.clear();
		for (const position of positions) position.nextOffset = await this.#host.resetOffset?.(position) ?? position.nextOffset;
	}
	#onError(position, errorCode) {
		const info = errorInfo(errorCode);
		this.#host.onTrouble(info.name);
		if (errorCode === errorCodes.OFFSET_OUT_OF_RANGE && position !== void 0 && this.#host.resetOffset !== void 0) {
			this.#outOfRange.add(position);
			this.#search.request();
			return;
		}
		if (info.retriable || errorCode === errorCodes.FENCED_LEADER_EPOCH) {
			this.#search.request();
			return;
		}
		const where = position === void 0 ? "" : `${position.topic.topic}-${position.partition}, offset ${position.nextOffset}: `;
		this.#host.onFatal(new ClientError(`${where}${outcomeText(errorCode)}`));
	}
	#broken(link) {
		link.socket?.close();
		link.socket = null;
		link.sentMs = null;
		this.#tell(link);
		this.#host.onTrouble("disconnected");
		this.#search.request();
	}
};
// packages/perf/src/tally.ts
var Tally = class {
	latency = new LatencyHistogram();
	fromMs = 0;
	untilMs = 1e400;
	records = 0;
	bytes = 0;
	firstMs = 1e400;
	lastMs = 0;
	totalRecords = 0;
	totalBytes = 0;
	requests = 0;
	retries = 0;
	throttledMs = 0;
	errors = {};
	#intervalMsMax = 0;
	#latencySumMs = 0;
	#latencyCount = 0;
	count(records, bytes, nowMs) {
		this.totalRecords += records;
		this.totalBytes += bytes;
		if (nowMs < this.fromMs || nowMs >= this.untilMs) return;
		this.records += records;
		this.bytes += bytes;
		if (nowMs < this.firstMs) this.firstMs = nowMs;
		this.lastMs = nowMs;
	}
	delay(latencyMs, records, atMs) {
		this.#latencySumMs += latencyMs * records;
		this.#latencyCount += records;
		if (latencyMs > this.#intervalMsMax) this.#intervalMsMax = latencyMs;
		if (atMs >= this.fromMs && atMs < this.untilMs) this.latency.record(latencyMs, records);
	}
	error(name) {
		this.errors[name] = (this.errors[name] ?? 0) + 1;
	}
	beat() {
		const intervalMsMax = this.#intervalMsMax;
		this.#intervalMsMax = 0;
		return {
			records: this.totalRecords,
			bytes: this.totalBytes,
			latencySumMs: this.#latencySumMs,
			latencyCount: this.#latencyCount,
			intervalMsMax
		};
	}
	outcome() {
		const { records, bytes, totalRecords, totalBytes, requests, retries, throttledMs, errors } = this;
		return {
			records,
			bytes,
			totalRecords,
			totalBytes,
			requests,
			retries,
			throttledMs,
			errors,
			latency: this.latency.data(),
			fromMs: performance.timeOrigin + Math.max(this.fromMs, 0),
			firstMs: this.firstMs === 1e400 ? null : performance.timeOrigin + this.firstMs,
			lastMs: performance.timeOrigin + this.lastMs
		};
	}
};
// packages/perf/src/work.ts
const sharesOf = (total, { index, count }) => Array.from({ length: total }, (_, at) => at).filter((at) => at % count === index);
// packages/perf/src/consume-work.ts
var ConsumeWork = class {
	done;
	#options;
	#share;
	#tell;
	#tally = new Tally();
	#cluster;
	#settle;
	#members = [];
	#consumer = null;
	#settings = null;
	#stop = null;
	#ends = null;
	constructor(options, share, tell) {
		this.#options = options;
		this.#share = share;
		this.#tell = tell;
		this.#cluster = new LoadCluster(options);
		this.#settle = Promise.withResolvers();
		this.done = this.#settle.promise;
		this.done.catch(() => {});
	}
	async open() {
		const { topics, group, fromBeginning, untilEnd } = this.#options;
		await this.#cluster.open(topics);
		this.#settings = {
			version: await this.#cluster.version(apis.fetch, 12),
			clientId: this.#options.clientId,
			maxWaitMs: this.#options.fetchMaxWaitMs,
			minBytes: this.#options.fetchMinBytes,
			maxBytes: this.#options.fetchMaxBytes,
			partitionMaxBytes: this.#options.partitionMaxBytes
		};
		if (untilEnd) this.#ends = await this.#offsets(-1);
		if (group !== void 0) {
			const starts = await this.#offsets(fromBeginning ? -2 : -1);
			for (const member of sharesOf(this.#options.members, this.#share)) this.#members.push(this.#member(group, member, starts));
			return;
		}
		const starts = await this.#offsets(fromBeginning ? -2 : -1);
		const positions = topics.flatMap((topic) => this.#cluster.partitions(topic).map((partition) => this.#position(topic, partition, starts.get(key(topic, partition)) ?? 0)));
		this.#consumer = new LoadConsumer(this.#settings, this.#host(this.#settings), positions);
		await this.#consumer.open();
	}
	#position(topic, partition, nextOffset) {
		return {
			topic: this.#cluster.topic(topic),
			partition,
			nextOffset,
			highWatermark: -1
		};
	}
	async #offsets(timestamp) {
		const found = new Map();
		for (const topic of this.#options.topics) {
			const partitions = this.#cluster.partitions(topic);
			const offsets = await listOffsets(this.#cluster.client, topic, partitions, timestamp);
			for (const [partition, offset] of offsets) found.set(key(topic, partition), offset);
		}
		return found;
	}
	async #resetOffset({ topic: { topic }, partition }) {
		const timestamp = this.#options.fromBeginning ? -2 : -1;
		return (await listOffsets(this.#cluster.client, topic, [partition], timestamp)).get(partition) ?? 0;
	}
	#host(settings) {
		return {
			layout: (topic) => this.#cluster.layout(topic),
			refresh: () => this.#cluster.refresh(),
			resetOffset: (position) => this.#resetOffset(position),
			onFatal: (error) => this.#settle.reject(error),
			onRead: (records, bytes) => this.#read(records, bytes),
			onThrottled: (ms) => this.#tally.throttledMs += ms,
			onTrouble: (name) => this.#tally.error(name),
			reader: (events) => new FetchParser(settings.version, events)
		};
	}
	#member(group, index, starts) {
		const settings = this.#settings;
		const { bootstrapServers, clientId, topics } = this.#options;
		return new GroupReader({
			bootstrapServers,
			clientId: `${clientId}-${index}`,
			group,
			topics,
			onJoined: (generationId, partitions) => this.#tell({
				member: index,
				generationId,
				partitions,
				atMs: performance.timeOrigin + performance.now()
			}),
			onFatal: (error) => this.#settle.reject(error),
			positionOf: (topic, partition, committed) => this.#position(topic, partition, committed ?? starts.get(key(topic, partition)) ?? 0),
			consumerOf: (positions) => new LoadConsumer(settings, this.#host(settings), positions)
		});
	}
	#read(records, bytes) {
		this.#tally.count(records, bytes, performance.now());
		this.#tally.requests++;
		const { numRecords } = this.#options;
		if (numRecords !== void 0) {
			const { readTotal } = this.#share;
			if ((readTotal === null ? this.#tally.totalRecords : Number(Atomics.add(readTotal, 0, BigInt(records))) + records) >= numRecords) this.#settle.resolve();
		}
		if (this.#isAtEnd()) this.#settle.resolve();
	}
	#isAtEnd() {
		const ends = this.#ends;
		if (ends === null) return false;
		return (this.#consumer === null ? this.#members : [this.#consumer]).every((consumer) => {
			const { positions } = consumer;
			return positions !== null && positions.every(({ topic, partition, nextOffset }) => nextOffset >= (ends.get(key(topic.topic, partition)) ?? 0));
		});
	}
	start() {
		if (this.#options.group === void 0) this.#begin();
		for (const member of this.#members) member.start();
		this.#consumer?.start();
	}
	formed() {
		this.#begin();
		for (const member of this.#members) member.formed();
	}
	#begin() {
		if (this.#stop !== null) return;
		this.#tally.fromMs = performance.now();
		const { durationMs } = this.#options;
		if (durationMs !== void 0) {
			this.#tally.untilMs = this.#tally.fromMs + durationMs;
			this.#stop = setTimeout(() => this.#settle.resolve(), durationMs);
		}
		if (this.#consumer !== null && this.#isAtEnd()) this.#settle.resolve();
	}
	stop() {
		this.#settle.resolve();
	}
	tick(nowMs) {
		this.#consumer?.checkTimeouts(nowMs);
		for (const member of this.#members) member.checkTimeouts(nowMs);
		if (this.#members.length > 0 && this.#isAtEnd()) this.#settle.resolve();
	}
	beat() {
		return this.#tally.beat();
	}
	async close() {
		if (this.#stop !== null) clearTimeout(this.#stop);
		this.#consumer?.close();
		await Promise.all(this.#members.map((member) => member.close()));
		await this.#cluster.client.close();
	}
	outcome() {
		return {
			tally: this.#tally.outcome(),
			consumed: null
		};
	}
};
const key = (topic, partition) => `${topic} ${partition}`;
// packages/perf/src/payload.ts
const payloadBytesMax = 16777216;
const randomValuesBytes = 1048576;
const ratioAllowance = 1.05;
function payloads(options) {
	const { recordSizeBytes, payloadFile, payloadDelimiter = "\n" } = options;
	if (payloadFile !== void 0) return valuesOf(payloadFile, Buffer.from(payloadDelimiter));
	const size = recordSizeBytes ?? 0;
	const count = Math.max(1, Math.floor(randomValuesBytes / size));
	const letters = Buffer.allocUnsafeSlow(size * count);
	for (let at = 0; at < letters.length; at++) letters[at] = 65 + Math.floor(Math.random() * 26);
	return Array.from({ length: count }, (_, at) => letters.subarray(at * size, (at + 1) * size));
}
function valuesOf(file, delimiter) {
	const content = readFileSync(file);
	const values = [];
	for (let at = 0; at < Math.min(content.length, payloadBytesMax);) {
		const end = content.indexOf(delimiter, at);
		const value = content.subarray(at, end < 0 ? content.length : end);
		if (value.length > 0) values.push(value);
		at += value.length + delimiter.length;
	}
	if (values.length === 0) throw new ClientError(`${file} has no line that is not empty.`, { kind: "badOption" });
	return values;
}
function fill(values, from, bytesMax) {
	const taken = [];
	let bytes = 61;
	for (let at = from;; at++) {
		const value = values[at % values.length];
		bytes += value.length + 14;
		if (taken.length > 0 && bytes > bytesMax) return taken;
		taken.push(value);
	}
}
function prepareBatches(values, batchBytes, compression) {
	const timestampMs = Date.now();
	let bytesMax = batchBytes;
	if (compression !== "none") {
		const sample = PreparedBatch.of(fill(values, 0, batchBytes), timestampMs, compression);
		bytesMax = Math.max(batchBytes, batchBytes * sample.payloadBytes / sample.sizeBytes / ratioAllowance);
	}
	const batches = [];
	for (let at = 0; at < values.length;) {
		const taken = fill(values, at, bytesMax);
		batches.push(PreparedBatch.of(taken, timestampMs, compression));
		at += taken.length;
	}
	return batches;
}
const prepareRest = (values, recordCount, compression) => PreparedBatch.of(Array.from({ length: recordCount }, (_, at) => values[at % values.length]), Date.now(), compression);
// packages/perf/src/batch-source.ts
var PreparedSource = class {
	#batches;
	#rest;
	#left;
	#next = 0;
	constructor(batches, records, rest) {
		this.#batches = batches.map(loadBatch);
		this.#left = records;
		this.#rest = rest;
	}
	get isDone() {
		return this.#left <= 0;
	}
	take() {
		if (this.#left <= 0) return null;
		let batch = this.#batches[this.#next];
		if (batch.recordCount > this.#left) batch = loadBatch(this.#rest(this.#left));
		this.#next = this.#next + 1 === this.#batches.length ? 0 : this.#next + 1;
		this.#left -= batch.recordCount;
		return batch;
	}
	stop() {
		this.#left = 0;
	}
};
const loadBatch = (prepared) => ({
	recordCount: prepared.recordCount,
	payloadBytes: prepared.payloadBytes,
	sizeBytes: prepared.sizeBytes,
	prepared,
	body: prepared.body,
	dueMs: null
});
const waitingBytesMax = 33554432;
const fullPauseMs = 5;
var ScheduledSource = class {
	#options;
	#queues;
	#scheduled = 0;
	#startMs = 0;
	#records;
	#waitingBytes = 0;
	#partition = 0;
	#partitionBytes = 0;
	constructor(options) {
		this.#options = options;
		this.#records = options.records;
		this.#queues = Array.from({ length: options.partitions }, () => ({
			dueMs: [],
			values: [],
			bytes: 0
		}));
	}
	get isDone() {
		return this.#scheduled >= this.#records && this.#waitingBytes === 0;
	}
	stop() {
		this.#records = Math.min(this.#records, this.#scheduled);
	}
	begin(nowMs) {
		this.#startMs = nowMs + this.#options.phaseMs;
	}
	advance(nowMs) {
		const { intervalMs, values, recordOf } = this.#options;
		let dueMs = this.#startMs + this.#scheduled * intervalMs;
		while (dueMs <= nowMs && this.#scheduled < this.#records && this.#waitingBytes < waitingBytesMax) {
			const value = recordOf?.(dueMs) ?? values[this.#scheduled % values.length];
			const queue = this.#queues[this.#choose(value.length)];
			queue.dueMs.push(dueMs);
			queue.values.push(value);
			queue.bytes += value.length + 14;
			this.#waitingBytes += value.length + 14;
			this.#scheduled++;
			dueMs = this.#startMs + this.#scheduled * intervalMs;
		}
		let nextMs = this.#scheduled < this.#records ? dueMs : 1e400;
		if (this.#waitingBytes >= waitingBytesMax) nextMs = nowMs + fullPauseMs;
		if (this.#options.lingerMs > 0 && this.#waitingBytes > 0) for (const queue of this.#queues) {
			const ripeMs = (queue.dueMs[0] ?? 1e400) + this.#options.lingerMs;
			if (ripeMs > nowMs && ripeMs < nextMs) nextMs = ripeMs;
		}
		return nextMs;
	}
	#choose(valueBytes) {
		const { partitioner, partitions, batchBytes } = this.#options;
		if (partitioner === "round-robin") return this.#scheduled % partitions;
		if (this.#partitionBytes >= batchBytes) {
			this.#partition = (this.#partition + 1) % partitions;
			this.#partitionBytes = 0;
		}
		this.#partitionBytes += valueBytes + 14;
		return this.#partition;
	}
	take(at, sequence, nowMs) {
		const queue = this.#queues[at];
		const { lingerMs, batchBytes, compression, identity } = this.#options;
		const firstMs = queue.dueMs[0];
		if (firstMs === void 0) return null;
		if (queue.bytes < batchBytes && nowMs - firstMs < lingerMs) return null;
		let count = 0;
		let bytes = 0;
		let payloadBytes = 0;
		for (const value of queue.values) {
			const size = value.length + 14;
			if (count > 0 && bytes + size > batchBytes) break;
			bytes += size;
			payloadBytes += value.length;
			count++;
		}
		const timestampMs = Date.now();
		const records = queue.values.splice(0, count).map((value) => ({
			value,
			timestampMs
		}));
		const encoded = encodeBatch({
			records,
			compression,
			...identity,
			baseSequence: identity.producerId < 0 ? -1 : sequence
		});
		queue.bytes -= bytes;
		this.#waitingBytes -= bytes;
		return {
			recordCount: count,
			payloadBytes,
			sizeBytes: encoded.length,
			prepared: null,
			body: Buffer.from(encoded.buffer, encoded.byteOffset, encoded.length),
			dueMs: queue.dueMs.splice(0, count)
		};
	}
};
// packages/perf/src/produce-format.ts
const topicIdVersion = 13;
const correlationIdAt = 8;
const partitionBytesMax = 10;
const requestBytesMax$1 = 7;
var ProduceFormat = class {
	#version;
	#prefix;
	#topicNameBytes;
	constructor(target) {
		const writer = new Writer();
		writer.int32(0);
		writer.int16(apis.produce.key);
		writer.int16(target.version);
		writer.int32(0);
		writer.nullableString(target.clientId);
		writer.uvarint(0);
		writer.compactNullableString(null);
		writer.int16(target.acks);
		writer.int32(target.timeoutMs);
		writer.compactArrayLength(1);
		const topicAt = writer.sizeBytes;
		if (target.version >= topicIdVersion) writer.uuid(target.topicId);
		else writer.compactString(target.topic);
		this.#topicNameBytes = writer.sizeBytes - topicAt;
		this.#prefix = writer.finishOne();
		this.#version = target.version;
	}
	headBytesMax(partitions, batchHeadBytes) {
		return this.#prefix.length + requestBytesMax$1 + partitions * (partitionBytesMax + batchHeadBytes);
	}
	begin(into, correlationId, partitions) {
		into.set(this.#prefix);
		into.writeInt32BE(correlationId, correlationIdAt);
		return writeUvarint(into, this.#prefix.length, partitions + 1);
	}
	beginPartition(into, at, partition, batchBytes) {
		into.writeInt32BE(partition, at);
		return writeUvarint(into, at + 4, batchBytes + 1);
	}
	endPartition(into, at) {
		into[at] = 0;
		return at + 1;
	}
	end(into, at, bodyBytes) {
		into[at] = 0;
		into[at + 1] = 0;
		into.writeInt32BE(at + 2 + bodyBytes - 4, 0);
		return at + 2;
	}
	readAnswer(bytes, at, end, tell) {
		const partitionsAt = at + 6 + this.#topicNameBytes;
		const count = (bytes[partitionsAt] ?? 0) - 1;
		if (!(bytes[at + 4] === 0 && bytes[at + 5] === 2 && count < 127 && partitionsAt + 1 + count * plainPartitionBytes + 6 === end)) return this.#decode(bytes.subarray(at, end), tell);
		for (let index = 0; index < count; index++) {
			const partitionAt = partitionsAt + 1 + index * plainPartitionBytes;
			tell(int32At(bytes, partitionAt), int16At(bytes, partitionAt + 4), null);
		}
		return int32At(bytes, end - 5);
	}
	#decode(frame, tell) {
		const { body } = decodeResponse(apis.produce, this.#version, responseReader(frame));
		for (const topic of body.responses) for (const { index, errorCode, errorMessage } of topic.partitionResponses) tell(index, errorCode, errorMessage);
		return body.throttleTimeMs;
	}
};
const plainPartitionBytes = 33;
function writeUvarint(into, start, value) {
	let at = start;
	let rest = value;
	for (; rest >= 128; rest >>>= 7) into[at++] = rest & 127 | 128;
	into[at++] = rest;
	return at;
}
// packages/perf/src/load-producer.ts
const requestBytesMax = 1048576;
var LoadProducer = class {
	#options;
	#host;
	#source;
	#lanes;
	#links = new Map();
	#nextCorrelationId = 1;
	#search;
	#isDone = false;
	constructor(options, host, source, partitions) {
		this.#options = options;
		this.#host = host;
		this.#source = source;
		this.#search = new LeaderSearch({
			backoffMs: options.retryBackoffMs,
			refresh: host.refresh,
			refreshed: async () => {
				this.#arrange();
				await this.#connectAll();
				if (!this.#search.isClosed) this.fillAll();
			},
			onFatal: host.onFatal
		});
		this.#lanes = partitions.map((partition, at) => ({
			partition,
			at,
			nextSequence: 0,
			inFlight: 0,
			nodeId: -1,
			again: []
		}));
	}
	get hasUnderWay() {
		for (const lane of this.#lanes) if (lane.inFlight > 0 || lane.again.length > 0) return true;
		return false;
	}
	open() {
		this.#arrange();
		return this.#connectAll();
	}
	async #connectAll() {
		await Promise.all([...this.#links.values()].map((link) => this.#connect(link)));
	}
	close() {
		this.#search.close();
		for (const link of this.#links.values()) link.socket?.close();
	}
	#arrange() {
		const { leaders } = this.#host.layout();
		for (const link of this.#links.values()) link.lanes = [];
		for (const lane of this.#lanes) {
			const leader = leaders.get(lane.partition) ?? -1;
			if (leader < 0) {
				this.#search.request();
				continue;
			}
			this.#link(leader).lanes.push(lane);
		}
	}
	#link(nodeId) {
		let link = this.#links.get(nodeId);
		if (link === void 0) {
			link = {
				nodeId,
				lanes: [],
				cursor: 0,
				socket: null,
				isOpening: false,
				free: [],
				underWay: []
			};
			this.#links.set(nodeId, link);
		}
		return link;
	}
	async #connect(link) {
		if (link.isOpening || link.socket !== null || link.lanes.length === 0) return;
		link.isOpening = true;
		try {
			const address = this.#host.layout().addresses.get(link.nodeId);
			if (address === void 0) throw new ConnectionError(`broker ${link.nodeId} is not alive`);
			const frames = new FrameAssembler((bytes, at, end) => this.#answered(link, bytes, at, end));
			const socket = await RawSocket.connect(address, {
				onBytes: (bytes, end) => {
					frames.push(bytes, end);
					this.fillAll();
				},
				onBroken: (error) => this.#broken(link, error)
			});
			if (this.#search.isClosed) {
				socket.close();
				return;
			}
			link.socket = socket;
			link.free = Array.from({ length: this.#options.maxInFlight }, () => this.#slot());
		} catch (error) {
			if (!(error instanceof ConnectionError)) throw error;
			this.#host.tally.error("disconnected");
			this.#search.request();
		} finally {
			link.isOpening = false;
		}
	}
	#slot() {
		const partitions = Math.min(this.#options.partitionsPerRequest, this.#lanes.length);
		const bytes = this.#options.format.headBytesMax(partitions, 61);
		return {
			head: Buffer.allocUnsafeSlow(bytes),
			correlationId: 0,
			sentMs: 0,
			sendings: []
		};
	}
	fillAll() {
		for (const link of this.#links.values()) this.#fill(link);
		this.#settle();
	}
	#fill(link) {
		while (link.socket !== null && link.free.length > 0) {
			const nowMs = performance.now();
			const sendings = this.#collect(link, nowMs);
			if (sendings.length === 0) return;
			this.#send(link, link.socket, sendings, nowMs);
		}
	}
	#collect(link, nowMs) {
		const { lanes } = link;
		const sendings = [];
		const countMax = Math.min(lanes.length, this.#options.partitionsPerRequest);
		let bytes = 0;
		for (let step = 0; step < lanes.length && sendings.length < countMax; step++) {
			if (bytes > 0 && bytes + this.#options.batchBytes > requestBytesMax) break;
			const lane = lanes[(link.cursor + step) % lanes.length];
			if (lane.inFlight > 0 && lane.nodeId !== link.nodeId) continue;
			const sending = this.#next(lane, nowMs);
			if (sending === null) continue;
			sendings.push(sending);
			bytes += sending.batch.sizeBytes;
		}
		const last = sendings.at(-1);
		if (last !== void 0) link.cursor = (lanes.indexOf(last.lane) + 1) % lanes.length;
		return sendings;
	}
	#next(lane, nowMs) {
		if (lane.again.length > 0) return lane.inFlight > 0 ? null : lane.again.shift() ?? null;
		const batch = this.#source.take(lane.at, lane.nextSequence, nowMs);
		if (batch === null) return null;
		const sequence = lane.nextSequence;
		lane.nextSequence = sequenceAfter(sequence, batch.recordCount);
		return {
			lane,
			batch,
			sequence,
			sinceMs: nowMs
		};
	}
	#send(link, socket, sendings, nowMs) {
		const slot = link.free.pop();
		const { format, acks } = this.#options;
		const { head } = slot;
		slot.correlationId = this.#nextCorrelationId;
		this.#nextCorrelationId = this.#nextCorrelationId + 1 & 0x7fffffff;
		slot.sendings = sendings;
		slot.sentMs = nowMs;
		const parts = [];
		let bodyBytes = 0;
		let from = 0;
		let at = format.begin(head, slot.correlationId, sendings.length);
		for (const { lane, batch, sequence } of sendings) {
			lane.inFlight++;
			lane.nodeId = link.nodeId;
			at = format.beginPartition(head, at, lane.partition, batch.sizeBytes);
			if (batch.prepared !== null) at = batch.prepared.writeHead(head, at, sequence);
			parts.push(head.subarray(from, at), batch.body);
			bodyBytes += batch.body.length;
			from = at;
			at = format.endPartition(head, at);
		}
		at = format.end(head, at, bodyBytes);
		parts.push(head.subarray(from, at));
		this.#host.tally.requests++;
		link.underWay.push(slot);
		if (acks === 0) socket.write(parts, () => this.#written(link, slot));
		else socket.write(parts);
	}
	#written(link, slot) {
		const at = link.underWay.indexOf(slot);
		if (at < 0) return;
		link.underWay.splice(at, 1);
		const nowMs = performance.now();
		for (const sending of slot.sendings) this.#outcome(sending, 0, null, nowMs);
		this.#release(link, slot);
		this.fillAll();
	}
	#release(link, slot) {
		slot.sendings = [];
		link.free.push(slot);
	}
	#answered(link, bytes, at, end) {
		const slot = link.underWay[0];
		if (slot === void 0 || bytes.readInt32BE(at) !== slot.correlationId) throw new ConnectionError("an answer to a request that was not sent");
		link.underWay.shift();
		const { sendings } = slot;
		const nowMs = performance.now();
		let told = 0;
		const throttleMs = this.#options.format.readAnswer(bytes, at, end, (partition, code, message) => {
			const sending = sendings.find((one) => one.lane.partition === partition);
			if (sending === void 0) return;
			told++;
			this.#outcome(sending, code, message, nowMs);
		});
		if (told !== sendings.length) this.#host.onFatal(new ClientError("A broker answered a produce request without a partition."));
		this.#host.tally.throttledMs += throttleMs;
		this.#release(link, slot);
	}
	#outcome(sending, code, message, nowMs) {
		const { lane, batch } = sending;
		lane.inFlight--;
		if (code === errorCodes.NONE || code === errorCodes.DUPLICATE_SEQUENCE_NUMBER) {
			const { tally } = this.#host;
			if (batch.dueMs === null) {
				tally.count(batch.recordCount, batch.payloadBytes, nowMs);
				tally.delay(nowMs - sending.sinceMs, batch.recordCount, nowMs);
			} else {
				const recordBytes = batch.payloadBytes / batch.recordCount;
				for (const dueMs of batch.dueMs) {
					tally.count(1, recordBytes, dueMs);
					tally.delay(nowMs - dueMs, 1, dueMs);
				}
				tally.lastMs = Math.max(tally.lastMs, nowMs);
			}
			return;
		}
		this.#host.tally.error(errorInfo(code).name);
		const followsAnother = code === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER && lane.again.some((other) => isBefore(other.sequence, sending.sequence));
		if (!errorInfo(code).retriable && !followsAnother) {
			const text = outcomeText(code, message);
			this.#host.onFatal(new ClientError(`Partition ${lane.partition}: ${text}`));
			return;
		}
		this.#sendAgain(sending, outcomeText(code, message), nowMs);
	}
	#sendAgain(sending, why, nowMs) {
		const { again } = sending.lane;
		if (nowMs - sending.sinceMs > this.#options.deliveryTimeoutMs) {
			this.#host.onFatal(new ClientError(`Partition ${sending.lane.partition}: a batch was not acknowledged in ${this.#options.deliveryTimeoutMs} ms: ${why}`));
			return;
		}
		this.#host.tally.retries++;
		let at = again.length;
		while (at > 0 && isBefore(sending.sequence, again[at - 1].sequence)) at--;
		again.splice(at, 0, sending);
		this.#search.request();
	}
	#broken(link, error) {
		link.socket?.close();
		link.socket = null;
		this.#host.tally.error("disconnected");
		const nowMs = performance.now();
		for (const slot of link.underWay.splice(0)) for (const sending of slot.sendings) {
			sending.lane.inFlight--;
			this.#sendAgain(sending, error.message, nowMs);
		}
		this.#search.request();
	}
	checkTimeouts(nowMs) {
		for (const link of this.#links.values()) {
			const oldest = link.underWay[0];
			if (oldest === void 0 || nowMs - oldest.sentMs < this.#options.requestTimeoutMs) continue;
			this.#broken(link, new ConnectionError("no answer in time"));
		}
		for (const { again } of this.#lanes) {
			const first = again[0];
			if (first !== void 0 && nowMs - first.sinceMs > this.#options.deliveryTimeoutMs) {
				again.shift();
				this.#sendAgain(first, "its partition has no leader", nowMs);
			}
		}
	}
	#settle() {
		if (this.#isDone || !this.#source.isDone || this.hasUnderWay) return;
		this.#isDone = true;
		this.#host.onDone();
	}
};
const isBefore = (a, b) => b - a << 1 > 0;
// packages/perf/src/produce-work.ts
const replicationTimeoutMs = 3e4;
var ProduceWork = class {
	tally = new Tally();
	cluster;
	done;
	#options;
	#share;
	#extras;
	#settle;
	#producers = [];
	#scheduled = [];
	#sources = [];
	#busy = 0;
	#isClosed = false;
	#pump = null;
	#stop = null;
	#sleeper = new Int32Array(new SharedArrayBuffer(4));
	constructor(options, share, extras = {}) {
		this.#options = options;
		this.#share = share;
		this.#extras = extras;
		this.cluster = new LoadCluster(options);
		this.#settle = Promise.withResolvers();
		this.done = this.#settle.promise;
		this.done.catch(() => {});
	}
	async open() {
		const { topic } = this.#options;
		await this.cluster.open([topic]);
		const partitions = this.cluster.chosenPartitions(topic, this.#options.partitions);
		const { clientId, acks } = this.#options;
		const format = new ProduceFormat({
			version: await this.cluster.version(apis.produce, 9),
			clientId,
			acks,
			topic,
			topicId: this.cluster.topic(topic).topicId,
			timeoutMs: replicationTimeoutMs
		});
		const values = payloads(this.#options);
		const isThrottled = this.#options.throughput > 0;
		const batches = isThrottled ? [] : prepareBatches(values, this.#options.batchBytes, this.#options.compression);
		for (const producer of sharesOf(this.#options.producers, this.#share)) {
			const identity = await this.cluster.identity(this.#options.idempotence);
			const source = isThrottled ? this.#schedule(producer, identity, values, partitions.length) : this.#preparedSource(producer, identity, values, batches);
			this.#sources.push(source);
			this.#producers.push(this.#producer(format, source, partitions));
		}
		await Promise.all(this.#producers.map((producer) => producer.open()));
	}
	#recordsOf(producer) {
		const { numRecords, producers } = this.#options;
		if (numRecords === void 0) return 1e400;
		return Math.floor(numRecords / producers) + (producer < numRecords % producers ? 1 : 0);
	}
	#preparedSource(producer, identity, values, batches) {
		return new PreparedSource(batches.map((batch) => batch.by(identity)), this.#recordsOf(producer), (count) => prepareRest(values, count, this.#options.compression).by(identity));
	}
	#schedule(producer, identity, values, partitions) {
		const { throughput, producers, compression, batchBytes, lingerMs, partitioner } = this.#options;
		const source = new ScheduledSource({
			values,
			identity,
			compression,
			batchBytes,
			lingerMs,
			partitioner,
			partitions,
			phaseMs: producer * 1e3 / throughput,
			intervalMs: producers * 1e3 / throughput,
			records: this.#recordsOf(producer),
			recordOf: this.#extras.recordOf
		});
		this.#scheduled.push(source);
		return source;
	}
	#producer(format, source, partitions) {
		const { topic, idempotence, ...options } = this.#options;
		this.#busy++;
		return new LoadProducer({
			...options,
			format,
			isIdempotent: idempotence
		}, {
			tally: this.tally,
			layout: () => this.cluster.layout(topic),
			refresh: () => this.cluster.refresh(),
			onDone: () => {
				if (--this.#busy === 0) this.#settle.resolve();
			},
			onFatal: (error) => this.#settle.reject(error)
		}, source, partitions);
	}
	start() {
		const nowMs = performance.now();
		const { warmUpMs, durationMs } = this.#options;
		this.tally.fromMs = nowMs + warmUpMs;
		if (durationMs !== void 0) {
			this.tally.untilMs = this.tally.fromMs + durationMs;
			this.#stop = setTimeout(() => this.stop(), warmUpMs + durationMs);
		}
		for (const source of this.#scheduled) source.begin(nowMs);
		if (this.#scheduled.length > 0) this.#advance();
		else for (const producer of this.#producers) producer.fillAll();
	}
	#advance() {
		this.#pump = null;
		if (this.#isClosed) return;
		const nowMs = performance.now();
		let nextMs = 1e400;
		for (const source of this.#scheduled) nextMs = Math.min(nextMs, source.advance(nowMs));
		for (const producer of this.#producers) producer.fillAll();
		if (nextMs < 1e400) this.#sleepUntil(nextMs);
	}
	#sleepUntil(nextMs) {
		const leftMs = nextMs - performance.now();
		const isIdle = this.#producers.every((producer) => !producer.hasUnderWay) && this.#extras.isQuiet?.() !== false;
		if (leftMs > 0 && leftMs < sleptMs && isIdle) Atomics.wait(this.#sleeper, 0, 0, leftMs);
		const timerMs = nextMs - performance.now();
		if (timerMs <= 0) setImmediate(() => this.#advance());
		else this.#pump = setTimeout(() => this.#advance(), Math.max(1, timerMs - (sleptMs - .5)));
	}
	stop() {
		for (const source of this.#scheduled) source.advance(performance.now());
		for (const source of this.#sources) source.stop();
		if (this.#pump !== null) clearTimeout(this.#pump);
		if (this.#scheduled.length > 0) this.#advance();
		else for (const producer of this.#producers) producer.fillAll();
	}
	formed() {}
	tick(nowMs) {
		for (const producer of this.#producers) producer.checkTimeouts(nowMs);
	}
	beat() {
		return this.tally.beat();
	}
	async close() {
		if (this.#pump !== null) clearTimeout(this.#pump);
		if (this.#stop !== null) clearTimeout(this.#stop);
		this.#isClosed = true;
		for (const producer of this.#producers) producer.close();
		await this.cluster.client.close();
	}
	outcome() {
		return {
			tally: this.tally.outcome(),
			consumed: null
		};
	}
};
const sleptMs = 2;
// packages/perf/src/record-reader.ts
var RecordReader = class {
	#frames;
	#version;
	#events;
	#onValue;
	constructor(version, events, onValue) {
		this.#version = version;
		this.#events = events;
		this.#onValue = onValue;
		this.#frames = new FrameAssembler((bytes, at, end) => this.#answer(bytes.subarray(at, end)));
	}
	push(bytes, end) {
		this.#frames.push(bytes, end);
	}
	#answer(frame) {
		const { correlationId, body } = decodeResponse(apis.fetch, this.#version, responseReader(frame));
		for (const topic of body.responses) {
			const key = topicKey(this.#version, topic);
			for (const part of topic.partitions) {
				if (part.errorCode !== errorCodes.NONE) {
					this.#events.onError(key, part.partitionIndex, part.errorCode);
					continue;
				}
				this.#events.onPartition(key, part.partitionIndex, part.highWatermark);
				if (part.records !== null) this.#batches(part.records);
			}
		}
		this.#events.onEnd(correlationId, body.errorCode, body.throttleTimeMs);
	}
	#batches(records) {
		forEachBatch(records, (header, at) => {
			const { baseOffset, lastOffset, sizeBytes, isControl } = header;
			const recordCount = isControl ? 0 : header.recordCount;
			const from = this.#events.onBatch({
				baseOffset,
				lastOffset,
				sizeBytes,
				recordCount
			});
			if (isControl) return;
			const cursor = recordCursor(records, at, header, DECOMPRESSED_BYTES_MAX);
			for (let left = recordCount; left > 0; left--) {
				cursor.next();
				if (baseOffset + cursor.offsetDelta >= from) this.#onValue(cursor.bytes, cursor.valueAt, cursor.valueLength);
			}
		});
	}
};
// packages/perf/src/end-to-end-work.ts
const readTimeoutMs = 1e4;
const timeAt = 8;
var EndToEndWork = class {
	done;
	#options;
	#produce;
	#tally = new Tally();
	#settle;
	#mark = randomBytes(timeAt);
	#consumer = null;
	#isProduced = false;
	#late = null;
	constructor(options, share) {
		this.#options = options;
		this.#produce = new ProduceWork(options, share, {
			recordOf: (dueMs) => this.#value(dueMs),
			isQuiet: () => this.#tally.totalRecords >= this.#produce.tally.totalRecords
		});
		this.#settle = Promise.withResolvers();
		this.done = this.#settle.promise;
		this.done.catch(() => {});
		this.#produce.done.then(() => this.#produced(), (error) => this.#settle.reject(error));
	}
	#value(dueMs) {
		const value = Buffer.alloc(this.#options.recordSizeBytes ?? 16, 65);
		this.#mark.copy(value);
		value.writeDoubleBE(dueMs, timeAt);
		return value;
	}
	async open() {
		await this.#produce.open();
		const { cluster } = this.#produce;
		const { topic, clientId } = this.#options;
		const version = await cluster.version(apis.fetch, 12);
		const partitions = this.#options.partitions ?? cluster.partitions(topic);
		const ends = await listOffsets(cluster.client, topic, partitions, -1);
		this.#consumer = new LoadConsumer({
			version,
			clientId,
			maxWaitMs: this.#options.fetchMaxWaitMs,
			minBytes: 1,
			maxBytes: 52428800,
			partitionMaxBytes: 1048576
		}, {
			layout: (name) => cluster.layout(name),
			refresh: () => cluster.refresh(),
			onFatal: (error) => this.#settle.reject(error),
			onRead: () => this.#tally.requests++,
			onThrottled: (ms) => this.#tally.throttledMs += ms,
			onTrouble: (name) => this.#tally.error(name),
			reader: (events) => new RecordReader(version, events, (bytes, at, length) => this.#read(bytes, at, length))
		}, partitions.map((partition) => ({
			topic: cluster.topic(topic),
			partition,
			highWatermark: -1,
			nextOffset: ends.get(partition) ?? 0
		})));
		await this.#consumer.open();
	}
	#read(bytes, at, length) {
		if (length < 16) return;
		for (let index = 0; index < timeAt; index++) if (bytes[at + index] !== this.#mark[index]) return;
		const dueMs = new DataView(bytes.buffer, bytes.byteOffset + at).getFloat64(timeAt);
		const nowMs = performance.now();
		this.#tally.count(1, length, dueMs);
		this.#tally.lastMs = nowMs;
		this.#tally.delay(nowMs - dueMs, 1, dueMs);
		this.#check();
	}
	#produced() {
		this.#isProduced = true;
		this.#late = setTimeout(() => {
			const missing = this.#produce.tally.totalRecords - this.#tally.totalRecords;
			this.#settle.reject(new Error(`${missing} acknowledged records were not read within ${readTimeoutMs} ms.`));
		}, readTimeoutMs);
		this.#check();
	}
	#check() {
		if (this.#isProduced && this.#tally.totalRecords >= this.#produce.tally.totalRecords) this.#settle.resolve();
	}
	start() {
		this.#consumer?.start();
		this.#produce.start();
		this.#tally.fromMs = this.#produce.tally.fromMs;
		this.#tally.untilMs = this.#produce.tally.untilMs;
	}
	stop() {
		this.#produce.stop();
	}
	formed() {}
	tick(nowMs) {
		this.#produce.tick(nowMs);
		this.#consumer?.checkTimeouts(nowMs);
	}
	beat() {
		return this.#tally.beat();
	}
	async close() {
		if (this.#late !== null) clearTimeout(this.#late);
		this.#consumer?.close();
		await this.#produce.close();
	}
	outcome() {
		return {
			tally: this.#produce.outcome().tally,
			consumed: this.#tally.outcome()
		};
	}
};
// packages/perf/src/transaction-work.ts
const abortMsMax = 2e3;
var TransactionWork = class {
	#settle = Promise.withResolvers();
	done = this.#settle.promise;
	#tally = new Tally();
	#options;
	#transactions;
	#cluster;
	#producer = null;
	#values = [];
	#partitions = [];
	#startedMs = 0;
	#taken = 0;
	#isStopped = false;
	constructor(options, transactions) {
		this.#options = options;
		this.#transactions = transactions;
		this.#cluster = new LoadCluster(options);
		this.done.catch(() => {});
	}
	async open() {
		const { topic, partitions } = this.#options;
		const { id, timeoutMs } = this.#transactions;
		await this.#cluster.open([topic]);
		this.#partitions = this.#cluster.chosenPartitions(topic, partitions);
		this.#values = payloads(this.#options);
		this.#producer = await TransactionalProducer.open(this.#cluster.client, {
			...this.#options,
			transactionalId: id,
			...timeoutMs === void 0 ? {} : { transactionTimeoutMs: timeoutMs }
		});
	}
	start() {
		if (this.#producer === null) return;
		this.#startedMs = performance.now();
		this.#tally.fromMs = this.#startedMs + this.#options.warmUpMs;
		this.#tally.untilMs = this.#tally.fromMs + (this.#options.durationMs ?? 1e400);
		this.#settle.resolve(this.#run(this.#producer));
	}
	get #recordsLeft() {
		if (this.#isStopped || performance.now() >= this.#tally.untilMs) return 0;
		return (this.#options.numRecords ?? 1e400) - this.#taken;
	}
	async #run(producer) {
		while (this.#recordsLeft > 0) {
			const commitAtMs = performance.now() + this.#transactions.durationMs;
			await Promise.all(this.#partitions.map((partition) => this.#write(producer, partition, commitAtMs)));
			await producer.commit();
		}
	}
	async #write(producer, partition, untilMs) {
		const { topic, throughput, batchBytes } = this.#options;
		const intervalMs = throughput > 0 ? 1e3 / throughput : 0;
		for (;;) {
			const nowMs = performance.now();
			const left = this.#recordsLeft;
			if (left === 0 || nowMs >= untilMs) return;
			const dueMs = throughput > 0 ? this.#startedMs + this.#taken * intervalMs : nowMs;
			if (dueMs > nowMs) {
				await setTimeout$1(Math.min(dueMs, untilMs) - nowMs);
				continue;
			}
			const due = throughput > 0 ? Math.floor((nowMs - dueMs) / intervalMs) + 1 : left;
			const values = fill(this.#values, this.#taken, batchBytes).slice(0, Math.min(due, left));
			this.#taken += values.length;
			this.#tally.requests++;
			await producer.send(topic, partition, values.map((value) => ({
				key: null,
				value
			})));
			const ackedMs = performance.now();
			for (const [at, { length }] of values.entries()) {
				this.#tally.count(1, length, ackedMs);
				this.#tally.delay(ackedMs - dueMs - at * intervalMs, 1, ackedMs);
			}
		}
	}
	stop() {
		this.#isStopped = true;
	}
	formed() {}
	tick() {}
	beat() {
		return this.#tally.beat();
	}
	async close() {
		this.stop();
		const aborted = this.#producer?.abort().catch(() => {});
		await Promise.race([aborted, setTimeout$1(abortMsMax, null, { ref: false })]);
		await this.#cluster.client.close();
	}
	outcome() {
		return {
			tally: this.#tally.outcome(),
			consumed: null
		};
	}
};
// packages/perf/src/serve.ts
const tickMs = 1e3;
function workOf(assignment, post) {
	const { share } = assignment;
	switch (assignment.kind) {
		case "produce": return assignment.options.transactions === void 0 ? new ProduceWork(assignment.options, share) : new TransactionWork(assignment.options, assignment.options.transactions);
		case "consume": return new ConsumeWork(assignment.options, share, (membership) => post({
			type: "joined",
			membership
		}));
		case "e2e": return new EndToEndWork(assignment.options, share);
	}
}
const cpuMs = () => {
	const { user, system } = process.threadCpuUsage();
	return (user + system) / 1e3;
};
async function serve(port, assignment) {
	const post = (message) => port.postMessage(message);
	const work = workOf(assignment, post);
	const aborted = Promise.withResolvers();
	const started = Promise.withResolvers();
	port.on("message", (command) => {
		if (command === "start") started.resolve();
		else if (command === "beat") post({
			type: "beat",
			beat: work.beat()
		});
		else if (command === "formed") work.formed();
		else if (command === "stop") work.stop();
		else aborted.resolve();
	});
	let tick = null;
	try {
		await Promise.race([work.open(), aborted.promise]);
		post({ type: "ready" });
		await Promise.race([started.promise, aborted.promise]);
		const fromCpuMs = cpuMs();
		tick = setInterval(() => work.tick(performance.now()), tickMs);
		work.start();
		await Promise.race([work.done, aborted.promise]);
		post({
			type: "done",
			outcome: work.outcome(),
			beat: work.beat(),
			cpuMs: cpuMs() - fromCpuMs
		});
	} catch (error) {
		post({
			type: "failed",
			message: error instanceof Error ? error.message : String(error),
			problem: error instanceof ClientError ? error.problem : null
		});
	} finally {
		if (tick !== null) clearInterval(tick);
		await work.close().catch(() => {});
		port.close();
	}
}
export { LatencyHistogram, MEGABYTE, runConsume, runEndToEnd, runProduce, serve };

//# sourceMappingURL=perf2.js.map