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
// packages/common/src/backoff.ts
const doublingsMax = 10;
const backoffMs = (firstMs, failures, limitMs) => Math.min(firstMs * 2 ** Math.min(failures, doublingsMax), limitMs);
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
const holds = new WeakMap();
const lent = new WeakSet();
function giveBack(bytes) {
	const { buffer } = bytes;
	const held = holds.get(buffer);
	if (held === void 0) {
		if (passing.delete(buffer)) buffer.transfer(0);
	} else if (lent.delete(bytes)) letGo(bytes);
	else held.isGivenBack = true;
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
function share(bytes) {
	hold(passOn(bytes));
	giveBack(bytes);
	return bytes;
}
function lend(view) {
	if (!passing.has(view.buffer)) return view;
	hold(view);
	lent.add(view);
	return view;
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
// packages/common/src/error-codes.ts
const final = (code, text) => ({
	code,
	retriable: false,
	text
});
const again = (code, text) => ({
	code,
	retriable: true,
	text
});
const table = {
	UNKNOWN_SERVER_ERROR: final(-1, "The server failed in a way that the protocol has no code for."),
	NONE: final(0, "No error."),
	OFFSET_OUT_OF_RANGE: final(1, "The offset is not within the range that this replica holds."),
	CORRUPT_MESSAGE: again(2, "The record batch has a wrong checksum, a wrong size or a wrong shape."),
	UNKNOWN_TOPIC_OR_PARTITION: again(3, "This server does not host the topic or the partition."),
	INVALID_FETCH_SIZE: final(4, "The fetch size is invalid."),
	LEADER_NOT_AVAILABLE: again(5, "The partition has no leader at the moment."),
	NOT_LEADER_OR_FOLLOWER: again(6, "This broker is not the leader, or not a replica, of the partition."),
	REQUEST_TIMED_OUT: again(7, "The time allowed for the request has passed; its outcome may be unknown."),
	BROKER_NOT_AVAILABLE: final(8, "The broker is not available."),
	REPLICA_NOT_AVAILABLE: again(9, "The replica is not available on this broker."),
	MESSAGE_TOO_LARGE: final(10, "The record batch is larger than the topic allows."),
	STALE_CONTROLLER_EPOCH: final(11, "The controller has moved on to a newer epoch."),
	OFFSET_METADATA_TOO_LARGE: final(12, "The metadata of the committed offset is too long."),
	NETWORK_EXCEPTION: again(13, "The connection broke before an answer came."),
	COORDINATOR_LOAD_IN_PROGRESS: again(14, "The coordinator is still loading its state."),
	COORDINATOR_NOT_AVAILABLE: again(15, "There is no coordinator at the moment."),
	NOT_COORDINATOR: again(16, "This broker is not the coordinator asked for."),
	INVALID_TOPIC_EXCEPTION: final(17, "The operation is not allowed on a topic of this name."),
	RECORD_LIST_TOO_LARGE: final(18, "The records do not fit into one segment."),
	NOT_ENOUGH_REPLICAS: again(19, "Fewer replicas are in sync than the topic requires."),
	NOT_ENOUGH_REPLICAS_AFTER_APPEND: again(20, "The records are written, but to fewer in-sync replicas than required."),
	INVALID_REQUIRED_ACKS: final(21, "acks must be -1, 0 or 1."),
	ILLEGAL_GENERATION: final(22, "The generation of the group is another one."),
	INCONSISTENT_GROUP_PROTOCOL: final(23, "The member shares no protocol with the rest of its group."),
	INVALID_GROUP_ID: final(24, "The group id is not valid."),
	UNKNOWN_MEMBER_ID: final(25, "The coordinator does not know this member."),
	INVALID_SESSION_TIMEOUT: final(26, "The session timeout is outside of what the broker allows."),
	REBALANCE_IN_PROGRESS: final(27, "The group is rebalancing: join it again."),
	INVALID_COMMIT_OFFSET_SIZE: final(28, "The data of the offset commit is too large."),
	TOPIC_AUTHORIZATION_FAILED: final(29, "The principal may not do this with the topic."),
	GROUP_AUTHORIZATION_FAILED: final(30, "The principal may not do this with the group."),
	CLUSTER_AUTHORIZATION_FAILED: final(31, "The principal may not do this with the cluster."),
	INVALID_TIMESTAMP: final(32, "A record timestamp is outside of what the topic allows."),
	UNSUPPORTED_SASL_MECHANISM: final(33, "The broker does not offer this SASL mechanism."),
	ILLEGAL_SASL_STATE: final(34, "The request does not fit the state of authentication."),
	UNSUPPORTED_VERSION: final(35, "This version of the api is not supported."),
	TOPIC_ALREADY_EXISTS: final(36, "A topic of this name exists."),
	INVALID_PARTITIONS: final(37, "The number of partitions is not valid."),
	INVALID_REPLICATION_FACTOR: final(38, "The replication factor is below one or above the number of usable brokers."),
	INVALID_REPLICA_ASSIGNMENT: final(39, "The replica assignment is not valid."),
	INVALID_CONFIG: final(40, "The configuration is not valid."),
	NOT_CONTROLLER: again(41, "This node is not the controller."),
	INVALID_REQUEST: final(42, "The request does not make sense as a whole."),
	UNSUPPORTED_FOR_MESSAGE_FORMAT: final(43, "The message format does not support this."),
	POLICY_VIOLATION: final(44, "The request violates a policy of the cluster."),
	OUT_OF_ORDER_SEQUENCE_NUMBER: final(45, "The producer skipped or repeated sequence numbers."),
	DUPLICATE_SEQUENCE_NUMBER: final(46, "The producer sent a sequence number that is already written."),
	INVALID_PRODUCER_EPOCH: final(47, "The producer has an old epoch."),
	INVALID_TXN_STATE: final(48, "The transaction is in a state that does not allow this."),
	INVALID_PRODUCER_ID_MAPPING: final(49, "The producer id is not the one of this transactional id."),
	INVALID_TRANSACTION_TIMEOUT: final(50, "The transaction timeout is above what the broker allows."),
	CONCURRENT_TRANSACTIONS: again(51, "The previous transaction of this producer is still being completed."),
	TRANSACTION_COORDINATOR_FENCED: final(52, "The coordinator that sent the marker has been replaced."),
	TRANSACTIONAL_ID_AUTHORIZATION_FAILED: final(53, "The principal may not use this transactional id."),
	SECURITY_DISABLED: final(54, "Security is not enabled on this broker."),
	OPERATION_NOT_ATTEMPTED: final(55, "Another part of the request failed, so this one was not tried."),
	KAFKA_STORAGE_ERROR: again(56, "The disk that holds the partition failed."),
	LOG_DIR_NOT_FOUND: final(57, "The broker has no such log directory."),
	SASL_AUTHENTICATION_FAILED: final(58, "Authentication failed."),
	UNKNOWN_PRODUCER_ID: final(59, "The broker has no state for this producer any more."),
	REASSIGNMENT_IN_PROGRESS: final(60, "A reassignment of the partition is in progress."),
	DELEGATION_TOKEN_AUTH_DISABLED: final(61, "Delegation tokens are not enabled."),
	DELEGATION_TOKEN_NOT_FOUND: final(62, "There is no such delegation token."),
	DELEGATION_TOKEN_OWNER_MISMATCH: final(63, "The principal neither owns nor may renew the delegation token."),
	DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: final(64, "Delegation tokens may not be handled over this connection."),
	DELEGATION_TOKEN_AUTHORIZATION_FAILED: final(65, "The principal may not do this with the delegation token."),
	DELEGATION_TOKEN_EXPIRED: final(66, "The delegation token has expired."),
	INVALID_PRINCIPAL_TYPE: final(67, "The type of the principal is not supported."),
	NON_EMPTY_GROUP: final(68, "The group has members."),
	GROUP_ID_NOT_FOUND: final(69, "There is no such group."),
	FETCH_SESSION_ID_NOT_FOUND: again(70, "There is no such fetch session."),
	INVALID_FETCH_SESSION_EPOCH: again(71, "The epoch of the fetch session is another one."),
	LISTENER_NOT_FOUND: again(72, "The leader has no listener of the kind that this request came over."),
	TOPIC_DELETION_DISABLED: final(73, "Deletion of topics is disabled."),
	FENCED_LEADER_EPOCH: again(74, "The leader epoch in the request is older than the one here."),
	UNKNOWN_LEADER_EPOCH: again(75, "The leader epoch in the request is newer than the one here."),
	UNSUPPORTED_COMPRESSION_TYPE: final(76, "The compression is not supported in this version."),
	STALE_BROKER_EPOCH: final(77, "The broker epoch belongs to an earlier incarnation."),
	OFFSET_NOT_AVAILABLE: again(78, "The leader has not yet raised its high watermark since it was elected."),
	MEMBER_ID_REQUIRED: final(79, "Join again with the member id in this response."),
	PREFERRED_LEADER_NOT_AVAILABLE: again(80, "The preferred leader is not available."),
	GROUP_MAX_SIZE_REACHED: final(81, "The group has as many members as it may have."),
	FENCED_INSTANCE_ID: final(82, "Another member has taken this group instance id."),
	ELIGIBLE_LEADERS_NOT_AVAILABLE: again(83, "No replica that may lead is available."),
	ELECTION_NOT_NEEDED: again(84, "The partition has the leader it should have."),
	NO_REASSIGNMENT_IN_PROGRESS: final(85, "The partition is not being reassigned."),
	GROUP_SUBSCRIBED_TO_TOPIC: final(86, "The group is subscribed to the topic."),
	INVALID_RECORD: final(87, "A record of the batch is not valid; the batch was refused."),
	UNSTABLE_OFFSET_COMMIT: again(88, "Offsets of a transaction that is not complete are in the way."),
	THROTTLING_QUOTA_EXCEEDED: again(89, "The quota is used up: try again after the throttle time."),
	PRODUCER_FENCED: final(90, "A newer producer has the same transactional id."),
	RESOURCE_NOT_FOUND: final(91, "There is no such resource."),
	DUPLICATE_RESOURCE: final(92, "The request names a resource twice."),
	UNACCEPTABLE_CREDENTIAL: final(93, "The credential does not meet the requirements."),
	INCONSISTENT_VOTER_SET: final(94, "One side of the request is not in the set of voters."),
	INVALID_UPDATE_VERSION: final(95, "The version given for the update is not valid."),
	FEATURE_UPDATE_FAILED: final(96, "The finalized features could not be changed."),
	PRINCIPAL_DESERIALIZATION_FAILURE: final(97, "The principal in a forwarded request could not be read."),
	SNAPSHOT_NOT_FOUND: final(98, "There is no such snapshot."),
	POSITION_OUT_OF_RANGE: final(99, "The position is not within the snapshot."),
	UNKNOWN_TOPIC_ID: again(100, "This server does not host a topic with this id."),
	DUPLICATE_BROKER_REGISTRATION: final(101, "The broker id is in use."),
	BROKER_ID_NOT_REGISTERED: final(102, "No broker is registered under this id."),
	INCONSISTENT_TOPIC_ID: again(103, "The topic id does not match the one in the log."),
	INCONSISTENT_CLUSTER_ID: final(104, "The cluster id is the one of another cluster."),
	TRANSACTIONAL_ID_NOT_FOUND: final(105, "There is no such transactional id."),
	FETCH_SESSION_TOPIC_ID_ERROR: again(106, "The fetch session mixes topic names and topic ids."),
	INELIGIBLE_REPLICA: final(107, "A replica is not eligible to join the in-sync set."),
	NEW_LEADER_ELECTED: final(108, "The partition change led to another leader."),
	OFFSET_MOVED_TO_TIERED_STORAGE: final(109, "The offset is in tiered storage only."),
	FENCED_MEMBER_EPOCH: final(110, "The member epoch is fenced: rejoin the group."),
	UNRELEASED_INSTANCE_ID: final(111, "Another member still holds this group instance id."),
	UNSUPPORTED_ASSIGNOR: final(112, "The group cannot use this assignor."),
	STALE_MEMBER_EPOCH: final(113, "The member epoch is old: heartbeat first, then try again."),
	MISMATCHED_ENDPOINT_TYPE: final(114, "The request went to the wrong kind of endpoint."),
	UNSUPPORTED_ENDPOINT_TYPE: final(115, "This kind of endpoint is not supported."),
	UNKNOWN_CONTROLLER_ID: final(116, "There is no controller with this id."),
	UNKNOWN_SUBSCRIPTION_ID: final(117, "The telemetry subscription is not the current one."),
	TELEMETRY_TOO_LARGE: final(118, "The telemetry is larger than the broker accepts."),
	INVALID_REGISTRATION: final(119, "The registration of the controller is not valid."),
	TRANSACTION_ABORTABLE: final(120, "The transaction met an error: abort it and start anew."),
	INVALID_RECORD_STATE: final(121, "The record is not in a state that allows this acknowledgement."),
	SHARE_SESSION_NOT_FOUND: again(122, "There is no such share session."),
	INVALID_SHARE_SESSION_EPOCH: again(123, "The epoch of the share session is another one."),
	FENCED_STATE_EPOCH: final(124, "The share state has a newer epoch."),
	INVALID_VOTER_KEY: final(125, "The voter key is not the one of this replica."),
	DUPLICATE_VOTER: final(126, "The voter is in the set of voters."),
	VOTER_NOT_FOUND: final(127, "The voter is not in the set of voters."),
	INVALID_REGULAR_EXPRESSION: final(128, "The regular expression is not valid."),
	REBOOTSTRAP_REQUIRED: final(129, "The client must start again from its bootstrap servers."),
	STREAMS_INVALID_TOPOLOGY: final(130, "The topology is not valid."),
	STREAMS_INVALID_TOPOLOGY_EPOCH: final(131, "The topology epoch is not valid."),
	STREAMS_TOPOLOGY_FENCED: final(132, "The topology epoch is old."),
	SHARE_SESSION_LIMIT_REACHED: again(133, "There are as many share sessions as there may be.")
};
const errorCodes = Object.fromEntries(Object.entries(table).map(([name, entry]) => [name, entry.code]));
const byCode = new Map(Object.entries(table).map(([name, entry]) => [entry.code, {
	name,
	...entry
}]));
function errorInfo(code) {
	return byCode.get(code) ?? {
		name: `UNKNOWN_ERROR_${code}`,
		code,
		retriable: false,
		text: `Error code ${code} is not known here.`
	};
}
// packages/common/src/text-table.ts
const visibleLength = (text) => text.replaceAll(/\u001b\[\d+m/g, "").length;
function textTable(head, rows, { rightAligned = /^-?[\d.,]*$/, paintTitle = (title) => title } = {}) {
	const cells = rows.map((row) => row.map(String));
	const isRight = head.map((_, at) => cells.length > 0 && cells.every((row) => rightAligned.test(row[at] ?? "")));
	const widths = head.map((title, at) => Math.max(title.length, ...cells.map((row) => visibleLength(row[at] ?? ""))));
	const pad = (text, at) => {
		const gap = " ".repeat((widths[at] ?? 0) - visibleLength(text));
		return isRight[at] === true ? gap + text : text + gap;
	};
	return [head.map((title, at) => paintTitle(pad(title, at))), ...cells.map((row) => row.map(pad))].map((row) => row.join("  ").trimEnd());
}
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
const text$1 = (number) => single(number, "text");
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
// packages/common/src/metrics/families.ts
const bean = (domain, type, name, help = "") => ({
	domain,
	type,
	name,
	help
});
var Counter = class {
	value = 0;
	add(count = 1) {
		this.value += count;
	}
};
const valueOf = (metric) => metric instanceof Counter ? metric.value : metric();
// packages/common/src/metrics/histogram.ts
const timeBounds = {
	smallest: 1 / 16,
	count: 20
};
const shortTimeBounds = {
	smallest: 1 / 256,
	count: 20
};
const sizeBounds = {
	smallest: 64,
	count: 21
};
const countBounds = {
	smallest: 1,
	count: 21
};
var Histogram = class {
	count = 0;
	sum = 0;
	bounds;
	counts;
	#perSmallest;
	#stepsMax;
	constructor(bounds) {
		this.bounds = bounds;
		this.counts = Array.from({ length: bounds.count + 1 }, () => 0);
		this.#perSmallest = 1 / bounds.smallest;
		this.#stepsMax = 2 ** (bounds.count - 1);
	}
	record(value) {
		this.count++;
		this.sum += value;
		const steps = Math.ceil(value * this.#perSmallest);
		const bucket = steps <= 1 ? 0 : steps > this.#stepsMax ? this.bounds.count : 32 - Math.clz32(steps - 1);
		this.counts[bucket] = this.counts[bucket] + 1;
	}
	endOf(bucket) {
		return this.bounds.smallest * 2 ** bucket;
	}
	percentile(percent) {
		if (this.count === 0) return 0;
		let below = 0;
		for (const [bucket, count] of this.counts.entries()) {
			below += count;
			if (below >= this.count * percent / 100) return bucket === this.bounds.count ? Number.POSITIVE_INFINITY : this.endOf(bucket);
		}
		return Number.POSITIVE_INFINITY;
	}
};
// packages/common/src/metrics/published-names.ts
function otherNames(name, kind) {
	const { domain, type } = name;
	if (type.includes("-")) return [text(domain, type.replaceAll("-", ""), name.name)];
	const percent = name.name.endsWith("Percent") ? text(domain, type, name.name) : null;
	if (percent !== null) return [percent.replace(/percent$/, "_percent"), `${percent}_oneminuterate`];
	const isOfBroker = bitnamisTotals.has(type);
	if (kind === "counter" && name.name.endsWith("PerSec")) {
		const plain = text(domain, type, name.name);
		const names = [
			plain,
			`${plain}_total`,
			`${plain}_count`
		];
		return isOfBroker ? [...names, `${text(domain, type, `total_${name.name}`)}_count`] : names;
	}
	if (kind !== "gauge") return [];
	if (isOfBroker) return [`${text(domain, type, `total_${name.name}`)}_value`];
	return type === "KafkaController" ? [`${text(domain, type, name.name)}_value`] : [];
}
const bitnamisTotals = new Set(["ReplicaManager", "KafkaServer"]);
function prometheusName({ domain, type, name }, kind) {
	const counted = kind === "counter" ? `${name.replace(/PerSec$/, "")}_total` : name;
	return text(domain, type, counted);
}
const text = (domain, type, name) => `${domain}_${type}_${name}`.toLowerCase().replaceAll(/[^a-z0-9_]/g, "_");
// packages/common/src/metrics/prometheus-text.ts
const renamedSeriesMax = 1e3;
const quantiles = [
	["0.50", .5],
	["0.75", .75],
	["0.95", .95],
	["0.98", .98],
	["0.99", .99],
	["0.999", .999]
];
function familiesText(families) {
	const lines = [];
	for (const family of families) {
		if (family.series.size === 0) continue;
		const name = prometheusName(family.name, family.kind);
		pushHead(lines, name, family.kind, family.name.help);
		if (family.kind === "histogram") {
			for (const [key, { labels, metric, recent }] of family.series) {
				pushHistogram(lines, name, labels, metric);
				if (recent === null) continue;
				const before = key === "" ? "" : `${key},`;
				for (const [text, share] of quantiles) lines.push(`${name}{${before}quantile="${text}"} ${rounded(recent.quantile(share))}`);
			}
			continue;
		}
		const samples = [];
		for (const [key, { metric }] of family.series) {
			const value = valueOf(metric);
			if (!Number.isNaN(value)) samples.push(`${braced(key)} ${value}`);
		}
		for (const sample of samples) lines.push(name + sample);
		pushRenamed(lines, family, name, samples);
	}
	return lines.length === 0 ? "" : `${lines.join("\n")}\n`;
}
const rounded = (value) => Number(value.toPrecision(4));
function pushRenamed(lines, { name, kind }, ownName, samples) {
	const shown = samples.length > renamedSeriesMax ? samples.filter((text) => text.startsWith(" ")) : samples;
	if (shown.length === 0) return;
	const ofConsumers = shown.filter((text) => text.startsWith(fetchLabels)).map((text) => text.replace("\"Fetch\"", "\"FetchConsumer\""));
	for (const other of otherNames(name, kind)) {
		pushHead(lines, other, kind === "gauge" || other.endsWith("_total") ? kind : "untyped", `Another name of ${ownName}`);
		for (const sample of shown) lines.push(other + sample);
		for (const sample of ofConsumers) lines.push(other + sample);
	}
}
const fetchLabels = "{request=\"Fetch\"";
function pushHead(lines, name, kind, help) {
	if (help !== "") lines.push(`# HELP ${name} ${help}`);
	lines.push(`# TYPE ${name} ${kind}`);
}
function histogramText(name, help, histogram) {
	const lines = [];
	pushHead(lines, name, "histogram", help);
	pushHistogram(lines, name, {}, histogram);
	return `${lines.join("\n")}\n`;
}
function pushHistogram(lines, name, labels, histogram) {
	const text = labelText(labels);
	const before = text === "" ? "" : `${text},`;
	let below = 0;
	for (let bucket = 0; bucket < histogram.bounds.count; bucket++) {
		below += histogram.counts[bucket];
		lines.push(`${name}_bucket{${before}le="${histogram.endOf(bucket)}"} ${below}`);
	}
	lines.push(`${name}_bucket{${before}le="+Inf"} ${histogram.count}`, `${name}_sum${braced(text)} ${histogram.sum}`, `${name}_count${braced(text)} ${histogram.count}`);
}
const braced = (text) => text === "" ? "" : `{${text}}`;
function labelText(labels) {
	let text = "";
	for (const [label, value] of Object.entries(labels)) {
		const escaped = value.replaceAll("\\", "\\\\").replaceAll("\"", "\\\"").replaceAll("\n", "\\n");
		text += `${text === "" ? "" : ","}${label}="${escaped}"`;
	}
	return text;
}
// packages/common/src/metrics/rates.ts
const msPerSecond = 1e3;
const smallestRate = 1e-9;
var Meter = class {
	oneMinuteRate = 0;
	fiveMinuteRate = 0;
	fifteenMinuteRate = 0;
	#startMs;
	#lastMs;
	#lastCount = 0;
	#isFirst = true;
	constructor(startMs) {
		this.#startMs = startMs;
		this.#lastMs = startMs;
	}
	get meanRate() {
		const elapsedMs = this.#lastMs - this.#startMs;
		return elapsedMs === 0 ? 0 : this.#lastCount / elapsedMs * msPerSecond;
	}
	look(nowMs, count) {
		const elapsedSeconds = (nowMs - this.#lastMs) / msPerSecond;
		if (elapsedSeconds <= 0) return;
		const rate = (count - this.#lastCount) / elapsedSeconds;
		this.#lastMs = nowMs;
		this.#lastCount = count;
		if (rate === 0 && this.fifteenMinuteRate === 0) return;
		const moved = (average, windowSeconds) => {
			const next = average + (this.#isFirst ? 1 : 1 - Math.exp(-elapsedSeconds / windowSeconds)) * (rate - average);
			return next < smallestRate ? 0 : next;
		};
		this.oneMinuteRate = moved(this.oneMinuteRate, 60);
		this.fiveMinuteRate = moved(this.fiveMinuteRate, 300);
		this.fifteenMinuteRate = moved(this.fifteenMinuteRate, 900);
		this.#isFirst = false;
	}
};
var RecentValues = class {
	#histogram;
	#weights;
	#seen;
	#seenCount = 0;
	#lastMs;
	constructor(histogram, startMs) {
		this.#histogram = histogram;
		this.#weights = histogram.counts.map(() => 0);
		this.#seen = histogram.counts.map(() => 0);
		this.#lastMs = startMs;
	}
	look(nowMs) {
		const { count, counts } = this.#histogram;
		if (count === this.#seenCount) return;
		const kept = Math.exp(-.015 * (nowMs - this.#lastMs) / msPerSecond);
		for (const [bucket, value] of counts.entries()) {
			const fresh = value - this.#seen[bucket];
			this.#weights[bucket] = this.#weights[bucket] * kept + fresh;
			this.#seen[bucket] = value;
		}
		this.#seenCount = count;
		this.#lastMs = nowMs;
	}
	quantile(share) {
		const { bounds } = this.#histogram;
		const total = this.#weights.reduce((sum, weight) => sum + weight, 0);
		if (total === 0) return 0;
		const wanted = total * share;
		let below = 0;
		for (let bucket = 0; bucket < bounds.count; bucket++) {
			const weight = this.#weights[bucket];
			if (weight > 0 && below + weight >= wanted) {
				const start = bucket === 0 ? 0 : this.#histogram.endOf(bucket - 1);
				return start + (this.#histogram.endOf(bucket) - start) * ((wanted - below) / weight);
			}
			below += weight;
		}
		return this.#histogram.endOf(bounds.count - 1);
	}
};
// packages/common/src/metrics/registry.ts
const seriesPerFamilyMax = 1e4;
var MetricsRegistry = class {
	#families = new Map();
	#lookedAtMs = null;
	counter(name, labels = {}) {
		const family = this.#family(name, "counter");
		const key = labelText(labels);
		const known = family.series.get(key);
		if (known !== void 0) return known.metric;
		const counter = new Counter();
		this.#keep(family, key, labels, counter);
		return counter;
	}
	histogram(name, bounds, labels = {}) {
		const family = this.#family(name, "histogram");
		const key = labelText(labels);
		const known = family.series.get(key);
		if (known !== void 0) return known.metric;
		const histogram = new Histogram(bounds);
		this.#keep(family, key, labels, histogram);
		return histogram;
	}
	gauge(name, read, labels = {}) {
		this.#keep(this.#family(name, "gauge"), labelText(labels), labels, read);
	}
	counted(name, read, labels = {}) {
		this.#keep(this.#family(name, "counter"), labelText(labels), labels, read);
	}
	forget(label, value) {
		for (const family of this.#families.values()) for (const [key, series] of family.series) if (series.labels[label] === value) family.series.delete(key);
	}
	meterOf({ domain, type, name }) {
		return this.#families.get(`${domain}:${type}:${name}`)?.series.get("")?.meter ?? null;
	}
	get families() {
		return this.#families.values();
	}
	look(nowMs) {
		const sinceMs = this.#lookedAtMs ?? nowMs;
		for (const { kind, series } of this.#families.values()) {
			if (kind === "gauge") continue;
			for (const each of series.values()) {
				if (each.metric instanceof Histogram) {
					if (each.metric.count === 0) continue;
					each.recent ??= new RecentValues(each.metric, sinceMs);
					each.recent.look(nowMs);
					continue;
				}
				const count = valueOf(each.metric);
				if (count === 0) continue;
				each.meter ??= new Meter(sinceMs);
				each.meter.look(nowMs, count);
			}
		}
		this.#lookedAtMs = nowMs;
	}
	prometheusText() {
		return familiesText(this.#families.values());
	}
	#family(name, kind) {
		const key = `${name.domain}:${name.type}:${name.name}`;
		let family = this.#families.get(key);
		if (family === void 0) {
			family = {
				name,
				kind,
				series: new Map()
			};
			this.#families.set(key, family);
		}
		return family;
	}
	#keep(family, key, labels, metric) {
		if (family.series.size >= seriesPerFamilyMax && !family.series.has(key)) return;
		family.series.set(key, {
			labels,
			metric,
			meter: null,
			recent: null
		});
	}
};
export { AssertionError, ByPartition, ClusterError, EndOfTurn, Histogram, Meter, MetricsRegistry, OffsetWaiters, Prng, Slots, Timer, TimerQueue, WeakPairs, assert, backoffMs, bean, beside, bool, braced, bytes, clusterErrorCodes, concatBytes, countBounds, emptyBytes, equalBytes, errorCodes, errorInfo, giveBack, histogramText, hold, int, intLists, ints, isEveryInterface, isPassing, labelText, lend, letGo, list, message, must, nullable, ownBytes, partitionKey, passOn, pause, pushHead, quantiles, randomUuid, share, shellWord, shortTimeBounds, sizeBounds, text$1 as text, textTable, texts, timeBounds, unreachable, uuidFromBytes, valueOf, word, zeroUuid };

//# sourceMappingURL=common.js.map