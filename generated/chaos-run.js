import { existsSync, mkdtempSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { apis } from "./protocol.js";
import { HistoryFile, clock, readHistory, verdictLines } from "./chaos-report.js";
import { judge } from "./verdict.js";
import { setTimeout as setTimeout$1 } from "node:timers/promises";
import { ProcessCluster, newCluster, postToNode, signal, spawnNode, startNodes, stopNodes, until, untilHealed, waitUntilGone, waitUntilReady } from "./cluster-processes.js";
import { Prng, errorCodes, shellWord } from "./common.js";
import { CliError, UsageError, count, exitCodes, parseOverrides } from "./tool.js";
import { ClusterClient, PartitionReader, Producer, TransactionalProducer, deleteTopics, listOffsets, outcomeText, withClient } from "./client2.js";
import { faults, isFault, meansOf, remedyOf, routes, scenarios } from "./scenarios.js";
import { tmpdir } from "node:os";
import { nodeDirectory, readPid, requireNode, requireState } from "./cluster-state.js";
import { connect, createServer } from "node:net";
import { Transform } from "node:stream";
import { spawn } from "node:child_process";
import { bold, dim, printJson, printLine } from "./output2.js";
import { withClient as withClient$1 } from "./client3.js";
import { createTopics } from "./topics.js";
// packages/chaos/src/load/topics.ts
const partitionsMax = 2;
const rolledTopics = 3;
const retentionMs = 2e4;
const smallSegments = {
	"segment.bytes": String(1048576),
	"segment.ms": "1000"
};
const compaction = {
	...smallSegments,
	"min.cleanable.dirty.ratio": "0.01",
	"delete.retention.ms": "20000",
	"file.delete.delay.ms": "500"
};
const cleaningSettings = {
	"log.cleaner.backoff.ms": "200",
	"log.retention.check.interval.ms": "1000",
	"log.segment.delete.delay.ms": "500"
};
const plainTopic = (name, partitions, configs) => ({
	name,
	partitions,
	configs,
	compaction: null
});
const onlyTopic = (name, partitions, configs) => [plainTopic(name, partitions, configs)];
function topicsWithCompaction(name, partitions, configs) {
	const few = Math.min(partitionsMax, partitions);
	const rolled = Array.from({ length: rolledTopics }, (_, at) => plainTopic(`${name}-rolled-${at + 1}`, few, {
		...smallSegments,
		...configs
	}));
	const compacted = {
		name: `${name}-compacted`,
		partitions: few,
		configs: {
			"cleanup.policy": "compact",
			...compaction,
			...configs
		},
		compaction: { retentionMs: null }
	};
	const expiring = {
		name: `${name}-compacted-deleted`,
		partitions: few,
		configs: {
			"cleanup.policy": "compact,delete",
			"retention.ms": String(retentionMs),
			...compaction,
			...configs
		},
		compaction: { retentionMs: 15e3 }
	};
	return [
		plainTopic(name, partitions, configs),
		...rolled,
		compacted,
		expiring
	];
}
// packages/chaos/src/load/counters.ts
var LoadCounters = class {
	unknown = 0;
	errors = 0;
	read = 0;
	committed = 0;
	lastError = "";
	#lastAckMs = new Map();
	#acknowledged = 0;
	#nextValue = 1;
	constructor(partitions) {
		for (const partition of partitions) this.#lastAckMs.set(partition, performance.now());
	}
	takeValues(count) {
		return Array.from({ length: count }, () => this.#nextValue++);
	}
	acknowledged(partition, count) {
		this.#acknowledged += count;
		this.#lastAckMs.set(partition, performance.now());
	}
	failed(error) {
		this.errors++;
		this.lastError = error;
	}
	get acknowledgedCount() {
		return this.#acknowledged;
	}
	get partitionCount() {
		return this.#lastAckMs.size;
	}
	silent(longerThanMs) {
		const before = performance.now() - longerThanMs;
		return [...this.#lastAckMs.values()].filter((lastMs) => lastMs < before).length;
	}
};
// packages/chaos/src/load/records.ts
const hotKeys = 8;
const coldKeys = 128;
const coldEvery = 8;
const hotPadding = "x".repeat(1e3);
const coldPadding = "x".repeat(16e3);
const tombstoneEvery = 10;
const tombstoneHeader = "record";
const utf8 = new TextDecoder();
function keyedNumber(number) {
	const drawn = Math.imul(number, 0x9e3779b1) >>> 0;
	const isCold = (drawn >>> 8) % coldEvery === 0;
	return {
		number,
		key: isCold ? `cold-${(drawn >>> 12) % coldKeys}` : `hot-${(drawn >>> 12) % hotKeys}`,
		padding: isCold ? coldPadding : hotPadding,
		isTombstone: (drawn >>> 20) % tombstoneEvery === 0
	};
}
const plainRecord = (number) => ({
	key: null,
	value: Buffer.from(String(number))
});
function keyedRecord({ number, key, padding, isTombstone }) {
	const text = Buffer.from(String(number));
	return isTombstone ? {
		key: Buffer.from(key),
		value: null,
		headers: [{
			key: tombstoneHeader,
			value: text
		}]
	} : {
		key: Buffer.from(key),
		value: Buffer.from(`${number} ${padding}`)
	};
}
function numberOf({ key, value, headers }) {
	const [digits = ""] = utf8.decode(value ?? headers[0]?.value ?? new Uint8Array()).split(" ", 1);
	if (!/^\d{1,15}$/.test(digits)) return -1;
	const number = Number(digits);
	const sent = key === null ? plainRecord(number) : keyedRecord(keyedNumber(number));
	return isSame(sent.key, key) && isSame(sent.value, value) ? number : -1;
}
const isSame = (sent, read) => sent === null || read === null ? sent === read : Buffer.compare(sent, read) === 0;
const batchBytes = 1e6;
const timeouts = {
	requestTimeoutMs: 1500,
	deliveryTimeoutMs: 6e4
};
async function writePartition(options) {
	const { recordsPerSecond, counters, isStopped } = options;
	const intervalMs = 1e3 / recordsPerSecond;
	let sender = null;
	let nextDueMs = performance.now();
	while (!isStopped()) {
		const waitMs = nextDueMs - performance.now();
		if (waitMs > 0) {
			await setTimeout$1(Math.min(waitMs, 50));
			continue;
		}
		try {
			sender ??= await Sender.open(options);
		} catch (error) {
			counters.failed(error.message);
			await setTimeout$1(100);
			continue;
		}
		const due = Math.floor(-waitMs / intervalMs) + 1;
		const count = Math.min(due, 100);
		nextDueMs = due > count ? performance.now() : nextDueMs + count * intervalMs;
		if (await writeOnce(options, count, sender.send)) continue;
		sender = null;
	}
}
async function writeOnce(options, count, send) {
	const { process, topic, partition, acks, transaction, file, counters } = options;
	const values = counters.takeValues(count);
	const name = `${topic.name}/${partition}`;
	const keyed = topic.compaction === null ? null : values.map(keyedNumber);
	const op = file.beginSend({
		process,
		partition: name,
		values,
		acks,
		atMostOnce: acks === -1,
		...transaction === void 0 ? {} : { transaction },
		...keyed === null ? {} : {
			keys: keyed.map(({ key }) => key),
			tombstones: keyed.flatMap(({ number, isTombstone }) => isTombstone ? [number] : [])
		}
	});
	const outcome = await send(keyed === null ? values.map(plainRecord) : keyed.map(keyedRecord)).catch((error) => error);
	if (typeof outcome === "number") {
		file.acknowledged(op, outcome);
		counters.acknowledged(name, count);
		return true;
	}
	file.unknown(op, outcome.message);
	counters.unknown += count;
	counters.failed(outcome.message);
	return false;
}
var Sender = class Sender {
	#producer;
	#partition;
	#delivery = null;
	constructor({ client, topic, partition, acks }) {
		this.#partition = partition;
		this.#producer = new Producer(client, {
			topic: topic.name,
			acks,
			batchBytes,
			...timeouts,
			onDelivery: (delivery) => this.#delivery = delivery
		});
	}
	static async open(options) {
		const sender = new Sender(options);
		await sender.#producer.open();
		return sender;
	}
	send = async (records) => {
		for (const record of records) await this.#producer.send(record, this.#partition);
		await this.#producer.flush();
		const delivery = this.#delivery;
		this.#delivery = null;
		if (delivery?.error !== null) throw new Error(delivery?.error ?? "the producer told nothing");
		return delivery.baseOffset;
	};
};
// packages/chaos/src/load/reading.ts
const errorPauseMs = 100;
const drainTimeoutMs = 12e4;
const drainAttempts = 3;
const rereadOffsets = 1e3;
const logOf = ({ topic, partition }) => `${topic}/${partition}`;
function note({ file, process, counters }, streamOf, invokedAt, records) {
	const groups = Map.groupBy(records, logOf);
	for (const [partition, group] of groups) file.poll({
		process,
		partition,
		stream: streamOf(partition),
		invokedAt,
		records: group.map((record) => ({
			offset: record.offset,
			value: numberOf(record)
		}))
	});
	counters.read += records.length;
}
function positionsFromStart(options) {
	return Promise.all(options.topics.flatMap(({ name: topic, partitions }) => Array.from({ length: partitions }, async (_, partition) => ({
		topic,
		partition,
		highWatermark: -1,
		nextOffset: await offsetOf(options, {
			topic,
			partition
		}, -2) ?? 0
	}))));
}
async function offsetOf({ client, counters }, { topic, partition }, timestamp, readCommitted = false) {
	try {
		return (await listOffsets(client, topic, [partition], timestamp, readCommitted)).get(partition) ?? null;
	} catch (error) {
		counters.failed(error.message);
		return null;
	}
}
const rewound = (starts, former) => starts.map((start, at) => ({
	...start,
	nextOffset: Math.max(start.nextOffset, (former[at]?.nextOffset ?? 0) - rereadOffsets)
}));
async function follow(options, isStopped) {
	const { client, process, file, counters } = options;
	let reader = null;
	let positions = [];
	let stream = 0;
	while (!isStopped()) try {
		if (reader === null) {
			positions = rewound(await positionsFromStart(options), positions);
			reader = new PartitionReader(client, { readCommitted: true });
			reader.assign(positions);
			stream++;
		}
		const invokedAt = file.now;
		const name = `${process}#${stream}`;
		note(options, () => name, invokedAt, await reader.poll());
	} catch (error) {
		counters.failed(error.message);
		reader = null;
		await setTimeout$1(errorPauseMs);
	}
}
async function awaitStableEnds(options, settleMs) {
	const deadlineMs = performance.now() + settleMs;
	const held = new Set();
	const settle = async (position) => {
		const partition = logOf(position);
		for (;;) {
			const highWatermark = await offsetOf(options, position, -1);
			const lastStableOffset = await offsetOf(options, position, -1, true);
			if (highWatermark === null || lastStableOffset === null) return;
			const isHeld = lastStableOffset < highWatermark;
			if (!isHeld || performance.now() > deadlineMs) {
				if (isHeld) held.add(partition);
				return options.file.stableEnd({
					partition,
					lastStableOffset,
					highWatermark
				});
			}
			await setTimeout$1(errorPauseMs);
		}
	};
	await Promise.all((await positionsFromStart(options)).map(settle));
	return held;
}
async function readAll(options, held) {
	for (let attempt = 1;; attempt++) try {
		return await readOnce(options, held, `${options.process}#${attempt}`);
	} catch (error) {
		if (attempt === drainAttempts) throw error;
		options.counters.failed(error.message);
	}
}
async function readOnce(options, held, stream) {
	const { client, file } = options;
	const deadlineMs = performance.now() + drainTimeoutMs;
	const positions = await positionsFromStart(options);
	const ends = new Map();
	await Promise.all(positions.map(async (position) => {
		const end = await offsetOf(options, position, -1);
		if (end !== null && !held.has(logOf(position))) ends.set(position, end);
	}));
	const isBehind = (position) => position.nextOffset < (ends.get(position) ?? 0);
	const restarts = new Map();
	const streamOf = (partition) => restarts.has(partition) ? `${stream}.${restarts.get(partition)}` : stream;
	const tell = (position) => void restarts.set(logOf(position), (restarts.get(logOf(position)) ?? 0) + 1);
	const reader = new PartitionReader(client, {
		readCommitted: true,
		whenGone: {
			to: -2,
			tell
		}
	});
	reader.assign([...ends.keys()]);
	while (positions.some(isBehind) && performance.now() < deadlineMs) note(options, streamOf, file.now, await reader.poll());
	const isRead = (position) => ends.has(position) && !isBehind(position);
	for (const position of positions.filter(isRead)) file.readToEnd(logOf(position), streamOf(logOf(position)));
	return positions.filter((position) => !isRead(position)).map(({ topic, partition }) => `${topic}-${partition}`);
}
// packages/chaos/src/load/transaction-writer.ts
const transactionTimeoutMs = 5e3;
const transactionSettings = { "transaction.abort.timed.out.transaction.cleanup.interval.ms": "1000" };
const endings = Object.entries({
	commit: 379,
	abort: 90,
	fence: 15,
	crash: 15,
	vanish: 1
}).flatMap(([ending, times]) => Array.from({ length: times }, () => ending));
const partitionsPerTransactionMax = 4;
const batchesPerSecond = 40;
var TransactionWriter = class {
	#options;
	#producer = null;
	#idNumber = 1;
	#nextDueMs = 0;
	#hasCommitted = false;
	#lastError = "it had no error";
	constructor(options) {
		this.#options = options;
	}
	get doubts() {
		if (this.#hasCommitted) return [];
		return [`${this.#options.process} committed no transaction (${this.#lastError})`];
	}
	async run() {
		const { counters, isStopped } = this.#options;
		while (!isStopped()) {
			const waitMs = this.#nextDueMs - performance.now();
			if (waitMs > 0) {
				await setTimeout$1(Math.min(waitMs, 50));
				continue;
			}
			try {
				await this.#transact(this.#producer ?? await this.#takeOver());
			} catch (error) {
				this.#producer = null;
				this.#lastError = error.message;
				counters.failed(this.#lastError);
				await setTimeout$1(100);
			}
		}
	}
	async #takeOver() {
		const { client, topics, process, versionMax } = this.#options;
		const transactionalId = `${topics[0]?.name}-${process}-${this.#idNumber}`;
		const options = {
			...timeouts,
			transactionalId,
			transactionTimeoutMs,
			versionMax
		};
		this.#producer = await TransactionalProducer.open(client, options);
		return this.#producer;
	}
	async #transact(producer) {
		const { file, process, random, counters } = this.#options;
		const ending = random.pick(endings);
		const transaction = file.beginTransaction(process, producer.version);
		let outcome = "fail";
		try {
			switch (await this.#write(producer, transaction) ? ending : "abort") {
				case "commit":
					outcome = "info";
					await producer.commit();
					outcome = "ok";
					counters.committed++;
					this.#hasCommitted = true;
					break;
				case "abort":
					await producer.abort();
					break;
				case "fence":
					await this.#takeOver();
					outcome = await producer.commit().then(() => "ok", () => "fail");
					break;
				case "crash":
					outcome = "info";
					await this.#crash(producer);
					break;
				case "vanish":
					this.#producer = null;
					this.#idNumber++;
			}
		} finally {
			file.endTransaction(transaction, outcome);
		}
	}
	async #crash(producer) {
		const committing = setTimeout$1(this.#options.random.between(0, 5)).then(() => producer.commit());
		this.#producer = null;
		await Promise.allSettled([committing, this.#takeOver()]);
	}
	async #write(producer, transaction) {
		const { topics, random, recordsPerSecond } = this.#options;
		const places = topics.flatMap((topic) => Array.from({ length: topic.partitions }, (_, partition) => ({
			topic,
			partition
		})));
		const chosen = Array.from({ length: random.between(2, partitionsPerTransactionMax) }).flatMap(() => places.length === 0 ? [] : places.splice(random.between(0, places.length - 1), 1));
		const countMax = Math.min(Math.ceil(2 * recordsPerSecond / batchesPerSecond), 100);
		this.#nextDueMs = performance.now();
		const sends = [...chosen, ...chosen.filter(() => random.chance(1, 2))].map(({ topic, partition }) => {
			const count = random.between(1, countMax);
			this.#nextDueMs += count * 1e3 / recordsPerSecond;
			return writeOnce({
				...this.#options,
				topic,
				partition,
				acks: -1,
				transaction
			}, count, (records) => producer.send(topic.name, partition, records));
		});
		return (await Promise.all(sends)).every(Boolean);
	}
};
// packages/chaos/src/load/load.ts
const hangingAfterMs = 45e3;
const clientTimeouts = {
	retryTimeoutMs: 1e4,
	queryTimeoutMs: 1e3,
	requestTimeoutMs: 2e3
};
var Load = class {
	counters;
	#options;
	#clients = [];
	#transactionWriters = [];
	#writing = Promise.resolve();
	#reading = Promise.resolve();
	#stopWriting = false;
	#stopReading = false;
	constructor(options) {
		this.#options = options;
		this.counters = new LoadCounters(options.topics.flatMap(({ name, partitions }) => Array.from({ length: partitions }, (_, partition) => `${name}/${partition}`)));
	}
	start() {
		const { topics, producers, consumers, acks, transactions, file } = this.#options;
		const recordsPerSecond = this.#options.recordsPerSecond / (transactions ? 2 : 1);
		const { counters } = this;
		for (const { name, partitions, compaction } of topics) {
			if (compaction === null) continue;
			for (let partition = 0; partition < partitions; partition++) file.compacted(`${name}/${partition}`, compaction.retentionMs);
		}
		const writers = Array.from({ length: producers }, (_, producer) => {
			const client = this.#client(`chaos-producer-${producer + 1}`);
			return topics.flatMap((topic) => Array.from({ length: topic.partitions }, (__, partition) => writePartition({
				client,
				topic,
				partition,
				acks,
				file,
				counters,
				process: `producer-${producer + 1}`,
				recordsPerSecond: recordsPerSecond / producers / counters.partitionCount,
				isStopped: () => this.#stopWriting
			})));
		});
		const readers = Array.from({ length: consumers }, (_, consumer) => {
			const process = `consumer-${consumer + 1}`;
			return follow({
				client: this.#client(`chaos-${process}`),
				process,
				topics,
				file,
				counters
			}, () => this.#stopReading);
		});
		if (transactions) this.#transactionWriters = this.#newTransactionWriters(recordsPerSecond);
		this.#writing = Promise.all([...writers.flat(), ...this.#transactionWriters.map((writer) => writer.run())]);
		this.#reading = Promise.all(readers);
		this.#writing.catch(() => {});
		this.#reading.catch(() => {});
	}
	#newTransactionWriters(recordsPerSecond) {
		const { topics, producers, seed, file } = this.#options;
		const length = 2 * producers;
		return Array.from({ length }, (_, at) => {
			const process = `transactor-${at + 1}`;
			return new TransactionWriter({
				client: this.#client(`chaos-${process}`),
				process,
				topics,
				versionMax: at % 2 === 0 ? 1 : 2,
				recordsPerSecond: recordsPerSecond / length,
				random: new Prng(seed, at + 1),
				file,
				counters: this.counters,
				isStopped: () => this.#stopWriting
			});
		});
	}
	async finish(settleMs = hangingAfterMs) {
		const { topics, transactions, file } = this.#options;
		this.#stopWriting = true;
		await this.#writing;
		const reading = {
			client: this.#client("chaos-final"),
			process: "final",
			topics,
			file,
			counters: this.counters
		};
		const unread = await readAll(reading, transactions ? await awaitStableEnds(reading, settleMs) : new Set());
		this.#stopReading = true;
		await this.#reading;
		return [...unread.map((partition) => `${partition} could not be read to its end`), ...this.#transactionWriters.flatMap((writer) => writer.doubts)];
	}
	async close() {
		this.#stopWriting = true;
		this.#stopReading = true;
		for (const client of this.#clients) await client.close();
	}
	#client(clientId) {
		const { bootstrapServers } = this.#options;
		const client = new ClusterClient({
			bootstrapServers,
			clientId,
			...clientTimeouts
		});
		this.#clients.push(client);
		return client;
	}
};
// packages/chaos/src/nemesis.ts
const remedyOrder = [
	"reconnect",
	"resume",
	"start",
	"repair-disk"
];
var Nemesis = class {
	nodes;
	can;
	#target;
	#report;
	#faults = new Map();
	constructor(target, report) {
		this.#target = target;
		this.#report = report;
		this.nodes = target.nodes;
		this.can = target.can;
	}
	get troubles() {
		return this.#faults;
	}
	kill(node) {
		return this.strike("kill", node);
	}
	pause(node) {
		return this.strike("pause", node);
	}
	stop(node) {
		return this.strike("stop", node);
	}
	resume(node) {
		return this.help("resume", node);
	}
	start(node) {
		return this.help("start", node);
	}
	reconnect(node) {
		return this.help("reconnect", node);
	}
	leader(partition) {
		return this.#elected(`partition ${partition} has a leader`, ({ leaders }) => leaders[partition]);
	}
	controller() {
		return this.#elected("there is an active controller", ({ controller }) => controller);
	}
	#elected(what, pick) {
		const look = async () => {
			const node = pick(await this.view()) ?? -1;
			return node < 0 ? null : node;
		};
		return until(what, look, this.#target.electionTimeoutMs, 50);
	}
	healed() {
		return this.#target.healed();
	}
	view() {
		return this.#target.view();
	}
	async strike(fault, node) {
		this.#report(fault, node);
		const faults = this.#faults.get(node) ?? new Set();
		if (remedyOf(fault) === "start") faults.delete("pause");
		this.#faults.set(node, faults.add(fault));
		await this.#target.act(fault, node);
	}
	async help(remedy, node) {
		this.#report(remedy, node);
		await this.#target.act(remedy, node);
		const faults = this.#faults.get(node);
		for (const fault of faults ?? []) if (remedyOf(fault) === remedy) faults?.delete(fault);
		if (faults?.size === 0) this.#faults.delete(node);
	}
	async bringBack() {
		for (const remedy of remedyOrder) {
			const inNeed = [...this.#faults].filter(([, faults]) => [...faults].some((fault) => remedyOf(fault) === remedy));
			await Promise.all(inNeed.map(([node]) => this.help(remedy, node)));
		}
	}
};
// packages/chaos/src/run.ts
const calmMs = 1e3;
const firstAckWaitMaxMs = 1e4;
const restMsMin = 300;
const restMsMax = 1500;
const liveEveryMs = 1e3;
const silentMs = 500;
async function runChaos(options) {
	const { file, say } = options;
	let struck = false;
	const nemesis = new Nemesis(options.target, (what, node) => {
		struck = true;
		file.fault(what, node, isFault(what));
		say(`${clock(file.now)}  ${what} node ${node}`);
	});
	const load = new Load(options);
	const stopLive = live(options, nemesis, load);
	const doubts = [];
	try {
		load.start();
		await untilAcknowledged(load, options);
		doubts.push(...await playRounds(options, nemesis));
		if (!struck) doubts.push("no node was struck");
		say(`${clock(file.now)}  everything is read once more`);
		doubts.push(...await load.finish());
	} catch (error) {
		doubts.push(error.message);
	} finally {
		stopLive();
		await load.close();
	}
	return doubts;
}
async function untilAcknowledged({ counters }, { signal }) {
	const mayBegin = () => counters.acknowledgedCount > 0 || signal.aborted;
	await until("a record is acknowledged", mayBegin, firstAckWaitMaxMs).catch(() => {});
}
async function playRounds({ scenario, seed, durationMs, partitions, signal }, nemesis) {
	const doubts = [];
	const doubt = (error) => {
		const { name, message } = error;
		if (name !== "AbortError") doubts.push(message);
	};
	const random = new Prng(seed);
	const pause = (ms) => setTimeout$1(ms, void 0, { signal });
	try {
		await pause(calmMs);
		const deadlineMs = performance.now() + durationMs;
		while (performance.now() < deadlineMs) {
			await playRound(scenario, nemesis, random.fork(1), partitions, pause);
			await nemesis.healed();
			await pause(random.between(restMsMin, restMsMax));
		}
	} catch (error) {
		doubt(error);
	}
	try {
		await nemesis.bringBack();
		await nemesis.healed();
		await pause(calmMs);
	} catch (error) {
		doubt(error);
	}
	return doubts;
}
async function playRound(scenario, nemesis, random, partitions, pause) {
	const scene = {
		torture: nemesis,
		random,
		partitions,
		wait: (minMs, maxMs) => pause(random.between(minMs, maxMs))
	};
	await scenario.round(scene);
	await nemesis.bringBack();
}
function live({ file, say, transactions }, nemesis, load) {
	let before = 0;
	let beforeMs = performance.now();
	let busy = false;
	const tell = async () => {
		if (busy) return;
		busy = true;
		try {
			const { leaders, controller } = await nemesis.view();
			const { counters } = load;
			const now = counters.acknowledgedCount;
			const nowMs = performance.now();
			const rate = (now - before) * 1e3 / (nowMs - beforeMs);
			before = now;
			beforeMs = nowMs;
			const silent = counters.silent(silentMs);
			const struck = [...nemesis.troubles].map(([node, faults]) => `${[...faults].join("+")} ${node}`);
			const parts = [
				`${rate.toFixed(0)} records/s`,
				...transactions ? [`commits ${counters.committed}`] : [],
				`errors ${counters.errors}`,
				`controller ${controller < 0 ? "-" : controller}`,
				`leaders ${leaders.length === 0 ? "-" : leaders.map((each) => each < 0 ? "-" : each).join(" ")}`,
				...silent > 0 ? [`waiting ${silent} of ${counters.partitionCount} partitions`] : [],
				...struck.length > 0 ? [`struck: ${struck.join(", ")}`] : []
			];
			say(`${clock(file.now)}  ${parts.join(" · ")}`);
		} catch (error) {
			if (!(error instanceof CliError)) throw error;
		} finally {
			busy = false;
		}
	};
	const timer = setInterval(() => void tell(), liveEveryMs);
	return () => clearInterval(timer);
}
// packages/chaos/src/network/link-proxy.ts
const connectionsMax = 512;
const delayedBytesMax = 1048576;
var Valve = class {
	delayMs = 0;
	#isOpen = true;
	#waiting = [];
	get isOpen() {
		return this.#isOpen;
	}
	set isOpen(isOpen) {
		this.#isOpen = isOpen;
		if (!isOpen) return;
		const waiting = this.#waiting;
		this.#waiting = [];
		for (const action of waiting) action();
	}
	whenOpen(action) {
		if (this.#isOpen) action();
		else this.#waiting.push(action);
	}
};
var Gate = class extends Transform {
	#valve;
	#delayedBytes = 0;
	#lastDueMs = 0;
	#full = null;
	constructor(valve) {
		super();
		this.#valve = valve;
	}
	_transform(chunk, _, taken) {
		this.#later(chunk.length, () => this.push(chunk));
		if (this.#delayedBytes <= delayedBytesMax && this.#valve.isOpen) taken();
		else this.#full = taken;
	}
	_flush(ended) {
		this.#later(0, ended);
	}
	#later(sizeBytes, action) {
		const nowMs = performance.now();
		const dueMs = Math.max(nowMs + this.#valve.delayMs, this.#lastDueMs);
		this.#lastDueMs = dueMs;
		this.#delayedBytes += sizeBytes;
		const pass = () => this.#valve.whenOpen(() => {
			if (this.destroyed) return;
			this.#delayedBytes -= sizeBytes;
			action();
			if (this.#delayedBytes > delayedBytesMax) return;
			const taken = this.#full;
			this.#full = null;
			taken?.();
		});
		if (dueMs <= nowMs) pass();
		else setTimeout(pass, dueMs - nowMs);
	}
};
var LinkProxy = class LinkProxy {
	there = new Valve();
	back = new Valve();
	#target;
	#server;
	#sockets = new Set();
	constructor(target) {
		this.#target = target;
		this.#server = createServer({
			allowHalfOpen: true,
			noDelay: true
		}, (socket) => {
			this.#keep(socket);
			this.there.whenOpen(() => this.#join(socket));
		});
		this.#server.maxConnections = connectionsMax;
	}
	static async open(target) {
		const proxy = new LinkProxy(target);
		await new Promise((settle, fail) => {
			proxy.#server.once("error", fail);
			proxy.#server.listen({
				host: "127.0.0.1",
				port: 0
			}, settle);
		});
		return proxy;
	}
	get port() {
		return this.#server.address().port;
	}
	set delayMs(delayMs) {
		this.there.delayMs = delayMs;
		this.back.delayMs = delayMs;
	}
	close() {
		this.#server.close();
		for (const socket of this.#sockets) socket.destroy();
	}
	#join(dialler) {
		if (dialler.destroyed) return;
		const target = connect({
			...this.#target,
			allowHalfOpen: true,
			noDelay: true
		});
		this.#keep(target);
		this.#tie(dialler, target, this.there);
		this.#tie(target, dialler, this.back);
	}
	#keep(socket) {
		this.#sockets.add(socket);
		socket.on("error", () => {});
		socket.on("close", () => this.#sockets.delete(socket));
	}
	#tie(from, to, valve) {
		from.pipe(new Gate(valve)).pipe(to);
		from.on("close", (isBroken) => {
			valve.whenOpen(() => {
				if (isBroken) to.resetAndDestroy();
			});
		});
	}
};
// packages/chaos/src/network/link-network.ts
const slowMs = 100;
const silent = new Set([
	"cut",
	"unplug",
	"mute"
]);
const deaf = new Set([
	"cut",
	"unplug",
	"deafen"
]);
const host = "127.0.0.1";
var LinkNetwork = class LinkNetwork {
	#links;
	#clients;
	#faults = new Map();
	constructor(links, clients) {
		this.#links = links;
		this.#clients = clients;
	}
	static async open({ nodes }) {
		const links = [];
		const clients = new Map();
		for (const to of nodes) {
			clients.set(to.id, await LinkProxy.open({
				host,
				port: to.port
			}));
			for (const from of nodes) {
				if (from === to) continue;
				const proxy = await LinkProxy.open({
					host,
					port: to.nodePort
				});
				links.push({
					from: from.id,
					to: to.id,
					proxy
				});
			}
		}
		return new LinkNetwork(links, clients);
	}
	settingsOf({ id }) {
		const peers = this.#links.filter(({ from }) => from === id);
		return new Map([
			["test.faults", "true"],
			["test.peer.addresses", peers.map(({ to, proxy }) => `${to}@${host}:${proxy.port}`).join(",")],
			["advertised.listeners", `PLAINTEXT://${this.clientAddress(id)}`]
		]);
	}
	clientAddress(node) {
		const proxy = this.#clients.get(node);
		if (proxy === void 0) throw new Error(`there is no node ${node}`);
		return `${host}:${proxy.port}`;
	}
	strike(node, fault) {
		this.#faults.set(node, fault);
		this.#apply();
	}
	reconnect(node) {
		this.#faults.delete(node);
		this.#apply();
	}
	isOpen(from, to) {
		return this.#links.flatMap((link) => {
			if (link.from === from && link.to === to) return [link.proxy.there];
			return link.from === to && link.to === from ? [link.proxy.back] : [];
		}).every((valve) => valve.isOpen);
	}
	isOpenToClients(node) {
		const proxy = this.#clients.get(node);
		return proxy !== void 0 && proxy.there.isOpen && proxy.back.isOpen;
	}
	close() {
		for (const { proxy } of this.#links) proxy.close();
		for (const proxy of this.#clients.values()) proxy.close();
	}
	#apply() {
		for (const { from, to, proxy } of this.#links) {
			proxy.delayMs = Math.max(this.#delayMs(from), this.#delayMs(to));
			proxy.there.isOpen = this.#hears(from, to);
			proxy.back.isOpen = this.#hears(to, from);
		}
		for (const [node, proxy] of this.#clients) {
			proxy.delayMs = this.#delayMs(node);
			const isOpen = this.#faults.get(node) !== "unplug";
			proxy.there.isOpen = isOpen;
			proxy.back.isOpen = isOpen;
		}
	}
	#delayMs(node) {
		return this.#faults.get(node) === "slow-links" ? slowMs : 0;
	}
	#hears(from, to) {
		const [sender, receiver] = [this.#faults.get(from), this.#faults.get(to)];
		return !silent.has(sender) && !deaf.has(receiver);
	}
};
// packages/chaos/src/targets/hook-target.ts
const healTimeoutMs$1 = 18e4;
const commandTimeoutMs = 6e4;
const outputGraceMs = 200;
const askTimeoutMs = 1e3;
var HookTarget = class HookTarget {
	nodes;
	can;
	electionTimeoutMs = 6e4;
	#commands;
	#topic;
	#topics;
	#client;
	constructor({ commands }, topics, client, nodes) {
		this.#commands = commands;
		this.#topic = topics[0] ?? "";
		this.#topics = topics;
		this.#client = client;
		this.nodes = nodes;
		const given = Object.keys(commands).filter(isFault);
		this.can = new Set(given.filter((fault) => commands[remedyOf(fault)] !== void 0));
	}
	static async open(hooks, topics) {
		for (const command of Object.values(hooks.commands)) {
			if (command.includes("{}")) continue;
			throw new UsageError(`"${command}" has no {} for the id of the node that it is about.`);
		}
		const client = new ClusterClient({
			bootstrapServers: hooks.bootstrapServers,
			clientId: "chaos-torture",
			retryTimeoutMs: askTimeoutMs,
			queryTimeoutMs: askTimeoutMs
		});
		try {
			const { brokers } = await client.metadata([]);
			const nodes = brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b);
			return new HookTarget(hooks, topics, client, nodes);
		} catch (error) {
			await client.close();
			throw error;
		}
	}
	async act(action, node) {
		const command = this.#commands[action];
		if (command === void 0) throw new CliError(`There is no command for ${action}.`);
		await runShell(command.replaceAll("{}", String(node)));
	}
	healed() {
		return untilHealed(() => this.#problem().catch((error) => error.message), healTimeoutMs$1);
	}
	async view() {
		const leaders = [];
		try {
			const { partitions } = await this.#client.topic(this.#topic);
			for (const { partitionIndex, leaderId } of partitions) leaders[partitionIndex] = leaderId;
		} catch {}
		return {
			leaders,
			controller: await this.#controllerNow()
		};
	}
	close() {
		return this.#client.close();
	}
	async #controllerNow() {
		try {
			return (await this.#client.request(apis.describeQuorum, { topics: [{
				topicName: "__cluster_metadata",
				partitions: [{ partitionIndex: 0 }]
			}] }, askTimeoutMs)).topics[0]?.partitions[0]?.leaderId ?? -1;
		} catch {
			return -1;
		}
	}
	async #problem() {
		const { brokers, topics } = await this.#client.metadata(this.#topics);
		const here = new Set(brokers.map(({ nodeId }) => nodeId));
		const away = this.nodes.filter((node) => !here.has(node));
		if (away.length > 0) return `node ${away.join(", ")} is away`;
		for (const { name, partitions } of topics) for (const { partitionIndex, leaderId, isrNodes, replicaNodes } of partitions) {
			if (leaderId >= 0 && isrNodes.length === replicaNodes.length) continue;
			return `${name}-${partitionIndex} has leader ${leaderId} and ISR ${isrNodes.join()} of ${replicaNodes.join()}`;
		}
		return null;
	}
};
async function commandsOfFile(file) {
	if (!existsSync(file)) throw new UsageError(`There is no file ${file}.`);
	const command = shellWord(resolve(file));
	const words = (await runShell(`${command} can`)).split(/\s+/).filter((word) => word !== "");
	if (words.filter((word) => !isFault(word)).length > 0 || words.length === 0) throw new UsageError(`"${file} can" said "${words.join(" ")}"; it prints some of: ${faults.join(" ")}.`);
	const actions = words.filter(isFault).flatMap((fault) => [fault, remedyOf(fault)]);
	return Object.fromEntries(actions.map((action) => [action, `${command} ${action} {}`]));
}
function runShell(text, timeoutMs = commandTimeoutMs) {
	return new Promise((settle, fail) => {
		const child = spawn("/bin/sh", ["-c", text], {
			stdio: [
				"ignore",
				"pipe",
				"pipe"
			],
			detached: true
		});
		let said = "";
		let complained = "";
		let isLate = false;
		const last = (words, chunk) => (words + chunk.toString()).slice(-2e3);
		child.stdout.on("data", (chunk) => said = last(said, chunk));
		child.stderr.on("data", (chunk) => complained = last(complained, chunk));
		const timer = setTimeout(() => {
			isLate = true;
			if (child.pid !== void 0) signal(-child.pid, "SIGKILL");
		}, timeoutMs);
		child.once("error", (error) => {
			clearTimeout(timer);
			fail(new CliError(`"${text}" cannot be run: ${error.message}`));
		});
		child.once("exit", () => {
			clearTimeout(timer);
			setTimeout(() => {
				child.stdout.destroy();
				child.stderr.destroy();
			}, outputGraceMs).unref();
		});
		child.once("close", (code) => {
			const how = isLate ? `did not end within ${timeoutMs / 1e3} s` : `ended with ${String(code)}`;
			if (code === 0) settle(said);
			else fail(new CliError(`"${text}" ${how}: ${complained.trim()}`));
		});
	});
}
// packages/chaos/src/targets/local-target.ts
const goneTimeoutMs = 5e3;
const powerCutTimeoutMs = 6e4;
const fullTimeoutMs = 2e4;
const healTimeoutMs = 6e4;
const healLongestMs = 6e5;
var LocalTarget = class {
	nodes;
	can;
	electionTimeoutMs = 3e4;
	#cluster;
	#topics;
	#network;
	constructor(cluster, topics, network) {
		this.#cluster = cluster;
		this.#topics = topics;
		this.#network = network;
		this.nodes = cluster.nodeIds;
		const route = this.nodes.every((node) => hasFaultRoutes(cluster.directory, node));
		const has = {
			signal: true,
			proxy: network !== null,
			route
		};
		this.can = new Set(faults.filter((fault) => has[meansOf(fault)]));
	}
	async act(action, node) {
		switch (action) {
			case "kill":
				signal(this.#cluster.pid(node), "SIGKILL");
				return this.#mustEnd(node, action, goneTimeoutMs);
			case "pause": return signal(this.#cluster.pid(node), "SIGSTOP");
			case "resume": return signal(this.#cluster.pid(node), "SIGCONT");
			case "stop": return this.#stop(node);
			case "start": return this.#start(node);
			case "cut":
			case "unplug":
			case "mute":
			case "deafen":
			case "slow-links": return this.#network?.strike(node, action);
			case "reconnect": return this.#network?.reconnect(node);
			case "slow-disk":
			case "repair-disk": return this.#post(node, routes[action]);
			case "fill-disk":
				await this.#post(node, routes[action]);
				return this.#mustEnd(node, action, fullTimeoutMs);
			case "cut-power":
				await this.#post(node, routes[action]).catch(() => {});
				return this.#mustEnd(node, action, powerCutTimeoutMs);
		}
	}
	healed() {
		const topics = this.#topics;
		return untilHealed(() => this.#cluster.problem({ topics }), healTimeoutMs, healLongestMs);
	}
	async view() {
		const [newest] = await this.#cluster.statuses();
		if (newest === void 0) return {
			leaders: [],
			controller: -1
		};
		const leaders = [];
		for (const { topic, partition, leader } of newest.partitions) if (topic === this.#topics[0]) leaders[partition] = leader;
		return {
			leaders,
			controller: newest.controllerId
		};
	}
	async #stop(node) {
		if ((await stopNodes(this.#cluster.directory, [node])).length > 0) throw new CliError(`Node ${node} did not stop on SIGTERM.`);
	}
	async #start(node) {
		const { directory, state } = this.#cluster;
		if (readPid(directory, node) !== null) return;
		spawnNode(directory, state, node);
		await waitUntilReady(directory, {
			...state,
			nodes: [requireNode(state, node)]
		});
	}
	async #mustEnd(node, action, timeoutMs) {
		if (await waitUntilGone(this.#cluster.directory, node, timeoutMs)) return;
		throw new CliError(`Node ${node} is still there ${timeoutMs / 1e3} s after ${action}.`);
	}
	#post(node, path) {
		return postToNode(requireNode(this.#cluster.state, node), path);
	}
};
function hasFaultRoutes(directory, node) {
	try {
		const settings = readFileSync(join(nodeDirectory(directory, node), "server.properties"), "utf8");
		return /^test\.faults=true$/m.test(settings);
	} catch {
		return false;
	}
}
// packages/cli/src/commands/chaos-stage.ts
function stageOf(options, scenario, say) {
	const { dir, bootstrapServer, hooks, killCommand, healCommand, override } = options;
	if (bootstrapServer === void 0 && (hooks ?? killCommand ?? healCommand) !== void 0) throw new UsageError("--hooks, --kill-command and --heal-command are for the cluster of a --bootstrap-server.");
	if (dir !== void 0 && bootstrapServer !== void 0) throw new UsageError("--dir and --bootstrap-server are two clusters; give one.");
	if (override.length > 0 && (dir ?? bootstrapServer) !== void 0) throw new UsageError("--override is for the nodes of a temporary cluster; --dir and -b have theirs.");
	if (dir !== void 0) return localStage(new ProcessCluster(dir, requireState(dir)), null);
	if (bootstrapServer === void 0) return temporaryStage(options, scenario, say);
	return hookStage(bootstrapServer, options);
}
function hookStage(bootstrapServers, { hooks, killCommand, healCommand }) {
	if (killCommand === void 0 !== (healCommand === void 0)) throw new UsageError("--kill-command and --heal-command are given together.");
	if (hooks === void 0 && killCommand === void 0) throw new UsageError("A cluster behind --bootstrap-server needs --hooks, or --kill-command and --heal-command, as in \"docker kill broker-{}\".");
	let target = null;
	return {
		bootstrapServers,
		target: async (topics) => {
			const ofFile = hooks === void 0 ? {} : await commandsOfFile(hooks);
			const ofOptions = killCommand === void 0 || healCommand === void 0 ? {} : {
				kill: killCommand,
				start: healCommand
			};
			return target = await HookTarget.open({
				bootstrapServers,
				commands: {
					...ofFile,
					...ofOptions
				}
			}, topics);
		},
		leave: async (kept, topics) => {
			await target?.close();
			return leaveTopics(bootstrapServers, kept, topics);
		}
	};
}
async function temporaryStage(options, scenario, say) {
	const means = [...scenario.needs, ...scenario.wants ?? []].filter(isFault).map(meansOf);
	const settings = [
		...Object.entries(means.includes("route") ? { "test.faults": "true" } : {}),
		...Object.entries(scenario.compacts === true ? cleaningSettings : {}),
		...Object.entries(options.transactions === true ? transactionSettings : {}),
		...Object.entries(scenario.settings ?? {}),
		...parseOverrides(options.override)
	];
	const state = newCluster(options.nodes, options.port);
	const directory = mkdtempSync(join(tmpdir(), "trimaran-chaos-"));
	const cluster = new ProcessCluster(directory, state);
	cluster.killOnExit();
	let network = null;
	const stop = async (keepsFiles) => {
		await stopNodes(directory, cluster.nodeIds);
		network?.close();
		cluster.destroy({ keepsFiles });
	};
	try {
		if (means.includes("proxy")) network = await LinkNetwork.open(state);
		await startNodes(directory, state, state.nodes, (node) => new Map([...network?.settingsOf(node) ?? [], ...settings]));
	} catch (error) {
		await stop(false);
		throw error;
	}
	const stage = localStage(cluster, network);
	say(dim(`${count(options.nodes, "node")} up at ${stage.bootstrapServers}, data in ${directory}`));
	return {
		...stage,
		leave: async (kept) => {
			await stop(!kept);
			return kept ? [] : [dim(`The nodes' data and logs are in ${directory}.`)];
		}
	};
}
function localStage(cluster, network) {
	process.once("exit", () => cluster.signalAll("SIGCONT"));
	const bootstrapServers = network === null ? cluster.bootstrapServers : cluster.nodeIds.map((id) => network.clientAddress(id)).join(",");
	return {
		bootstrapServers,
		target: async (topics) => new LocalTarget(cluster, topics, network),
		leave: (kept, topics) => leaveTopics(bootstrapServers, kept, topics)
	};
}
async function leaveTopics(bootstrapServer, kept, names) {
	if (!kept) {
		const where = names.length === 1 ? "the topic" : "the topics";
		return [dim(`What was written is in ${where} ${names.join(", ")}, if the run came to make it.`)];
	}
	await withClient({ bootstrapServer }, (client) => deleteTopics(client, names));
	return [];
}
// packages/cli/src/commands/chaos-run.ts
const mentionsMax = 6e6;
async function runVerb(options) {
	if (options.rate * options.duration * (2 + options.consumers) > mentionsMax) throw new UsageError(`${options.rate} records/s for ${options.duration} s, sent and read by ${count(options.consumers + 1, "consumer")}, are more than can be judged; --rate times --duration may be ${Math.floor(mentionsMax / (2 + options.consumers))}.`);
	if (options.transactions === true && options.acks !== "all") throw new UsageError("Transactions are written with --acks all; leave out --acks 1.");
	const scenario = await scenarioOf(options.scenario);
	const seed = options.seed ?? Math.floor(Math.random() * 1e6);
	const say = (line) => options.json === true ? void process.stderr.write(`${line}\n`) : printLine(line);
	const path = options.history ?? `chaos-${scenario.name}-${seed}.jsonl`;
	const interrupt = new AbortController();
	const release = onSignals(interrupt, say);
	const topic = `chaos-${scenario.name}-${seed}-${Date.now().toString(36)}`;
	const topics = (scenario.compacts === true ? topicsWithCompaction : onlyTopic)(topic, options.partitions, scenario.topicConfigs ?? {});
	const names = topics.map(({ name }) => name);
	let kept = false;
	let stage = null;
	try {
		stage = await stageOf(options, scenario, say);
		say(`${bold(scenario.name)}: ${scenario.words} ${dim(`(seed ${seed}, ${options.duration} s)`)}`);
		const verdict = await perform(options, {
			scenario,
			seed,
			topics,
			stage,
			path,
			interrupt,
			say
		});
		kept = verdict.kept;
		if (options.json === true) printJson({
			scenario: scenario.name,
			seed,
			topic,
			...verdict,
			history: path
		});
		else for (const line of ["", ...verdictLines(verdict, path, { countLeaderAcks: options.acks === "1" })]) printLine(line);
		if (!kept) process.exitCode = exitCodes.failed;
	} finally {
		for (const line of await stage?.leave(kept, names) ?? []) say(line);
		release();
	}
}
async function perform({ acks, duration, rate, partitions, producers, consumers, transactions = false }, { scenario, seed, topics, stage, path, interrupt, say }) {
	const { bootstrapServers } = stage;
	const names = topics.map(({ name }) => name);
	const target = await stage.target(names);
	const missing = scenario.needs.filter((need) => !target.can.has(need));
	if (missing.length > 0) throw new UsageError(`${scenario.name} needs a cluster that can be given ${missing.join(" and ")}, and this one can be given ${[...target.can].join(", ") || "nothing"}. A temporary cluster (neither --dir nor -b) can be given everything.`);
	await createLoadTopics(bootstrapServers, topics, target.nodes.length);
	await target.healed();
	const file = new HistoryFile(path);
	file.note({
		scenario: scenario.name,
		seed,
		topics: names,
		acks,
		rate,
		transactions
	});
	let doubts = [];
	try {
		doubts = await runChaos({
			scenario,
			target,
			seed,
			durationMs: duration * 1e3,
			signal: interrupt.signal,
			say,
			bootstrapServers,
			topics,
			partitions,
			producers,
			consumers,
			transactions,
			file,
			acks: acks === "1" ? 1 : -1,
			recordsPerSecond: rate
		});
	} finally {
		file.close();
	}
	const verdict = judge(await readHistory(path), { countLeaderAcks: acks === "1" });
	return {
		...verdict,
		kept: verdict.kept && doubts.length === 0,
		doubts: [...new Set([...doubts, ...verdict.doubts])]
	};
}
async function scenarioOf(name) {
	const known = scenarios.find((scenario) => scenario.name === name);
	if (known !== void 0) return known;
	if (existsSync(name)) {
		const own = Object.values(await import(pathToFileURL(resolve(name)).href)).find(isScenario);
		if (own !== void 0) return own;
		throw new UsageError(`${name} exports no scenario.`);
	}
	throw new UsageError(`There is no scenario "${name}"; there are ${scenarios.map((scenario) => scenario.name).join(", ")}, and files of your own.`);
}
const isScenario = (value) => typeof value === "object" && value !== null && typeof value.name === "string" && typeof value.round === "function" && Array.isArray(value.needs);
function onSignals(interrupt, say) {
	const stop = () => {
		if (interrupt.signal.aborted) process.exit(130);
		interrupt.abort();
		say("Interrupted: nodes are brought back, and what happened until now is judged.");
	};
	const names = [
		"SIGINT",
		"SIGTERM",
		"SIGHUP"
	];
	for (const name of names) process.on(name, stop);
	return () => {
		for (const name of names) process.removeListener(name, stop);
	};
}
async function createLoadTopics(bootstrapServer, topics, nodes) {
	const always = { "min.insync.replicas": nodes >= 3 ? "2" : "1" };
	const wanted = topics.map(({ name, partitions, configs }) => ({
		name,
		partitions,
		replicationFactor: Math.min(3, nodes),
		configs: Object.entries({
			...always,
			...configs
		})
	}));
	const created = await withClient$1({ bootstrapServer }, (client) => createTopics(client, wanted));
	for (const { name, errorCode, errorMessage } of created) {
		if (errorCode === errorCodes.NONE) continue;
		throw new CliError(`The topic ${name} could not be created: ${outcomeText(errorCode, errorMessage)}`);
	}
}
export { runVerb };

//# sourceMappingURL=chaos-run.js.map