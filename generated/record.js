import { ClusterError } from "./common.js";
import { Buffer, isUtf8 } from "node:buffer";
// packages/cluster/src/testkit/kafkajs-log.ts
const { setImmediate } = globalThis;
const callsMax = 1e3;
function silentLog() {
	let calls = 0;
	let isCounting = false;
	return ({ log }) => {
		if (log.message !== "consumer not running, exiting") return;
		if (!isCounting) {
			isCounting = true;
			setImmediate(() => {
				isCounting = false;
				calls = 0;
			});
		}
		if (++calls > callsMax) throw new Error("a consumer that is stopped still fetches");
	};
}
// packages/cluster/src/testkit/clients.ts
const { setTimeout, clearTimeout } = globalThis;
const logNothing = 0;
const logEverything = 5;
const silent = () => ({
	logLevel: logEverything,
	logCreator: silentLog
});
const closeMsMax = 2e3;
const retry = {
	initialRetryTime: 20,
	maxRetryTime: 200,
	retries: 20
};
const consumerOfKafkajs = {
	sessionTimeout: 2e3,
	heartbeatInterval: 200,
	maxWaitTimeInMs: 50,
	retry: {
		...retry,
		retries: 5
	}
};
const platformatic = {
	retries: 20,
	retryDelay: 50,
	sessionTimeout: 2e3,
	rebalanceTimeout: 1e4,
	heartbeatInterval: 200,
	maxWaitTime: 50
};
var Clients = class {
	#brokers;
	#closings = [];
	constructor(brokers) {
		this.#brokers = brokers;
	}
	connect = (Class, more = {}) => {
		if (typeof Class !== "function") throw new ClusterError("BAD_CONFIG", `connect: ${String(Class)} is no class; ${examples}`);
		const methods = Class.prototype;
		const brokers = this.#brokers();
		const clientId = "test";
		if (hasAll(methods, [
			"producer",
			"consumer",
			"admin"
		])) {
			const isKafkajs = typeof methods["logger"] === "function";
			const common = {
				clientId,
				brokers,
				retry
			};
			const options = isKafkajs ? merged({
				...common,
				..."logLevel" in more ? {} : silent()
			}, more) : merged({ kafkaJS: {
				...common,
				logLevel: logNothing
			} }, more);
			return this.#watch(new Class(options), isKafkajs);
		}
		if (hasAll(methods, [
			"close",
			"listApis",
			"metadata"
		])) {
			const client = new Class({
				clientId,
				bootstrapBrokers: brokers,
				...platformatic,
				...more
			});
			const isForced = methods["close"].length > 1;
			this.#closings.push(() => call(client, "close", ...isForced ? [true] : []));
			return client;
		}
		throw new ClusterError("BAD_CONFIG", `connect: ${Class.name} is of no client that is known here; ${examples}. Any other one connects to cluster.brokers`);
	};
	async close() {
		const closings = this.#closings;
		this.#closings = [];
		if (closings.length === 0) return;
		const { promise: late, resolve } = Promise.withResolvers();
		const timer = setTimeout(resolve, closeMsMax);
		await Promise.race([Promise.allSettled(closings.map((close) => close())), late]);
		clearTimeout(timer);
	}
	#watch(kafka, isKafkajs) {
		const made = kafka;
		for (const kind of [
			"producer",
			"consumer",
			"admin"
		]) {
			const defaults = isKafkajs && kind === "consumer" ? consumerOfKafkajs : {};
			const make = made[kind];
			made[kind] = (options) => {
				const client = make.call(kafka, merged(defaults, options ?? {}));
				this.#closings.push(() => call(client, "disconnect"));
				return client;
			};
		}
		return kafka;
	}
};
const examples = "give it Kafka of kafkajs, or Producer, Consumer or Admin of @platformatic/kafka";
const hasAll = (methods, names) => names.every((name) => typeof methods?.[name] === "function");
const call = async (client, method, ...args) => client[method](...args);
function isPlain(value) {
	if (typeof value !== "object" || value === null) return false;
	const prototype = Object.getPrototypeOf(value);
	return prototype === null || Object.getPrototypeOf(prototype) === null;
}
function merged(defaults, more) {
	const all = { ...defaults };
	for (const [key, value] of Object.entries(more)) {
		const known = all[key];
		all[key] = isPlain(known) && isPlain(value) ? merged(known, value) : value;
	}
	return all;
}
// packages/cluster/src/testkit/record.ts
const seedKeys = [
	"key",
	"value",
	"headers",
	"partition",
	"timestamp"
];
const bad = (text) => {
	throw new ClusterError("BAD_CONFIG", text);
};
function encodeSeed(seed) {
	if (Array.isArray(seed)) return bad("produce: give records one by one, as in ...records");
	if (typeof seed !== "object" || seed === null) return bad(`produce: a record is an object, as in { key: 'a', value: 'b' }, not ${String(seed)}`);
	const unknown = Object.keys(seed).find((key) => !seedKeys.includes(key));
	if (unknown !== void 0) return bad(`produce: a record has no "${unknown}"; it may have ${seedKeys.join(", ")}`);
	const { key = null, value = null, headers = {}, partition = null, timestamp } = seed;
	if (partition !== null && (!Number.isInteger(partition) || partition < 0)) return bad(`produce: partition ${partition} is no number of a partition`);
	const timestampMs = timestamp === void 0 ? void 0 : Number(timestamp);
	if (timestampMs !== void 0 && !Number.isSafeInteger(timestampMs)) return bad(`produce: timestamp ${String(timestamp)} is neither milliseconds nor a Date`);
	return {
		key: encode("key", key),
		value: encode("value", value),
		headers: Object.entries(headers).map(([name, content]) => ({
			key: name,
			value: encode(`header ${name}`, content)
		})),
		partition,
		...timestampMs !== void 0 && { timestampMs }
	};
}
function encode(what, content) {
	if (content === null) return null;
	if (typeof content === "string") return Buffer.from(content);
	if (ArrayBuffer.isView(content)) return Buffer.from(content.buffer, content.byteOffset, content.byteLength);
	if (typeof content === "object") return Buffer.from(JSON.stringify(content));
	return bad(`produce: ${what} ${String(content)} is neither text, nor bytes, nor an object; write it as text`);
}
function toStored(raw) {
	const { partition, offset, timestamp, bytes } = raw;
	const record = {
		partition,
		offset,
		key: bytes.key === null ? null : bytes.key.toString(),
		value: decode(bytes.value),
		headers: Object.fromEntries(bytes.headers.map(({ key, value }) => [key, value === null ? null : value.toString()])),
		timestamp
	};
	return Object.defineProperty(record, "bytes", { value: bytes });
}
const toRaw = ({ partition, offset, timestamp, bytes }) => ({
	partition,
	offset,
	timestamp,
	bytes
});
function decode(value) {
	if (value === null) return null;
	if (!isUtf8(value)) return value;
	const text = value.toString();
	if (!/^\s*[[{]/.test(text)) return text;
	try {
		return JSON.parse(text);
	} catch {
		return text;
	}
}
function inOrder(records) {
	const queues = [...Map.groupBy(records, ({ partition }) => partition).values()].map((group) => group.toSorted((a, b) => b.offset - a.offset));
	const ordered = [];
	for (;;) {
		let oldest;
		for (const queue of queues) {
			const next = queue.at(-1);
			if (next !== void 0 && next.timestamp < (oldest?.at(-1)?.timestamp ?? 1e400)) oldest = queue;
		}
		const record = oldest?.pop();
		if (record === void 0) return ordered;
		ordered.push(record);
	}
}
export { Clients, encodeSeed, inOrder, toRaw, toStored };

//# sourceMappingURL=record.js.map