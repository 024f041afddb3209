// packages/common/src/assert.ts
var AssertionError = class extends Error {
	name = "AssertionError";
};
function assert(condition, message) {
	if (!condition) throw new AssertionError(message);
}
function must(value, message) {
	if (value === void 0 || value === null) throw new AssertionError(message);
	return value;
}
function unreachable(value) {
	throw new AssertionError(`unreachable: ${JSON.stringify(value)}`);
}
// packages/common/src/beside.ts
const beside = ({ url }, name) => url.replace(/[^/]+(\.\w+)$/, `${name}$1`);
// packages/common/src/by-partition.ts
var ByPartition = class {
	#byTopic = new Map();
	#size = 0;
	get size() {
		return this.#size;
	}
	get(topicId, partition) {
		return this.#byTopic.get(topicId)?.get(partition);
	}
	set(topicId, partition, value) {
		let ofTopic = this.#byTopic.get(topicId);
		if (ofTopic === void 0) {
			ofTopic = new Map();
			this.#byTopic.set(topicId, ofTopic);
		}
		if (!ofTopic.has(partition)) this.#size++;
		ofTopic.set(partition, value);
	}
	delete(topicId, partition) {
		const ofTopic = this.#byTopic.get(topicId);
		if (ofTopic?.delete(partition) !== true) return false;
		this.#size--;
		if (ofTopic.size === 0) this.#byTopic.delete(topicId);
		return true;
	}
	ofTopic(topicId) {
		return this.#byTopic.get(topicId)?.values() ?? [];
	}
	*values() {
		for (const ofTopic of this.#byTopic.values()) yield* ofTopic.values();
	}
	clear() {
		this.#byTopic.clear();
		this.#size = 0;
	}
};
// packages/common/src/bytes.ts
const emptyBytes = new Uint8Array(0);
function concatBytes(parts) {
	if (parts.length === 1) return parts[0];
	let size = 0;
	for (const part of parts) size += part.length;
	const joined = new Uint8Array(size);
	let at = 0;
	for (const part of parts) {
		joined.set(part, at);
		at += part.length;
	}
	return joined;
}
function equalBytes(a, b) {
	if (a.length !== b.length) return false;
	for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false;
	return true;
}
function ownBytes(bytes) {
	return bytes.buffer.byteLength <= bytes.length * 2 ? bytes : new Uint8Array(bytes);
}
// packages/common/src/errors.ts
const clusterErrorCodes = {
	DISK_FULL: { retriable: true },
	DISK_FAILED: { retriable: false },
	CORRUPT: { retriable: false },
	WRONG_DIRECTORY: { retriable: false },
	BAD_CONFIG: { retriable: false },
	CANNOT_LISTEN: { retriable: false },
	NOT_CONTROLLER: { retriable: true },
	RPC_UNAVAILABLE: { retriable: true },
	RPC_TIMEOUT: { retriable: true },
	RPC_INVALID: { retriable: false },
	STOPPING: { retriable: true }
};
var ClusterError = class extends Error {
	name = "ClusterError";
	code;
	kafkaError;
	constructor(code, message, { kafkaError = null, ...options } = {}) {
		super(message, options);
		this.code = code;
		this.kafkaError = kafkaError;
	}
	get retriable() {
		return clusterErrorCodes[this.code].retriable;
	}
};
// packages/common/src/heap.ts
var Heap = class {
	#items = [];
	#isBefore;
	constructor(isBefore) {
		this.#isBefore = isBefore;
	}
	get size() {
		return this.#items.length;
	}
	get first() {
		return this.#items[0];
	}
	put(item) {
		if (item.place < 0) item.place = this.#items.push(item) - 1;
		this.#rise(item);
		this.#sink(item);
	}
	remove(item) {
		const hole = item.place;
		if (hole < 0) return;
		item.place = -1;
		const last = this.#items.pop();
		if (last === item) return;
		last.place = hole;
		this.#items[hole] = last;
		this.#rise(last);
		this.#sink(last);
	}
	clear() {
		for (const item of this.#items) item.place = -1;
		this.#items.length = 0;
	}
	#rise(item) {
		while (item.place > 0) {
			const parent = this.#items[item.place - 1 >> 1];
			if (!this.#isBefore(item, parent)) return;
			this.#swap(parent, item);
		}
	}
	#sink(item) {
		for (;;) {
			const at = item.place * 2 + 1;
			const left = this.#items[at];
			const right = this.#items[at + 1];
			if (left === void 0) return;
			const child = right !== void 0 && this.#isBefore(right, left) ? right : left;
			if (!this.#isBefore(child, item)) return;
			this.#swap(item, child);
		}
	}
	#swap(upper, lower) {
		const { place } = upper;
		upper.place = lower.place;
		lower.place = place;
		this.#items[upper.place] = upper;
		this.#items[place] = lower;
	}
};
// packages/common/src/ids.ts
const zeroUuid = "AAAAAAAAAAAAAAAAAAAAAA";
const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
function uuidFromBytes(bytes) {
	let text = "";
	for (let at = 0; at < 15; at += 3) {
		const group = (bytes[at] ?? 0) << 16 | (bytes[at + 1] ?? 0) << 8 | (bytes[at + 2] ?? 0);
		text += alphabet.charAt(group >>> 18) + alphabet.charAt(group >>> 12 & 63) + alphabet.charAt(group >>> 6 & 63) + alphabet.charAt(group & 63);
	}
	const last = bytes[15] ?? 0;
	return text + alphabet.charAt(last >>> 2) + alphabet.charAt((last & 3) << 4);
}
function randomUuid(random) {
	for (;;) {
		const bytes = random.bytes(16);
		bytes[6] = (bytes[6] ?? 0) & 15 | 64;
		bytes[8] = (bytes[8] ?? 0) & 63 | 128;
		const uuid = uuidFromBytes(bytes);
		if (!uuid.startsWith("-")) return uuid;
	}
}
const uuidPattern = /^[A-Za-z0-9_-]{21}[AQgw]$/;
const partitionKey = (topicId, partition) => `${topicId}/${partition}`;
// packages/common/src/offset-waiters.ts
var OffsetWaiters = class {
	#settle;
	#parked = [];
	constructor(settle) {
		this.#settle = settle;
	}
	get count() {
		return this.#parked.length;
	}
	park(offset, value) {
		let at = this.#parked.length;
		while (at > 0 && this.#parked[at - 1].offset > offset) at--;
		this.#parked.splice(at, 0, {
			offset,
			value
		});
	}
	advance(highWatermark) {
		let passed = 0;
		while (passed < this.#parked.length && this.#parked[passed].offset <= highWatermark) passed++;
		if (passed === 0) return;
		for (const waiter of this.#parked.splice(0, passed)) this.#settle(waiter.value, "passed");
	}
	failAll() {
		for (const waiter of this.#parked.splice(0)) this.#settle(waiter.value, "failed");
	}
};
// packages/common/src/passing-bytes.ts
const passing = new WeakSet();
const passingBytesMin = 4096;
const framingBytesMax = 64;
function passOn(bytes) {
	const { buffer } = bytes;
	if (bytes.length >= passingBytesMin && buffer.byteLength - bytes.length <= framingBytesMax) passing.add(buffer);
	return bytes;
}
const isPassing = (bytes) => bytes.length > 0 && passing.has(bytes.buffer);
const holds = new Map();
function giveBack(bytes) {
	const { buffer } = bytes;
	const held = holds.get(buffer);
	if (held !== void 0) held.isGivenBack = true;
	else if (passing.delete(buffer)) buffer.transfer(0);
}
function hold({ buffer }) {
	if (!passing.has(buffer)) return;
	const held = holds.get(buffer);
	if (held === void 0) holds.set(buffer, {
		count: 1,
		isGivenBack: false
	});
	else held.count++;
}
function letGo(bytes) {
	const held = holds.get(bytes.buffer);
	if (held === void 0 || --held.count > 0) return;
	holds.delete(bytes.buffer);
	if (held.isGivenBack) giveBack(bytes);
}
// packages/common/src/pause.ts
const pause = (clock, delayMs) => new Promise((resolve) => {
	clock.wakeAt(clock.monotonicMs() + delayMs, resolve);
});
// packages/common/src/prng.ts
var Prng = class Prng {
	#a;
	#b;
	#c;
	#counter = 1;
	constructor(seed, stream = 0) {
		this.#a = seed | 0;
		this.#b = stream | 0;
		this.#c = -0x61c88647;
		for (let warmUp = 0; warmUp < 15; warmUp++) this.uint32();
	}
	uint32() {
		const mixed = (this.#a + this.#b | 0) + this.#counter | 0;
		this.#counter = this.#counter + 1 | 0;
		this.#a = this.#b ^ this.#b >>> 9;
		this.#b = this.#c + (this.#c << 3) | 0;
		this.#c = this.#c << 21 | this.#c >>> 11;
		this.#c = this.#c + mixed | 0;
		return mixed >>> 0;
	}
	between(min, max) {
		return min + this.uint32() % (max - min + 1);
	}
	bytes(count) {
		const bytes = new Uint8Array(count);
		for (let at = 0; at < count; at++) bytes[at] = this.uint32() & 255;
		return bytes;
	}
	chance(times, outOf) {
		return this.uint32() % outOf < times;
	}
	pick(from) {
		return from[this.uint32() % from.length];
	}
	fork(stream) {
		return new Prng(this.uint32(), stream);
	}
};
// packages/common/src/shell-word.ts
const shellWord = (text) => /^[\w.,:/=-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
// packages/common/src/slots.ts
var Slots = class {
	#free;
	#waiting = [];
	constructor(count) {
		this.#free = count;
	}
	async run(work) {
		if (this.#free > 0) this.#free--;
		else await new Promise((go) => this.#waiting.push(go));
		try {
			return await work();
		} finally {
			const next = this.#waiting.shift();
			if (next === void 0) this.#free++;
			else next();
		}
	}
};
// packages/common/src/timers.ts
var Timer = class {
	fire;
	deadlineMs = 1e400;
	place = -1;
	constructor(fire) {
		this.fire = fire;
	}
	get isArmed() {
		return this.place >= 0;
	}
};
var TimerQueue = class {
	#clock;
	#heap = new Heap((a, b) => a.deadlineMs < b.deadlineMs);
	#isStopped = false;
	#wakesAtMs = 1e400;
	#cancelWake = () => {};
	constructor(clock) {
		this.#clock = clock;
	}
	get size() {
		return this.#heap.size;
	}
	at(deadlineMs, fire) {
		const timer = new Timer(fire);
		this.#arm(timer, deadlineMs);
		return timer;
	}
	arm(timer, delayMs) {
		this.#arm(timer, this.#clock.monotonicMs() + delayMs);
	}
	cancel(timer) {
		this.#heap.remove(timer);
	}
	stop() {
		this.#isStopped = true;
		this.#cancelWake();
		this.#heap.clear();
	}
	#arm(timer, deadlineMs) {
		if (this.#isStopped) return;
		timer.deadlineMs = deadlineMs;
		this.#heap.put(timer);
		this.#wakeInTime();
	}
	#wakeInTime() {
		const deadlineMs = this.#heap.first?.deadlineMs ?? 1e400;
		if (deadlineMs >= this.#wakesAtMs) return;
		this.#cancelWake();
		this.#wakesAtMs = deadlineMs;
		this.#cancelWake = this.#clock.wakeAt(deadlineMs, () => this.#wake());
	}
	#wake() {
		this.#wakesAtMs = 1e400;
		const nowMs = this.#clock.monotonicMs();
		for (;;) {
			const timer = this.#heap.first;
			if (timer === void 0 || timer.deadlineMs > nowMs) break;
			this.#heap.remove(timer);
			timer.fire();
		}
		this.#wakeInTime();
	}
};
var EndOfTurn = class {
	#clock;
	#run;
	#cancel = null;
	constructor(clock, run) {
		this.#clock = clock;
		this.#run = run;
	}
	request() {
		if (this.#cancel) return;
		this.#cancel = this.#clock.wakeAt(this.#clock.monotonicMs(), () => {
			this.#cancel = null;
			this.#run();
		});
	}
	stop() {
		this.#cancel?.();
		this.#cancel = null;
	}
};
// packages/common/src/voters.ts
const isEveryInterface = (host) => [
	"",
	"0.0.0.0",
	"::"
].includes(host);
// packages/common/src/weak-pairs.ts
var WeakPairs = class {
	#byFirst = new WeakMap();
	get(first, second, make) {
		let bySecond = this.#byFirst.get(first);
		if (bySecond === void 0) {
			bySecond = new WeakMap();
			this.#byFirst.set(first, bySecond);
		}
		let value = bySecond.get(second);
		if (value === void 0) {
			value = make();
			bySecond.set(second, value);
		}
		return value;
	}
};
// packages/common/src/message-fields.ts
const single = (number, type) => ({
	number,
	type,
	form: "single"
});
const repeated = (number, type) => ({
	number,
	type,
	form: "list"
});
const int = (number) => single(number, "int");
const bool = (number) => single(number, "bool");
const text = (number) => single(number, "text");
const bytes = (number) => single(number, "bytes");
const word = (number, words) => single(number, { words });
const message = (number, fields) => single(number, { fields });
const ints = (number) => repeated(number, "int");
const texts = (number) => repeated(number, "text");
const list = (number, fields) => repeated(number, { fields });
const intLists = (number) => repeated(number, { items: ints(1) });
const nullable = (field) => field.form === "list" ? {
	number: field.number,
	type: { items: {
		...field,
		number: 1
	} },
	form: "nullable"
} : {
	...field,
	form: "nullable"
};
export { AssertionError, ByPartition, ClusterError, EndOfTurn, OffsetWaiters, Prng, Slots, Timer, TimerQueue, WeakPairs, assert, beside, bool, bytes, clusterErrorCodes, concatBytes, emptyBytes, equalBytes, giveBack, hold, int, intLists, ints, isEveryInterface, isPassing, letGo, list, message, must, nullable, ownBytes, partitionKey, passOn, pause, randomUuid, shellWord, text, texts, unreachable, uuidFromBytes, uuidPattern, word, zeroUuid };

//# sourceMappingURL=common.js.map