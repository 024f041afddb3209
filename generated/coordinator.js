import { ProtocolError, Writer, codecOf, decodeBatch, decodeConsumerOffsetsKey, decodeConsumerSubscription, decodeGroupMetadataValue, decodeMarkerBatch, decodeOffsetCommitValue, decodeTransactionLogKey, decodeTransactionLogValue, encodeBatch, encodeGroupMetadataKey, encodeGroupMetadataValue, encodeOffsetCommitKey, encodeOffsetCommitValue, encodeTransactionLogKey, encodeTransactionLogValue, forEachBatch, offsetCommitValue, verifyBatchCrc } from "./protocol.js";
import { Timer, TimerQueue, assert, emptyBytes, equalBytes, errorCodes, must, pause } from "./common.js";
// packages/coordinator/src/partition-for.ts
function javaHashCode(text) {
	let hash = 0;
	for (let at = 0; at < text.length; at++) hash = Math.imul(hash, 31) + text.charCodeAt(at) | 0;
	return hash;
}
function partitionFor(groupId, partitionCount) {
	const hash = javaHashCode(groupId);
	return hash === -0x80000000 ? 0 : Math.abs(hash) % partitionCount;
}
// packages/coordinator/src/config.ts
const newMemberJoinTimeoutMs = 3e5;
const storedStringLengthMax = 10900;
// packages/coordinator/src/group/member.ts
const metadataFor = (member, protocolName) => member.protocols.find((protocol) => protocol.name === protocolName)?.metadata ?? emptyBytes;
function offersSame(member, protocols) {
	return member.protocols.length === protocols.length && member.protocols.every((mine, at) => {
		const theirs = protocols[at];
		return theirs !== void 0 && mine.name === theirs.name && equalBytes(mine.metadata, theirs.metadata);
	});
}
const ownProtocols = (request) => request.protocols.map(({ name, metadata }) => ({
	name,
	metadata: metadata.slice()
}));
function memberOf(request, memberId, session) {
	return {
		memberId,
		groupInstanceId: request.groupInstanceId,
		clientId: request.clientId,
		clientHost: request.clientHost,
		sessionTimeoutMs: request.sessionTimeoutMs,
		rebalanceTimeoutMs: rebalanceTimeoutOf(request),
		protocols: ownProtocols(request),
		assignment: emptyBytes,
		parkedJoin: null,
		parkedSync: null,
		isNew: false,
		session
	};
}
function memberFromRecord(record, protocolName, session) {
	return {
		memberId: record.memberId,
		groupInstanceId: record.groupInstanceId,
		clientId: record.clientId,
		clientHost: record.clientHost,
		sessionTimeoutMs: record.sessionTimeoutMs,
		rebalanceTimeoutMs: record.rebalanceTimeoutMs < 0 ? record.sessionTimeoutMs : record.rebalanceTimeoutMs,
		protocols: [{
			name: protocolName ?? "",
			metadata: record.subscription
		}],
		assignment: record.assignment,
		parkedJoin: null,
		parkedSync: null,
		isNew: false,
		session
	};
}
function recordOf(member, protocolName, assignment) {
	return {
		memberId: member.memberId,
		groupInstanceId: member.groupInstanceId,
		clientId: member.clientId,
		clientHost: member.clientHost,
		rebalanceTimeoutMs: member.rebalanceTimeoutMs,
		sessionTimeoutMs: member.sessionTimeoutMs,
		subscription: metadataFor(member, protocolName),
		assignment
	};
}
const rebalanceTimeoutOf = (request) => request.rebalanceTimeoutMs < 0 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs;
// packages/coordinator/src/group/describe.ts
function describeGroup(group) {
	const isStable = group.state === "Stable";
	return {
		errorCode: errorCodes.NONE,
		errorMessage: null,
		groupId: group.groupId,
		groupState: group.state,
		protocolType: group.protocolType ?? "",
		protocolData: isStable ? group.protocolName ?? "" : "",
		members: [...group.members()].map((member) => ({
			memberId: member.memberId,
			groupInstanceId: member.groupInstanceId,
			clientId: member.clientId,
			clientHost: member.clientHost,
			memberMetadata: isStable ? metadataFor(member, group.protocolName) : emptyBytes,
			memberAssignment: member.assignment
		}))
	};
}
const groupError = (groupId, errorCode, errorMessage = null) => ({
	errorCode,
	errorMessage,
	groupId,
	groupState: errorCode === errorCodes.GROUP_ID_NOT_FOUND ? "Dead" : "",
	protocolType: "",
	protocolData: "",
	members: []
});
const classicType = "classic";
function listed(group) {
	return {
		groupId: group.groupId,
		protocolType: group.protocolType ?? "",
		groupState: group.state,
		groupType: classicType
	};
}
function listFilter(request) {
	const states = new Set(request.statesFilter.map((state) => state.toLowerCase()));
	const types = new Set(request.typesFilter.map((type) => type.toLowerCase()));
	return (group) => (states.size === 0 || states.has(group.state.toLowerCase())) && (types.size === 0 || types.has(classicType));
}
// packages/coordinator/src/shard/append-queue.ts
var AppendQueue = class {
	#options;
	#pending = [];
	#stallTimer = new Timer(() => this.#onStallDeadline());
	constructor(options) {
		this.#options = options;
	}
	get size() {
		return this.#pending.length;
	}
	add(append) {
		const { clock, timers, timeoutMs } = this.#options;
		const pending = {
			append,
			stallsAtMs: clock.monotonicMs() + timeoutMs,
			isStalled: false,
			outcome: null
		};
		this.#pending.push(pending);
		if (!this.#stallTimer.isArmed) timers.arm(this.#stallTimer, timeoutMs);
		append.start().then((outcome) => {
			pending.outcome = outcome;
			this.#settleDecided();
		});
	}
	close() {
		for (const { append } of this.#pending.splice(0)) append.settled(errorCodes.NOT_COORDINATOR);
	}
	#settleDecided() {
		for (let head = this.#pending[0]; head !== void 0; head = this.#pending[0]) {
			const { append, outcome } = head;
			if (outcome === null) return;
			if (outcome.kind === "lost") {
				this.#options.onLost();
				return;
			}
			this.#pending.shift();
			if (outcome.kind === "committed") {
				append.replay();
				append.settled(errorCodes.NONE);
			} else append.settled(outcome.errorCode);
		}
	}
	#onStallDeadline() {
		const { clock, timers } = this.#options;
		const nowMs = clock.monotonicMs();
		for (const pending of this.#pending) {
			if (pending.isStalled) continue;
			if (pending.stallsAtMs > nowMs) {
				timers.arm(this.#stallTimer, pending.stallsAtMs - nowMs);
				return;
			}
			pending.isStalled = true;
			pending.append.stalled?.(errorCodes.COORDINATOR_NOT_AVAILABLE);
		}
	}
};
// packages/coordinator/src/shard/loader.ts
const firstPauseMs = 2;
const pauseMsMax = 100;
const unpackedBytesMax = 100 << 20;
var ShardLoader = class {
	#options;
	#records = 0;
	#skipped = 0;
	#cancelled = false;
	#endPause = null;
	constructor(options) {
		this.#options = options;
	}
	cancel() {
		this.#cancelled = true;
		this.#endPause?.();
	}
	async load() {
		const { log, partition, leaderEpoch, loadBufferBytes } = this.#options;
		let next = -1;
		let end = -1;
		let pauseMs = firstPauseMs;
		while (!this.#cancelled) {
			const bounds = log.bounds(partition, leaderEpoch);
			if (bounds !== null) {
				if (end < 0) end = bounds.logEndOffset;
				next = Math.max(next, bounds.logStartOffset);
				if (next >= end) return this.#loaded();
				const { highWatermark } = bounds;
				const batches = next < highWatermark ? await log.read(partition, next, loadBufferBytes) : null;
				if (batches !== null && batches.length > 0) {
					try {
						next = this.#replay(batches, next);
					} catch (error) {
						if (!(error instanceof ProtocolError)) throw error;
						return {
							kind: "corrupt",
							offset: next,
							reason: error.message
						};
					}
					pauseMs = firstPauseMs;
					await this.#pause(0);
					continue;
				}
				if (batches !== null && highWatermark >= end) return this.#loaded();
			}
			await this.#pause(pauseMs);
			pauseMs = Math.min(2 * pauseMs, pauseMsMax);
		}
		return { kind: "cancelled" };
	}
	#loaded() {
		return {
			kind: "loaded",
			records: this.#records,
			skipped: this.#skipped
		};
	}
	#pause(ms) {
		const { clock } = this.#options;
		return new Promise((resolve) => {
			const cancel = clock.wakeAt(clock.monotonicMs() + ms, () => {
				this.#endPause = null;
				resolve();
			});
			this.#endPause = () => {
				cancel();
				resolve();
			};
		});
	}
	#replay(batches, from) {
		if (this.#cancelled) return from;
		const { codec, stored } = this.#options;
		let next = from;
		forEachBatch(batches, (header, at) => {
			if (header.lastOffset < from) return;
			if (!verifyBatchCrc(batches, at, header.sizeBytes)) throw new ProtocolError(`batch at offset ${header.baseOffset} has a wrong checksum`);
			next = header.lastOffset + 1;
			if (header.isControl) {
				const marker = decodeMarkerBatch(batches, at);
				if (marker !== null) stored.replayMarker?.(marker.producerId, marker.isCommit);
				return;
			}
			const { records } = decodeBatch(batches, at, { maxDecompressedBytes: unpackedBytesMax });
			const producer = header.isTransactional ? header : void 0;
			for (const { key, value } of records) {
				const record = key === null ? null : codec.decode(key, value);
				if (record === null) this.#skipped++;
				else stored.replay(record, producer);
				this.#records++;
			}
		});
		return next;
	}
};
// packages/coordinator/src/shard/mailbox.ts
var Mailbox = class {
	subject;
	#onIdle;
	#queue = [];
	#isHeld = false;
	#isStalled = false;
	#isRunning = false;
	#isStopped = false;
	#concurrentWrites = 0;
	constructor(subject, onIdle) {
		this.subject = subject;
		this.#onIdle = onIdle;
	}
	get isHeld() {
		return this.#isHeld;
	}
	get isIdle() {
		return !(this.#isHeld || this.#isRunning || this.#concurrentWrites > 0) && this.#queue.length === 0;
	}
	enqueue(operation, place) {
		if (this.#isStalled && operation.refuse !== null) {
			operation.refuse(errorCodes.COORDINATOR_NOT_AVAILABLE);
			return;
		}
		if (place === "first") this.#queue.unshift(operation);
		else this.#queue.push(operation);
		this.#pump();
	}
	hold() {
		assert(!this.#isHeld, "a mailbox waits for one thing at a time");
		this.#isHeld = true;
	}
	release(first) {
		this.#isHeld = false;
		this.#isStalled = false;
		this.#isRunning = true;
		first?.();
		this.#isRunning = false;
		this.#pump();
	}
	stall(errorCode) {
		this.#isStalled = true;
		for (const operation of this.#queue.splice(0)) if (operation.refuse === null) this.#queue.push(operation);
		else operation.refuse(errorCode);
	}
	beginConcurrentWrite() {
		this.#concurrentWrites++;
	}
	endConcurrentWrite() {
		this.#concurrentWrites--;
		this.#pump();
	}
	stop() {
		this.#isStopped = true;
	}
	#pump() {
		if (this.#isRunning || this.#isStopped) return;
		this.#isRunning = true;
		for (let head = this.#queue[0]; head !== void 0; head = this.#queue[0]) {
			if (this.#isHeld || this.#isStopped) break;
			if (head.waitsForWrites === true && this.#concurrentWrites > 0) break;
			this.#queue.shift();
			if (head.requester?.closed === true) head.refuse?.(errorCodes.COORDINATOR_NOT_AVAILABLE);
			else head.run(this.subject);
		}
		this.#isRunning = false;
		if (this.isIdle) this.#onIdle();
	}
};
// packages/coordinator/src/shard/shard.ts
const recordsPerBatchMax = 1e3;
const bytesPerBatchMax = 262144;
var Shard = class {
	partition;
	leaderEpoch;
	logEvent;
	timers;
	appends;
	#options;
	#loader;
	#mailboxes = new Map();
	#phase = "loading";
	constructor(options) {
		const { clock, partition } = options;
		this.#options = options;
		this.partition = partition;
		this.leaderEpoch = options.leaderEpoch;
		this.logEvent = options.logEvent;
		this.timers = new TimerQueue(clock);
		this.#loader = new ShardLoader(options);
		this.appends = new AppendQueue({
			clock,
			timers: this.timers,
			timeoutMs: options.writeTimeoutMs,
			onLost: () => {
				this.logEvent("warn", `${options.name} lost its partition`, { partition });
				this.close();
				options.onLost();
			}
		});
	}
	get availability() {
		switch (this.#phase) {
			case "loading": return errorCodes.COORDINATOR_LOAD_IN_PROGRESS;
			case "active": return errorCodes.NONE;
			case "failed":
			case "closed": return errorCodes.NOT_COORDINATOR;
			default: return this.#phase;
		}
	}
	async load() {
		const { name, clock } = this.#options;
		const fields = {
			partition: this.partition,
			leaderEpoch: this.leaderEpoch
		};
		const startedMs = clock.monotonicMs();
		const result = await this.#loader.load();
		if (this.#phase !== "loading") return;
		switch (result.kind) {
			case "cancelled": break;
			case "corrupt":
				this.#phase = "failed";
				this.logEvent("error", `${name} cannot load its partition`, {
					...fields,
					...result
				});
				break;
			case "loaded": {
				this.#phase = "active";
				const { records, skipped } = result;
				const latencyMs = Math.round(clock.monotonicMs() - startedMs);
				this.logEvent("info", `${name} loaded`, {
					...fields,
					records,
					skipped,
					latencyMs
				});
				this.onLoaded();
				break;
			}
		}
	}
	close() {
		if (this.#phase === "closed") return;
		this.#phase = "closed";
		this.#loader.cancel();
		this.timers.stop();
		for (const mailbox of this.#mailboxes.values()) mailbox.stop();
		this.appends.close();
		for (const mailbox of this.#mailboxes.values()) {
			this.onClosed(mailbox.subject);
			mailbox.stall(errorCodes.NOT_COORDINATOR);
		}
		this.#mailboxes.clear();
	}
	wallMs() {
		return this.#options.clock.wallMs();
	}
	enqueue(key, operation, place = "last") {
		if (this.#phase === "active") this.#mailboxOf(key).enqueue(operation, place);
		else operation.refuse?.(this.availability);
	}
	holdDuring(key, step, next) {
		const mailbox = this.#hold(key);
		let done;
		const run = (subject) => next.run(subject, must(done, "the step has ended").result);
		this.enqueue(key, {
			...next,
			run
		}, "first");
		step.then((result) => {
			done = { result };
			mailbox?.release();
		});
	}
	subjectOf(key) {
		return this.#mailboxes.get(key)?.subject;
	}
	*subjects() {
		for (const { subject } of this.#mailboxes.values()) yield subject;
	}
	isIdle(key) {
		return this.#mailboxes.get(key)?.isIdle ?? true;
	}
	#mailboxOf(key) {
		let mailbox = this.#mailboxes.get(key);
		if (mailbox === void 0) {
			const subject = this.newSubject(key);
			mailbox = new Mailbox(subject, () => {
				if (this.isResting(subject)) this.#mailboxes.delete(key);
			});
			this.#mailboxes.set(key, mailbox);
		}
		return mailbox;
	}
	#hold(key) {
		if (this.#phase !== "active") return void 0;
		const mailbox = this.#mailboxOf(key);
		mailbox.hold();
		return mailbox;
	}
	write(key, records, outcome) {
		assert(records.length > 0, `a write for ${key} has no records`);
		const mailbox = this.#hold(key);
		if (mailbox === void 0) {
			outcome.settled(errorCodes.NOT_COORDINATOR);
			return;
		}
		this.#appendSplit(records, {
			settled: (errorCode) => mailbox.release(() => outcome.settled(errorCode)),
			stalled: (errorCode) => {
				outcome.stalled?.(errorCode);
				this.#stall(mailbox, errorCode);
			}
		});
	}
	writeEach(records, settled) {
		if (this.#phase !== "active" || records.size === 0) {
			settled(this.availability);
			return;
		}
		const mailboxes = [...records.keys()].flatMap((key) => this.#hold(key) ?? []);
		this.#appendSplit([...records.values()], {
			settled: (errorCode) => {
				for (const mailbox of mailboxes) mailbox.release();
				settled(errorCode);
			},
			stalled: (errorCode) => {
				for (const mailbox of mailboxes) this.#stall(mailbox, errorCode);
			}
		});
	}
	afterWrite(key, settled) {
		const mailbox = this.#mailboxes.get(key);
		if (mailbox?.isHeld !== true) settled(errorCodes.NONE);
		else mailbox.enqueue({
			run: () => settled(errorCodes.NONE),
			refuse: settled
		}, "first");
	}
	writeConcurrently(key, append) {
		const mailbox = this.#mailboxOf(key);
		mailbox.beginConcurrentWrite();
		this.appends.add({
			...append,
			settled: (errorCode) => {
				append.settled(errorCode);
				mailbox.endConcurrentWrite();
			}
		});
	}
	#stall(mailbox, errorCode) {
		this.onStalled(mailbox.subject, errorCode);
		mailbox.stall(errorCode);
	}
	#appendSplit(all, outcome) {
		const { log, stored } = this.#options;
		const batches = this.#split(all);
		let batchesLeft = batches.length;
		let firstError = errorCodes.NONE;
		for (const { records, encoded } of batches) {
			const timestampMs = this.wallMs();
			const batch = encodeBatch({ records: encoded.map((record) => ({
				...record,
				timestampMs
			})) });
			this.appends.add({
				start: () => log.append(this.partition, this.leaderEpoch, batch),
				replay: () => records.forEach((record) => stored.replay(record)),
				stalled: outcome.stalled,
				settled: (errorCode) => {
					if (firstError === errorCodes.NONE) firstError = errorCode;
					if (--batchesLeft === 0) outcome.settled(firstError);
				}
			});
		}
	}
	#split(records) {
		const batches = [];
		for (const record of records) {
			const encoded = this.#options.codec.encode(record);
			const bytes = encoded.key.length + (encoded.value?.length ?? 0);
			const last = batches.at(-1);
			if (last === void 0 || last.records.length === recordsPerBatchMax || last.bytes + bytes > bytesPerBatchMax) batches.push({
				records: [record],
				encoded: [encoded],
				bytes
			});
			else {
				last.records.push(record);
				last.encoded.push(encoded);
				last.bytes += bytes;
			}
		}
		return batches;
	}
};
// packages/coordinator/src/group/states.ts
const legalPreviousStates = Object.freeze({
	Empty: new Set(["PreparingRebalance"]),
	PreparingRebalance: new Set([
		"Stable",
		"CompletingRebalance",
		"Empty"
	]),
	CompletingRebalance: new Set(["PreparingRebalance"]),
	Stable: new Set(["CompletingRebalance"]),
	Dead: new Set([
		"Empty",
		"PreparingRebalance",
		"CompletingRebalance",
		"Stable",
		"Dead"
	])
});
// packages/coordinator/src/group/group.ts
var ClassicGroup = class {
	groupId;
	#stored;
	#members = new Map();
	#memberIdByInstance = new Map();
	#offers = new Map();
	#parkedJoins = 0;
	#state = "Empty";
	pendingMembers = new Map();
	pendingSync = new Set();
	joinTimer;
	syncTimer;
	protocolType = null;
	leaderId = null;
	initialDelayLeftMs = null;
	joinedDuringDelay = false;
	constructor(groupId, options) {
		this.groupId = groupId;
		this.#stored = options.stored;
		this.joinTimer = options.joinTimer;
		this.syncTimer = options.syncTimer;
	}
	get stored() {
		return this.#stored.get(this.groupId);
	}
	get pendingOffsets() {
		return this.#stored.pendingOf(this.groupId);
	}
	get generation() {
		return this.stored.metadata?.generation ?? 0;
	}
	get protocolName() {
		return this.stored.metadata?.protocolName ?? null;
	}
	get state() {
		return this.#state;
	}
	get size() {
		return this.#members.size;
	}
	get parkedJoins() {
		return this.#parkedJoins;
	}
	get isVacant() {
		return this.size === 0 && this.pendingMembers.size === 0 && !this.#stored.has(this.groupId);
	}
	transitionTo(next) {
		assert(legalPreviousStates[next].has(this.#state), `group ${this.groupId} cannot go from ${this.#state} to ${next}`);
		this.#state = next;
	}
	restore(state) {
		this.#state = state;
	}
	members() {
		return this.#members.values();
	}
	member(memberId) {
		return this.#members.get(memberId);
	}
	mustMember(memberId) {
		return must(this.#members.get(memberId), `no member ${memberId} in group ${this.groupId}`);
	}
	staticMemberId(groupInstanceId) {
		return this.#memberIdByInstance.get(groupInstanceId);
	}
	add(member) {
		assert(!this.#members.has(member.memberId), `member ${member.memberId} joins twice`);
		if (member.groupInstanceId !== null) {
			assert(!this.#memberIdByInstance.has(member.groupInstanceId), `instance ${member.groupInstanceId} joins twice`);
			this.#memberIdByInstance.set(member.groupInstanceId, member.memberId);
		}
		this.leaderId ??= member.memberId;
		this.#members.set(member.memberId, member);
		this.#count(member.protocols, 1);
		if (member.parkedJoin !== null) this.#parkedJoins++;
	}
	remove(memberId) {
		const member = this.mustMember(memberId);
		this.#members.delete(memberId);
		this.pendingSync.delete(memberId);
		if (member.groupInstanceId !== null) this.#memberIdByInstance.delete(member.groupInstanceId);
		this.#count(member.protocols, -1);
		if (member.parkedJoin !== null) this.#parkedJoins--;
		if (this.leaderId === memberId) this.leaderId = this.#members.keys().next().value ?? null;
		return member;
	}
	replace(oldMemberId, successor) {
		const wasLeader = this.leaderId === oldMemberId;
		const old = this.remove(oldMemberId);
		this.add(successor);
		if (wasLeader) this.leaderId = successor.memberId;
		return old;
	}
	setProtocols(member, protocols) {
		this.#count(member.protocols, -1);
		member.protocols = protocols;
		this.#count(protocols, 1);
	}
	parkJoin(member, join) {
		if (member.parkedJoin === null) this.#parkedJoins++;
		member.parkedJoin = join;
	}
	takeParkedJoin(member) {
		const join = member.parkedJoin;
		if (join !== null) this.#parkedJoins--;
		member.parkedJoin = null;
		return join;
	}
	get everyoneJoined() {
		return this.#parkedJoins === this.size && this.pendingMembers.size === 0;
	}
	get rebalanceTimeoutMs() {
		let longest = 0;
		for (const member of this.#members.values()) longest = Math.max(longest, member.rebalanceTimeoutMs);
		return longest;
	}
	supports(protocolType, protocols) {
		if (protocolType === "" || protocols.length === 0) return false;
		if (this.size === 0) return true;
		return protocolType === this.protocolType && protocols.some((protocol) => this.#offers.get(protocol.name) === this.size);
	}
	selectProtocol(replacing) {
		const members = [...this.#members.values()].map((member) => member.memberId === replacing?.memberId ? replacing.by : member);
		const offers = new Map();
		for (const member of members) for (const { name } of member.protocols) offers.set(name, (offers.get(name) ?? 0) + 1);
		const votes = new Map();
		for (const member of members) {
			const favourite = member.protocols.find(({ name }) => offers.get(name) === members.length)?.name;
			if (favourite !== void 0) votes.set(favourite, (votes.get(favourite) ?? 0) + 1);
		}
		let selected;
		for (const [name, count] of votes) if (selected === void 0 || count > must(votes.get(selected), "a vote")) selected = name;
		return must(selected, `members of group ${this.groupId} have no protocol in common`);
	}
	checkMember(memberId, groupInstanceId) {
		if (groupInstanceId !== null) {
			const current = this.#memberIdByInstance.get(groupInstanceId);
			if (current === void 0) return errorCodes.UNKNOWN_MEMBER_ID;
			if (current !== memberId) return errorCodes.FENCED_INSTANCE_ID;
		}
		return this.#members.has(memberId) ? errorCodes.NONE : errorCodes.UNKNOWN_MEMBER_ID;
	}
	checkGeneration(request) {
		const errorCode = this.checkMember(request.memberId, request.groupInstanceId);
		if (errorCode !== errorCodes.NONE) return errorCode;
		return request.generationId === this.generation ? errorCodes.NONE : errorCodes.ILLEGAL_GENERATION;
	}
	#count(protocols, by) {
		for (const name of new Set(protocols.map((protocol) => protocol.name))) {
			const count = (this.#offers.get(name) ?? 0) + by;
			if (count === 0) this.#offers.delete(name);
			else this.#offers.set(name, count);
		}
	}
};
// packages/coordinator/src/shard/coordinator-log.ts
function coordinatorError(appendError) {
	switch (appendError) {
		case errorCodes.UNKNOWN_TOPIC_OR_PARTITION:
		case errorCodes.NOT_ENOUGH_REPLICAS:
		case errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
		case errorCodes.REQUEST_TIMED_OUT: return errorCodes.COORDINATOR_NOT_AVAILABLE;
		case errorCodes.NOT_LEADER_OR_FOLLOWER:
		case errorCodes.KAFKA_STORAGE_ERROR: return errorCodes.NOT_COORDINATOR;
		case errorCodes.MESSAGE_TOO_LARGE:
		case errorCodes.RECORD_LIST_TOO_LARGE: return errorCodes.UNKNOWN_SERVER_ERROR;
		default: return appendError;
	}
}
// packages/coordinator/src/group/rebalance.ts
const emptyGroupRetryMs = 1e3;
function maybePrepareRebalance(host, group, reason) {
	if (group.state === "PreparingRebalance") maybeCompleteJoin(host, group);
	else prepareRebalance(host, group, reason);
}
function prepareRebalance(host, group, reason) {
	if (group.state === "CompletingRebalance") failSyncs(host, group, errorCodes.REBALANCE_IN_PROGRESS);
	host.timers.cancel(group.syncTimer);
	group.pendingSync.clear();
	const isInitial = group.state === "Empty";
	group.transitionTo("PreparingRebalance");
	host.logEvent("info", "group rebalance begins", {
		groupId: group.groupId,
		generationId: group.generation,
		members: group.size,
		reason
	});
	if (isInitial && host.config.initialRebalanceDelayMs > 0) {
		const delayMs = host.config.initialRebalanceDelayMs;
		group.initialDelayLeftMs = Math.max(group.rebalanceTimeoutMs - delayMs, 0);
		group.joinedDuringDelay = false;
		host.timers.arm(group.joinTimer, delayMs);
	} else {
		host.timers.arm(group.joinTimer, group.rebalanceTimeoutMs);
		maybeCompleteJoin(host, group);
	}
}
function maybeCompleteJoin(host, group) {
	if (group.state !== "PreparingRebalance" || group.initialDelayLeftMs !== null) return;
	if (group.everyoneJoined) completeJoin(host, group);
}
function onJoinDeadline(host, group) {
	if (group.state !== "PreparingRebalance") return;
	const leftMs = group.initialDelayLeftMs;
	if (leftMs !== null && leftMs > 0 && group.joinedDuringDelay) {
		const delayMs = Math.min(host.config.initialRebalanceDelayMs, leftMs);
		group.joinedDuringDelay = false;
		group.initialDelayLeftMs = leftMs - delayMs;
		host.timers.arm(group.joinTimer, delayMs);
	} else completeJoin(host, group);
}
function completeJoin(host, group) {
	host.timers.cancel(group.joinTimer);
	group.initialDelayLeftMs = null;
	for (const member of group.members()) if (member.parkedJoin === null && member.groupInstanceId === null) drop(host, group, member, "did not join in time");
	if (group.size === 0) becomeEmpty(host, group);
	else if (electJoinedLeader(group)) beginGeneration(host, group);
	else host.timers.arm(group.joinTimer, group.rebalanceTimeoutMs);
}
function electJoinedLeader(group) {
	const leader = group.leaderId === null ? void 0 : group.member(group.leaderId);
	if (leader !== void 0 && leader.parkedJoin !== null) return true;
	for (const member of group.members()) {
		if (member.parkedJoin === null) continue;
		group.leaderId = member.memberId;
		return true;
	}
	return false;
}
function becomeEmpty(host, group) {
	const record = generationRecord(host, group, {
		generation: group.generation + 1,
		protocolName: null
	});
	host.write(group.groupId, [record], { settled: (errorCode) => {
		if (errorCode !== errorCodes.NONE) {
			host.timers.arm(group.joinTimer, emptyGroupRetryMs);
			return;
		}
		group.transitionTo("Empty");
		group.leaderId = null;
		host.logEvent("info", "group is empty", {
			groupId: group.groupId,
			generationId: group.generation
		});
	} });
}
function beginGeneration(host, group) {
	const record = generationRecord(host, group, {
		generation: group.generation + 1,
		protocolName: group.selectProtocol()
	});
	host.write(group.groupId, [record], { settled: (errorCode) => {
		if (errorCode !== errorCodes.NONE) {
			failJoins(host, group, coordinatorError(errorCode));
			host.timers.arm(group.joinTimer, Math.max(group.rebalanceTimeoutMs, emptyGroupRetryMs));
			return;
		}
		group.transitionTo("CompletingRebalance");
		for (const member of group.members()) {
			group.pendingSync.add(member.memberId);
			const join = group.takeParkedJoin(member);
			if (join !== null || member.isNew) armSession(host, member);
			member.isNew = false;
			join?.reply(joinResponse(group, member));
		}
		host.timers.arm(group.syncTimer, group.rebalanceTimeoutMs);
		host.logEvent("info", "group generation begins", {
			groupId: group.groupId,
			generationId: group.generation,
			members: group.size,
			protocol: group.protocolName
		});
	} });
}
function generationRecord(host, group, next) {
	const { generation, protocolName, assignments } = next;
	const members = next.members ?? [...group.members()];
	return {
		kind: "group",
		groupId: group.groupId,
		value: {
			protocolType: group.protocolType ?? "",
			generation,
			protocolName,
			leader: members.length === 0 ? null : next.leader ?? group.leaderId,
			currentStateTimestampMs: host.wallMs(),
			members: members.map((member) => recordOf(member, protocolName, assignments?.get(member.memberId) ?? emptyBytes))
		}
	};
}
function joinResponse(group, member) {
	const isLeader = group.leaderId === member.memberId;
	return {
		errorCode: errorCodes.NONE,
		generationId: group.generation,
		protocolType: group.protocolType,
		protocolName: group.protocolName,
		leader: group.leaderId ?? "",
		skipAssignment: false,
		memberId: member.memberId,
		members: isLeader ? membersForLeader(group) : []
	};
}
const membersForLeader = (group) => [...group.members()].map((member) => ({
	memberId: member.memberId,
	groupInstanceId: member.groupInstanceId,
	metadata: metadataFor(member, group.protocolName)
}));
const joinError = (errorCode, memberId) => ({
	errorCode,
	generationId: -1,
	protocolType: null,
	protocolName: null,
	leader: "",
	skipAssignment: false,
	memberId,
	members: []
});
const syncError = (errorCode) => ({
	errorCode,
	protocolType: null,
	protocolName: null,
	assignment: emptyBytes
});
function armSession(host, member) {
	host.timers.arm(member.session, member.sessionTimeoutMs);
}
function failJoins(host, group, errorCode) {
	for (const member of group.members()) {
		const join = group.takeParkedJoin(member);
		if (join === null) continue;
		if (join.learnsMemberId && member.isNew) drop(host, group, member, "was never told its id");
		else armSession(host, member);
		join.reply(joinError(errorCode, member.memberId));
	}
}
function failSyncs(host, group, errorCode) {
	for (const member of group.members()) {
		const reply = member.parkedSync;
		member.parkedSync = null;
		if (reply === null) continue;
		armSession(host, member);
		reply(syncError(errorCode));
	}
}
function drop(host, group, member, reason) {
	host.timers.cancel(member.session);
	group.takeParkedJoin(member)?.reply(joinError(errorCodes.UNKNOWN_MEMBER_ID, ""));
	member.parkedSync?.(syncError(errorCodes.UNKNOWN_MEMBER_ID));
	member.parkedSync = null;
	group.remove(member.memberId);
	host.logEvent("info", "group member removed", {
		groupId: group.groupId,
		memberId: member.memberId,
		groupInstanceId: member.groupInstanceId,
		reason
	});
}
function removeMember(host, group, member, reason) {
	drop(host, group, member, reason);
	afterRemoval(host, group, reason);
}
function afterRemoval(host, group, reason) {
	switch (group.state) {
		case "Stable":
		case "CompletingRebalance":
			prepareRebalance(host, group, `member ${reason}`);
			break;
		case "PreparingRebalance":
			maybeCompleteJoin(host, group);
			break;
		case "Empty":
		case "Dead": break;
		default: group.state;
	}
}
function onSessionDeadline(host, group, memberId) {
	const member = group.member(memberId);
	if (member === void 0) return;
	if ((member.parkedJoin !== null || member.parkedSync !== null) && !member.isNew) return;
	removeMember(host, group, member, "session expired");
}
function onPendingDeadline(host, group, memberId) {
	if (!group.pendingMembers.delete(memberId)) return;
	maybeCompleteJoin(host, group);
}
function onSyncDeadline(host, group) {
	if (group.state !== "CompletingRebalance" && group.state !== "Stable") return;
	if (group.pendingSync.size === 0) return;
	for (const memberId of group.pendingSync) drop(host, group, group.mustMember(memberId), "did not sync in time");
	prepareRebalance(host, group, "members did not sync in time");
}
// packages/coordinator/src/group/subscription.ts
function subscribedTopics(group) {
	if (group.protocolType !== "consumer" || group.protocolName === null) return null;
	const topics = new Set();
	for (const member of group.members()) try {
		for (const topic of decodeConsumerSubscription(metadataFor(member, group.protocolName)).topics) topics.add(topic);
	} catch (error) {
		if (!(error instanceof ProtocolError)) throw error;
		return null;
	}
	return topics;
}
// packages/coordinator/src/group/offsets.ts
function admitCommit(host, group, request) {
	const { generationId, memberId, groupInstanceId } = request;
	if (group.isVacant && generationId >= 0) return request.knowsGroupIdNotFound ? errorCodes.GROUP_ID_NOT_FOUND : errorCodes.ILLEGAL_GENERATION;
	if (generationId < 0 && group.state === "Empty") return errorCodes.NONE;
	if (generationId < 0 && memberId === "" && groupInstanceId === null) return errorCodes.UNKNOWN_MEMBER_ID;
	const errorCode = group.checkGeneration(request);
	if (errorCode !== errorCodes.NONE) return errorCode;
	if (group.state === "CompletingRebalance") return errorCodes.REBALANCE_IN_PROGRESS;
	armSession(host, group.mustMember(memberId));
	return errorCodes.NONE;
}
function admitTransactionalCommit(group, request) {
	const { generationId, memberId, groupInstanceId } = request;
	if (group.isVacant && generationId >= 0) return errorCodes.ILLEGAL_GENERATION;
	if (generationId < 0 && (memberId === "" && groupInstanceId === null || group.state === "Empty")) return errorCodes.NONE;
	return group.checkGeneration(request);
}
function commitRecords(request, config, nowMs) {
	const records = [];
	const retentionMs = "retentionTimeMs" in request ? request.retentionTimeMs : -1;
	const metadataLengthMax = Math.min(config.offsetMetadataMaxBytes, storedStringLengthMax);
	return {
		records,
		topics: request.topics.map(({ name, partitions }) => ({
			name,
			partitions: partitions.map(({ partition, offset, leaderEpoch, metadata }) => {
				if (metadata !== null && metadata.length > metadataLengthMax) return {
					partition,
					errorCode: errorCodes.OFFSET_METADATA_TOO_LARGE
				};
				const topicId = config.topicIdOf(name);
				const value = {
					offset,
					leaderEpoch,
					metadata: metadata ?? "",
					commitTimestampMs: nowMs,
					expireTimestampMs: retentionMs < 0 ? -1 : nowMs + retentionMs,
					...topicId === void 0 ? {} : { topicId }
				};
				records.push({
					kind: "offset",
					groupId: request.groupId,
					topic: name,
					partition,
					value
				});
				return {
					partition,
					errorCode: errorCodes.NONE
				};
			})
		}))
	};
}
const failedCommit = (request, errorCode) => request.topics.map(({ name, partitions }) => ({
	name,
	partitions: partitions.map(({ partition }) => ({
		partition,
		errorCode
	}))
}));
function commitError(appendError) {
	switch (appendError) {
		case errorCodes.MESSAGE_TOO_LARGE:
		case errorCodes.RECORD_LIST_TOO_LARGE:
		case errorCodes.UNKNOWN_SERVER_ERROR: return errorCodes.INVALID_COMMIT_OFFSET_SIZE;
		default: return appendError;
	}
}
const noOffset = {
	offset: -1,
	leaderEpoch: -1,
	metadata: ""
};
const isForOtherTopic = (offset, topicId) => offset.topicId !== void 0 && topicId !== void 0 && offset.topicId !== topicId;
function fetchOffsets(stored, request, topics) {
	const answer = (topic, partition) => {
		if (request.requireStable && topics.pending.get(topic)?.has(partition)) return {
			partition,
			...noOffset,
			errorCode: errorCodes.UNSTABLE_OFFSET_COMMIT
		};
		const committed = stored.offsets.get(topic)?.get(partition);
		const { offset, leaderEpoch, metadata } = committed === void 0 || isForOtherTopic(committed, topics.idOf(topic)) ? noOffset : committed;
		return {
			partition,
			offset,
			leaderEpoch,
			metadata,
			errorCode: errorCodes.NONE
		};
	};
	if (request.topics === null) return [...stored.offsets].flatMap(([name, partitions]) => {
		const currentId = topics.idOf(name);
		const current = [...partitions].filter(([, offset]) => !isForOtherTopic(offset, currentId));
		if (current.length === 0) return [];
		return [{
			name,
			partitions: current.map(([partition]) => answer(name, partition))
		}];
	});
	return request.topics.map(({ name, partitions }) => ({
		name,
		partitions: partitions.map((partition) => answer(name, partition))
	}));
}
const offsetTombstone = (groupId, topic, partition) => ({
	kind: "offset",
	groupId,
	topic,
	partition,
	value: null
});
const partitionsWithOffsets = (group, topic) => new Set([...group.stored.offsets.get(topic)?.keys() ?? [], ...group.pendingOffsets.get(topic)?.keys() ?? []]);
const isPending = (group, topic, partition) => group.pendingOffsets.get(topic)?.has(partition) === true;
function groupTombstones(group) {
	const { groupId, stored, pendingOffsets } = group;
	const records = [];
	for (const topic of new Set([...stored.offsets.keys(), ...pendingOffsets.keys()])) for (const partition of partitionsWithOffsets(group, topic)) records.push(offsetTombstone(groupId, topic, partition));
	if (stored.metadata !== null) records.push({
		kind: "group",
		groupId,
		value: null
	});
	return records;
}
function topicTombstones(group, { name, currentId }) {
	const isCurrent = (offset) => currentId !== void 0 && offset?.topicId === currentId;
	const records = [];
	for (const partition of partitionsWithOffsets(group, name)) {
		const committed = group.stored.offsets.get(name)?.get(partition);
		const pending = group.pendingOffsets.get(name)?.get(partition) ?? [];
		if (!isCurrent(committed) && !pending.some(({ value }) => isCurrent(value))) records.push(offsetTombstone(group.groupId, name, partition));
	}
	return records;
}
function deleteOffsetsDecision(group, request) {
	const refused = (errorCode) => ({
		errorCode,
		records: [],
		topics: []
	});
	if (group.isVacant || group.state === "Dead") return refused(errorCodes.GROUP_ID_NOT_FOUND);
	const isEmpty = group.state === "Empty";
	if (!isEmpty && group.protocolType !== "consumer") return refused(errorCodes.NON_EMPTY_GROUP);
	const subscribed = isEmpty ? new Set() : subscribedTopics(group);
	const records = [];
	const topics = request.topics.map(({ name, partitions }) => {
		const inUse = subscribed === null || subscribed.has(name);
		return {
			name,
			partitions: partitions.map((partition) => {
				if (inUse) return {
					partition,
					errorCode: errorCodes.GROUP_SUBSCRIBED_TO_TOPIC
				};
				if (group.stored.offsets.get(name)?.has(partition) || isPending(group, name, partition)) records.push(offsetTombstone(group.groupId, name, partition));
				return {
					partition,
					errorCode: errorCodes.NONE
				};
			})
		};
	});
	return {
		errorCode: errorCodes.NONE,
		records,
		topics
	};
}
function expiredRecords(group, clock) {
	const { stored, groupId } = group;
	const isExpired = expiryOf(group, clock);
	const records = [];
	let kept = 0;
	for (const [topic, partitions] of stored.offsets) for (const [partition, offset] of partitions) if (isExpired(topic, offset) && !isPending(group, topic, partition)) records.push(offsetTombstone(groupId, topic, partition));
	else kept++;
	const isUnused = group.state === "Empty" && group.pendingMembers.size === 0;
	if (kept === 0 && group.pendingOffsets.size === 0 && isUnused && stored.metadata !== null) records.push({
		kind: "group",
		groupId,
		value: null
	});
	return records;
}
function expiryOf(group, clock) {
	const { metadata } = group.stored;
	const isDue = (offset, baseMs) => offset.expireTimestampMs >= 0 ? clock.nowMs >= offset.expireTimestampMs : clock.nowMs - baseMs >= clock.retentionMs;
	if (group.state === "Empty") {
		const emptySinceMs = metadata?.currentStateTimestampMs ?? -1;
		return (_topic, offset) => isDue(offset, Math.max(emptySinceMs, offset.commitTimestampMs));
	}
	const subscribed = group.state === "Stable" ? subscribedTopics(group) : null;
	if (subscribed === null) return () => false;
	return (topic, offset) => !subscribed.has(topic) && isDue(offset, offset.commitTimestampMs);
}
// packages/coordinator/src/group/records.ts
function encodeGroupRecords(records, timestampMs, producer) {
	return encodeBatch({
		records: records.map((record) => ({
			...encodeGroupRecord(record),
			timestampMs
		})),
		...producer && {
			producerId: producer.producerId,
			producerEpoch: producer.producerEpoch,
			isTransactional: true
		}
	});
}
function encodeGroupRecord(record) {
	switch (record.kind) {
		case "offset": return {
			key: encodeOffsetCommitKey(record.groupId, record.topic, record.partition),
			value: record.value === null ? null : encodeOffset(record.value)
		};
		case "group": return {
			key: encodeGroupMetadataKey(record.groupId),
			value: record.value === null ? null : encodeGroup(record.value)
		};
		default: return record;
	}
}
function encodeOffset(value) {
	const { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId } = value;
	const common = {
		offset,
		metadata,
		commitTimestamp: commitTimestampMs
	};
	if (expireTimestampMs >= 0) return encodeAs(1, {
		...common,
		expireTimestamp: expireTimestampMs
	});
	if (topicId === void 0) return encodeOffsetCommitValue({
		...common,
		leaderEpoch
	});
	return encodeAs(4, {
		...common,
		leaderEpoch,
		topicId
	});
}
function encodeAs(version, value) {
	const writer = new Writer();
	writer.int16(version);
	codecOf(offsetCommitValue, version).encode(writer, value);
	return writer.finishOne();
}
function encodeGroup(value) {
	return encodeGroupMetadataValue({
		protocolType: value.protocolType,
		generation: value.generation,
		protocol: value.protocolName,
		leader: value.leader,
		currentStateTimestamp: value.currentStateTimestampMs,
		members: value.members.map((member) => ({
			memberId: member.memberId,
			groupInstanceId: member.groupInstanceId,
			clientId: member.clientId,
			clientHost: member.clientHost,
			rebalanceTimeout: member.rebalanceTimeoutMs,
			sessionTimeout: member.sessionTimeoutMs,
			subscription: member.subscription,
			assignment: member.assignment
		}))
	});
}
function decodeGroupRecord(key, value) {
	const decoded = decodeConsumerOffsetsKey(key);
	switch (decoded.kind) {
		case "offsetCommit": {
			const { group: groupId, topic, partition } = decoded;
			return {
				kind: "offset",
				groupId,
				topic,
				partition,
				value: value === null ? null : decodeOffset(value)
			};
		}
		case "groupMetadata": return {
			kind: "group",
			groupId: decoded.group,
			value: value === null ? null : decodeGroup(value)
		};
		case "other": return null;
		default: return decoded;
	}
}
function decodeOffset(bytes) {
	const value = decodeOffsetCommitValue(bytes);
	return {
		offset: value.offset,
		leaderEpoch: value.leaderEpoch,
		metadata: value.metadata,
		commitTimestampMs: value.commitTimestamp,
		expireTimestampMs: value.expireTimestamp,
		...value.topicId === "AAAAAAAAAAAAAAAAAAAAAA" ? {} : { topicId: value.topicId }
	};
}
function decodeGroup(bytes) {
	const value = decodeGroupMetadataValue(bytes);
	const instanceIds = value.members.flatMap((member) => member.groupInstanceId ?? []);
	if (hasRepeats(value.members.map((member) => member.memberId)) || hasRepeats(instanceIds)) throw new ProtocolError("a group has a member twice");
	return {
		protocolType: value.protocolType,
		generation: value.generation,
		protocolName: value.protocol,
		leader: value.leader,
		currentStateTimestampMs: value.currentStateTimestamp,
		members: value.members.map((member) => ({
			memberId: member.memberId,
			groupInstanceId: member.groupInstanceId,
			clientId: member.clientId,
			clientHost: member.clientHost,
			rebalanceTimeoutMs: member.rebalanceTimeout,
			sessionTimeoutMs: member.sessionTimeout,
			subscription: member.subscription.slice(),
			assignment: member.assignment.slice()
		}))
	};
}
const hasRepeats = (names) => new Set(names).size !== names.length;
// packages/coordinator/src/group/restore.ts
function restoreGroup(host, group, metadata) {
	group.protocolType = metadata.protocolType || null;
	for (const record of metadata.members) {
		const { memberId } = record;
		const session = host.timer(group, () => onSessionDeadline(host, group, memberId));
		const member = memberFromRecord(record, metadata.protocolName, session);
		group.add(member);
		armSession(host, member);
	}
	const leader = metadata.leader === null ? void 0 : group.member(metadata.leader);
	if (leader !== void 0) group.leaderId = leader.memberId;
	if (metadata.members.some((member) => member.assignment.length > 0)) {
		group.restore("Stable");
		if (group.size > host.config.maxSize) prepareRebalance(host, group, "group is over its maximal size");
	} else {
		group.restore("PreparingRebalance");
		host.timers.arm(group.joinTimer, group.rebalanceTimeoutMs);
	}
}
// packages/coordinator/src/group/pending-offsets.ts
const none = new Map();
var PendingOffsets = class {
	#byGroup = new Map();
	#byProducer = new Map();
	#size = 0;
	get size() {
		return this.#size;
	}
	of(groupId) {
		return this.#byGroup.get(groupId) ?? none;
	}
	epochOf(producerId) {
		return this.#byProducer.get(producerId)?.producerEpoch;
	}
	add(key, value, { producerId, producerEpoch }) {
		const replaced = this.#at(key)?.find((each) => each.producerId === producerId);
		if (replaced !== void 0) this.#remove(replaced);
		const { groupId, topic, partition } = key;
		const pending = {
			groupId,
			topic,
			partition,
			producerId,
			value,
			isOvertaken: false
		};
		entryOf(entryOf(entryOf(this.#byGroup, groupId, () => new Map()), topic, () => new Map()), partition, () => []).push(pending);
		const transaction = entryOf(this.#byProducer, producerId, () => ({
			producerEpoch,
			offsets: new Set()
		}));
		transaction.producerEpoch = producerEpoch;
		transaction.offsets.add(pending);
		this.#size++;
	}
	overtake(key) {
		for (const pending of this.#at(key) ?? []) pending.isOvertaken = true;
	}
	delete(key) {
		for (const pending of this.#at(key)?.slice() ?? []) this.#remove(pending);
	}
	end(producerId, isCommit) {
		const ended = [...this.#byProducer.get(producerId)?.offsets ?? []];
		this.#byProducer.delete(producerId);
		for (const pending of ended) {
			if (isCommit) this.#overtakeBefore(pending);
			this.#remove(pending);
		}
		return ended;
	}
	#overtakeBefore(committed) {
		for (const pending of this.#at(committed) ?? []) {
			if (pending === committed) return;
			pending.isOvertaken = true;
		}
	}
	#at({ groupId, topic, partition }) {
		return this.#byGroup.get(groupId)?.get(topic)?.get(partition);
	}
	#remove(pending) {
		const { groupId, topic, partition, producerId } = pending;
		const topics = must(this.#byGroup.get(groupId), "a pending offset has its group");
		const partitions = must(topics.get(topic), "a pending offset has its topic");
		const list = must(partitions.get(partition), "a pending offset has its partition");
		list.splice(list.indexOf(pending), 1);
		if (list.length === 0) partitions.delete(partition);
		if (partitions.size === 0) topics.delete(topic);
		if (topics.size === 0) this.#byGroup.delete(groupId);
		this.#byProducer.get(producerId)?.offsets.delete(pending);
		this.#size--;
	}
};
function entryOf(map, key, make) {
	const value = map.get(key) ?? make();
	map.set(key, value);
	return value;
}
// packages/coordinator/src/group/stored-groups.ts
const nothing = Object.freeze({
	metadata: null,
	offsets: new Map()
});
var StoredGroups = class {
	#pending = new PendingOffsets();
	#groups = new Map();
	get pendingCount() {
		return this.#pending.size;
	}
	groupIds() {
		return this.#groups.keys();
	}
	has(groupId) {
		return this.#groups.has(groupId);
	}
	get(groupId) {
		return this.#groups.get(groupId) ?? nothing;
	}
	pendingOf(groupId) {
		return this.#pending.of(groupId);
	}
	replay(record, producer) {
		const group = this.#groupOf(record.groupId);
		if (record.kind === "group") group.metadata = record.value;
		else if (producer !== void 0 && record.value !== null) this.#pending.add(record, record.value, producer);
		else {
			if (record.value === null) this.#pending.delete(record);
			else this.#pending.overtake(record);
			replayOffset(group, record.topic, record.partition, record.value);
		}
		if (record.value === null) this.#dropIfVacant(record.groupId);
	}
	replayMarker(producerId, isCommit) {
		let overtaken = 0;
		const ended = this.#pending.end(producerId, isCommit);
		for (const { groupId, topic, partition, value, isOvertaken } of ended) if (!isCommit) this.#dropIfVacant(groupId);
		else if (isOvertaken) overtaken++;
		else replayOffset(this.#groupOf(groupId), topic, partition, value);
		return overtaken;
	}
	abortOlderEpoch({ producerId, producerEpoch }) {
		const openEpoch = this.#pending.epochOf(producerId);
		if (openEpoch !== void 0 && openEpoch < producerEpoch) this.replayMarker(producerId, false);
	}
	#groupOf(groupId) {
		let group = this.#groups.get(groupId);
		if (group === void 0) {
			group = {
				metadata: null,
				offsets: new Map()
			};
			this.#groups.set(groupId, group);
		}
		return group;
	}
	#dropIfVacant(groupId) {
		const { metadata, offsets } = this.get(groupId);
		if (metadata === null && offsets.size === 0 && this.pendingOf(groupId).size === 0) this.#groups.delete(groupId);
	}
};
function replayOffset(group, topic, partition, value) {
	const offsets = group.offsets.get(topic);
	if (value !== null) {
		if (offsets === void 0) group.offsets.set(topic, new Map([[partition, value]]));
		else offsets.set(partition, value);
	} else if (offsets !== void 0) {
		offsets.delete(partition);
		if (offsets.size === 0) group.offsets.delete(topic);
	}
}
// packages/coordinator/src/group/group-shard.ts
const tombstoneRetryMs = 1e3;
var GroupShard = class extends Shard {
	config;
	random;
	stored;
	#log;
	#retentionTimer = new Timer(() => this.#onRetentionCheck());
	#topicsDeletedDuringLoad = new Set();
	constructor(options) {
		const stored = new StoredGroups();
		super({
			...options,
			name: "group coordinator",
			codec: {
				encode: encodeGroupRecord,
				decode: decodeGroupRecord
			},
			stored,
			writeTimeoutMs: options.config.offsetsCommitTimeoutMs,
			loadBufferBytes: options.config.offsetsLoadBufferBytes
		});
		this.config = options.config;
		this.random = options.random;
		this.stored = stored;
		this.#log = options.log;
	}
	peek(groupId) {
		return this.subjectOf(groupId) ?? this.newSubject(groupId);
	}
	*groups() {
		yield* this.subjects();
		for (const groupId of this.stored.groupIds()) if (this.subjectOf(groupId) === void 0) yield this.newSubject(groupId);
	}
	newSubject(groupId) {
		const group = new ClassicGroup(groupId, {
			stored: this.stored,
			joinTimer: this.#timer(groupId, () => onJoinDeadline(this, group)),
			syncTimer: this.#timer(groupId, () => onSyncDeadline(this, group))
		});
		group.protocolType = group.stored.metadata?.protocolType || null;
		return group;
	}
	isResting(group) {
		return group.state === "Empty" && group.size === 0 && group.pendingMembers.size === 0;
	}
	onStalled(group, errorCode) {
		for (const member of group.members()) if (member.parkedJoin !== null || member.parkedSync !== null) armSession(this, member);
		answerParked(group, errorCode);
	}
	onClosed(group) {
		answerParked(group, errorCodes.NOT_COORDINATOR);
		group.transitionTo("Dead");
	}
	timer(group, expired) {
		return this.#timer(group.groupId, expired);
	}
	#timer(groupId, expired) {
		const timer = new Timer(() => {
			const run = () => {
				if (!timer.isArmed) expired();
			};
			this.enqueue(groupId, {
				run,
				refuse: null
			});
		});
		return timer;
	}
	writeOffsets(groupId, records, transaction, settled) {
		if (transaction !== void 0 && this.stored.pendingCount >= 1e5 || this.appends.size >= 1e4) {
			settled(errorCodes.COORDINATOR_NOT_AVAILABLE);
			return;
		}
		const batch = encodeGroupRecords(records, this.wallMs(), transaction);
		this.writeConcurrently(groupId, {
			start: () => this.#log.append(this.partition, this.leaderEpoch, batch, transaction?.guard),
			replay: () => {
				if (transaction !== void 0) this.stored.abortOlderEpoch(transaction);
				for (const record of records) this.stored.replay(record, transaction);
			},
			settled,
			stalled: settled
		});
	}
	writeMarker(marker, reply) {
		if (this.appends.size >= 1e4) {
			reply({ errorCode: errorCodes.NOT_ENOUGH_REPLICAS });
			return;
		}
		const { partition, leaderEpoch } = this;
		const { producerId, isCommit } = marker;
		let producer;
		this.appends.add({
			start: async () => {
				const outcome = await this.#log.appendMarker(partition, leaderEpoch, marker);
				producer = outcome.producer;
				return outcome;
			},
			replay: () => {
				const offsets = this.stored.replayMarker(producerId, isCommit);
				if (offsets > 0) this.logEvent("debug", "transactional offsets overtaken", {
					partition,
					producerId,
					offsets
				});
			},
			settled: (errorCode) => {
				if (errorCode === errorCodes.NOT_COORDINATOR) reply({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER });
				else reply({
					errorCode,
					...producer && { producer }
				});
			}
		});
	}
	onLoaded() {
		const offsets = this.stored.pendingCount;
		if (offsets > 0) this.logEvent("debug", "pending offsets loaded", {
			partition: this.partition,
			offsets
		});
		for (const groupId of this.stored.groupIds()) {
			const metadata = this.stored.get(groupId).metadata;
			if (metadata !== null && metadata.members.length > 0) this.enqueue(groupId, {
				run: (group) => restoreGroup(this, group, metadata),
				refuse: null
			});
		}
		for (const topic of this.#topicsDeletedDuringLoad) this.topicDeleted(topic);
		this.#topicsDeletedDuringLoad.clear();
		this.timers.arm(this.#retentionTimer, this.config.offsetsRetentionCheckIntervalMs);
	}
	topicDeleted(topic) {
		if (this.availability === errorCodes.COORDINATOR_LOAD_IN_PROGRESS) this.#topicsDeletedDuringLoad.add(topic);
		if (this.availability !== errorCodes.NONE) return;
		for (const groupId of this.stored.groupIds()) if (this.stored.get(groupId).offsets.has(topic) || this.stored.pendingOf(groupId).has(topic)) this.#deleteTopicOffsets(groupId, topic);
	}
	#deleteTopicOffsets(groupId, topic) {
		this.enqueue(groupId, {
			waitsForWrites: true,
			refuse: null,
			run: (group) => {
				const records = topicTombstones(group, {
					name: topic,
					currentId: this.config.topicIdOf(topic)
				});
				if (records.length === 0) return;
				const settled = (errorCode) => {
					if (errorCode === errorCodes.NONE) return;
					this.timers.arm(new Timer(() => this.#deleteTopicOffsets(groupId, topic)), tombstoneRetryMs);
				};
				this.write(groupId, records, { settled });
			}
		});
	}
	#onRetentionCheck() {
		this.timers.arm(this.#retentionTimer, this.config.offsetsRetentionCheckIntervalMs);
		const retentionMs = this.config.offsetsRetentionMs;
		for (const groupId of this.stored.groupIds()) this.enqueue(groupId, {
			waitsForWrites: true,
			refuse: null,
			run: (group) => {
				const records = expiredRecords(group, {
					nowMs: this.wallMs(),
					retentionMs
				});
				if (records.length === 0) return;
				this.logEvent("info", "offsets expired", {
					groupId,
					records: records.length
				});
				this.write(groupId, records, { settled: () => {} });
			}
		});
	}
};
function answerParked(group, errorCode) {
	for (const member of group.members()) {
		group.takeParkedJoin(member)?.reply(joinError(errorCode, member.memberId));
		member.parkedSync?.(syncError(errorCode));
		member.parkedSync = null;
	}
}
// packages/coordinator/src/group/join.ts
function joinRequestError(request, limits) {
	const { sessionTimeoutMs, protocols } = request;
	if (sessionTimeoutMs < limits.minSessionTimeoutMs || sessionTimeoutMs > limits.maxSessionTimeoutMs) return errorCodes.INVALID_SESSION_TIMEOUT;
	let metadataBytes = 0;
	for (const protocol of protocols) metadataBytes += protocol.metadata.length;
	if (protocols.length > 64 || metadataBytes > 1048576) return errorCodes.INVALID_REQUEST;
	return isStorable(request) ? errorCodes.NONE : errorCodes.INVALID_REQUEST;
}
function isStorable(request) {
	const { clientId, clientHost, groupInstanceId, protocolType, protocols } = request;
	const names = [
		clientId,
		clientHost,
		protocolType,
		...protocols.map((protocol) => protocol.name)
	];
	return (groupInstanceId?.length ?? 0) <= 249 && names.every((name) => name.length <= 10900);
}
function join(host, group, request, reply) {
	const { memberId } = request;
	const joining = {
		request,
		reply
	};
	if (!hasRoomFor(host, group, memberId)) {
		reply(joinError(errorCodes.GROUP_MAX_SIZE_REACHED, ""));
		turnAway(host, group, memberId);
	} else if (!group.supports(request.protocolType, request.protocols)) reply(joinError(errorCodes.INCONSISTENT_GROUP_PROTOCOL, memberId));
	else if (memberId === "") joinNew(host, group, joining);
	else if (request.groupInstanceId === null && takePending(host, group, memberId)) addMember(host, group, joining, memberId);
	else joinExisting(host, group, joining);
}
function turnAway(host, group, memberId) {
	const member = group.member(memberId);
	if (member !== void 0) removeMember(host, group, member, "found the group full");
	else if (takePending(host, group, memberId)) maybeCompleteJoin(host, group);
}
function takePending(host, group, memberId) {
	const timer = group.pendingMembers.get(memberId);
	if (timer === void 0) return false;
	host.timers.cancel(timer);
	return group.pendingMembers.delete(memberId);
}
function hasRoomFor(host, group, memberId) {
	const { maxSize } = host.config;
	switch (group.state) {
		case "Empty":
		case "Dead": return true;
		case "PreparingRebalance": {
			const member = group.member(memberId);
			return member !== void 0 && member.parkedJoin !== null || group.parkedJoins < maxSize;
		}
		case "CompletingRebalance":
		case "Stable": return group.member(memberId) !== void 0 || group.size < maxSize;
		default: return group.state;
	}
}
function joinNew(host, group, joining) {
	const { request, reply } = joining;
	const memberId = newMemberId(host, request);
	if (request.groupInstanceId !== null) {
		const oldMemberId = group.staticMemberId(request.groupInstanceId);
		if (oldMemberId === void 0) addMember(host, group, joining, memberId);
		else rejoinStatic(host, group, joining, {
			oldMemberId,
			memberId
		});
	} else if (request.requireKnownMemberId) {
		if (group.pendingMembers.size >= 1e4) {
			reply(joinError(errorCodes.GROUP_MAX_SIZE_REACHED, ""));
			return;
		}
		const timer = host.timer(group, () => onPendingDeadline(host, group, memberId));
		group.pendingMembers.set(memberId, timer);
		host.timers.arm(timer, request.sessionTimeoutMs);
		reply(joinError(errorCodes.MEMBER_ID_REQUIRED, memberId));
	} else addMember(host, group, joining, memberId);
}
function newMemberId(host, request) {
	const bytes = host.random.bytes(16);
	bytes[6] = (bytes[6] ?? 0) & 15 | 64;
	bytes[8] = (bytes[8] ?? 0) & 63 | 128;
	const hex = [...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join("");
	const uuid = [
		hex.slice(0, 8),
		hex.slice(8, 12),
		hex.slice(12, 16),
		hex.slice(16, 20),
		hex.slice(20)
	];
	return `${request.groupInstanceId ?? request.clientId}-${uuid.join("-")}`;
}
function newSession(host, group, memberId) {
	return host.timer(group, () => onSessionDeadline(host, group, memberId));
}
function addMember(host, group, joining, memberId) {
	const { request, reply } = joining;
	const member = memberOf(request, memberId, newSession(host, group, memberId));
	member.isNew = true;
	member.parkedJoin = {
		reply,
		learnsMemberId: request.memberId === ""
	};
	if (group.size === 0) group.protocolType = request.protocolType;
	group.add(member);
	if (group.initialDelayLeftMs !== null) group.joinedDuringDelay = true;
	host.timers.arm(member.session, newMemberJoinTimeoutMs);
	maybePrepareRebalance(host, group, `member ${memberId} joins (client's reason: ${request.reason ?? "not provided"})`);
}
function joinExisting(host, group, joining) {
	const { request, reply } = joining;
	const { memberId } = request;
	const errorCode = group.checkMember(memberId, request.groupInstanceId);
	if (errorCode !== errorCodes.NONE) {
		reply(joinError(errorCode, memberId));
		return;
	}
	const member = group.mustMember(memberId);
	switch (group.state) {
		case "PreparingRebalance":
			parkAgain(group, member, joining);
			maybeCompleteJoin(host, group);
			break;
		case "CompletingRebalance":
			if (offersSame(member, request.protocols)) reply(joinResponse(group, member));
			else {
				parkAgain(group, member, joining);
				prepareRebalance(host, group, `member ${memberId} changes its metadata`);
			}
			break;
		case "Stable":
			if (group.leaderId === memberId || !offersSame(member, request.protocols)) {
				parkAgain(group, member, joining);
				prepareRebalance(host, group, `member ${memberId} joins again`);
			} else reply(joinResponse(group, member));
			break;
		case "Empty":
		case "Dead":
			reply(joinError(errorCodes.UNKNOWN_MEMBER_ID, memberId));
			break;
		default: group.state;
	}
}
function parkAgain(group, member, { request, reply }) {
	group.takeParkedJoin(member)?.reply(joinError(errorCodes.REBALANCE_IN_PROGRESS, member.memberId));
	group.setProtocols(member, ownProtocols(request));
	member.sessionTimeoutMs = request.sessionTimeoutMs;
	member.rebalanceTimeoutMs = rebalanceTimeoutOf(request);
	group.parkJoin(member, {
		reply,
		learnsMemberId: false
	});
}
function rejoinStatic(host, group, joining, { oldMemberId, memberId }) {
	const { request, reply } = joining;
	const successor = memberOf(request, memberId, newSession(host, group, memberId));
	successor.assignment = group.mustMember(oldMemberId).assignment;
	if (group.state === "Stable" && group.selectProtocol({
		memberId: oldMemberId,
		by: successor
	}) === group.protocolName) {
		takeOverAssignment(host, group, joining, {
			oldMemberId,
			successor
		});
		return;
	}
	assert(group.state !== "Empty", "an empty group has no static member");
	fenceAndReplace(host, group, oldMemberId, successor);
	group.parkJoin(successor, {
		reply,
		learnsMemberId: true
	});
	armSession(host, successor);
	maybePrepareRebalance(host, group, `static member ${request.groupInstanceId ?? ""} is replaced`);
}
function takeOverAssignment(host, group, { request, reply }, { oldMemberId, successor }) {
	const oldLeaderId = group.leaderId ?? "";
	const isLeader = oldLeaderId === oldMemberId;
	const members = [...group.members()].map((each) => each.memberId === oldMemberId ? successor : each);
	const record = generationRecord(host, group, {
		generation: group.generation,
		protocolName: group.protocolName,
		assignments: new Map(members.map((each) => [each.memberId, each.assignment])),
		members,
		leader: isLeader ? successor.memberId : oldLeaderId
	});
	host.write(group.groupId, [record], {
		stalled: (errorCode) => reply(joinError(errorCode, successor.memberId)),
		settled: (errorCode) => {
			if (errorCode !== errorCodes.NONE) {
				reply(joinError(coordinatorError(errorCode), successor.memberId));
				return;
			}
			fenceAndReplace(host, group, oldMemberId, successor);
			armSession(host, successor);
			const skipAssignment = request.supportsSkippingAssignment && isLeader;
			reply({
				...joinResponse(group, successor),
				leader: request.supportsSkippingAssignment ? group.leaderId ?? "" : oldLeaderId,
				skipAssignment,
				members: skipAssignment ? membersForLeader(group) : []
			});
		}
	});
}
function fenceAndReplace(host, group, oldMemberId, successor) {
	const old = group.mustMember(oldMemberId);
	host.timers.cancel(old.session);
	group.takeParkedJoin(old)?.reply(joinError(errorCodes.FENCED_INSTANCE_ID, oldMemberId));
	old.parkedSync?.(syncError(errorCodes.FENCED_INSTANCE_ID));
	old.parkedSync = null;
	const wasPendingSync = group.pendingSync.has(oldMemberId);
	group.replace(oldMemberId, successor);
	if (wasPendingSync) group.pendingSync.add(successor.memberId);
	host.logEvent("info", "static group member replaced", {
		groupId: group.groupId,
		groupInstanceId: successor.groupInstanceId,
		oldMemberId,
		memberId: successor.memberId
	});
}
// packages/coordinator/src/group/membership.ts
function sync(host, group, request, reply) {
	const errorCode = syncRequestError(group, request);
	if (errorCode !== errorCodes.NONE) {
		reply(syncError(errorCode));
		return;
	}
	const member = group.mustMember(request.memberId);
	switch (group.state) {
		case "Empty":
		case "Dead":
			reply(syncError(errorCodes.UNKNOWN_MEMBER_ID));
			break;
		case "PreparingRebalance":
			reply(syncError(errorCodes.REBALANCE_IN_PROGRESS));
			break;
		case "CompletingRebalance":
			member.parkedSync?.(syncError(errorCodes.REBALANCE_IN_PROGRESS));
			member.parkedSync = reply;
			group.pendingSync.delete(member.memberId);
			if (group.leaderId === member.memberId) storeAssignments(host, group, request);
			break;
		case "Stable":
			group.pendingSync.delete(member.memberId);
			armSession(host, member);
			reply(syncResponse(group, member));
			break;
		default: group.state;
	}
}
function syncRequestError(group, request) {
	const errorCode = group.checkGeneration(request);
	if (errorCode !== errorCodes.NONE) return errorCode;
	const otherType = request.protocolType !== null && request.protocolType !== group.protocolType;
	const otherName = request.protocolName !== null && request.protocolName !== group.protocolName;
	return otherType || otherName ? errorCodes.INCONSISTENT_GROUP_PROTOCOL : errorCodes.NONE;
}
function storeAssignments(host, group, request) {
	const assignments = new Map();
	for (const { memberId, assignment } of request.assignments) if (group.member(memberId) !== void 0) assignments.set(memberId, assignment.slice());
	const { generation, protocolName } = group;
	const record = generationRecord(host, group, {
		generation,
		protocolName,
		assignments
	});
	host.write(group.groupId, [record], { settled: (writeError) => {
		if (writeError !== errorCodes.NONE) {
			failSyncs(host, group, coordinatorError(writeError));
			prepareRebalance(host, group, "assignment could not be stored");
			return;
		}
		group.transitionTo("Stable");
		for (const member of group.members()) {
			member.assignment = assignments.get(member.memberId) ?? emptyBytes;
			const reply = member.parkedSync;
			member.parkedSync = null;
			if (reply === null) continue;
			armSession(host, member);
			reply(syncResponse(group, member));
		}
		host.logEvent("info", "group is stable", {
			groupId: group.groupId,
			generationId: generation
		});
	} });
}
const syncResponse = (group, member) => ({
	errorCode: errorCodes.NONE,
	protocolType: group.protocolType,
	protocolName: group.protocolName,
	assignment: member.assignment
});
function heartbeat(host, group, request) {
	const errorCode = group.checkGeneration(request);
	if (errorCode !== errorCodes.NONE) return errorCode;
	switch (group.state) {
		case "Empty":
		case "Dead": return errorCodes.UNKNOWN_MEMBER_ID;
		case "PreparingRebalance":
			armSession(host, group.mustMember(request.memberId));
			return errorCodes.REBALANCE_IN_PROGRESS;
		case "CompletingRebalance":
		case "Stable":
			armSession(host, group.mustMember(request.memberId));
			return errorCodes.NONE;
		default: return group.state;
	}
}
function leave(host, group, request, reply) {
	let someoneLeft = false;
	const members = request.members.map(({ memberId, groupInstanceId, reason }) => {
		const leaving = findLeaving(group, memberId, groupInstanceId);
		if (typeof leaving !== "number") {
			drop(host, group, leaving, `left (client's reason: ${reason ?? "not provided"})`);
			someoneLeft = true;
			return {
				memberId,
				groupInstanceId,
				errorCode: errorCodes.NONE
			};
		}
		return {
			memberId,
			groupInstanceId,
			errorCode: takePending(host, group, memberId) ? errorCodes.NONE : leaving
		};
	});
	if (someoneLeft) afterRemoval(host, group, "left");
	else maybeCompleteJoin(host, group);
	host.afterWrite(group.groupId, (errorCode) => reply({
		errorCode,
		members: errorCode === errorCodes.NONE ? members : []
	}));
}
function findLeaving(group, memberId, groupInstanceId) {
	if (memberId === "") {
		const current = groupInstanceId === null ? void 0 : group.staticMemberId(groupInstanceId);
		return current === void 0 ? errorCodes.UNKNOWN_MEMBER_ID : group.mustMember(current);
	}
	const errorCode = group.checkMember(memberId, groupInstanceId);
	return errorCode === errorCodes.NONE ? group.mustMember(memberId) : errorCode;
}
// packages/coordinator/src/shard/shards.ts
var Shards = class {
	#options;
	#shards = new Map();
	#stopped = false;
	constructor(options) {
		this.#options = options;
	}
	get size() {
		return this.#shards.size;
	}
	partitionFor(key) {
		return partitionFor(key, this.#options.partitionCount());
	}
	of(key) {
		return this.at(this.partitionFor(key));
	}
	at(partition) {
		return this.#shards.get(partition);
	}
	values() {
		return this.#shards.values();
	}
	elected(partition, leaderEpoch) {
		if (this.#stopped) return;
		const current = this.#shards.get(partition);
		if (current !== void 0 && current.leaderEpoch >= leaderEpoch) return;
		current?.close();
		this.#start(partition, leaderEpoch);
	}
	resigned(partition) {
		const shard = this.#shards.get(partition);
		this.#shards.delete(partition);
		shard?.close();
	}
	stop() {
		this.#stopped = true;
		for (const partition of this.#shards.keys()) this.resigned(partition);
	}
	#start(partition, leaderEpoch) {
		const shard = this.#options.newShard({
			partition,
			leaderEpoch,
			onLost: () => {
				if (this.#shards.get(partition) === shard && !this.#stopped) this.#start(partition, leaderEpoch);
			}
		});
		this.#shards.set(partition, shard);
		shard.load();
	}
};
// packages/coordinator/src/group-coordinator.ts
var GroupCoordinator = class {
	#options;
	#shards;
	constructor(options) {
		this.#options = options;
		this.#shards = new Shards({
			partitionCount: options.config.offsetsPartitionCount,
			newShard: (place) => new GroupShard({
				...options,
				...place
			})
		});
	}
	partitionFor(groupId) {
		return this.#shards.partitionFor(groupId);
	}
	elected(partition, leaderEpoch) {
		this.#shards.elected(partition, leaderEpoch);
	}
	resigned(partition) {
		this.#shards.resigned(partition);
	}
	stop() {
		this.#shards.stop();
	}
	#availabilityOf(shard) {
		return shard?.availability ?? errorCodes.NOT_COORDINATOR;
	}
	#inGroup(groupId, refused, operate, conditions = {}) {
		return new Promise((resolve) => {
			const shard = this.#shards.of(groupId);
			if (shard === void 0) {
				resolve(refused(errorCodes.NOT_COORDINATOR));
				return;
			}
			shard.enqueue(groupId, {
				...conditions,
				run: (group) => operate(shard, group, resolve),
				refuse: (errorCode) => resolve(refused(errorCode))
			});
		});
	}
	joinGroup(request) {
		const { groupId, memberId } = request;
		const errorCode = groupIdError(groupId) || joinRequestError(request, this.#options.config);
		if (errorCode !== errorCodes.NONE) return Promise.resolve(joinError(errorCode, memberId));
		return this.#inGroup(groupId, (code) => joinError(code, memberId), (shard, group, reply) => {
			if (memberId !== "" && group.isVacant) reply(joinError(errorCodes.UNKNOWN_MEMBER_ID, memberId));
			else join(shard, group, request, reply);
		});
	}
	syncGroup(request) {
		const errorCode = groupIdError(request.groupId);
		if (errorCode !== errorCodes.NONE) return Promise.resolve(syncError(errorCode));
		return this.#inGroup(request.groupId, syncError, (shard, group, reply) => sync(shard, group, request, reply));
	}
	heartbeat(request) {
		const errorCode = groupIdError(request.groupId);
		if (errorCode !== errorCodes.NONE) return Promise.resolve({ errorCode });
		const refused = (code) => ({ errorCode: code === errorCodes.COORDINATOR_LOAD_IN_PROGRESS ? errorCodes.NONE : code });
		return this.#inGroup(request.groupId, refused, (shard, group, reply) => {
			reply({ errorCode: heartbeat(shard, group, request) });
		});
	}
	leaveGroup(request) {
		const refused = (errorCode) => ({
			errorCode,
			members: []
		});
		const errorCode = groupIdError(request.groupId);
		if (errorCode !== errorCodes.NONE) return Promise.resolve(refused(errorCode));
		return this.#inGroup(request.groupId, refused, (shard, group, reply) => leave(shard, group, request, reply));
	}
	commitOffsets(request) {
		if (isTooLong(request.groupId)) return Promise.resolve({ topics: failedCommit(request, errorCodes.INVALID_GROUP_ID) });
		return this.#commit(request, (shard, group) => admitCommit(shard, group, request));
	}
	transactionalCommitError(request) {
		const { groupId } = request;
		const errorCode = groupIdError(groupId) || this.#availabilityOf(this.#shards.of(groupId));
		if (errorCode !== errorCodes.NONE) return errorCode;
		if (request.producerId < 0) return errorCodes.INVALID_PRODUCER_ID_MAPPING;
		return request.producerEpoch < 0 ? errorCodes.INVALID_PRODUCER_EPOCH : errorCodes.NONE;
	}
	commitTransactionalOffsets(request) {
		const errorCode = this.transactionalCommitError(request);
		if (errorCode !== errorCodes.NONE) return Promise.resolve({ topics: failedCommit(request, errorCode) });
		return this.#commit(request, (_shard, group) => admitTransactionalCommit(group, request));
	}
	#commit(request, admit) {
		const { config, clock } = this.#options;
		const transaction = "guard" in request ? request : void 0;
		const refused = (errorCode) => ({ topics: failedCommit(request, errorCode) });
		const operate = (shard, group, reply) => {
			const errorCode = admit(shard, group);
			if (errorCode !== errorCodes.NONE) {
				reply(refused(errorCode));
				return;
			}
			const { records, topics } = commitRecords(request, config, clock.wallMs());
			if (records.length === 0) {
				reply({ topics });
				return;
			}
			shard.writeOffsets(group.groupId, records, transaction, (code) => reply(code === errorCodes.NONE ? { topics } : refused(commitError(coordinatorError(code)))));
		};
		return this.#inGroup(request.groupId, refused, operate, { requester: transaction?.requester });
	}
	writeMarker(partition, marker) {
		return new Promise((resolve) => {
			const shard = this.#shards.at(partition);
			if (shard?.availability === errorCodes.NONE) shard.writeMarker(marker, resolve);
			else resolve({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER });
		});
	}
	fetchOffsets(request) {
		const shard = this.#shards.of(request.groupId);
		const errorCode = this.#availabilityOf(shard);
		if (shard === void 0 || errorCode !== errorCodes.NONE) return {
			errorCode,
			topics: []
		};
		const pending = shard.stored.pendingOf(request.groupId);
		const idOf = this.#options.config.topicIdOf;
		return {
			errorCode,
			topics: fetchOffsets(shard.stored.get(request.groupId), request, {
				idOf,
				pending
			})
		};
	}
	describeGroup(groupId) {
		const shard = this.#shards.of(groupId);
		const errorCode = this.#availabilityOf(shard);
		if (shard === void 0 || errorCode !== errorCodes.NONE) return groupError(groupId, errorCode);
		const group = shard.peek(groupId);
		if (!group.isVacant) return describeGroup(group);
		return groupError(groupId, errorCodes.GROUP_ID_NOT_FOUND, `Group ${groupId} not found.`);
	}
	topicsOf(groupId) {
		const shard = this.#shards.of(groupId);
		if (shard?.availability !== errorCodes.NONE) return new Set();
		const group = shard.peek(groupId);
		return new Set([...group.stored.offsets.keys(), ...subscribedTopics(group) ?? []]);
	}
	listGroups(request) {
		const passes = listFilter(request);
		const groups = [];
		for (const shard of this.#shards.values()) {
			const errorCode = shard.availability;
			if (errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS) return {
				errorCode,
				groups: []
			};
			if (errorCode !== errorCodes.NONE) continue;
			for (const group of shard.groups()) if (!group.isVacant && passes(group)) groups.push(listed(group));
		}
		return {
			errorCode: errorCodes.NONE,
			groups
		};
	}
	deleteGroup(groupId) {
		if (isTooLong(groupId)) return Promise.resolve({ errorCode: errorCodes.INVALID_GROUP_ID });
		const refused = (errorCode) => ({ errorCode });
		const operate = (shard, group, reply) => {
			if (group.isVacant) reply({ errorCode: errorCodes.GROUP_ID_NOT_FOUND });
			else if (group.state !== "Empty") reply({ errorCode: errorCodes.NON_EMPTY_GROUP });
			else {
				for (const memberId of group.pendingMembers.keys()) takePending(shard, group, memberId);
				const records = groupTombstones(group);
				if (records.length === 0) reply({ errorCode: errorCodes.NONE });
				else {
					const settled = (errorCode) => reply({ errorCode: coordinatorError(errorCode) });
					shard.write(group.groupId, records, {
						settled,
						stalled: settled
					});
				}
			}
		};
		return this.#inGroup(groupId, refused, operate, { waitsForWrites: true });
	}
	deleteOffsets(request) {
		const refused = (errorCode) => ({
			errorCode,
			topics: []
		});
		const errorCode = groupIdError(request.groupId);
		if (errorCode !== errorCodes.NONE) return Promise.resolve(refused(errorCode));
		const operate = (shard, group, reply) => {
			const decision = deleteOffsetsDecision(group, request);
			if (decision.errorCode !== errorCodes.NONE || decision.records.length === 0) {
				reply({
					errorCode: decision.errorCode,
					topics: decision.topics
				});
				return;
			}
			const settled = (code) => reply(code === errorCodes.NONE ? {
				errorCode: code,
				topics: decision.topics
			} : refused(coordinatorError(code)));
			shard.write(group.groupId, decision.records, {
				settled,
				stalled: settled
			});
		};
		return this.#inGroup(request.groupId, refused, operate, { waitsForWrites: true });
	}
	topicDeleted(topic) {
		for (const shard of this.#shards.values()) shard.topicDeleted(topic);
	}
	*committed() {
		for (const shard of this.#shards.values()) {
			if (shard.availability !== errorCodes.NONE) continue;
			for (const { groupId, size, stored } of shard.groups()) yield {
				groupId,
				memberCount: size,
				offsets: stored.offsets
			};
		}
	}
	status() {
		const groupsByState = {
			Empty: 0,
			PreparingRebalance: 0,
			CompletingRebalance: 0,
			Stable: 0,
			Dead: 0
		};
		let loadingPartitions = 0;
		for (const shard of this.#shards.values()) {
			if (shard.availability === errorCodes.COORDINATOR_LOAD_IN_PROGRESS) loadingPartitions++;
			if (shard.availability !== errorCodes.NONE) continue;
			for (const group of shard.groups()) groupsByState[group.state]++;
		}
		return {
			groupsByState,
			loadingPartitions,
			partitions: this.#shards.size
		};
	}
};
function groupIdError(groupId) {
	return groupId === "" || isTooLong(groupId) ? errorCodes.INVALID_GROUP_ID : errorCodes.NONE;
}
const isTooLong = (groupId) => groupId.length > storedStringLengthMax;
// packages/coordinator/src/transaction/config.ts
const slowCompletionMs = 3e4;
const writeTimeoutMs = 5e3;
const idsBytesMax = 512 << 20;
// packages/coordinator/src/transaction/partition-set.ts
const noPartitions = new Map();
const hasPartition = (set, { topic, partition }) => set.get(topic)?.has(partition) === true;
function withPartitions(set, added) {
	const changed = new Map();
	for (const { topic, partition } of added) changed.set(topic, (changed.get(topic) ?? new Set(set.get(topic))).add(partition));
	return new Map([...set, ...changed]);
}
const listPartitions = (set) => [...set].flatMap(([topic, partitions]) => Array.from(partitions, (partition) => ({
	topic,
	partition
})));
function storedBytesOf(set) {
	let bytes = 0;
	for (const [topic, partitions] of set) bytes += topic.length + 6 + 4 * partitions.size;
	return bytes;
}
// packages/coordinator/src/transaction/transaction.ts
const transactionStates = [
	"Empty",
	"Ongoing",
	"PrepareCommit",
	"PrepareAbort",
	"CompleteCommit",
	"CompleteAbort"
];
const isPrepared = ({ state }) => state === "PrepareCommit" || state === "PrepareAbort";
const isResting = (transaction) => transaction.state !== "Ongoing" && !isPrepared(transaction);
const afterRest = [
	"Empty",
	"Ongoing",
	"PrepareCommit",
	"PrepareAbort"
];
const nextStates = {
	Empty: afterRest,
	Ongoing: ["PrepareCommit", "PrepareAbort"],
	PrepareCommit: ["CompleteCommit"],
	PrepareAbort: ["CompleteAbort"],
	CompleteCommit: afterRest,
	CompleteAbort: afterRest
};
function mayFollow(before, after) {
	if (after === null) return before === null || isResting(before);
	if (before === null) return after.state === "Empty";
	return before.state === after.state || nextStates[before.state].includes(after.state);
}
// packages/coordinator/src/transaction/decisions.ts
const clientEpochMax = 32766;
const needsProducerId = { kind: "needsProducerId" };
const identityError = (errorCode) => ({
	errorCode,
	producerId: -1,
	producerEpoch: -1
});
const granted = ({ producerId, producerEpoch }) => ({
	errorCode: errorCodes.NONE,
	producerId,
	producerEpoch
});
const confirmed = (current, answer) => ({
	kind: "write",
	next: current,
	answer
});
function identityCode(current, identity) {
	if (current?.producerId !== identity.producerId) return errorCodes.INVALID_PRODUCER_ID_MAPPING;
	return current.producerEpoch === identity.producerEpoch ? errorCodes.NONE : errorCodes.PRODUCER_FENCED;
}
function isOneBehind(current, identity) {
	const { producerId, previousProducerId, lastProducerEpoch } = current;
	return isResting(current) && lastProducerEpoch >= 0 && identity.producerEpoch === lastProducerEpoch && identity.producerId === (previousProducerId >= 0 ? previousProducerId : producerId);
}
function decideInit(current, request, circumstances) {
	const { spareProducerId, config, wallMs } = circumstances;
	const grant = (producerId, producerEpoch, previousProducerId) => {
		const next = {
			state: "Empty",
			producerId,
			producerEpoch,
			lastProducerEpoch: request.producerEpoch,
			previousProducerId,
			nextProducerId: -1,
			timeoutMs: request.transactionTimeoutMs,
			partitions: noPartitions,
			startedMs: -1,
			updatedMs: wallMs,
			transactionVersion: current?.transactionVersion ?? 0
		};
		return {
			kind: "write",
			next,
			answer: granted(next)
		};
	};
	if (current === null) return spareProducerId === null ? needsProducerId : grant(spareProducerId, config.firstEpoch, request.producerId);
	const { producerId, producerEpoch } = current;
	const isNewProducer = request.producerId === -1;
	const isRepeat = isOneBehind(current, request);
	if (!isNewProducer && !isRepeat && identityCode(current, request) !== errorCodes.NONE) return confirmed(current, identityError(errorCodes.PRODUCER_FENCED));
	if (current.state === "Ongoing") {
		const next = aborted(current, circumstances, { mayGoOn: !isNewProducer });
		if (next === null) return needsProducerId;
		return {
			kind: "abortFirst",
			next,
			remark: ["info", "transaction fenced"]
		};
	}
	if (isRepeat && producerEpoch <= clientEpochMax) return {
		...grant(producerId, producerEpoch, current.previousProducerId),
		remark: ["debug", "producer initialization repeated"]
	};
	if (producerEpoch < clientEpochMax) return grant(producerId, producerEpoch + 1, -1);
	return spareProducerId === null ? needsProducerId : grant(spareProducerId, 0, producerId);
}
const hasAllPartitions = (current, request) => current?.state === "Ongoing" && identityCode(current, request) === errorCodes.NONE && request.partitions.every((partition) => hasPartition(current.partitions, partition));
function decideAdd(current, request, { wallMs }, mayBeDeposed = false) {
	const forAll = (errorCode) => request.partitions.map(() => errorCode);
	if (request.partitions.length === 0 || hasAllPartitions(current, request)) {
		if (mayBeDeposed) return confirmed(current, forAll(errorCodes.NONE));
		return {
			kind: "answer",
			answer: forAll(errorCodes.NONE)
		};
	}
	const errorCode = identityCode(current, request);
	if (current === null || errorCode !== errorCodes.NONE) return confirmed(current, forAll(errorCode));
	const isOngoing = current.state === "Ongoing";
	const known = isOngoing ? current.partitions : noPartitions;
	if (request.verifyOnly) {
		const codes = request.partitions.map((partition) => hasPartition(known, partition) ? errorCodes.NONE : errorCodes.TRANSACTION_ABORTABLE);
		return confirmed(current, codes);
	}
	const partitions = withPartitions(known, request.partitions);
	if (storedBytesOf(partitions) > 131072) {
		const remark = ["warn", "transaction has too many partitions to take more"];
		return {
			...confirmed(current, forAll(errorCodes.INVALID_REQUEST)),
			remark
		};
	}
	return {
		kind: "write",
		next: {
			...current,
			state: "Ongoing",
			lastProducerEpoch: -1,
			previousProducerId: -1,
			partitions,
			startedMs: isOngoing ? current.startedMs : wallMs,
			updatedMs: wallMs,
			transactionVersion: request.transactionVersion
		},
		answer: forAll(errorCodes.NONE)
	};
}
function decideEnd(current, request, circumstances) {
	const raisesEpoch = request.transactionVersion >= 2;
	if (current !== null && raisesEpoch && isOneBehind(current, request)) {
		if (current.state === "Empty") return confirmed(current, identityError(errorCodes.PRODUCER_FENCED));
		if (current.state === "CompleteAbort" && request.isCommit) return {
			...confirmed(current, identityError(errorCodes.PRODUCER_FENCED)),
			remark: ["debug", "transaction end too late"]
		};
		return endAgain(current, request);
	}
	const errorCode = identityCode(current, request);
	if (current === null || errorCode !== errorCodes.NONE) return confirmed(current, identityError(errorCode));
	if (!raisesEpoch && current.state !== "Ongoing") return endAgain(current, request);
	const decided = prepared(current, request, circumstances.wallMs);
	const next = raisesEpoch ? withRaisedEpoch(decided, circumstances) : decided;
	if (next === null) return needsProducerId;
	const decision = {
		kind: "write",
		next,
		answer: granted(identityAfter(next))
	};
	return current.state === "Ongoing" ? decision : {
		...decision,
		remark: ["debug", "empty transaction ended"]
	};
}
function endAgain(current, { isCommit }) {
	return current.state === (isCommit ? "CompleteCommit" : "CompleteAbort") ? {
		...confirmed(current, granted(current)),
		remark: ["debug", "transaction end repeated"]
	} : confirmed(current, identityError(errorCodes.INVALID_TXN_STATE));
}
function decideTimeout(current, circumstances) {
	const next = aborted(current, circumstances, { mayGoOn: circumstances.config.transactionVersion >= 2 });
	if (next === null) return needsProducerId;
	return {
		kind: "write",
		next,
		answer: void 0,
		remark: ["info", "transaction timed out"]
	};
}
function prepared(current, { isCommit, transactionVersion }, wallMs) {
	const isOngoing = current.state === "Ongoing";
	return {
		...current,
		state: isCommit ? "PrepareCommit" : "PrepareAbort",
		partitions: isOngoing ? current.partitions : noPartitions,
		startedMs: isOngoing ? current.startedMs : wallMs,
		updatedMs: wallMs,
		transactionVersion
	};
}
function withRaisedEpoch(decided, { spareProducerId }) {
	const nextProducerId = decided.producerEpoch < clientEpochMax ? -1 : spareProducerId;
	if (nextProducerId === null) return null;
	return {
		...decided,
		producerEpoch: Math.min(decided.producerEpoch, clientEpochMax) + 1,
		lastProducerEpoch: decided.producerEpoch,
		previousProducerId: -1,
		nextProducerId
	};
}
function aborted(current, circumstances, { mayGoOn }) {
	const { transactionVersion } = circumstances.config;
	const next = withRaisedEpoch(prepared(current, {
		isCommit: false,
		transactionVersion
	}, circumstances.wallMs), circumstances);
	return next === null || mayGoOn ? next : {
		...next,
		lastProducerEpoch: -1
	};
}
const identityAfter = ({ producerId, producerEpoch, nextProducerId }) => nextProducerId < 0 ? {
	producerId,
	producerEpoch
} : {
	producerId: nextProducerId,
	producerEpoch: 0
};
const completed = (decided, wallMs) => ({
	...decided,
	...identityAfter(decided),
	state: decided.state === "PrepareCommit" ? "CompleteCommit" : "CompleteAbort",
	previousProducerId: decided.nextProducerId < 0 ? -1 : decided.producerId,
	nextProducerId: -1,
	partitions: noPartitions,
	updatedMs: wallMs
});
// packages/coordinator/src/transaction/pattern-syntax.ts
const patternLengthMax = 1e3;
const repeatCountMax = 1e3;
const unicodeClassesMax = 8;
var PatternError = class extends Error {
	name = "PatternError";
};
const assertions = new Map(Object.entries({
	"^": /^/y,
	$: /$/y,
	"\\A": /^/y,
	"\\z": /$/y,
	"\\b": /\b/y,
	"\\B": /\B/y
}));
const lineAssertions = new Map(Object.entries({
	"^": /(?<![^\n])/y,
	$: /(?![^\n])/y
}));
const controls = new Map(Object.entries({
	a: 7,
	t: 9,
	n: 10,
	v: 11,
	f: 12,
	r: 13
}));
const posixClasses = new Map(Object.entries({
	alnum: "0-9A-Za-z",
	alpha: "A-Za-z",
	ascii: "\\x00-\\x7f",
	blank: "\\t ",
	cntrl: "\\x00-\\x1f\\x7f",
	digit: "0-9",
	graph: "!-~",
	lower: "a-z",
	print: " -~",
	punct: "[!-~]--[0-9A-Za-z]",
	space: "\\t-\\r ",
	upper: "A-Z",
	word: "\\w",
	xdigit: "0-9A-Fa-f"
}));
const quantifier = /(?:([*+?])|\{(\d+)(?:,(\d*))?\})\??/y;
const escaped = (codePoint) => `\\u{${codePoint.toString(16)}}`;
function parsePattern(text) {
	if (text.length > patternLengthMax) throw new PatternError(`it has more than ${patternLengthMax} characters`);
	return new Parser(text).whole();
}
var Parser = class {
	#text;
	#at = 0;
	#flags = [];
	#unicodeClasses = 0;
	constructor(text) {
		this.#text = text;
	}
	whole() {
		const expression = this.#choice();
		if (this.#at < this.#text.length) this.#fail("a parenthesis closes no group");
		return expression;
	}
	#fail(problem) {
		throw new PatternError(`${problem} at position ${this.#at}`);
	}
	#take(token) {
		token.lastIndex = this.#at;
		const match = token.exec(this.#text);
		if (match !== null) this.#at = token.lastIndex;
		return match;
	}
	#choice() {
		const parts = [this.#sequence()];
		while (this.#take(/\|/y)) parts.push(this.#sequence());
		return {
			kind: "choice",
			parts
		};
	}
	#sequence() {
		const parts = [];
		while (!this.#take(/$|(?=[|)])/y)) {
			const match = this.#take(quantifier);
			if (match === null) parts.push(...this.#atoms());
			else parts.push(this.#repeat(parts.pop(), match));
		}
		return {
			kind: "sequence",
			parts
		};
	}
	#repeat(part, [, sign, from, to = from]) {
		if (part === void 0 || part.kind === "repeat") this.#fail("there is nothing to repeat");
		if (sign !== void 0) return {
			kind: "repeat",
			part,
			min: sign === "+" ? 1 : 0,
			max: sign === "?" ? 1 : 1e400
		};
		const min = Number(from);
		const max = to === "" ? 1e400 : Number(to);
		if (min > max || Math.max(min, Number(to)) > repeatCountMax) this.#fail("a count is out of range");
		return {
			kind: "repeat",
			part,
			min,
			max
		};
	}
	#atoms() {
		const quoted = this.#take(/\\Q(.*?)(?:\\E|$)/sy)?.[1];
		if (quoted !== void 0) return Array.from(quoted, (each) => this.#oneOf(escaped(each.codePointAt(0) ?? 0)));
		if (this.#take(/\(/y)) return this.#group();
		if (this.#take(/\[/y)) return [this.#class()];
		if (this.#take(/\./y)) return [this.#oneOf(this.#flags.includes("s") ? "" : "\\n", true)];
		const anchor = this.#take(/[$^]|\\[AzbB]/y)?.[0] ?? "";
		const holds = (this.#flags.includes("m") ? lineAssertions.get(anchor) : void 0) ?? assertions.get(anchor);
		if (holds !== void 0) return [{
			kind: "assertion",
			holds
		}];
		return [this.#oneOf(this.#escapedClass() ?? escaped(this.#codePoint()))];
	}
	#group() {
		const outerFlags = this.#flags;
		const [, on = "", off = "", end] = this.#take(/\?P?<\w+>|\?([imsU]*)(?:-([imsU]+))?([:)])|(?!\?)/y) ?? this.#fail("RE2 has no such kind of group");
		this.#flags = [...outerFlags, ...on.split("")].filter((flag) => !off.includes(flag));
		if (end === ")") return [];
		const inner = this.#choice();
		if (!this.#take(/\)/y)) this.#fail("a group is not closed");
		this.#flags = outerFlags;
		return [inner];
	}
	#class() {
		const isNegated = this.#take(/\^/y) !== null;
		let members = "";
		do
			members += this.#posixClass() ?? this.#escapedClass() ?? this.#range();
		while (!this.#take(/\]/y));
		return this.#oneOf(members, isNegated);
	}
	#range() {
		const first = escaped(this.#codePoint());
		return this.#take(/-(?!\])/y) ? `${first}-${escaped(this.#codePoint())}` : first;
	}
	#posixClass() {
		const [, negation = "", name] = this.#take(/\[:(\^?)(\w+):\]/y) ?? [];
		if (name === void 0) return void 0;
		return `[${negation}${posixClasses.get(name) ?? this.#fail(`there is no class ${name}`)}]`;
	}
	#escapedClass() {
		if (this.#take(/\\s/y)) return "[\\t\\n\\f\\r ]";
		if (this.#take(/\\S/y)) return "[^\\t\\n\\f\\r ]";
		const [, p = "", letter, negation = "", name = letter] = this.#take(/\\([pP])(?:(\w)|\{(\^?)(\w+)\})/y) ?? [];
		if (name === void 0) return this.#take(/\\[dDwW]/y)?.[0];
		if (++this.#unicodeClasses > unicodeClassesMax) this.#fail(`there are more than ${unicodeClassesMax} Unicode classes`);
		return `[${negation}\\${p}{${/^(?:[CLMNPSZ].?|Any)$/.test(name) ? "" : "Script="}${name}}]`;
	}
	#codePoint() {
		const [, short, hex = short] = this.#take(/\\x(?:([\da-fA-F]{2})|\{([\da-fA-F]{1,8})\})/y) ?? [];
		if (hex !== void 0) return Number.parseInt(hex, 16);
		const octal = this.#take(/\\([0-7]{2,3}|0)/y)?.[1];
		if (octal !== void 0) return Number.parseInt(octal, 8);
		const letter = this.#take(/\\([\da-zA-Z])/y)?.[1];
		if (letter !== void 0) return controls.get(letter) ?? this.#fail(`RE2 has no escape \\${letter}`);
		const [, plain, character = plain] = this.#take(/([^\\])|\\(.)/suy) ?? [];
		return character?.codePointAt(0) ?? this.#fail("the pattern ends too early");
	}
	#oneOf(members, isNegated = false) {
		let set;
		try {
			set = new RegExp(`^[${members}]$`, "v");
		} catch {
			this.#fail("a class has an invalid range, character or name");
		}
		const ignoresCase = this.#flags.includes("i");
		const has = (character) => set.test(character) || ignoresCase && (set.test(character.toLowerCase()) || set.test(character.toUpperCase()));
		return {
			kind: "character",
			accepts: (character) => has(character) !== isNegated
		};
	}
};
// packages/coordinator/src/transaction/pattern.ts
const expressionsMax = 5e3;
const stepsPerSlice = 2e4;
const fork = (...successors) => ({
	condition: null,
	successors,
	round: 0
});
var Pattern = class {
	#end = fork();
	#start;
	#expressions = 0;
	#round = 0;
	#steps = 0;
	constructor(text) {
		this.#start = this.#build(parsePattern(text), this.#end);
	}
	*matches(text) {
		let at = 0;
		let states = this.#spread([this.#start], text, at);
		for (const character of text) {
			if (this.#steps >= stepsPerSlice) {
				this.#steps = 0;
				yield;
			}
			const reached = [];
			for (const { condition, successors } of states) if (condition?.kind === "character" && condition.accepts(character)) reached.push(...successors);
			if (reached.length === 0) return false;
			at += character.length;
			states = this.#spread(reached, text, at);
		}
		return this.#end.round === this.#round;
	}
	#spread(open, text, at) {
		const round = ++this.#round;
		const waiting = [];
		for (let state = open.pop(); state !== void 0; state = open.pop()) {
			this.#steps++;
			if (state.round === round) continue;
			state.round = round;
			const { condition } = state;
			if (condition?.kind === "character") waiting.push(state);
			else if (condition === null || holdsAt(condition.holds, text, at)) open.push(...state.successors);
		}
		return waiting;
	}
	#build(expression, next) {
		if (++this.#expressions > expressionsMax) throw new PatternError("its counts make it too large");
		switch (expression.kind) {
			case "character":
			case "assertion": return {
				condition: expression,
				successors: [next],
				round: 0
			};
			case "sequence": return expression.parts.reduceRight((rest, part) => this.#build(part, rest), next);
			case "choice": return fork(...expression.parts.map((part) => this.#build(part, next)));
			case "repeat": {
				const { part, min, max } = expression;
				let first = fork(next);
				if (max === 1e400) first.successors.push(this.#build(part, first));
				else for (let count = min; count < max; count++) first = fork(next, this.#build(part, first));
				for (let count = 0; count < min; count++) first = this.#build(part, first);
				return first;
			}
			default: return expression;
		}
	}
};
function holdsAt(assertion, text, at) {
	assertion.lastIndex = at;
	return assertion.test(text);
}
// packages/coordinator/src/transaction/listing.ts
const stateNames = new Set([
	...transactionStates,
	"Dead",
	"PrepareEpochFence"
]);
const idsPerSlice = 1e4;
const slicesMax = 1e4;
const listTransactionsError = (errorCode) => ({
	errorCode,
	unknownStateFilters: [],
	transactionStates: []
});
async function listTransactions(shards, request, { clock, logEvent }) {
	const work = filter(shards, request, clock.wallMs());
	try {
		for (let slices = 0; slices < slicesMax; slices++) {
			const step = work.next();
			if (step.done === true) {
				const unknownStateFilters = [...new Set(request.stateFilters)].filter((name) => !stateNames.has(name));
				return {
					errorCode: errorCodes.NONE,
					unknownStateFilters,
					transactionStates: step.value
				};
			}
			await pause(clock, 0);
		}
		throw new PatternError("matching it takes too long");
	} catch (error) {
		if (!(error instanceof PatternError)) throw error;
		logEvent("info", "pattern for transactional ids refused", { reason: error.message });
		return listTransactionsError(errorCodes.INVALID_REGULAR_EXPRESSION);
	}
}
function* filter(shards, request, wallMs) {
	const { durationFilter, transactionalIdPattern } = request;
	const pattern = transactionalIdPattern ? new Pattern(transactionalIdPattern) : null;
	const states = new Set(request.stateFilters);
	const producerIds = new Set(request.producerIdFilters);
	const listed = [];
	let seen = 0;
	for (const ids of shards) for (const [transactionalId, { producerId, state, startedMs }] of ids) {
		if (++seen % idsPerSlice === 0) yield;
		if (states.size > 0 && !states.has(state)) continue;
		if (producerIds.size > 0 && !producerIds.has(producerId)) continue;
		if (durationFilter >= 0 && wallMs - startedMs <= durationFilter) continue;
		if (pattern !== null && !(yield* pattern.matches(transactionalId))) continue;
		listed.push({
			transactionalId,
			producerId,
			transactionState: state
		});
	}
	return listed;
}
// packages/coordinator/src/transaction/completion.ts
const loggedPartitionsMax = 20;
var Completion = class {
	#options;
	#marker;
	#due;
	#refusals = [];
	#cancels = [];
	#slowTimer = new Timer(() => this.#onSlow());
	constructor(decided, options) {
		const { producerId, producerEpoch, transactionVersion } = decided;
		this.#options = options;
		this.#marker = {
			producerId,
			producerEpoch,
			transactionVersion,
			isCommit: decided.state === "PrepareCommit"
		};
		const partitions = listPartitions(decided.partitions);
		this.#due = new Set(partitions);
		if (partitions.length > 0) this.#send(partitions, options.coordinatorEpoch);
		options.timers.arm(this.#slowTimer, slowCompletionMs);
	}
	get sinceMs() {
		return this.#options.sinceMs;
	}
	get due() {
		return this.#due;
	}
	get refusalCount() {
		return this.#refusals.length;
	}
	settleRefusals(count) {
		for (const { partition, sentEpoch, result } of this.#refusals.splice(0, count)) {
			const { errorCode, producer } = result;
			const knownEpoch = producer?.coordinatorEpoch ?? -1;
			const isSentAgain = errorCode === errorCodes.TRANSACTION_COORDINATOR_FENCED && knownEpoch > sentEpoch;
			this.#options.logEvent("error", "partition refused the marker of its coordinator", {
				...partition,
				errorCode,
				partitionProducerEpoch: producer?.producerEpoch,
				partitionCoordinatorEpoch: knownEpoch,
				hasOpenTransaction: producer?.hasOpenTransaction,
				isSentAgain
			});
			if (isSentAgain) this.#send([partition], knownEpoch);
			else this.#due.delete(partition);
		}
	}
	stop() {
		this.#options.timers.cancel(this.#slowTimer);
		for (const cancel of this.#cancels.splice(0)) cancel();
	}
	#send(partitions, coordinatorEpoch) {
		const { markers, onChange } = this.#options;
		const cancel = markers.send({
			...this.#marker,
			coordinatorEpoch
		}, partitions, (partition, result) => {
			const isRefused = result.errorCode !== errorCodes.NONE;
			if (isRefused) this.#refusals.push({
				partition,
				sentEpoch: coordinatorEpoch,
				result
			});
			else this.#due.delete(partition);
			if (isRefused || this.#due.size === 0) onChange();
		});
		this.#cancels.push(cancel);
	}
	#onSlow() {
		const named = [...this.#due].slice(0, loggedPartitionsMax);
		this.#options.logEvent("warn", "transaction is slow to complete", {
			markersDue: this.#due.size,
			partitions: named.map(({ topic, partition }) => `${topic}-${partition}`).join(",")
		});
		this.#options.timers.arm(this.#slowTimer, slowCompletionMs);
	}
};
// packages/coordinator/src/transaction/round.ts
function decideRound(start, waiting, circumstances) {
	const round = {
		next: start,
		mustWrite: false,
		needsProducerId: false,
		answers: [],
		remarks: []
	};
	for (let request = waiting[0]; request !== void 0; request = waiting[0]) {
		if (request.connection?.closed === true) {
			waiting.shift();
			request.refuse(errorCodes.COORDINATOR_NOT_AVAILABLE);
			continue;
		}
		const current = round.next;
		if (current !== null && isPrepared(current)) break;
		const decision = request.decide(current, circumstances);
		if (decision.kind === "needsProducerId") return {
			...round,
			needsProducerId: true
		};
		if (decision.kind !== "answer") {
			const { next } = decision;
			const sharesRecord = next === current || current?.state === "Ongoing" && next?.state === "Ongoing";
			if (current !== start && !sharesRecord) break;
			round.next = next;
			round.mustWrite = true;
			if (decision.remark !== void 0) round.remarks.push(decision.remark);
		}
		if (decision.kind === "abortFirst") break;
		waiting.shift();
		round.answers.push({
			request,
			answer: decision.answer
		});
	}
	return round;
}
// packages/coordinator/src/transaction/active-id.ts
var ActiveId = class {
	#id;
	#shard;
	#waiting = [];
	#timeoutTimer = new Timer(() => this.#onTimeout());
	#wakeTimer = new Timer(() => this.#wake());
	#waitTimer = new Timer(() => this.refuseWaiting(errorCodes.CONCURRENT_TRANSACTIONS));
	#completion = null;
	#isTimedOut = false;
	#isWoken = false;
	constructor(transactionalId, shard) {
		this.#id = transactionalId;
		this.#shard = shard;
	}
	get transactionalId() {
		return this.#id;
	}
	get stored() {
		return this.#shard.stored.get(this.#id);
	}
	get completion() {
		return this.#completion;
	}
	get isResting() {
		const { stored } = this;
		return this.#waiting.length === 0 && (stored === null || isResting(stored));
	}
	submit(request) {
		this.#waiting.push(request);
		this.#wake();
	}
	resume(found) {
		this.#logEvent("debug", "transaction resumed", { state: found.state });
		this.#enter(found, Math.max(0, this.#shard.wallMs() - found.startedMs));
		this.#goOn();
	}
	refuseWaiting(errorCode) {
		this.#shard.timers.cancel(this.#waitTimer);
		for (const request of this.#waiting.splice(0)) request.refuse(errorCode);
	}
	close() {
		this.#completion?.stop();
		this.refuseWaiting(errorCodes.NOT_COORDINATOR);
	}
	#logEvent = (level, phrase, fields) => {
		const { producerId, producerEpoch } = this.stored ?? {};
		this.#shard.logEvent(level, phrase, {
			transactionalId: this.#id,
			producerId,
			producerEpoch,
			...fields
		});
	};
	#wake() {
		if (this.#isWoken) return;
		this.#isWoken = true;
		this.#shard.enqueue(this.#id, {
			run: () => {
				this.#isWoken = false;
				this.#step(null);
			},
			refuse: (errorCode) => {
				this.#isWoken = false;
				this.refuseWaiting(errorCode);
			}
		});
	}
	#goOn() {
		const completion = this.#completion;
		if (this.#waiting.length > 0 || (completion?.refusalCount ?? 0) > 0) this.#wake();
		else if (completion?.due.size === 0) this.#shard.timers.arm(this.#wakeTimer, 5);
	}
	#step(spareProducerId) {
		const { timers, options } = this.#shard;
		timers.cancel(this.#wakeTimer);
		if (this.#completion !== null && this.#completion.due.size > 0) {
			this.#awaitMarkers(this.#completion);
			return;
		}
		timers.cancel(this.#waitTimer);
		const { stored } = this;
		const wallMs = this.#shard.wallMs();
		const start = stored !== null && isPrepared(stored) ? completed(stored, wallMs) : stored;
		const round = decideRound(start, this.#waiting, {
			config: options.config,
			wallMs,
			spareProducerId
		});
		const values = start === stored || start === round.next ? [round.next] : [start, round.next];
		if (round.mustWrite || start !== stored) {
			this.#write(values, round.answers, () => this.#answer(round));
			return;
		}
		this.#answer(round);
		if (round.needsProducerId) this.#fetchProducerId();
	}
	#answer({ remarks, answers }) {
		for (const [level, phrase] of remarks) this.#logEvent(level, phrase);
		for (const { request, answer } of answers) request.reply(answer);
	}
	#awaitMarkers(completion) {
		if (this.#waiting.length > 0 && !this.#waitTimer.isArmed) {
			this.#logEvent("debug", "request waits for a completion");
			this.#shard.timers.arm(this.#waitTimer, 100);
		}
		const { refusalCount } = completion;
		if (refusalCount > 0) this.#write([this.stored], [], () => completion.settleRefusals(refusalCount));
	}
	#fetchProducerId() {
		this.#shard.holdDuring(this.#id, this.#shard.options.producerIds.next(), {
			run: (_self, next) => {
				if (next.kind === "assigned") this.#step(next.producerId);
				else this.refuseWaiting(next.errorCode);
			},
			refuse: (errorCode) => this.refuseWaiting(errorCode)
		});
	}
	#write(values, answers, committed) {
		const before = this.stored;
		let last = before;
		for (const value of values) {
			assert(mayFollow(last, value), `a transaction goes from ${last?.state} to ${value?.state}`);
			last = value;
		}
		let wasStalled = false;
		const refuseAll = (errorCode) => {
			for (const { request } of answers.splice(0)) request.refuse(errorCode);
			this.refuseWaiting(errorCode);
		};
		const records = values.map((value) => ({
			transactionalId: this.#id,
			value
		}));
		this.#shard.write(this.#id, records, {
			stalled: (errorCode) => {
				wasStalled = true;
				refuseAll(errorCode);
			},
			settled: (errorCode) => {
				if (errorCode !== errorCodes.NONE) {
					refuseAll(coordinatorError(errorCode));
					if (this.#completion !== null) this.#shard.timers.arm(this.#wakeTimer, 500);
					return;
				}
				if (wasStalled) this.#logEvent("debug", "stalled transaction write committed");
				this.#follow(before);
				committed();
				this.#goOn();
			}
		});
	}
	#follow(before) {
		const after = this.stored;
		if (before === null || after === null || after === before) return;
		if (after.producerId !== before.producerId) this.#logEvent("debug", "producer id rotated", { previousProducerId: before.producerId });
		if (before.state !== "Ongoing" || after.state !== "Ongoing") this.#enter(after, 0);
	}
	#enter(transaction, elapsedMs) {
		const { timers, options, leaderEpoch } = this.#shard;
		timers.cancel(this.#timeoutTimer);
		this.#isTimedOut = false;
		this.#completion?.stop();
		this.#completion = null;
		if (transaction.state === "Ongoing") {
			const leftMs = Math.max(0, transaction.timeoutMs - elapsedMs);
			this.#shard.armCheck(this.#timeoutTimer, options.config.timeoutCheckIntervalMs, leftMs);
		} else if (isPrepared(transaction)) this.#completion = new Completion(transaction, {
			coordinatorEpoch: leaderEpoch,
			sinceMs: options.clock.monotonicMs(),
			markers: options.markers,
			timers,
			logEvent: this.#logEvent,
			onChange: () => this.#goOn()
		});
	}
	#onTimeout() {
		this.#isTimedOut = true;
		this.#shard.timers.arm(this.#timeoutTimer, 500);
		this.submit({
			decide: (current, circumstances) => this.#isTimedOut && current !== null ? decideTimeout(current, circumstances) : {
				kind: "answer",
				answer: void 0
			},
			reply: () => {},
			refuse: () => {}
		});
	}
};
// packages/coordinator/src/transaction/records.ts
const transactionCodec = {
	encode: ({ transactionalId, value }) => ({
		key: encodeTransactionLogKey(transactionalId),
		value: value === null ? null : encodeTransaction(value)
	}),
	decode: (key, value) => {
		const transactionalId = decodeTransactionLogKey(key);
		if (transactionalId === null) return null;
		return {
			transactionalId,
			value: value === null ? null : decodeTransaction(value)
		};
	}
};
function encodeTransaction(transaction) {
	const { state, partitions } = transaction;
	return encodeTransactionLogValue({
		producerId: transaction.producerId,
		previousProducerId: transaction.previousProducerId,
		nextProducerId: transaction.nextProducerId,
		producerEpoch: transaction.producerEpoch,
		lastProducerEpoch: transaction.lastProducerEpoch,
		transactionTimeoutMs: transaction.timeoutMs,
		transactionStatus: transactionStates.indexOf(state),
		transactionPartitions: state === "Empty" ? null : Array.from(partitions, ([topic, ids]) => ({
			topic,
			partitionIds: [...ids]
		})),
		transactionLastUpdateTimestampMs: transaction.updatedMs,
		transactionStartTimestampMs: transaction.startedMs,
		clientTransactionVersion: transaction.transactionVersion
	});
}
function decodeTransaction(bytes) {
	const value = decodeTransactionLogValue(bytes);
	const state = transactionStates[value.transactionStatus];
	if (state === void 0) throw new ProtocolError(`a transaction has the state ${value.transactionStatus}, which no coordinator stores`);
	const topics = value.transactionPartitions ?? [];
	return {
		state,
		producerId: value.producerId,
		producerEpoch: value.producerEpoch,
		lastProducerEpoch: value.lastProducerEpoch,
		previousProducerId: value.previousProducerId,
		nextProducerId: value.nextProducerId,
		timeoutMs: value.transactionTimeoutMs,
		partitions: topics.length === 0 ? noPartitions : new Map(topics.map(({ topic, partitionIds }) => [topic, new Set(partitionIds)])),
		startedMs: value.transactionStartTimestampMs,
		updatedMs: value.transactionLastUpdateTimestampMs,
		transactionVersion: value.clientTransactionVersion
	};
}
// packages/coordinator/src/transaction/stored-transactions.ts
const bytesOf = (transactionalId) => 200 + 2 * transactionalId.length;
var StoredTransactions = class {
	#byId = new Map();
	#bytes = 0;
	get byId() {
		return this.#byId;
	}
	get bytes() {
		return this.#bytes;
	}
	get(transactionalId) {
		return this.#byId.get(transactionalId) ?? null;
	}
	replay({ transactionalId, value }) {
		const sizeBefore = this.#byId.size;
		if (value === null) this.#byId.delete(transactionalId);
		else this.#byId.set(transactionalId, value);
		this.#bytes += (this.#byId.size - sizeBefore) * bytesOf(transactionalId);
	}
};
// packages/coordinator/src/transaction/transaction-shard.ts
var TransactionShard = class extends Shard {
	options;
	stored;
	#expiryTimer = new Timer(() => this.#expire(this.stored.byId.entries()));
	#unanswered = 0;
	#wasFull = false;
	constructor(options, place) {
		const stored = new StoredTransactions();
		const { loadBufferBytes } = options.config;
		super({
			...options,
			...place,
			name: "transaction coordinator",
			codec: transactionCodec,
			stored,
			loadBufferBytes,
			writeTimeoutMs
		});
		this.options = options;
		this.stored = stored;
	}
	serve({ transactionalId, connection }, decide, refused) {
		if (this.#unanswered >= 1e4) return Promise.resolve(refused(errorCodes.COORDINATOR_NOT_AVAILABLE));
		this.#unanswered++;
		const { promise, resolve } = Promise.withResolvers();
		const reply = (answer) => {
			this.#unanswered--;
			resolve(answer);
		};
		const refuse = (errorCode) => reply(refused(errorCode));
		const request = {
			connection,
			decide,
			reply,
			refuse
		};
		const active = this.subjectOf(transactionalId);
		if (active !== void 0) active.submit(request);
		else this.enqueue(transactionalId, {
			run: (made) => made.submit(request),
			refuse
		});
		return promise;
	}
	admitsNewId() {
		const isFull = this.stored.bytes >= idsBytesMax / this.options.config.statePartitionCount();
		if (isFull && !this.#wasFull) this.logEvent("warn", "new transactional ids are refused until old ones expire", {
			partition: this.partition,
			ids: this.stored.byId.size,
			remedy: "use ids again, or lower transactional.id.expiration.ms"
		});
		this.#wasFull = isFull;
		return !isFull;
	}
	armCheck(timer, intervalMs, afterMs) {
		const dueMs = Math.ceil(this.options.clock.monotonicMs() + afterMs);
		this.timers.arm(timer, afterMs + intervalMs - dueMs % intervalMs);
	}
	newSubject(transactionalId) {
		return new ActiveId(transactionalId, this);
	}
	isResting(active) {
		return active.isResting;
	}
	onLoaded() {
		for (const [transactionalId, found] of this.stored.byId) if (!isResting(found)) this.enqueue(transactionalId, {
			run: (active) => active.resume(found),
			refuse: null
		});
		this.#armExpiry();
	}
	onStalled(active, errorCode) {
		active.refuseWaiting(errorCode);
	}
	onClosed(active) {
		active.close();
	}
	#armExpiry() {
		this.armCheck(this.#expiryTimer, this.options.config.expirationCheckIntervalMs, 0);
	}
	#expire(rest) {
		const usedSinceMs = this.wallMs() - this.options.config.idExpirationMs;
		const tombstones = new Map();
		for (const [transactionalId, transaction] of rest) {
			if (transaction.updatedMs >= usedSinceMs || !isResting(transaction) || !this.isIdle(transactionalId)) continue;
			tombstones.set(transactionalId, {
				transactionalId,
				value: null
			});
			if (tombstones.size === 1e3) break;
		}
		this.writeEach(tombstones, (errorCode) => {
			if (errorCode === errorCodes.NONE && tombstones.size > 0) {
				this.logEvent("info", "transactional ids expired", {
					partition: this.partition,
					ids: tombstones.size
				});
				this.#expire(rest);
			} else this.#armExpiry();
		});
	}
};
// packages/coordinator/src/transaction-coordinator.ts
var TransactionCoordinator = class {
	#options;
	#shards;
	#listings = 0;
	constructor(options) {
		this.#options = options;
		this.#shards = new Shards({
			partitionCount: options.config.statePartitionCount,
			newShard: (place) => new TransactionShard(options, place)
		});
	}
	partitionFor(transactionalId) {
		return this.#shards.partitionFor(transactionalId);
	}
	elected(partition, leaderEpoch) {
		this.#shards.elected(partition, leaderEpoch);
	}
	resigned(partition) {
		this.#shards.resigned(partition);
	}
	stop() {
		this.#shards.stop();
	}
	async initProducerId(request) {
		const { transactionalId, transactionTimeoutMs } = request;
		if (isValidId(transactionalId) && (transactionTimeoutMs <= 0 || transactionTimeoutMs > this.#options.config.maxTimeoutMs)) return identityError(errorCodes.INVALID_TRANSACTION_TIMEOUT);
		const shard = this.#shardOf(transactionalId);
		if (typeof shard === "number") return identityError(shard);
		if (shard.stored.get(transactionalId) === null && !shard.admitsNewId()) return identityError(errorCodes.COORDINATOR_NOT_AVAILABLE);
		return shard.serve(request, (current, circumstances) => decideInit(current, request, circumstances), identityError);
	}
	async addPartitions(request) {
		const forAll = (errorCode) => request.partitions.map(() => errorCode);
		const shard = this.#shardOf(request.transactionalId);
		if (typeof shard === "number") return forAll(shard);
		const mayBeDeposed = (request.seenCoordinatorEpoch ?? -1) > shard.leaderEpoch;
		if (request.verifyOnly && !mayBeDeposed && hasAllPartitions(shard.stored.get(request.transactionalId), request)) return forAll(errorCodes.NONE);
		return shard.serve(request, (current, circumstances) => decideAdd(current, request, circumstances, mayBeDeposed), forAll);
	}
	async endTransaction(request) {
		const shard = this.#shardOf(request.transactionalId);
		if (typeof shard === "number") return identityError(shard);
		return shard.serve(request, (current, circumstances) => decideEnd(current, request, circumstances), identityError);
	}
	describe(transactionalId) {
		const shard = this.#shardOf(transactionalId);
		if (typeof shard === "number") return describeTransactionError(transactionalId, shard);
		const transaction = shard.stored.get(transactionalId);
		if (transaction === null) return describeTransactionError(transactionalId, errorCodes.TRANSACTIONAL_ID_NOT_FOUND);
		const due = shard.subjectOf(transactionalId)?.completion?.due;
		const topics = due === void 0 ? transaction.partitions : withPartitions(noPartitions, due);
		return {
			errorCode: errorCodes.NONE,
			transactionalId,
			transactionState: transaction.state,
			transactionTimeoutMs: transaction.timeoutMs,
			transactionStartTimeMs: transaction.startedMs,
			producerId: transaction.producerId,
			producerEpoch: transaction.producerEpoch,
			topics: Array.from(topics, ([topic, partitions]) => ({
				topic,
				partitions: [...partitions]
			}))
		};
	}
	describeOpen() {
		return [...this.#shards.values()].flatMap((shard) => [...shard.subjects()]).filter(({ stored }) => stored !== null && !isResting(stored)).map((active) => this.describe(active.transactionalId));
	}
	async list(request) {
		const shards = [...this.#shards.values()];
		const missing = shards.find((shard) => shard.availability !== errorCodes.NONE);
		if (missing?.availability === errorCodes.NOT_COORDINATOR) return listTransactionsError(errorCodes.COORDINATOR_NOT_AVAILABLE);
		if (missing !== void 0 || this.#listings >= 8) return listTransactionsError(errorCodes.COORDINATOR_LOAD_IN_PROGRESS);
		this.#listings++;
		const response = await listTransactions(shards.map((shard) => shard.stored.byId), request, this.#options);
		this.#listings--;
		return response;
	}
	counts() {
		const nowMs = this.#options.clock.monotonicMs();
		const counts = {
			ids: 0,
			ongoing: 0,
			completing: 0,
			oldestCompletingMs: 0
		};
		for (const shard of this.#shards.values()) {
			counts.ids += shard.stored.byId.size;
			for (const { stored, completion } of shard.subjects()) {
				if (stored?.state === "Ongoing") counts.ongoing++;
				if (completion === null) continue;
				counts.completing++;
				counts.oldestCompletingMs = Math.max(counts.oldestCompletingMs, nowMs - completion.sinceMs);
			}
		}
		return counts;
	}
	#shardOf(transactionalId) {
		if (!isValidId(transactionalId)) return errorCodes.INVALID_REQUEST;
		const shard = this.#shards.of(transactionalId);
		if (shard === void 0) return errorCodes.NOT_COORDINATOR;
		return shard.availability === errorCodes.NONE ? shard : shard.availability;
	}
};
const isValidId = ({ length }) => length > 0 && length <= 10900;
const describeTransactionError = (transactionalId, errorCode) => ({
	errorCode,
	transactionalId,
	transactionState: "",
	transactionTimeoutMs: 0,
	transactionStartTimeMs: 0,
	producerId: 0,
	producerEpoch: 0,
	topics: []
});
export { GroupCoordinator, TransactionCoordinator, coordinatorError, describeTransactionError, identityError, listTransactionsError, partitionFor };

//# sourceMappingURL=coordinator.js.map