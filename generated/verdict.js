// packages/chaos/src/history/keyed-log.ts
var KeyedLog = class {
	#writesByKey = new Map();
	#goneAt = new Map();
	#retentionMs;
	constructor({ retentionMs }) {
		this.#retentionMs = retentionMs;
	}
	add(key, write) {
		const writes = this.#writesByKey.get(key);
		if (writes === void 0) this.#writesByKey.set(key, [write]);
		else writes.push(write);
	}
	finish() {
		for (const writes of this.#writesByKey.values()) {
			writes.sort((a, b) => a.offset - b.offset || 0);
			let laterAt = 1e400;
			for (const write of writes.toReversed()) {
				const { value, isTombstone, invokedAt } = write;
				this.#goneAt.set(value, isTombstone ? 0 : Math.min(laterAt, this.expiresAt(write)));
				laterAt = Math.min(laterAt, invokedAt);
			}
		}
	}
	get writesByKey() {
		return this.#writesByKey;
	}
	expiresAt({ invokedAt }) {
		return invokedAt + this.#retentionMs;
	}
	mayBeGone(value, at) {
		return (this.#goneAt.get(value) ?? 1e400) <= at;
	}
};
// packages/chaos/src/history/seen-log.ts
var SeenLog = class {
	#valueByOffset = new Map();
	#offsetByValue = new Map();
	#offsets = null;
	contested = new Map();
	repeated = new Map();
	polled = new Set();
	polledEnd = 0;
	deletedBelow = 0;
	keyed = null;
	add(offset, value) {
		noteOne(this.#valueByOffset, this.contested, offset, value);
		noteOne(this.#offsetByValue, this.repeated, value, offset);
		this.#offsets = null;
	}
	offsetOf(value) {
		return this.#offsetByValue.get(value);
	}
	knowsBetween(from, to) {
		return this.between(from, to).next().done !== true;
	}
	*between(from, to) {
		const offsets = this.#sorted();
		let low = 0;
		let high = offsets.length;
		while (low < high) {
			const middle = low + high >> 1;
			if (offsets[middle] <= from) low = middle + 1;
			else high = middle;
		}
		for (let at = low; (offsets[at] ?? to) < to; at++) yield this.#valueByOffset.get(offsets[at]);
	}
	*inOrder() {
		for (const offset of this.#sorted()) yield this.#valueByOffset.get(offset);
	}
	#sorted() {
		this.#offsets ??= Float64Array.from(this.#valueByOffset.keys()).sort();
		return this.#offsets;
	}
};
function noteOne(first, more, key, found) {
	const known = first.get(key);
	if (known === void 0) first.set(key, found);
	else if (known !== found) more.set(key, (more.get(key) ?? new Set([known])).add(found));
}
function readsByValue({ polls }) {
	const read = new Set();
	for (const { records } of polls) for (const { value } of records) read.add(value);
	return read;
}
function statusIn(transactions, { status, transaction }) {
	const whole = transaction === void 0 ? void 0 : transactions.get(transaction)?.status;
	return whole === void 0 || status === "failed" ? status : whole === "acked" ? status : whole;
}
const transactionsById = ({ transactions }) => new Map(transactions.map((transaction) => [transaction.id, transaction]));
function seenLogs(history) {
	const logs = new Map();
	const logOf = (partition) => {
		const known = logs.get(partition);
		if (known) return known;
		const log = new SeenLog();
		logs.set(partition, log);
		return log;
	};
	for (const { partition, stream, records } of history.polls) {
		const log = logOf(partition);
		const isFinal = (history.finalStreams.get(partition) ?? stream) === stream;
		for (const { offset, value } of records) {
			log.add(offset, value);
			if (isFinal) log.polled.add(value);
			log.polledEnd = Math.max(log.polledEnd, offset + 1);
		}
	}
	const transactions = transactionsById(history);
	for (const send of history.sends) {
		const { partition, values, baseOffset, acks } = send;
		if (statusIn(transactions, send) !== "acked" || baseOffset < 0 || acks !== -1) continue;
		values.forEach((value, at) => logOf(partition).add(baseOffset + at, value));
	}
	for (const deletion of history.deletions) noteDeleted(logOf(deletion.partition), endOf$1(deletion));
	for (const { partition, offset } of history.logStarts) noteDeleted(logOf(partition), offset);
	for (const [partition, compacted] of history.compacted) logOf(partition).keyed = new KeyedLog(compacted);
	if (history.compacted.size > 0) noteKeys(history, logs);
	return logs;
}
function noteKeys(history, logs) {
	const transactions = transactionsById(history);
	for (const send of history.sends) {
		const { partition, values, keys, tombstones, process, acks, invokedAt } = send;
		const log = logs.get(partition);
		const status = statusIn(transactions, send);
		if (keys === void 0 || log === void 0 || status === "failed") continue;
		for (const [at, value] of values.entries()) log.keyed?.add(keys[at], {
			value,
			process,
			acks,
			status,
			invokedAt,
			isTombstone: tombstones?.includes(value) === true,
			offset: log.offsetOf(value) ?? 1e400
		});
	}
	for (const { keyed } of logs.values()) keyed?.finish();
}
function noteDeleted(log, below) {
	log.deletedBelow = Math.max(log.deletedBelow, below);
}
function endOf$1({ offset, status, lowWatermark }) {
	if (status === "failed") return 0;
	if (offset >= 0) return offset;
	return status === "acked" ? lowWatermark : 1e400;
}
// packages/chaos/src/history/aborted-read.ts
function* abortedReads(history) {
	const statusByValue = new Map();
	const transactions = transactionsById(history);
	for (const send of history.sends) {
		const status = statusIn(transactions, send);
		for (const value of send.values) statusByValue.set(value, status);
	}
	for (const { partition, records } of history.polls) for (const { offset, value } of records) {
		const status = statusByValue.get(value);
		if (status !== void 0 && status !== "failed") continue;
		yield {
			id: "G1a",
			name: "aborted-read",
			what: `${value} at ${partition}@${offset} ${status === "failed" ? "had failed" : "was never sent"}`,
			partition,
			values: [value],
			offsets: [offset]
		};
	}
}
// packages/chaos/src/history/committed-offsets.ts
function* lostCommits(history) {
	const byPlace = Map.groupBy(history.commits, placeOf);
	for (const read of history.offsetFetches) {
		if (history.deleted.has(read.partition)) continue;
		const commits = byPlace.get(placeOf(read)) ?? [];
		for (const commit of commits) {
			const { group, partition, offset, status, endedAt, generation } = commit;
			if (status !== "acked" || endedAt >= read.invokedAt || read.offset >= offset) continue;
			if (commits.some((other) => mayReplace(other, commit, read))) continue;
			yield {
				id: "G4",
				name: "lost-commit",
				what: `${group} committed ${offset} of ${partition} in generation ${generation}, and then read ${read.offset}`,
				partition,
				values: [],
				offsets: [offset, read.offset]
			};
		}
	}
}
const placeOf = ({ group, partition }) => `${group} ${partition}`;
const mayReplace = (other, commit, read) => other.offset === read.offset && other.status !== "failed" && other.generation >= commit.generation && other.invokedAt <= read.endedAt && (other.status !== "acked" || other.endedAt >= commit.invokedAt);
// packages/chaos/src/history/cycles.ts
function* readCycles(history) {
	if (history.polls.every(({ transaction }) => transaction === void 0)) {
		yield* readsOfTheFuture(history);
		return;
	}
	const ops = opsOf(history);
	const wr = readEdges(ops);
	const process = orderEdges(ops, (a, b) => a.process === b.process);
	const realtime = orderEdges(ops, () => true);
	const told = new Set();
	for (const [name, edges] of [
		["G1c", [wr]],
		["G1c-process", [wr, process]],
		["G1c-realtime", [wr, realtime]]
	]) for (const cycle of cyclesIn(ops, edges)) {
		if (cycle.some((op) => told.has(op))) continue;
		for (const op of cycle) told.add(op);
		yield cycleAnomaly(name, cycle);
	}
}
function* readsOfTheFuture(history) {
	const sentAt = new Map();
	for (const { values, invokedAt } of history.sends) for (const value of values) sentAt.set(value, invokedAt);
	for (const { partition, records, endedAt, process } of history.polls) for (const { offset, value } of records) {
		if (!((sentAt.get(value) ?? 0) > endedAt)) continue;
		yield {
			id: "T1",
			name: "G1c-realtime",
			what: `${process} reads ${value} at ${partition}@${offset} before it was sent`,
			partition,
			values: [value],
			offsets: [offset]
		};
	}
}
function cycleAnomaly(name, cycle) {
	const writes = cycle.flatMap((op) => op.writes);
	return {
		id: "T1",
		name,
		what: `${name}: ${cycle.map((op) => op.name).join(", ")} each come before the other`,
		partition: writes[0]?.partition ?? "",
		values: writes.map(({ value }) => value),
		offsets: []
	};
}
function opsOf(history) {
	const ops = [];
	const byTransaction = new Map();
	const make = (name, from) => {
		const { process, invokedAt, endedAt } = from;
		const op = {
			name,
			process,
			invokedAt,
			endedAt,
			writes: [],
			reads: []
		};
		ops.push(op);
		return op;
	};
	const failed = new Set();
	for (const transaction of history.transactions) {
		const { id, process, status } = transaction;
		if (status === "failed") failed.add(id);
		byTransaction.set(id, make(`transaction ${id} of ${process}`, transaction));
	}
	const opOf = (part, what) => {
		return (part.transaction === void 0 ? void 0 : byTransaction.get(part.transaction)) ?? make(`${what} of ${part.process}`, part);
	};
	const read = readsByValue(history);
	for (const send of history.sends) {
		if (send.status === "failed" || failed.has(send.transaction ?? -1)) continue;
		if (send.status !== "acked" && !send.values.some((value) => read.has(value))) continue;
		const { partition } = send;
		opOf(send, "a send").writes.push(...send.values.map((value) => ({
			partition,
			value
		})));
	}
	for (const poll of history.polls) {
		if (failed.has(poll.transaction ?? -1)) continue;
		opOf(poll, "a poll").reads.push(...poll.records.map(({ value }) => value));
	}
	return ops;
}
function readEdges(ops) {
	const writerOf = new Map();
	for (const op of ops) for (const { value } of op.writes) writerOf.set(value, op);
	const edges = new Map();
	for (const reader of ops) for (const value of reader.reads) {
		const writer = writerOf.get(value);
		if (writer !== void 0 && writer !== reader) add(edges, writer, reader);
	}
	return edges;
}
function orderEdges(ops, concerns) {
	const edges = new Map();
	const marks = ops.flatMap((op) => [{
		at: op.invokedAt,
		op,
		isEnd: false
	}, {
		at: op.endedAt,
		op,
		isEnd: true
	}]);
	marks.sort((a, b) => a.at - b.at || Number(a.isEnd) - Number(b.isEnd));
	const frontier = new Set();
	const before = new Map();
	for (const { op, isEnd } of marks) {
		if (isEnd) {
			for (const former of before.get(op) ?? []) frontier.delete(former);
			frontier.add(op);
			continue;
		}
		const formers = [...frontier].filter((former) => concerns(former, op));
		before.set(op, formers);
		for (const former of formers) add(edges, former, op);
	}
	return edges;
}
function add(edges, from, to) {
	const known = edges.get(from);
	if (known) known.add(to);
	else edges.set(from, new Set([to]));
}
function* cyclesIn(ops, edges) {
	const index = new Map();
	const low = new Map();
	const stack = [];
	const onStack = new Set();
	function* from(op) {
		for (const some of edges) yield* some.get(op) ?? [];
	}
	const visits = [];
	const enter = (op) => {
		index.set(op, index.size);
		low.set(op, index.size - 1);
		stack.push(op);
		onStack.add(op);
		visits.push({
			op,
			next: from(op)
		});
	};
	const lower = (op, to) => {
		low.set(op, Math.min(low.get(op) ?? to, to));
	};
	for (const start of ops) {
		if (index.has(start)) continue;
		enter(start);
		for (let visit = visits.at(-1); visit !== void 0; visit = visits.at(-1)) {
			const { op, next } = visit;
			const step = next.next();
			if (step.done !== true) {
				const to = step.value;
				if (!index.has(to)) enter(to);
				else if (onStack.has(to)) lower(op, index.get(to));
				continue;
			}
			visits.pop();
			const parent = visits.at(-1)?.op;
			if (parent !== void 0) lower(parent, low.get(op));
			if (low.get(op) !== index.get(op)) continue;
			const component = stack.splice(stack.indexOf(op));
			for (const one of component) onStack.delete(one);
			if (component.length > 1) yield component;
		}
	}
}
// packages/chaos/src/history/duplicate.ts
function* duplicates(history, logs = seenLogs(history)) {
	const suspects = new Set();
	for (const { repeated } of logs.values()) for (const value of repeated.keys()) suspects.add(value);
	if (suspects.size === 0) return;
	const once = new Set();
	for (const { atMostOnce, values } of history.sends) if (atMostOnce) {
		for (const value of values) if (suspects.has(value)) once.add(value);
	}
	for (const [partition, { repeated, deletedBelow }] of logs) for (const [value, found] of repeated) {
		if (!once.has(value)) continue;
		const offsets = [...found].filter((offset) => offset >= deletedBelow);
		if (offsets.length < 2) continue;
		yield {
			id: "I1",
			name: "duplicate",
			what: `duplicate: ${value} in ${partition} at ${offsets.join(" and ")}`,
			partition,
			values: [value],
			offsets
		};
	}
}
// packages/chaos/src/history/end-offsets.ts
function* endsThatGoBack(history) {
	const byPartition = Map.groupBy(history.endOffsets, ({ partition }) => partition);
	for (const [partition, told] of byPartition) yield* inPartition(partition, told);
}
function* inPartition(partition, told) {
	const byEnd = told.toSorted((a, b) => a.endedAt - b.endedAt);
	const highest = new Map();
	let ended = 0;
	for (const later of told.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
		for (let next = byEnd[ended]; next && next.endedAt < later.invokedAt; next = byEnd[++ended]) if (next.offset >= (highest.get(next.leaderEpoch)?.offset ?? 0)) highest.set(next.leaderEpoch, next);
		for (const earlier of highest.values()) {
			if (earlier.leaderEpoch > later.leaderEpoch || later.offset >= earlier.offset) continue;
			yield {
				id: "P6",
				name: "end-goes-back",
				what: `${partition} ended at ${earlier.offset} in epoch ${earlier.leaderEpoch}, then at ${later.offset} in epoch ${later.leaderEpoch}`,
				partition,
				values: [],
				offsets: [earlier.offset, later.offset]
			};
		}
	}
}
// packages/chaos/src/history/group-ownership.ts
function* groupAnomalies(history) {
	const owners = new Map();
	const generations = new Map();
	for (const { group, generation, memberId, partitions } of history.assignments) {
		const member = `${group} ${memberId}`;
		if (generation < (generations.get(member) ?? -1)) yield {
			id: "G2",
			name: "older-generation",
			what: `${member} goes back to generation ${generation}`,
			partition: partitions[0] ?? "",
			values: [],
			offsets: []
		};
		generations.set(member, generation);
		for (const partition of partitions) {
			const key = `${group} ${generation} ${partition}`;
			const owner = owners.get(key) ?? memberId;
			if (owner !== memberId) yield {
				id: "G1",
				name: "two-owners",
				what: `${partition} belongs to ${owner} and ${memberId} in generation ${generation}`,
				partition,
				values: [],
				offsets: []
			};
			owners.set(key, memberId);
		}
	}
}
// packages/chaos/src/history/log-starts.ts
function* logStartsThatGoBack({ logStarts }) {
	const byLeader = Map.groupBy(logStarts, ({ partition, leaderEpoch }) => `${partition} ${leaderEpoch}`);
	for (const told of byLeader.values()) yield* ofLeader(told);
}
function* ofLeader(told) {
	const byEnd = told.toSorted((a, b) => a.endedAt - b.endedAt);
	let ended = 0;
	let highest = 0;
	for (const later of told.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
		for (let next = byEnd[ended]; next && next.endedAt < later.invokedAt; next = byEnd[++ended]) highest = Math.max(highest, next.offset);
		if (later.offset >= highest) continue;
		const { partition, leaderEpoch, offset } = later;
		yield {
			id: "P14",
			name: "start-goes-back",
			what: `${partition} began at ${highest}, then at ${offset}, both in epoch ${leaderEpoch}`,
			partition,
			values: [],
			offsets: [highest, offset]
		};
	}
}
// packages/chaos/src/history/inconsistent-offsets.ts
function* inconsistentOffsets(history, logs = seenLogs(history)) {
	for (const [partition, { contested }] of logs) for (const [offset, found] of contested) {
		const values = [...found];
		yield {
			id: "P13",
			name: "inconsistent-offsets",
			what: `inconsistent offsets: ${values.join(" and ")} at ${partition}@${offset}`,
			partition,
			values,
			offsets: [offset]
		};
	}
}
// packages/chaos/src/history/lost-key.ts
function* keyOutcomes(history, logs, { countLeaderAcks }) {
	const isPromised = ({ status, acks }) => status === "acked" && (acks === -1 || acks === 1 && countLeaderAcks);
	const readAt = endOf(history);
	for (const [partition, log] of logs) {
		if (log.keyed === null) continue;
		if (history.deleted.has(partition) || !history.finallyRead.has(partition)) continue;
		for (const [key, writes] of log.keyed.writesByKey) {
			const promised = writes.filter(isPromised);
			const last = promised.findLast(({ offset }) => offset < 1e400) ?? promised.at(-1);
			if (last === void 0) continue;
			yield {
				partition,
				key,
				last,
				found: writes.findLast(({ value }) => log.polled.has(value)),
				mustBeThere: !mayBeDeleted$1(writes, last, log, log.keyed, readAt),
				cleaned: promised.filter((write) => write !== last && !log.polled.has(write.value)).length
			};
		}
	}
}
function mayBeDeleted$1(writes, last, log, keyed, readAt) {
	return last.offset < log.deletedBelow || keyed.expiresAt(last) <= readAt || writes.some((write) => write.isTombstone && mayStandFor(write, last));
}
function endOf({ polls, sends }) {
	let last = 0;
	for (const { endedAt } of polls) last = Math.max(last, endedAt);
	for (const { endedAt } of sends) if (endedAt < 1e400) last = Math.max(last, endedAt);
	return last;
}
function* lostKeys(history, logs = seenLogs(history), options = { countLeaderAcks: false }) {
	for (const outcome of keyOutcomes(history, logs, options)) {
		const { partition, key, last, found, mustBeThere } = outcome;
		if (found === void 0 ? !mustBeThere : mayStandFor(found, last)) continue;
		const what = last.isTombstone ? `the deletion ${last.value}` : `the value ${last.value}`;
		const place = last.offset < 1e400 ? `${partition}@${last.offset}` : partition;
		yield {
			id: "P1",
			name: found === void 0 ? "lost-key" : "stale-key",
			what: `${found === void 0 ? "lost key" : "stale key"}: ${what} of ${key}, acked at ${place}, is gone; ` + (found === void 0 ? "nothing is there" : `${found.value} at ${found.offset} is there`),
			partition,
			values: found === void 0 ? [last.value] : [found.value, last.value],
			offsets: [found, last].flatMap((write) => write === void 0 || write.offset === 1e400 ? [] : [write.offset])
		};
	}
}
const mayStandFor = (write, last) => last.offset === 1e400 || write.offset >= last.offset;
// packages/chaos/src/history/lost-write.ts
function* lostWrites(history, logs = seenLogs(history), options = { countLeaderAcks: false }) {
	const transactions = transactionsById(history);
	for (const send of history.sends) {
		const { acks, partition, values, baseOffset, process } = send;
		if (statusIn(transactions, send) !== "acked" || acks === 0 || acks === 1 && !options.countLeaderAcks) continue;
		if (history.deleted.has(partition) || !history.finallyRead.has(partition)) continue;
		const log = logs.get(partition);
		if (log !== void 0 && log.keyed !== null) continue;
		const polled = log?.polled;
		for (const [at, value] of values.entries()) {
			if (polled?.has(value) === true) continue;
			const offset = baseOffset < 0 ? baseOffset : baseOffset + at;
			if (mayBeDeleted(log, offset, value)) continue;
			const isUnseen = (log?.polledEnd ?? 0) <= offset;
			yield {
				id: "P1",
				name: isUnseen ? "unseen" : "lost-write",
				what: `${isUnseen ? "unseen" : "lost write"}: ${value} of ${process} in ${partition}, acked at ${offset}`,
				partition,
				values: [value],
				offsets: offset < 0 ? [] : [offset]
			};
		}
	}
}
function mayBeDeleted(log, offset, value) {
	if (log === void 0 || log.deletedBelow === 0) return false;
	const known = offset < 0 ? log.offsetOf(value) : offset;
	return known === void 0 || known < log.deletedBelow;
}
// packages/chaos/src/history/nonmonotonic-poll.ts
function* pollsOutOfOrder(history, logs = seenLogs(history)) {
	const transactions = transactionsById(history);
	const positions = new Map();
	const standsAt = (position, now) => {
		const { transaction, last, before } = position ?? {};
		if (transaction === void 0 || transaction === now) return last;
		const status = transactions.get(transaction)?.status;
		return status === "acked" ? last : status === "failed" ? before : void 0;
	};
	for (const { partition, stream, records, transaction, endedAt } of history.polls) {
		const key = `${stream} ${partition}`;
		const log = logs.get(partition);
		const position = positions.get(key);
		const start = standsAt(position, transaction);
		let last = start;
		for (const [at, { offset, value }] of records.entries()) {
			const former = last;
			last = offset;
			if (former === void 0 || offset === former + 1) continue;
			const goesBack = offset <= former;
			const from = Math.max(former, (log?.deletedBelow ?? 0) - 1);
			if (!goesBack && !leavesOut(log, from, offset, endedAt)) continue;
			yield {
				id: "P13",
				name: nameOf(goesBack, at > 0),
				what: `${goesBack ? "nonmonotonic poll" : "poll skip"}: ${key} reads ${offset} after ${former}`,
				partition,
				values: [value],
				offsets: [former, offset]
			};
		}
		const goesOn = transaction !== void 0 && position?.transaction === transaction;
		positions.set(key, {
			last,
			transaction,
			before: goesOn ? position.before : start
		});
	}
}
function leavesOut(log, from, to, at) {
	if (log === void 0) return false;
	const { keyed } = log;
	if (keyed === null) return log.knowsBetween(from, to);
	for (const value of log.between(from, to)) if (!keyed.mayBeGone(value, at)) return true;
	return false;
}
function nameOf(goesBack, isInternal) {
	if (goesBack) return isInternal ? "int-nonmonotonic-poll" : "nonmonotonic-poll";
	return isInternal ? "int-poll-skip" : "poll-skip";
}
// packages/chaos/src/history/realtime-inversion.ts
function* realtimeInversions(history) {
	const byPartition = new Map();
	for (const send of history.sends) {
		if (send.status !== "acked" || send.acks !== -1 || send.baseOffset < 0) continue;
		const sends = byPartition.get(send.partition) ?? [];
		sends.push(send);
		byPartition.set(send.partition, sends);
	}
	for (const [partition, sends] of byPartition) {
		const byInvocation = sends.toSorted((a, b) => a.invokedAt - b.invokedAt);
		const byEnd = sends.toSorted((a, b) => a.endedAt - b.endedAt);
		let acked = 0;
		let highest = -1;
		for (const send of byInvocation) {
			for (let next = byEnd[acked]; next && next.endedAt < send.invokedAt; next = byEnd[++acked]) highest = Math.max(highest, next.baseOffset);
			if (send.baseOffset > highest) continue;
			yield {
				id: "P15",
				name: "realtime-inversion",
				what: `realtime inversion: ${partition}@${send.baseOffset} after ${highest}`,
				partition,
				values: send.values,
				offsets: [send.baseOffset, highest]
			};
		}
	}
}
// packages/chaos/src/history/send-order.ts
function* sendsOutOfOrder(history, logs = seenLogs(history)) {
	const lastByLine = new Map();
	for (const send of history.sends) {
		const { partition, values, process, status, acks, baseOffset, atMostOnce } = send;
		const log = logs.get(partition);
		yield* withinBatch(send, (value) => log?.repeated.has(value) ? void 0 : log?.offsetOf(value));
		if (status !== "acked" || acks !== -1 || baseOffset < 0 || !atMostOnce) continue;
		const line = `${process} ${partition}`;
		const last = lastByLine.get(line);
		lastByLine.set(line, send);
		if (last === void 0 || last.invokedAt > send.invokedAt) continue;
		if (last.baseOffset < baseOffset) continue;
		if (last.endedAt > send.invokedAt && baseOffset < (log?.deletedBelow ?? 0)) continue;
		yield {
			id: "P15",
			name: "nonmonotonic-send",
			what: `nonmonotonic send: ${process} sent ${values[0]} after ${last.values[0]}, and it is stored before it in ${partition}`,
			partition,
			values: [...last.values, ...values],
			offsets: [last.baseOffset, baseOffset]
		};
	}
}
function* withinBatch({ partition, values, process, atMostOnce }, offsetOf) {
	if (!atMostOnce) return;
	for (let at = 1; at < values.length; at++) {
		const [former, value] = [values[at - 1], values[at]];
		const [before, offset] = [offsetOf(former), offsetOf(value)];
		if (before === void 0 || offset === void 0 || offset === before + 1) continue;
		yield {
			id: "P12",
			name: offset <= before ? "int-nonmonotonic-send" : "int-send-skip",
			what: `${process} sent ${former} and ${value} in one batch, and they are at ${before} and ${offset} of ${partition}`,
			partition,
			values: [former, value],
			offsets: [before, offset]
		};
	}
}
// packages/chaos/src/history/transactions.ts
function* brokenTransactions(history) {
	if (history.transactions.length === 0) return;
	const sendsOf = Map.groupBy(history.sends.filter(({ transaction }) => transaction !== void 0), ({ transaction }) => transaction);
	const written = new Map();
	for (const [transaction, sends] of sendsOf) for (const { values } of sends) for (const value of values) written.set(value, transaction);
	for (const { transaction, partition, records, process } of history.polls) {
		if (transaction === void 0) continue;
		for (const { offset, value } of records) {
			if (written.get(value) !== transaction) continue;
			yield {
				id: "T1",
				name: "precommitted-read",
				what: `${process} reads ${value} at ${partition}@${offset} in the transaction that writes it`,
				partition,
				values: [value],
				offsets: [offset]
			};
		}
	}
	const read = readsByValue(history);
	for (const sends of sendsOf.values()) yield* torn(history, sends, (value) => read.has(value));
}
function* torn({ finallyRead, deleted, compacted }, sends, isRead) {
	const seen = [];
	const missing = [];
	for (const { partition, values } of sends) {
		const isOwed = finallyRead.has(partition) && !deleted.has(partition) && !compacted.has(partition);
		for (const value of values) if (isRead(value)) seen.push([partition, value]);
		else if (isOwed) missing.push([partition, value]);
	}
	const [[partition, value] = []] = missing;
	if (seen.length === 0 || partition === void 0 || value === void 0) return;
	yield {
		id: "T1",
		name: "torn-transaction",
		what: `${seen.map(([, one]) => one).join(" ")} are read, ${missing.map(([, one]) => one).join(" ")} of the same transaction are not`,
		partition,
		values: [value],
		offsets: []
	};
}
function* hangingTransactions({ stableEnds }) {
	for (const { partition, lastStableOffset, highWatermark } of stableEnds) {
		if (lastStableOffset >= highWatermark) continue;
		yield {
			id: "T6",
			name: "hanging-transaction",
			what: `the transaction at ${partition}@${lastStableOffset} never ended, and holds readers back from the end at ${highWatermark}`,
			partition,
			values: [],
			offsets: [lastStableOffset]
		};
	}
}
// packages/chaos/src/history/checks.ts
function* findAnomalies(history, options, logs = seenLogs(history)) {
	yield* lostWrites(history, logs, options);
	yield* lostKeys(history, logs, options);
	yield* inconsistentOffsets(history, logs);
	yield* duplicates(history, logs);
	yield* abortedReads(history);
	yield* pollsOutOfOrder(history, logs);
	yield* sendsOutOfOrder(history, logs);
	yield* realtimeInversions(history);
	yield* brokenTransactions(history);
	yield* hangingTransactions(history);
	yield* readCycles(history);
	yield* endsThatGoBack(history);
	yield* logStartsThatGoBack(history);
	yield* groupAnomalies(history);
	yield* lostCommits(history);
}
// packages/chaos/src/history/evidence.ts
const operationsMax = 14;
const neighbours = 1;
function evidenceOf(history, anomaly) {
	const values = new Set(anomaly.values);
	const near = new Set();
	for (const offset of anomaly.offsets) for (let at = offset - neighbours; at <= offset + neighbours; at++) near.add(at);
	const operations = [];
	const transactionIds = new Set();
	for (const send of history.sends) {
		if (send.partition !== anomaly.partition) continue;
		if (!send.values.some((value) => values.has(value)) && !holdsOne(send, anomaly.offsets)) continue;
		operations.push(sendWords(send));
		transactionIds.add(send.transaction);
	}
	for (const transaction of history.transactions) if (transactionIds.has(transaction.id)) operations.push(transactionWords(transaction));
	for (const poll of history.polls) {
		if (poll.partition !== anomaly.partition) continue;
		const seen = poll.records.filter(({ offset, value }) => near.has(offset) || values.has(value));
		if (seen.length > 0) operations.push(pollWords(poll, seen));
	}
	return {
		...anomaly,
		operations: withFaults(history, operations)
	};
}
const holdsOne = ({ baseOffset, values, status }, offsets) => status === "acked" && baseOffset >= 0 && offsets.some((offset) => offset >= baseOffset && offset < baseOffset + values.length);
const range = (first, count) => count === 1 ? String(first) : `${first} to ${first + count - 1}`;
const acksWords = {
	[-1]: "acks=all",
	0: "acks=0",
	1: "acks=1"
};
function sendWords(send) {
	const { process, values, acks, invokedAt, endedAt, status, baseOffset } = send;
	const [first = 0] = values;
	const what = values.every((value, at) => value === first + at) ? range(first, values.length) : values.join(", ");
	const outcomes = {
		acked: `acknowledged ${baseOffset < 0 ? "" : `at offset ${range(baseOffset, values.length)} `}after ${(endedAt - invokedAt).toFixed(1)} ms`,
		failed: "refused",
		unknown: `no outcome known after ${(endedAt - invokedAt).toFixed(1)} ms`,
		open: "never answered"
	};
	return {
		at: invokedAt,
		process,
		what: `sends ${what} (${acksWords[acks]}): ${outcomes[status]}`
	};
}
const endingWords = {
	acked: "committed",
	failed: "aborted",
	unknown: "no outcome known",
	open: "never ended"
};
const transactionWords = ({ id, process, status, invokedAt, endedAt }) => ({
	at: status === "open" ? invokedAt : endedAt,
	process,
	what: `transaction ${id}: ${endingWords[status]}`
});
const pollWords = ({ process, stream, endedAt }, records) => ({
	at: endedAt,
	process: stream === process ? process : `${process} (${stream})`,
	what: `reads ${records.map(({ offset, value }) => `${value} at ${offset}`).join(", ")}`
});
function withFaults({ faults }, operations) {
	const sorted = operations.toSorted((a, b) => a.at - b.at);
	const half = operationsMax / 2;
	const shown = sorted.length <= operationsMax ? sorted : [...sorted.slice(0, half), ...sorted.slice(-7)];
	const first = shown[0]?.at ?? 0;
	const last = shown.at(-1)?.at ?? 0;
	const between = faults.filter(({ at }) => at >= first && at <= last).map(({ at, what, node }) => ({
		at,
		process: "fault",
		what: node < 0 ? what : `${what} node ${node}`
	}));
	const kept = between.length <= operationsMax ? between : [...between.slice(0, half), ...between.slice(-7)];
	return [...shown, ...kept].toSorted((a, b) => a.at - b.at);
}
// packages/chaos/src/history/history.ts
var History = class {
	sends = [];
	polls = [];
	endOffsets = [];
	deletions = [];
	logStarts = [];
	assignments = [];
	commits = [];
	offsetFetches = [];
	transactions = [];
	stableEnds = [];
	faults = [];
	compacted = new Map();
	deleted = new Set();
	finallyRead = new Set();
	finalStreams = new Map();
};
// packages/chaos/src/history/json-lines.ts
var HistoryFormatError = class extends Error {
	name = "HistoryFormatError";
};
const statuses = {
	ok: "acked",
	fail: "failed",
	info: "unknown"
};
const isWhole = (value) => Number.isSafeInteger(value);
function want(line, key, is, what) {
	const value = line[key];
	if (!is(value)) throw new HistoryFormatError(`"${key}" must be ${what}, not ${JSON.stringify(value)}`);
	return value;
}
const text = (line, key) => want(line, key, (value) => typeof value === "string", "a string");
const whole = (line, key) => want(line, key, isWhole, "a whole number");
const time = (line, key = "time") => want(line, key, (value) => typeof value === "number", "a time in milliseconds");
const wholes = (line, key) => want(line, key, (value) => Array.isArray(value) && value.every(isWhole), "an array of whole numbers");
const pairs = (line, key) => want(line, key, (value) => Array.isArray(value) && value.every((pair) => Array.isArray(pair) && pair.length === 2 && pair.every(isWhole)), "an array of [offset, value]");
const texts = (line, key) => want(line, key, (value) => Array.isArray(value) && value.every((each) => typeof each === "string"), "an array of strings");
var HistoryReader = class {
	#history;
	#open = new Map();
	constructor(history) {
		this.#history = history;
	}
	take(source) {
		if (source.trim() === "") return;
		const line = parse(source);
		const history = this.#history;
		switch (line["f"]) {
			case "send":
				if (line["type"] === "invoke") this.#begin(line, sendOf(line), history.sends);
				else this.#endSend(line);
				break;
			case "poll":
				history.polls.push({
					...who(line),
					stream: line["stream"] === void 0 ? text(line, "process") : text(line, "stream"),
					...when(line),
					records: pairs(line, "records").map(([offset, value]) => ({
						offset,
						value
					})),
					...inTransaction(line)
				});
				break;
			case "read-to-end":
				history.finallyRead.add(text(line, "partition"));
				if (line["stream"] !== void 0) history.finalStreams.set(text(line, "partition"), text(line, "stream"));
				break;
			case "delete":
				history.deleted.add(text(line, "partition"));
				break;
			case "compacted":
				history.compacted.set(text(line, "partition"), { retentionMs: line["retentionMs"] === void 0 ? 1e400 : time(line, "retentionMs") });
				break;
			case "stable-end":
				history.stableEnds.push({
					partition: text(line, "partition"),
					lastStableOffset: whole(line, "lastStableOffset"),
					highWatermark: whole(line, "highWatermark")
				});
				break;
			case "fault":
				history.faults.push(faultOf(line));
				break;
			case "note": break;
			default: this.#takeMore(line);
		}
	}
	#takeMore(line) {
		const history = this.#history;
		switch (line["f"]) {
			case "list-offset":
				history.endOffsets.push({
					...who(line),
					leaderEpoch: whole(line, "leaderEpoch"),
					offset: whole(line, "offset"),
					...when(line)
				});
				break;
			case "log-start":
				history.logStarts.push({
					...who(line),
					leaderEpoch: whole(line, "leaderEpoch"),
					offset: whole(line, "offset"),
					...when(line)
				});
				break;
			case "delete-records":
				if (line["type"] === "invoke") this.#begin(line, deletionOf(line), history.deletions);
				else this.#endDeletion(line);
				break;
			case "assign":
				history.assignments.push({
					process: text(line, "process"),
					group: text(line, "group"),
					generation: whole(line, "generation"),
					memberId: text(line, "member"),
					partitions: texts(line, "partitions"),
					at: time(line)
				});
				break;
			case "commit":
				if (line["type"] === "invoke") this.#begin(line, commitOf(line), history.commits);
				else this.#end(line);
				break;
			case "txn":
				if (line["type"] === "invoke") this.#begin(line, transactionOf(line), history.transactions);
				else this.#end(line);
				break;
			case "offset-fetch":
				history.offsetFetches.push({
					...who(line),
					group: text(line, "group"),
					offset: whole(line, "offset"),
					...when(line)
				});
				break;
			default: throw new HistoryFormatError(`"f" must name an operation, not ${JSON.stringify(line["f"])}`);
		}
	}
	#begin(line, begun, all) {
		const op = whole(line, "op");
		if (this.#open.has(op)) throw new HistoryFormatError(`operation ${op} begins a second time`);
		this.#open.set(op, begun);
		all.push(begun);
	}
	#end(line) {
		const op = whole(line, "op");
		const ended = this.#open.get(op);
		if (ended === void 0) throw new HistoryFormatError(`operation ${op} ends and never began`);
		const type = want(line, "type", (value) => typeof value === "string" && Object.hasOwn(statuses, value), "invoke, ok, fail or info");
		this.#open.delete(op);
		ended.status = statuses[type];
		ended.endedAt = time(line);
		return ended;
	}
	#endSend(line) {
		const ended = this.#end(line);
		if (!("values" in ended)) throw new HistoryFormatError(`operation ${whole(line, "op")} is no send`);
		if (ended.status === "acked" && line["offset"] !== void 0) ended.baseOffset = whole(line, "offset");
	}
	#endDeletion(line) {
		const ended = this.#end(line);
		if (!("lowWatermark" in ended)) throw new HistoryFormatError(`operation ${whole(line, "op")} is no deletion of records`);
		if (ended.status === "acked") ended.lowWatermark = whole(line, "lowWatermark");
	}
};
function parse(source) {
	try {
		const line = JSON.parse(source);
		if (typeof line === "object" && line !== null && !Array.isArray(line)) return line;
	} catch {}
	throw new HistoryFormatError(`this is no JSON object: ${source.slice(0, 80)}`);
}
const who = (line) => ({
	process: text(line, "process"),
	partition: text(line, "partition")
});
const when = (line) => ({
	invokedAt: line["invoked"] === void 0 ? time(line) : time(line, "invoked"),
	endedAt: time(line)
});
const open = {
	endedAt: Number.POSITIVE_INFINITY,
	status: "open"
};
const inTransaction = (line) => line["transaction"] === void 0 ? {} : { transaction: whole(line, "transaction") };
function keysOf(line) {
	if (line["keys"] === void 0) return {};
	const keys = texts(line, "keys");
	if (keys.length !== wholes(line, "values").length) throw new HistoryFormatError("\"keys\" must have one key for each of the \"values\"");
	return {
		keys,
		...line["tombstones"] === void 0 ? {} : { tombstones: wholes(line, "tombstones") }
	};
}
const sendOf = (line) => ({
	...who(line),
	values: wholes(line, "values"),
	...keysOf(line),
	acks: want(line, "acks", (value) => value === -1 || value === 0 || value === 1, "-1, 0 or 1"),
	atMostOnce: line["idempotent"] === true,
	invokedAt: time(line),
	...open,
	baseOffset: -1,
	...inTransaction(line)
});
const transactionOf = (line) => ({
	id: whole(line, "op"),
	process: text(line, "process"),
	invokedAt: time(line),
	...open
});
const deletionOf = (line) => ({
	...who(line),
	offset: whole(line, "offset"),
	invokedAt: time(line),
	...open,
	lowWatermark: -1
});
const commitOf = (line) => ({
	...who(line),
	group: text(line, "group"),
	offset: whole(line, "offset"),
	generation: whole(line, "generation"),
	invokedAt: time(line),
	...open
});
const faultOf = (line) => ({
	what: text(line, "what"),
	node: whole(line, "node"),
	at: time(line),
	harms: line["harms"] === true
});
// packages/chaos/src/history/progress.ts
const simultaneousMs = 100;
function faultCosts({ sends, faults }) {
	const harms = faults.filter((fault) => fault.harms).toSorted((a, b) => a.at - b.at);
	let lastAt = 0;
	const acksByPartition = new Map();
	for (const { partition, status, endedAt } of sends) {
		if (Number.isFinite(endedAt)) lastAt = Math.max(lastAt, endedAt);
		if (status !== "acked") continue;
		const acks = acksByPartition.get(partition) ?? [];
		acks.push(endedAt);
		acksByPartition.set(partition, acks);
	}
	const times = [...acksByPartition].map(([partition, acks]) => ({
		partition,
		acks: Float64Array.from(acks).sort()
	}));
	return harms.map((fault, at) => {
		const next = harms.find((other, later) => later > at && other.at - fault.at > simultaneousMs);
		const until = Math.min(next?.at ?? lastAt, lastAt);
		let worst = {
			fault,
			partition: "",
			silenceMs: 0
		};
		for (const { partition, acks } of times) {
			const silenceMs = longestGap(acks, fault.at, until, lastAt);
			if (silenceMs > worst.silenceMs) worst = {
				fault,
				partition,
				silenceMs
			};
		}
		return worst;
	});
}
function longestGap(acks, from, until, lastAt) {
	let low = 0;
	let high = acks.length;
	while (low < high) {
		const middle = low + high >> 1;
		if (acks[middle] <= from) low = middle + 1;
		else high = middle;
	}
	let longest = 0;
	for (let at = low; at <= acks.length; at++) {
		const earlier = acks[at - 1] ?? from;
		if (at > low && earlier >= until) break;
		longest = Math.max(longest, Math.min(acks[at] ?? lastAt, until) - earlier);
	}
	return longest;
}
function median(numbers) {
	const sorted = numbers.toSorted((a, b) => a - b);
	const upper = sorted[sorted.length >> 1] ?? 0;
	return ((sorted[sorted.length - 1 >> 1] ?? upper) + upper) / 2;
}
// packages/chaos/src/history/staleness.ts
function worstRealtimeLag(history) {
	const known = new Map();
	const note = (partition, offset, at) => {
		const offsets = known.get(partition) ?? new Map();
		known.set(partition, offsets);
		offsets.set(offset, Math.min(offsets.get(offset) ?? 1e400, at));
	};
	for (const { partition, records, endedAt } of history.polls) for (const { offset } of records) note(partition, offset, endedAt);
	for (const { partition, values, baseOffset, status, acks, endedAt, transaction } of history.sends) {
		if (status !== "acked" || acks !== -1 || baseOffset < 0) continue;
		if (transaction !== void 0) continue;
		note(partition, baseOffset + values.length - 1, endedAt);
	}
	const firstBeyond = new Map();
	for (const [partition, offsets] of known) firstBeyond.set(partition, suffixMinimum(offsets));
	const finalStreams = new Set(history.finalStreams.values());
	const finalReaders = new Set(history.polls.filter(({ stream }) => finalStreams.has(stream)).map(({ process }) => process));
	const lastSendAt = history.sends.reduce((last, { invokedAt }) => Math.max(last, invokedAt), 0);
	let worst = null;
	for (const { partition, records, invokedAt, process, stream } of history.polls) {
		const last = records.at(-1);
		if (last === void 0 || history.finalStreams.get(partition) === stream) continue;
		if (finalReaders.has(process) && invokedAt > lastSendAt) continue;
		const lagMs = invokedAt - (firstBeyond.get(partition)?.(last.offset) ?? 1e400);
		if (lagMs > (worst?.lagMs ?? 0)) worst = {
			lagMs,
			process,
			partition
		};
	}
	return worst;
}
function suffixMinimum(offsets) {
	const sorted = [...offsets].sort(([a], [b]) => a - b);
	const firstAt = new Float64Array(sorted.length + 1).fill(1e400);
	for (let at = sorted.length - 1; at >= 0; at--) firstAt[at] = Math.min(firstAt[at + 1], sorted[at][1]);
	return (offset) => {
		let low = 0;
		let high = sorted.length;
		while (low < high) {
			const middle = low + high >> 1;
			if (sorted[middle][0] <= offset) low = middle + 1;
			else high = middle;
		}
		return firstAt[low];
	};
}
// packages/chaos/src/history/verdict.ts
const losses = [
	"lost-write",
	"unseen",
	"lost-key",
	"stale-key"
];
const reorderings = [
	"realtime-inversion",
	"nonmonotonic-poll",
	"int-nonmonotonic-poll",
	"nonmonotonic-send",
	"int-nonmonotonic-send"
];
const evidencePerNameMax = 3;
function judge(history, options) {
	const anomalies = {};
	const shown = [];
	const logs = seenLogs(history);
	for (const anomaly of findAnomalies(history, options, logs)) {
		const count = (anomalies[anomaly.name] ?? 0) + 1;
		anomalies[anomaly.name] = count;
		if (count <= evidencePerNameMax) shown.push(anomaly);
	}
	const records = countRecords(history);
	const doubts = doubtsOf(history);
	const each = faultCosts(history);
	const silencesMs = each.map((cost) => cost.silenceMs);
	return {
		kept: shown.length === 0 && doubts.length === 0,
		records,
		transactions: countTransactions(history),
		compaction: countKeys(history, keyOutcomes(history, logs, options)),
		lost: losses.reduce((sum, name) => sum + (anomalies[name] ?? 0), 0),
		duplicated: anomalies.duplicate ?? 0,
		reordered: reorderings.reduce((sum, name) => sum + (anomalies[name] ?? 0), 0),
		anomalies,
		doubts,
		progress: {
			faults: each.length,
			silenceMedianMs: median(silencesMs),
			silenceMaxMs: silencesMs.reduce((most, next) => Math.max(most, next), 0),
			each
		},
		stalest: worstRealtimeLag(history),
		evidence: shown.map((anomaly) => evidenceOf(history, anomaly))
	};
}
function countTransactions({ transactions }) {
	const committed = transactions.filter(({ status }) => status === "acked").length;
	const aborted = transactions.filter(({ status }) => status === "failed").length;
	return {
		committed,
		aborted,
		unknown: transactions.length - committed - aborted
	};
}
function countRecords(history) {
	const { sends, polls } = history;
	const transactions = transactionsById(history);
	const counts = {
		acked: 0,
		failed: 0,
		unknown: 0,
		open: 0
	};
	let leaderOnly = 0;
	for (const send of sends) {
		const { values, acks } = send;
		const status = statusIn(transactions, send);
		counts[status] += values.length;
		if (status === "acked" && acks === 1) leaderOnly += values.length;
	}
	return {
		acknowledged: counts.acked,
		leaderOnly,
		unknown: counts.unknown + counts.open,
		refused: counts.failed,
		read: polls.reduce((sum, { records }) => sum + records.length, 0)
	};
}
const topicOf = (partition) => partition.replace(/\/\d+$/, "");
function countKeys({ compacted }, outcomes) {
	let keys = 0;
	let cleaned = 0;
	for (const outcome of outcomes) {
		keys++;
		cleaned += outcome.cleaned;
	}
	return {
		topics: new Set([...compacted.keys()].map(topicOf)).size,
		keys,
		cleaned
	};
}
function doubtsOf({ sends, finallyRead, deleted }) {
	const acknowledged = sends.filter(({ status, acks, values }) => status === "acked" && acks !== 0 && values.length > 0);
	if (acknowledged.length === 0) return ["nothing was acknowledged"];
	const unread = new Set();
	for (const { partition } of acknowledged) if (!finallyRead.has(partition) && !deleted.has(partition)) unread.add(partition);
	return [...unread].toSorted().map((partition) => `${partition} was not read to its end`);
}
export { History, HistoryFormatError, HistoryReader, SeenLog, evidenceOf, faultCosts, findAnomalies, judge, losses, median, readsByValue, reorderings, seenLogs, statusIn, transactionsById };

//# sourceMappingURL=verdict.js.map