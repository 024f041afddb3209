import { ByPartition, ClusterError, Slots, assert, emptyBytes, errorCodes, lend, letGo, must, partitionKey, passOn, share } from "./common.js";
import { DECOMPRESSED_BYTES_MAX, ProtocolError, batchBaseOffset, batchSizeBytes, crc32c, decodeBatch, decodeMarkerBatch, encodeBatch, encodeMarkerBatch, int16At, int32At, int64At, isTransactionalBatch, readBatchHeader, setInt16, setInt32, setInt64, stampAppendTime, stampBatch, uint32At, verifyBatchCrc } from "./protocol.js";
// packages/log/src/directory/checkpoints.ts
const decoder = new TextDecoder("utf-8", { fatal: false });
const encoder = new TextEncoder();
const textOf$1 = (bytes) => decoder.decode(bytes);
const bytesOf = (text) => encoder.encode(text);
function format(lines) {
	return bytesOf(`0\n${lines.length}\n${lines.map((line) => `${line}\n`).join("")}`);
}
function linesOf(bytes) {
	const [version, count, ...entries] = textOf$1(bytes).split("\n");
	if (version !== "0" || entries.pop() !== "") return null;
	return String(entries.length) === count ? entries : null;
}
function parseCount(text) {
	if (text === void 0 || !/^\d{1,16}$/.test(text)) return null;
	const value = Number(text);
	return Number.isSafeInteger(value) ? value : null;
}
function formatOffsets(entries) {
	const lines = [];
	for (const { topicName, partition, offset } of entries) lines.push(`${topicName} ${partition} ${offset}`);
	return format(lines);
}
function parseOffsets(bytes) {
	const lines = linesOf(bytes);
	if (lines === null) return null;
	const entries = [];
	for (const line of lines) {
		const [topicName, partitionText, offsetText, ...rest] = line.split(" ");
		const partition = parseCount(partitionText);
		const offset = parseCount(offsetText);
		if (!topicName || partition === null || offset === null || rest.length > 0) return null;
		entries.push({
			topicName,
			partition,
			offset
		});
	}
	return entries;
}
function formatEpochs(starts) {
	return format(starts.map(({ epoch, startOffset }) => `${epoch} ${startOffset}`));
}
function parseEpochs(bytes) {
	const lines = linesOf(bytes);
	if (lines === null) return null;
	const starts = [];
	for (const line of lines) {
		const [epochText, offsetText, ...rest] = line.split(" ");
		const epoch = parseCount(epochText);
		const startOffset = parseCount(offsetText);
		if (epoch === null || startOffset === null || rest.length > 0) return null;
		const previous = starts.at(-1);
		if (previous && (epoch <= previous.epoch || startOffset <= previous.startOffset)) return null;
		starts.push({
			epoch,
			startOffset
		});
	}
	return starts;
}
function formatCleanShutdown(brokerEpoch) {
	return bytesOf(JSON.stringify({
		version: 0,
		brokerEpoch
	}));
}
function parseCleanShutdown(bytes) {
	if (bytes.length === 0) return -1;
	try {
		const marker = JSON.parse(textOf$1(bytes));
		if (typeof marker !== "object" || marker === null) return null;
		const { version, brokerEpoch } = marker;
		if (version !== 0) return null;
		return typeof brokerEpoch === "number" && Number.isSafeInteger(brokerEpoch) ? brokerEpoch : -1;
	} catch {
		return null;
	}
}
// packages/log/src/directory/file-names.ts
const epochsFileName = "leader-epoch-checkpoint";
const metadataFileName = "partition.metadata";
const recoveryPointsFileName = "recovery-point-offset-checkpoint";
const highWatermarksFileName = "replication-offset-checkpoint";
const logStartOffsetsFileName = "log-start-offset-checkpoint";
const firstDirtyOffsetsFileName = "cleaner-offset-checkpoint";
const cleanShutdownFileName = ".kafka_cleanshutdown";
const lifeFileName = ".trimaran_life";
const truncatingFileName = ".trimaran_truncating";
const deletedSuffix = ".deleted";
const cleanedSuffix = ".cleaned";
const swapSuffix = ".swap";
const segmentFileKinds = [
	"index",
	"timeindex",
	"txnindex",
	"snapshot",
	"log"
];
function segmentFileName(baseOffset, kind) {
	return `${String(baseOffset).padStart(20, "0")}.${kind}`;
}
function segmentFilePath(directory, offset, kind) {
	return `${directory}/${segmentFileName(offset, kind)}`;
}
const segmentFilePattern = /^(\d{20})\.(log|index|timeindex|txnindex|snapshot)$/;
function parseSegmentFileName(name) {
	const match = segmentFilePattern.exec(name);
	if (match === null) return null;
	const baseOffset = Number(match[1]);
	if (!Number.isSafeInteger(baseOffset)) return null;
	return {
		baseOffset,
		kind: match[2]
	};
}
function partitionDirectoryName(topicName, partition) {
	return `${topicName}-${partition}`;
}
function parsePartitionDirectoryName(name) {
	const match = /^([A-Za-z0-9._-]{1,249})-(0|[1-9]\d{0,9})$/.exec(name);
	if (match === null) return null;
	const topicName = match[1];
	if (topicName === "." || topicName === "..") return null;
	return {
		topicName,
		partition: Number(match[2])
	};
}
function retiredDirectoryName(options) {
	const tail = `-${options.partition}.${options.unique}-${options.suffix}`;
	return options.topicName.slice(0, 255 - tail.length) + tail;
}
function isRetiredForDeletion(name) {
	return /^\S+-\d+\.\S+-delete$/.test(name);
}
function formatPartitionMetadata(topicId) {
	return `version: 0\ntopic_id: ${topicId}\n`;
}
function parsePartitionMetadata(text) {
	const match = /^version: 0\ntopic_id: ([A-Za-z0-9_-]{21}[AQgw])\n?$/.exec(text);
	return match === null ? null : match[1];
}
function parentOf(path) {
	const slash = path.lastIndexOf("/");
	if (slash < 0) return ".";
	return slash === 0 ? "/" : path.slice(0, slash);
}
// packages/log/src/shared-sync.ts
var SharedSync = class {
	#sync;
	#underWay = null;
	#next = null;
	constructor(sync) {
		this.#sync = sync;
	}
	request() {
		if (this.#underWay === null) {
			this.#underWay = this.#sync().finally(() => {
				this.#underWay = null;
			});
			return this.#underWay;
		}
		this.#next ??= this.#underWay.then(() => this.#startNext(), () => this.#startNext());
		return this.#next;
	}
	#startNext() {
		this.#next = null;
		return this.request();
	}
};
// packages/log/src/flusher.ts
const noFlushes = [];
var Flusher = class {
	#context;
	#segments;
	#epochs;
	#recoveryPoint;
	#logEndOffset;
	#isNew;
	#isDirectoryDirty;
	#isAbandoned = false;
	#unflushedSinceMs = null;
	#ends = noFlushes;
	#namesUnderWay = null;
	#flushes = null;
	constructor(segments, epochs, logEndOffset, durable) {
		this.#context = segments.context;
		this.#segments = segments;
		this.#epochs = epochs;
		this.#recoveryPoint = durable.recoveryPoint;
		this.#logEndOffset = logEndOffset;
		this.#isNew = durable.isNew;
		this.#isDirectoryDirty = durable.isNew;
	}
	get recoveryPoint() {
		return this.#recoveryPoint;
	}
	grewTo(logEndOffset) {
		this.#logEndOffset = logEndOffset;
		this.#unflushedSinceMs ??= this.#context.clock.monotonicMs();
	}
	cutTo(logEndOffset) {
		this.#logEndOffset = logEndOffset;
		this.#recoveryPoint = Math.min(this.#recoveryPoint, logEndOffset);
		for (const flush of this.#ends) flush.end = Math.min(flush.end, logEndOffset);
	}
	beganAt(offset) {
		this.#logEndOffset = offset;
		this.#recoveryPoint = offset;
	}
	namesChanged() {
		this.#isDirectoryDirty = true;
	}
	isDue(config, nowMonotonicMs) {
		if (this.#logEndOffset - this.#recoveryPoint >= config.flushMessages) return true;
		const sinceMs = this.#unflushedSinceMs;
		return sinceMs !== null && nowMonotonicMs - sinceMs >= config.flushMs;
	}
	flush() {
		this.#flushes ??= new SharedSync(() => this.flushTo(this.#logEndOffset));
		return this.#flushes.request();
	}
	async flushTo(target) {
		if (this.#context.failed !== null) throw this.#context.failed;
		if (!this.#segments.isOnDisk && this.#segments.unwritten === null) return;
		const flush = { end: target };
		this.#ends = [...this.#ends, flush];
		try {
			if (this.#segments.unwritten !== null) await this.#segments.unwritten;
			if (this.#isAbandoned) return;
			await this.#namesSynced();
			const startedMs = this.#context.clock.monotonicMs();
			for (const segment of this.#segments.all.slice()) if (this.#needsSync(segment, target)) await this.#sync(segment);
			if (this.#isAbandoned) return;
			if (this.writeEpochs()) await this.#context.disk.settled?.(this.#segments.directory);
			if (this.#isAbandoned) return;
			this.#recoveryPoint = Math.max(this.#recoveryPoint, flush.end);
			this.#unflushedSinceMs = this.#recoveryPoint < this.#logEndOffset ? startedMs : null;
		} catch (error) {
			if (this.#isAbandoned) return;
			throw this.#context.fail(error, this.#segments.directory);
		} finally {
			this.#ends = this.#ends.filter((other) => other !== flush);
		}
	}
	async #sync(segment) {
		const { clock } = this.#context;
		const startedMs = clock.monotonicMs();
		await segment.file.sync();
		this.#context.events.flushed(clock.monotonicMs() - startedMs);
	}
	#needsSync(segment, target) {
		const number = this.#segments.all.indexOf(segment);
		if (number < 0 || this.#isAbandoned || segment.isEmpty || segment.baseOffset >= target) return false;
		return this.#segments.endOffset(number, target) > this.#recoveryPoint;
	}
	writeEpochs() {
		if (!this.#epochs.isDirty) return false;
		const path = `${this.#segments.directory}/${epochsFileName}`;
		this.#context.disk.writeFileAtomic(path, formatEpochs(this.#epochs.starts));
		this.#epochs.written();
		return true;
	}
	syncNames() {
		const { disk } = this.#context;
		const { directory } = this.#segments;
		if (this.#isNew) {
			const metadata = disk.open(`${directory}/${metadataFileName}`);
			metadata.syncNow();
			metadata.close();
			disk.syncDirectory(parentOf(directory));
			disk.inOrder?.(directory);
			this.#isNew = false;
		}
		if (this.#isDirectoryDirty) {
			disk.syncDirectory(directory);
			this.#isDirectoryDirty = false;
		}
	}
	async #namesSynced() {
		while (this.#namesUnderWay !== null || this.#isNew || this.#isDirectoryDirty) {
			if (this.#isAbandoned) return;
			this.#namesUnderWay ??= this.#syncNamesLater().finally(() => {
				this.#namesUnderWay = null;
			});
			await this.#namesUnderWay;
		}
	}
	async #syncNamesLater() {
		const isNew = this.#isNew;
		this.#isNew = false;
		this.#isDirectoryDirty = false;
		await Promise.all([this.#context.nameSyncs.run(() => this.#syncOwnNames(isNew)), isNew && this.#context.namesOfLogs.request()]);
	}
	async #syncOwnNames(isNew) {
		if (this.#isAbandoned) return;
		const { directory } = this.#segments;
		const names = this.#context.disk.syncDirectoryLater(directory);
		await Promise.all([names, isNew && this.#syncIdentity(directory)]);
	}
	async #syncIdentity(directory) {
		const metadata = this.#context.disk.open(`${directory}/${metadataFileName}`);
		try {
			await metadata.sync();
		} finally {
			metadata.close();
		}
	}
	abandon() {
		this.#isAbandoned = true;
	}
};
// packages/log/src/leader-epochs.ts
const epochCountMax = 5e4;
const noStarts = [];
var LeaderEpochs = class {
	#starts;
	#isDirty;
	constructor(starts, isDirty) {
		this.#starts = starts.length === 0 ? noStarts : [...starts];
		this.#isDirty = isDirty;
	}
	get starts() {
		return this.#starts;
	}
	get isDirty() {
		return this.#isDirty;
	}
	get latestEpoch() {
		return this.#starts.at(-1)?.epoch ?? -1;
	}
	assign(epoch, startOffset) {
		const latest = this.#starts.at(-1);
		if (latest !== void 0 && epoch <= latest.epoch) {
			assert(epoch === latest.epoch, `leader epoch ${epoch} after ${latest.epoch}`);
			return;
		}
		while (this.#starts.length > 0 && this.#starts.at(-1).startOffset >= startOffset) this.#starts.pop();
		if (this.#starts.length === 0) this.#starts = [{
			epoch,
			startOffset
		}];
		else this.#starts.push({
			epoch,
			startOffset
		});
		if (this.#starts.length > epochCountMax) this.#starts.shift();
		this.#isDirty = true;
	}
	endOffset(epoch, logEndOffset) {
		const latest = this.#starts.at(-1);
		if (latest === void 0 || epoch < 0) return {
			epoch: -1,
			endOffset: -1
		};
		if (epoch === latest.epoch) return {
			epoch,
			endOffset: logEndOffset
		};
		if (epoch > latest.epoch) return {
			epoch: -1,
			endOffset: -1
		};
		const at = this.#floor(epoch);
		if (at < 0) return {
			epoch,
			endOffset: this.#starts[0].startOffset
		};
		return {
			epoch: this.#starts[at].epoch,
			endOffset: this.#starts[at + 1].startOffset
		};
	}
	epochAt(offset) {
		for (let at = this.#starts.length - 1; at >= 0; at--) {
			const start = this.#starts[at];
			if (start.startOffset <= offset) return start.epoch;
		}
		return -1;
	}
	#floor(epoch) {
		let low = -1;
		let high = this.#starts.length - 1;
		while (low < high) {
			const middle = low + high + 1 >>> 1;
			if (this.#starts[middle].epoch <= epoch) low = middle;
			else high = middle - 1;
		}
		return low;
	}
	truncateFromEnd(endOffset) {
		const kept = this.#starts.filter((start) => start.startOffset < endOffset);
		this.#replace(kept);
	}
	truncateFromStart(startOffset) {
		let first = -1;
		while (first + 1 < this.#starts.length && this.#starts[first + 1].startOffset <= startOffset) first++;
		if (first < 0) return;
		const [head, ...rest] = this.#starts.slice(first);
		if (first === 0 && head.startOffset === startOffset) return;
		this.#replace([{
			epoch: head.epoch,
			startOffset
		}, ...rest]);
		this.#isDirty = true;
	}
	clear() {
		this.#replace([]);
	}
	written() {
		this.#isDirty = false;
	}
	#replace(starts) {
		if (starts.length !== this.#starts.length) this.#isDirty = true;
		this.#starts = starts;
	}
};
const openTransactionCountMax = 1e4;
const exhaustedEpoch = 32767;
const undeterminedMax = 1e3;
const sequenceCount = 2 ** 31;
const silenceMs = 3e5;
const noEntries = new Map();
const noneOpen = new Map();
const noneUndetermined = [];
const next = { kind: "next" };
var ProducerStates = class {
	#entries = noEntries;
	#open = noneOpen;
	#firstOpenOffset = null;
	#undetermined = noneUndetermined;
	#changedAt = 0;
	#lookedAtWallMs = -1e400;
	#forgottenMarkerOffset = -1;
	get count() {
		return this.#entries.size;
	}
	get changedAt() {
		return this.#changedAt;
	}
	get(producerId) {
		return this.#entries.get(producerId);
	}
	entries() {
		return this.#entries.values();
	}
	*openTransactions() {
		for (const producerId of this.#open.keys()) yield this.#entries.get(producerId);
	}
	get undetermined() {
		return this.#undetermined;
	}
	check(header, marker, leaderEpoch, terms) {
		const entry = this.#entries.get(header.producerId);
		if (marker !== null) return checkMarker(entry, header, marker, terms?.markerVersion ?? 0);
		const opening = header.isTransactional ? this.#checkOpening(entry, header, leaderEpoch, terms?.guard) : null;
		if (entry === void 0) return opening ?? next;
		const duplicate = findDuplicate(entry, header);
		if (duplicate !== void 0) return {
			kind: "duplicate",
			batch: duplicate
		};
		return checkEpoch(entry, header) ?? opening ?? checkSequence(entry, header) ?? checkTransaction(entry, header);
	}
	#checkOpening(entry, header, leaderEpoch, guard) {
		if (entry !== void 0 && isInOpenTransaction(entry, header)) return null;
		if (this.#open.size >= 1e4 && !this.#open.has(header.producerId)) return rejected(errorCodes.NOT_ENOUGH_REPLICAS, `the partition has ${openTransactionCountMax} open transactions, which is the limit: try again when one has ended`);
		if (guard === void 0) return null;
		if (guard.leaderEpoch !== leaderEpoch || this.#forgottenMarkerOffset >= guard.logEndOffset) return rejected(errorCodes.NOT_ENOUGH_REPLICAS, "the partition has changed while the transaction was verified: try again");
		if ((entry?.markers?.lastUnfencedOffset ?? -1) >= guard.logEndOffset) return rejected(errorCodes.INVALID_TXN_STATE, `the transaction of producer ${header.producerId} has ended while the batch was verified`, "batch refused: its marker came first");
		if (entry !== void 0 || header.baseSequence <= guard.firstSequenceMax) return null;
		return rejected(errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER, `producer ${header.producerId} epoch ${header.producerEpoch}: sequence ${header.baseSequence}, expected ${guard.firstSequenceMax}`, "batch refused: an earlier one is due");
	}
	noteMarker({ producerId, lastOffset }, transactionVersion) {
		const entry = this.#entries.get(producerId);
		if (entry === void 0) return;
		entry.markers = {
			lastOffset,
			lastUnfencedOffset: transactionVersion < 2 ? lastOffset : entry.markers?.lastUnfencedOffset ?? -1
		};
	}
	apply(header, marker) {
		const entry = this.#touch(header.producerId);
		this.#changedAt = header.lastOffset + 1;
		if (entry.producerEpoch !== header.producerEpoch) {
			entry.producerEpoch = header.producerEpoch;
			entry.batches = [];
		}
		entry.lastTimestampMs = header.maxTimestampMs;
		entry.isSilent = false;
		if (marker !== null) return this.#end(entry, header, marker);
		if (header.baseSequence >= 0) {
			entry.batches.push({
				lastSequence: header.lastSequence,
				lastOffset: header.lastOffset,
				offsetDelta: header.lastOffsetDelta,
				timestampMs: header.maxTimestampMs
			});
			if (entry.batches.length > 5) entry.batches.shift();
		}
		if (header.isTransactional && entry.currentTransactionFirstOffset < 0) {
			entry.currentTransactionFirstOffset = header.baseOffset;
			this.#open.set(header.producerId, header.baseOffset);
			this.#firstOpenOffset ??= header.baseOffset;
		}
		return null;
	}
	#own() {
		if (this.#entries !== noEntries) return;
		this.#entries = new Map();
		this.#open = new Map();
		if (this.#undetermined === noneUndetermined) this.#undetermined = [];
	}
	#touch(producerId) {
		this.#own();
		let entry = this.#entries.get(producerId);
		if (entry === void 0) {
			if (this.#entries.size >= 5e4) this.#dropLongestSilent();
			entry = {
				producerId,
				producerEpoch: -1,
				coordinatorEpoch: -1,
				currentTransactionFirstOffset: -1,
				lastTimestampMs: -1,
				isSilent: false,
				batches: []
			};
		} else this.#entries.delete(producerId);
		this.#entries.set(producerId, entry);
		return entry;
	}
	#end(entry, header, marker) {
		entry.coordinatorEpoch = marker.coordinatorEpoch;
		const firstOffset = entry.currentTransactionFirstOffset;
		if (firstOffset < 0) return null;
		entry.currentTransactionFirstOffset = -1;
		this.#open.delete(header.producerId);
		if (firstOffset === this.#firstOpenOffset) this.#firstOpenOffset = this.#open.values().next().value ?? null;
		const decided = {
			firstOffset,
			lastOffset: header.lastOffset
		};
		this.#addUndetermined(decided);
		return {
			...decided,
			producerId: header.producerId,
			committed: marker.isCommit
		};
	}
	#addUndetermined(decided) {
		const list = this.#undetermined;
		while ((list.at(-1)?.firstOffset ?? -1) > decided.firstOffset) list.pop();
		list.push(decided);
		if (list.length <= undeterminedMax) return;
		const { firstOffset } = list.shift();
		list[0] = {
			firstOffset,
			lastOffset: list[0].lastOffset
		};
	}
	#dropLongestSilent() {
		for (const entry of this.#entries.values()) {
			if (entry.currentTransactionFirstOffset >= 0) continue;
			this.#forget(entry);
			return;
		}
	}
	#forget({ producerId, markers }) {
		this.#entries.delete(producerId);
		this.#forgottenMarkerOffset = Math.max(this.#forgottenMarkerOffset, markers?.lastOffset ?? -1);
	}
	firstUnstableOffset(highWatermark) {
		const list = this.#undetermined;
		while (list.length > 0) {
			const { firstOffset, lastOffset } = list[0];
			if (lastOffset >= highWatermark) return Math.min(firstOffset, this.#firstOpenOffset ?? firstOffset);
			list.shift();
		}
		return this.#firstOpenOffset;
	}
	firstOpenOffset() {
		return this.#firstOpenOffset;
	}
	expire(nowWallMs, expirationMs) {
		const sinceMs = nowWallMs - this.#lookedAtWallMs;
		if (sinceMs >= 0 && sinceMs < Math.min(silenceMs, expirationMs)) return 0;
		this.#lookedAtWallMs = nowWallMs;
		let expired = 0;
		for (const entry of this.#entries.values()) {
			const { isSilent } = entry;
			entry.isSilent = true;
			if (!isSilent || entry.currentTransactionFirstOffset >= 0) continue;
			if (nowWallMs - entry.lastTimestampMs < expirationMs) continue;
			this.#forget(entry);
			expired++;
		}
		return expired;
	}
	restore(entries, undetermined, offset) {
		this.#changedAt = offset;
		if (entries.length > 0) this.#own();
		for (const entry of entries) this.#entries.set(entry.producerId, entry);
		const open = entries.filter((entry) => entry.currentTransactionFirstOffset >= 0);
		open.sort((a, b) => a.currentTransactionFirstOffset - b.currentTransactionFirstOffset);
		for (const entry of open) this.#open.set(entry.producerId, entry.currentTransactionFirstOffset);
		this.#firstOpenOffset = open[0]?.currentTransactionFirstOffset ?? null;
		this.#undetermined = [];
		for (const decided of undetermined) this.#addUndetermined(decided);
	}
};
function rejected(errorCode, errorMessage, event) {
	return {
		kind: "rejected",
		errorCode,
		errorMessage,
		...event && { event }
	};
}
function findDuplicate(entry, header) {
	if (entry.producerEpoch !== header.producerEpoch || header.baseSequence < 0) return void 0;
	return entry.batches.find((batch) => batch.lastSequence === header.lastSequence && batch.offsetDelta === header.lastOffsetDelta);
}
const isInOpenTransaction = (entry, header) => entry.currentTransactionFirstOffset >= 0 && entry.producerEpoch === header.producerEpoch;
function checkEpoch(entry, header) {
	if (header.producerEpoch >= entry.producerEpoch) return null;
	return rejected(errorCodes.INVALID_PRODUCER_EPOCH, `producer ${header.producerId} has epoch ${entry.producerEpoch}, not ${header.producerEpoch}`);
}
function checkSequence(entry, header) {
	if (header.baseSequence < 0) return null;
	const last = header.producerEpoch !== entry.producerEpoch ? void 0 : entry.batches.at(-1);
	const expected = last === void 0 ? 0 : (last.lastSequence + 1) % sequenceCount;
	if (header.baseSequence === expected) return null;
	return rejected(errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER, `producer ${header.producerId} epoch ${header.producerEpoch}: sequence ${header.baseSequence}, expected ${expected}`);
}
function checkTransaction(entry, header) {
	if (entry.currentTransactionFirstOffset < 0 || header.isTransactional) return next;
	return rejected(errorCodes.INVALID_TXN_STATE, `producer ${header.producerId} has an open transaction, the batch is not part of it`);
}
function checkMarker(entry, header, marker, transactionVersion) {
	if (entry === void 0) return next;
	const stale = checkEpoch(entry, header);
	if (stale !== null) return stale;
	if (transactionVersion >= 2 && isInOpenTransaction(entry, header) && header.producerEpoch < exhaustedEpoch) return rejected(errorCodes.INVALID_PRODUCER_EPOCH, `the open transaction of producer ${header.producerId} needs a marker with an epoch above ${entry.producerEpoch}`);
	if (marker.coordinatorEpoch < entry.coordinatorEpoch) return rejected(errorCodes.TRANSACTION_COORDINATOR_FENCED, `the marker has coordinator epoch ${marker.coordinatorEpoch}, but the log has seen epoch ${entry.coordinatorEpoch}`);
	return next;
}
// packages/log/src/segment/pending-files.ts
const turnMs = 5;
const waitingBytesMax = 16777216;
var PendingFiles = class {
	#clock;
	#perTurn;
	#waiting = new Set();
	#waitingBytes = 0;
	#left;
	#spentMs = 0;
	#cancel = null;
	constructor(clock, perTurn) {
		this.#clock = clock;
		this.#perTurn = perTurn;
		this.#left = perTurn;
	}
	mustWait(sizeBytes) {
		return (this.#waiting.size > 0 || this.#isTurnUsedUp) && this.#waitingBytes + sizeBytes <= waitingBytesMax;
	}
	get #isTurnUsedUp() {
		return this.#left === 0 || this.#spentMs >= turnMs;
	}
	enqueue(file, sizeBytes) {
		this.#waiting.add(file);
		this.#waitingBytes += sizeBytes;
		this.#arm();
	}
	forget(file, sizeBytes) {
		if (this.#waiting.delete(file)) this.#waitingBytes -= sizeBytes;
	}
	runNow(create) {
		this.#arm();
		this.#left = Math.max(0, this.#left - 1);
		const startedMs = this.#clock.monotonicMs();
		try {
			create();
		} finally {
			this.#spentMs += this.#clock.monotonicMs() - startedMs;
		}
	}
	stop() {
		this.#cancel?.();
		this.#cancel = null;
	}
	#arm() {
		this.#cancel ??= this.#clock.wakeAt(this.#clock.monotonicMs(), () => this.#turn());
	}
	#turn() {
		this.#cancel = null;
		this.#left = this.#perTurn;
		this.#spentMs = 0;
		for (const file of this.#waiting) {
			if (this.#isTurnUsedUp) break;
			try {
				file.create();
			} catch (error) {
				if (!(error instanceof ClusterError)) throw error;
			}
		}
	}
};
var PendingFile = class {
	#creation;
	#write;
	#parts = [];
	#sizeBytes = 0;
	#written = null;
	constructor(creation, write) {
		this.#creation = creation;
		this.#write = write;
	}
	get written() {
		return this.#written?.promise ?? null;
	}
	hold(parts, sizeBytes) {
		const { queue } = this.#creation;
		if (!queue.mustWait(sizeBytes)) return false;
		if (this.#written === null) {
			this.#written = Promise.withResolvers();
			this.#written.promise.catch(() => void 0);
		}
		for (const part of parts) this.#parts.push(new Uint8Array(part));
		this.#sizeBytes += sizeBytes;
		queue.enqueue(this, sizeBytes);
		return true;
	}
	create() {
		const { queue } = this.#creation;
		queue.runNow(() => {
			queue.forget(this, this.#sizeBytes);
			try {
				const written = this.#write(this.#creation.open(), this.#parts);
				this.#written?.resolve(written ?? void 0);
			} catch (error) {
				const failure = this.#creation.fail(error);
				this.#written?.reject(failure);
				throw failure;
			}
		});
	}
	cancel() {
		this.#creation.queue.forget(this, this.#sizeBytes);
		this.#written?.resolve();
	}
};
// packages/log/src/segment/file-pool.ts
var FilePool = class {
	#disk;
	#openCountMax;
	#open = new Map();
	#newest = null;
	constructor(disk, openCountMax) {
		assert(openCountMax >= 1, "a file pool holds at least one open file");
		this.#disk = disk;
		this.#openCountMax = openCountMax;
	}
	handle(file) {
		let handle = this.#open.get(file);
		if (handle !== void 0) {
			if (this.#newest !== file) {
				this.#open.delete(file);
				this.#open.set(file, handle);
				this.#newest = file;
			}
			return handle;
		}
		handle = this.#disk.open(file.path, { sizeBytes: file.sizeBytes });
		this.adopt(file, handle);
		return handle;
	}
	adopt(file, handle) {
		this.#open.set(file, handle);
		this.#newest = file;
		if (this.#open.size > this.#openCountMax) this.#closeOldest();
	}
	close(file) {
		const handle = this.#open.get(file);
		if (handle === void 0) return;
		this.#open.delete(file);
		if (this.#newest === file) this.#newest = null;
		handle.close();
	}
	#closeOldest() {
		for (const [file, handle] of this.#open) {
			if (file.callsUnderWay > 0 || file === this.#newest) continue;
			this.#open.delete(file);
			handle.close();
			return;
		}
	}
};
var PooledFile = class PooledFile {
	#pool;
	#pending = null;
	#written = null;
	path;
	#sizeBytes;
	#isClosed = false;
	callsUnderWay = 0;
	constructor(pool, path, sizeBytes) {
		this.#pool = pool;
		this.path = path;
		this.#sizeBytes = sizeBytes;
	}
	static openExisting(pool, disk, path) {
		const handle = disk.open(path);
		const file = new PooledFile(pool, path, handle.sizeBytes);
		handle.close();
		return file;
	}
	static create(pool, disk, path) {
		const file = new PooledFile(pool, path, 0);
		pool.adopt(file, openCutTo(disk, path, 0));
		return file;
	}
	static pending(pool, path, creation) {
		const file = new PooledFile(pool, path, 0);
		file.#pending = new PendingFile(creation, (handle, parts) => {
			pool.adopt(file, handle);
			if (parts.length > 0) handle.append(parts);
			file.#pending = null;
			file.#written = handle.written ?? null;
			return file.#written;
		});
		return file;
	}
	get unwritten() {
		return this.#pending?.written ?? this.#written;
	}
	ensureCreated() {
		this.#pending?.create();
	}
	get isPending() {
		return this.#pending !== null;
	}
	get #handle() {
		this.ensureCreated();
		return this.#pool.handle(this);
	}
	get sizeBytes() {
		return this.#sizeBytes;
	}
	append(parts, sizeBytes) {
		if (this.#pending === null || !this.#pending.hold(parts, sizeBytes)) {
			const handle = this.#handle;
			handle.append(parts);
			this.#written = handle.written ?? null;
		}
		this.#sizeBytes += sizeBytes;
	}
	read(position, lengthBytes) {
		return this.#handle.read(position, lengthBytes);
	}
	readLater(position, lengthBytes) {
		return this.#underWay((handle) => handle.readLater(position, lengthBytes));
	}
	truncate(sizeBytes) {
		const handle = this.#handle;
		handle.truncate(sizeBytes);
		handle.syncNow();
		this.#sizeBytes = sizeBytes;
	}
	sync() {
		return this.#underWay((handle) => handle.sync());
	}
	async #underWay(call) {
		const handle = this.#handle;
		this.callsUnderWay++;
		try {
			return await call(handle);
		} finally {
			this.callsUnderWay--;
			if (this.callsUnderWay === 0 && this.#isClosed) this.#pool.close(this);
		}
	}
	syncNow() {
		this.#handle.syncNow();
	}
	close() {
		this.#pending?.cancel();
		this.#isClosed = true;
		this.rest();
	}
	rest() {
		if (this.callsUnderWay === 0) this.#pool.close(this);
	}
	get isClosed() {
		return this.#isClosed;
	}
};
function openCutTo(disk, path, sizeBytes) {
	const needsCut = sizeBytes > 0 || disk.exists(path);
	const file = disk.open(path, { create: true });
	try {
		if (needsCut) file.truncate(sizeBytes);
		return file;
	} catch (error) {
		file.close();
		throw error;
	}
}
// packages/log/src/segment/reading.ts
function* fromDisk(read) {
	return yield read;
}
function readBytes(file, position, lengthBytes) {
	return fromDisk({
		file,
		now: () => file.read(position, lengthBytes),
		later: () => file.readLater(position, lengthBytes)
	});
}
function* readWholeFile(disk, path) {
	if (!disk.exists(path)) return null;
	return yield* fromDisk({
		now: () => disk.readFile(path),
		later: async () => await disk.readFileLater?.(path) ?? disk.readFile(path)
	});
}
function outcomeNow(read) {
	try {
		return { value: read.now() };
	} catch (error) {
		return { error };
	}
}
async function outcomeLater(read) {
	try {
		return { value: await read.later() };
	} catch (error) {
		return { error };
	}
}
function resume(work, outcome) {
	return "error" in outcome ? work.throw(outcome.error) : work.next(outcome.value);
}
function readNow(work) {
	let next = work.next();
	while (next.done !== true) next = resume(work, outcomeNow(next.value));
	return next.value;
}
function readLater(begin, version) {
	const work = begin();
	const first = work.next();
	if (first.done === true) return first.value;
	const begunIn = version();
	const goOn = async () => {
		let next = first;
		while (next.done !== true) {
			const read = next.value;
			const isOutdated = () => version() !== begunIn || read.file?.isClosed === true;
			const outcome = isOutdated() ? null : await outcomeLater(read);
			if (outcome === null || isOutdated()) return readLater(begin, version);
			next = resume(work, outcome);
		}
		return next.value;
	};
	return goOn();
}
// packages/log/src/producers/producer-snapshot.ts
const snapshotVersion = 1;
const entriesAt = 6;
const headBytes = 10;
const entryBytes = 46;
const extensionMark = 0x54524931;
const olderBatchBytes = 24;
const decidedBytes = 16;
const summaryBytes = 56;
const summaryFlag = 1;
const epochsFlag = 2;
function encodeProducerSnapshot(states, { summary, epochsCrc }) {
	const entries = [...states.entries()];
	let olderCount = 0;
	for (const entry of entries) olderCount += Math.max(0, entry.batches.length - 1);
	const bytes = new Uint8Array(headBytes + entries.length * entryBytes + 4 + entries.length + olderCount * olderBatchBytes + 4 + states.undetermined.length * decidedBytes + 1 + (summary === null ? 0 : summaryBytes) + (epochsCrc === null ? 0 : 4));
	setInt16(bytes, 0, snapshotVersion);
	setInt32(bytes, entriesAt, entries.length);
	let at = headBytes;
	for (const entry of entries) at = writeEntry(bytes, at, entry);
	setInt32(bytes, at, extensionMark);
	at += 4;
	for (const entry of entries) at = writeOlderBatches(bytes, at, entry);
	setInt32(bytes, at, states.undetermined.length);
	at += 4;
	for (const decided of states.undetermined) {
		setInt64(bytes, at, decided.firstOffset);
		setInt64(bytes, at + 8, decided.lastOffset);
		at += decidedBytes;
	}
	bytes[at++] = (summary === null ? 0 : summaryFlag) | (epochsCrc === null ? 0 : epochsFlag);
	if (summary !== null) {
		writeSummary(bytes, at, summary);
		at += summaryBytes;
	}
	if (epochsCrc !== null) setInt32(bytes, at, epochsCrc);
	setInt32(bytes, 2, crc32c(bytes, entriesAt, bytes.length));
	return bytes;
}
function writeEntry(bytes, at, entry) {
	const last = entry.batches.at(-1);
	setInt64(bytes, at, entry.producerId);
	setInt16(bytes, at + 8, entry.producerEpoch);
	setInt32(bytes, at + 10, last?.lastSequence ?? -1);
	setInt64(bytes, at + 14, last?.lastOffset ?? -1);
	setInt32(bytes, at + 22, last?.offsetDelta ?? 0);
	setInt64(bytes, at + 26, entry.lastTimestampMs);
	setInt32(bytes, at + 34, entry.coordinatorEpoch);
	setInt64(bytes, at + 38, entry.currentTransactionFirstOffset);
	return at + entryBytes;
}
function writeOlderBatches(bytes, at, entry) {
	const olderCount = Math.max(0, entry.batches.length - 1);
	bytes[at++] = olderCount;
	for (const batch of entry.batches.slice(0, olderCount)) {
		setInt32(bytes, at, batch.lastSequence);
		setInt64(bytes, at + 4, batch.lastOffset);
		setInt32(bytes, at + 12, batch.offsetDelta);
		setInt64(bytes, at + 16, batch.timestampMs);
		at += olderBatchBytes;
	}
	return at;
}
function writeSummary(bytes, at, summary) {
	setInt64(bytes, at, summary.baseOffset);
	setInt64(bytes, at + 8, summary.sizeBytes);
	setInt64(bytes, at + 16, summary.maxTimestampMs);
	setInt64(bytes, at + 24, summary.offsetOfMaxTimestamp);
	setInt64(bytes, at + 32, summary.bytesSinceIndexEntry);
	setInt32(bytes, at + 40, summary.indexIntervalBytes);
	setInt32(bytes, at + 44, summary.offsetsCrc);
	setInt32(bytes, at + 48, summary.timesCrc);
	setInt32(bytes, at + 52, summary.abortedCrc);
}
function decodeProducerSnapshot(bytes) {
	if (bytes.length < headBytes) return null;
	if (int16At(bytes, 0) !== snapshotVersion) return null;
	if (uint32At(bytes, 2) !== crc32c(bytes, entriesAt, bytes.length)) return null;
	const count = int32At(bytes, entriesAt);
	if (count < 0) return null;
	let at = headBytes;
	if (at + count * entryBytes > bytes.length) return null;
	const entries = [];
	for (let number = 0; number < count; number++) {
		entries.push(readEntry(bytes, at));
		at += entryBytes;
	}
	return at + 4 <= bytes.length && int32At(bytes, at) === extensionMark ? readExtension(bytes, at + 4, entries) : {
		entries,
		undetermined: [],
		summary: null,
		epochsCrc: null
	};
}
function readEntry(bytes, at) {
	const lastSequence = int32At(bytes, at + 10);
	const timestampMs = int64At(bytes, at + 26);
	const last = {
		lastSequence,
		lastOffset: int64At(bytes, at + 14),
		offsetDelta: int32At(bytes, at + 22),
		timestampMs
	};
	return {
		producerId: int64At(bytes, at),
		producerEpoch: int16At(bytes, at + 8),
		coordinatorEpoch: int32At(bytes, at + 34),
		currentTransactionFirstOffset: int64At(bytes, at + 38),
		lastTimestampMs: timestampMs,
		isSilent: false,
		batches: lastSequence < 0 ? [] : [last]
	};
}
function readExtension(bytes, start, entries) {
	let at = start;
	const room = (neededBytes) => at + neededBytes <= bytes.length;
	for (const entry of entries) {
		if (!room(1)) return null;
		const olderCount = bytes[at++];
		if (olderCount >= 5 || !room(olderCount * olderBatchBytes)) return null;
		const older = [];
		for (let number = 0; number < olderCount; number++, at += olderBatchBytes) older.push({
			lastSequence: int32At(bytes, at),
			lastOffset: int64At(bytes, at + 4),
			offsetDelta: int32At(bytes, at + 12),
			timestampMs: int64At(bytes, at + 16)
		});
		entry.batches.unshift(...older);
	}
	if (!room(4)) return null;
	const decidedCount = int32At(bytes, at);
	at += 4;
	if (decidedCount < 0 || !room(decidedCount * decidedBytes + 1)) return null;
	const undetermined = [];
	for (let number = 0; number < decidedCount; number++, at += decidedBytes) undetermined.push({
		firstOffset: int64At(bytes, at),
		lastOffset: int64At(bytes, at + 8)
	});
	const flags = bytes[at++];
	const hasSummary = (flags & summaryFlag) !== 0;
	const hasEpochs = (flags & epochsFlag) !== 0;
	if (!room((hasSummary ? summaryBytes : 0) + (hasEpochs ? 4 : 0))) return null;
	return {
		entries,
		undetermined,
		summary: hasSummary ? readSummary(bytes, at) : null,
		epochsCrc: hasEpochs ? uint32At(bytes, at + (hasSummary ? summaryBytes : 0)) : null
	};
}
function readSummary(bytes, at) {
	return {
		baseOffset: int64At(bytes, at),
		sizeBytes: int64At(bytes, at + 8),
		maxTimestampMs: int64At(bytes, at + 16),
		offsetOfMaxTimestamp: int64At(bytes, at + 24),
		bytesSinceIndexEntry: int64At(bytes, at + 32),
		indexIntervalBytes: uint32At(bytes, at + 40),
		offsetsCrc: uint32At(bytes, at + 44),
		timesCrc: uint32At(bytes, at + 48),
		abortedCrc: uint32At(bytes, at + 52)
	};
}
// packages/log/src/producers/snapshots.ts
function pathOf$1(directory, offset) {
	return segmentFilePath(directory, offset, "snapshot");
}
function* readSnapshot(disk, directory, offset) {
	const bytes = yield* readWholeFile(disk, pathOf$1(directory, offset));
	return bytes && decodeProducerSnapshot(bytes);
}
function* keptOfSnapshot(disk, directory, offset) {
	const snapshot = yield* readSnapshot(disk, directory, offset);
	if (snapshot === null) return null;
	const states = new ProducerStates();
	states.restore(snapshot.entries, snapshot.undetermined, offset);
	return {
		directory,
		offset,
		states,
		epochsCrc: snapshot.epochsCrc
	};
}
function writeSnapshot(disk, target, states, vouched) {
	const file = openCutTo(disk, pathOf$1(target.directory, target.offset), 0);
	try {
		file.append([encodeProducerSnapshot(states, vouched)]);
	} finally {
		file.close();
	}
}
function disclaimSegment(disk, kept) {
	const path = pathOf$1(kept.directory, kept.offset);
	if (!disk.exists(path)) return;
	const bytes = encodeProducerSnapshot(kept.states, {
		summary: null,
		epochsCrc: kept.epochsCrc
	});
	disk.writeFileAtomic(path, bytes);
}
function snapshotOffsets(disk, directory) {
	const offsets = [];
	for (const name of disk.list(directory)) {
		const parsed = parseSegmentFileName(name);
		if (parsed?.kind === "snapshot") offsets.push(parsed.baseOffset);
	}
	return offsets.reverse();
}
function removeSnapshots(disk, directory, isUnwanted) {
	const unwanted = snapshotOffsets(disk, directory).filter(isUnwanted);
	for (const offset of unwanted) disk.removeFile(pathOf$1(directory, offset));
	if (unwanted.length > 0) disk.syncDirectory(directory);
}
function appendAborted(index, aborted) {
	const at = index.push();
	const { bytes } = index;
	setInt16(bytes, at, 0);
	setInt64(bytes, at + 2, aborted.producerId);
	setInt64(bytes, at + 10, aborted.firstOffset);
	setInt64(bytes, at + 18, aborted.lastOffset);
	setInt64(bytes, at + 26, aborted.lastStableOffset);
}
function abortedAt(index, number) {
	const at = number * 34;
	const { bytes } = index;
	return {
		producerId: int64At(bytes, at + 2),
		firstOffset: int64At(bytes, at + 10),
		lastOffset: int64At(bytes, at + 18),
		lastStableOffset: int64At(bytes, at + 26)
	};
}
function abortedCountBelow(index, offset) {
	const { bytes } = index;
	return index.countWhile((at) => int64At(bytes, at + 18) < offset);
}
function truncateAborted(index, endOffset) {
	index.truncateTo(abortedCountBelow(index, endOffset));
}
// packages/log/src/producers/replay.ts
function applyBatch(states, header, marker, indexes) {
	if (header.producerId < 0 || header.isControl && marker === null) return;
	const decided = states.apply(header, marker);
	if (decided === null || decided.committed || indexes === null) return;
	appendAborted(indexes.aborted, {
		producerId: decided.producerId,
		firstOffset: decided.firstOffset,
		lastOffset: decided.lastOffset,
		lastStableOffset: states.firstOpenOffset() ?? decided.lastOffset + 1
	});
}
function applyScanned(states, batch, indexes) {
	const marker = batch.header.isControl ? decodeMarkerBatch(batch.bytes()) : null;
	applyBatch(states, batch.header, marker, indexes);
}
function* replayProducers(disk, directory, segments, endOffset) {
	const states = new ProducerStates();
	const logFrom = Math.min(segments[0]?.baseOffset ?? endOffset, endOffset);
	let from = logFrom;
	for (const offset of snapshotOffsets(disk, directory)) {
		if (offset > endOffset) continue;
		if (offset < logFrom) break;
		const snapshot = yield* readSnapshot(disk, directory, offset);
		if (snapshot === null) continue;
		states.restore(snapshot.entries, snapshot.undetermined, offset);
		from = offset;
		break;
	}
	if (from >= endOffset) return states;
	const first = segments.findLastIndex((segment) => segment.baseOffset <= from);
	for (const segment of segments.slice(first)) {
		if (segment.baseOffset >= endOffset) break;
		yield* segment.scan({ from: 0 }, (batch) => {
			if (batch.header.baseOffset >= endOffset) return false;
			if (batch.header.lastOffset >= from) applyScanned(states, batch, null);
			return true;
		});
	}
	return states;
}
// packages/log/src/segment/index-entries.ts
const firstCapacity = 8;
var IndexEntries = class IndexEntries {
	entryBytes;
	path;
	#bytes;
	#count = 0;
	#writtenCount = 0;
	#fileHoldsMore = false;
	#isWrittenEmpty = false;
	constructor(path, entryBytes, bytes) {
		this.path = path;
		this.entryBytes = entryBytes;
		this.#bytes = bytes;
	}
	static empty(path, entryBytes, options) {
		const entries = new IndexEntries(path, entryBytes, new Uint8Array(0));
		entries.#isWrittenEmpty = options.isWrittenEmpty;
		entries.#fileHoldsMore = true;
		return entries;
	}
	static fromFile(path, entryBytes, bytes) {
		if (bytes.length % entryBytes !== 0) return null;
		const entries = new IndexEntries(path, entryBytes, bytes);
		entries.#count = bytes.length / entryBytes;
		entries.#writtenCount = entries.#count;
		return entries;
	}
	get count() {
		return this.#count;
	}
	get capacityBytes() {
		return this.#bytes.length;
	}
	get bytes() {
		return this.#bytes;
	}
	get content() {
		return this.#bytes.subarray(0, this.#count * this.entryBytes);
	}
	get isDirty() {
		return this.#fileHoldsMore || this.#writtenCount < this.#count;
	}
	push() {
		const at = this.#count * this.entryBytes;
		if (at === this.#bytes.length) {
			const grown = new Uint8Array(Math.max(firstCapacity * this.entryBytes, at * 2));
			grown.set(this.#bytes);
			this.#bytes = grown;
		}
		this.#count++;
		return at;
	}
	truncateTo(count) {
		assert(count <= this.#count, "an index is cut, never extended");
		this.#count = count;
		if (count < this.#writtenCount) {
			this.#writtenCount = count;
			this.#fileHoldsMore = true;
		}
	}
	countWhile(holds) {
		let low = 0;
		let high = this.#count;
		while (low < high) {
			const middle = low + high >>> 1;
			if (holds(middle * this.entryBytes)) low = middle + 1;
			else high = middle;
		}
		return low;
	}
	write(disk) {
		if (!this.isDirty) return;
		if (this.#count === 0 && !this.#isWrittenEmpty && !disk.exists(this.path)) {
			this.#fileHoldsMore = false;
			return;
		}
		const keptBytes = this.#writtenCount * this.entryBytes;
		const file = openCutTo(disk, this.path, keptBytes);
		try {
			if (this.#count > this.#writtenCount) file.append([this.#bytes.slice(keptBytes, this.#count * this.entryBytes)]);
		} finally {
			file.close();
		}
		this.#writtenCount = this.#count;
		this.#fileHoldsMore = false;
	}
};
function floorPosition(index, baseOffset, offset) {
	const relative = offset - baseOffset;
	const { bytes } = index;
	const count = index.countWhile((at) => int32At(bytes, at) <= relative);
	return count === 0 ? 0 : int32At(bytes, (count - 1) * 8 + 4);
}
function appendOffsetEntry(index, relativeLastOffset, position) {
	const at = index.push();
	setInt32(index.bytes, at, relativeLastOffset);
	setInt32(index.bytes, at + 4, position);
}
function truncateOffsetIndex(index, position) {
	const { bytes } = index;
	index.truncateTo(index.countWhile((at) => int32At(bytes, at + 4) < position));
}
function lastOffsetOlderThan(index, baseOffset, timestampMs) {
	const { bytes } = index;
	const count = index.countWhile((at) => int64At(bytes, at) < timestampMs);
	return count === 0 ? baseOffset - 1 : baseOffset + int32At(bytes, (count - 1) * 12 + 8);
}
function appendTimeEntry(index, timestampMs, relativeOffset) {
	if (timestampMs < 0) return;
	if (index.count > 0) {
		const last = (index.count - 1) * 12;
		if (int64At(index.bytes, last) >= timestampMs) return;
	}
	const at = index.push();
	setInt64(index.bytes, at, timestampMs);
	setInt32(index.bytes, at + 8, relativeOffset);
}
function timeEntriesBelow(index, relativeOffset) {
	const { bytes } = index;
	return index.countWhile((at) => int32At(bytes, at + 8) < relativeOffset);
}
// packages/log/src/segment/segment-indexes.ts
function emptyIndexes(directory, baseOffset) {
	const empty = (kind, entryBytes) => IndexEntries.empty(segmentFilePath(directory, baseOffset, kind), entryBytes, { isWrittenEmpty: kind !== "txnindex" });
	return {
		offsets: empty("index", 8),
		times: empty("timeindex", 12),
		aborted: empty("txnindex", 34)
	};
}
function* loadIndexes(disk, directory, summary) {
	function* load(kind, entryBytes, crc) {
		const path = segmentFilePath(directory, summary.baseOffset, kind);
		const bytes = (yield* readWholeFile(disk, path)) ?? new Uint8Array(0);
		return crc32c(bytes, 0, bytes.length) === crc ? IndexEntries.fromFile(path, entryBytes, bytes) : null;
	}
	const offsets = yield* load("index", 8, summary.offsetsCrc);
	const times = yield* load("timeindex", 12, summary.timesCrc);
	const aborted = yield* load("txnindex", 34, summary.abortedCrc);
	if (offsets === null || times === null || aborted === null) return null;
	return {
		offsets,
		times,
		aborted
	};
}
function writeIndexes(disk, indexes) {
	indexes.offsets.write(disk);
	indexes.times.write(disk);
	indexes.aborted.write(disk);
}
function indexBytes(indexes) {
	const { offsets, times, aborted } = indexes;
	return offsets.capacityBytes + times.capacityBytes + aborted.capacityBytes;
}
function contentCrc(entries) {
	const { content } = entries;
	return crc32c(content, 0, content.length);
}
var LoadedIndexes = class {
	#bytesMax;
	#unload;
	#sizes = new Map();
	#newest = null;
	#totalBytes = 0;
	constructor(bytesMax, unload) {
		this.#bytesMax = bytesMax;
		this.#unload = unload;
	}
	used(owner, sizeBytes) {
		const before = this.#sizes.get(owner);
		if (before === sizeBytes && this.#newest === owner) return;
		if (before !== void 0) this.#sizes.delete(owner);
		this.#sizes.set(owner, sizeBytes);
		this.#newest = owner;
		this.#totalBytes += sizeBytes - (before ?? 0);
		while (this.#totalBytes > this.#bytesMax && this.#sizes.size > 1) {
			const oldest = this.#sizes.keys().next().value;
			this.forget(oldest);
			this.#unload(oldest);
		}
	}
	forget(owner) {
		this.#totalBytes -= this.#sizes.get(owner) ?? 0;
		this.#sizes.delete(owner);
		if (this.#newest === owner) this.#newest = null;
	}
};
// packages/log/src/segment/batch-scan.ts
const firstChunkBytes = 8192;
const wholeChunkBytes = 1048576;
const skippedBytesMin = 131072;
function* scanBatches(file, range, visit) {
	let position = range.from;
	let nextOffset = range.minOffset;
	let chunk = emptyBytes;
	let chunkStart = position;
	let chunkBytes = range.verify ? wholeChunkBytes : firstChunkBytes;
	function* load(leastBytes) {
		const lengthBytes = Math.min(Math.max(leastBytes, chunkBytes), range.to - position);
		chunk = yield* readBytes(file, position, lengthBytes);
		chunkStart = position;
		chunkBytes = Math.min(chunkBytes * 4, wholeChunkBytes);
	}
	while (position < range.to) {
		if (range.to - position < 61) return {
			position,
			problem: "half a batch header"
		};
		if (chunkStart + chunk.length - position < 61) yield* load(61);
		const expected = {
			nextOffset,
			roomBytes: range.to - position
		};
		const header = plausibleHeader(chunk, position - chunkStart, expected);
		if (typeof header === "string") return {
			position,
			problem: header
		};
		const { sizeBytes } = header;
		const isWanted = range.verify || header.isControl || range.wantsBytes?.(header) === true;
		if (isWanted && chunkStart + chunk.length - position < sizeBytes) yield* load(sizeBytes);
		if (!isWanted && sizeBytes >= skippedBytesMin) chunkBytes = firstChunkBytes;
		const here = chunk;
		const at = position - chunkStart;
		if (range.verify && !verifyBatchCrc(here, at, sizeBytes)) return {
			position,
			problem: "checksum mismatch"
		};
		const batchPosition = position;
		const bytes = () => {
			assert(isWanted, "a scan says which batches it looks into");
			if (header.isControl && !range.verify && !verifyBatchCrc(here, at, sizeBytes)) throw corrupt(file.path, "checksum mismatch", batchPosition);
			return here.subarray(at, at + sizeBytes);
		};
		if (!visit({
			header,
			position,
			bytes
		})) return {
			position,
			problem: null
		};
		nextOffset = header.lastOffset + 1;
		position += sizeBytes;
	}
	return {
		position,
		problem: null
	};
}
function plausibleHeader(bytes, at, expected) {
	if (bytes.length - at < 61) return "half a batch header";
	const sizeBytes = batchSizeBytes(bytes, at);
	if (sizeBytes < 61) return "impossible batch length";
	if (bytes[at + 16] !== 2) return "no batch of format 2";
	if (sizeBytes > expected.roomBytes) return "half a batch";
	const header = readBatchHeader(bytes, at);
	if (header.baseOffset < expected.nextOffset) return "offset out of order";
	if (header.lastOffsetDelta < 0) return "negative offset delta";
	if (!Number.isSafeInteger(header.lastOffset)) return "impossible offset";
	return header;
}
function positionOfBatchAfter(file, range) {
	let position = range.from + 1;
	while (range.to - position >= 61) {
		const chunk = file.read(position, Math.min(wholeChunkBytes, range.to - position));
		for (let at = 0; at + 61 <= chunk.length; at++) {
			if (chunk[at + 16] !== 2) continue;
			const roomBytes = range.to - position - at;
			const header = plausibleHeader(chunk, at, {
				nextOffset: range.minOffset,
				roomBytes
			});
			if (typeof header === "string") continue;
			const { sizeBytes } = header;
			const batch = file.read(position + at, sizeBytes);
			if (verifyBatchCrc(batch, 0, sizeBytes)) return position + at;
		}
		position += chunk.length - 61 + 1;
	}
	return null;
}
function corrupt(path, problem, position) {
	return new ClusterError("CORRUPT", `${path} at byte ${position}: ${problem}`);
}
// packages/log/src/segment/segment.ts
const relativeOffsetMax = 2 ** 31 - 1;
const lastOffsetDeltaAt = 23;
const headerSlackBytes = 8192;
const noHints = [];
var Segment = class {
	baseOffset;
	file;
	#owner;
	#notedBytes = 0;
	#bytesSinceIndexEntry = 0;
	maxTimestampMs = -1;
	offsetOfMaxTimestamp = -1;
	#firstTimestampMs = null;
	openedAtWallMs;
	wasThere;
	writtenAtWallMs = null;
	indexes = null;
	loading = null;
	summary = null;
	decidedBelow = null;
	isDetached = false;
	#notesKnown = true;
	#hints = noHints;
	constructor(baseOffset, file, owner, openedAtWallMs) {
		this.baseOffset = baseOffset;
		this.file = file;
		this.#owner = owner;
		this.openedAtWallMs = openedAtWallMs;
		this.wasThere = file.sizeBytes > 0;
		this.#notesKnown = !this.wasThere;
	}
	get sizeBytes() {
		return this.file.sizeBytes;
	}
	get notesKnown() {
		return this.#notesKnown;
	}
	get isEmpty() {
		return this.file.sizeBytes === 0;
	}
	*readFirstTimestampMs() {
		if (this.#firstTimestampMs !== null || this.isEmpty) return this.#firstTimestampMs;
		let firstMs = -1;
		const range = {
			from: 0,
			to: this.sizeBytes,
			minOffset: this.baseOffset,
			verify: false
		};
		yield* scanBatches(this.file, range, (batch) => {
			firstMs = batch.header.maxTimestampMs;
			return false;
		});
		this.#firstTimestampMs = firstMs;
		return firstMs;
	}
	firstTimestampMs() {
		return this.#firstTimestampMs ?? readNow(this.readFirstTimestampMs());
	}
	isFullFor(lastOffset, sizeBytes, limits) {
		if (this.sizeBytes + sizeBytes > limits.segmentBytes) return true;
		if (lastOffset - this.baseOffset > relativeOffsetMax) return true;
		const { offsets, times } = this.#owner.indexesOf(this);
		if ((offsets.count + 1) * 8 > limits.segmentIndexBytes) return true;
		return (times.count + 2) * 12 > limits.segmentIndexBytes;
	}
	note(header, indexIntervalBytes) {
		const { offsets } = this.#owner.indexesOf(this);
		if (this.#notedBytes === 0) this.#firstTimestampMs = header.maxTimestampMs;
		noteMaxTimestamp(this, header);
		if (this.#bytesSinceIndexEntry > indexIntervalBytes) {
			appendOffsetEntry(offsets, header.lastOffset - this.baseOffset, this.#notedBytes);
			this.noteTime();
			this.#bytesSinceIndexEntry = 0;
		}
		this.summary = null;
		this.#notedBytes += header.sizeBytes;
		this.#bytesSinceIndexEntry += header.sizeBytes;
	}
	noteTime() {
		const { times } = this.indexes ?? this.#owner.indexesOf(this);
		if (this.offsetOfMaxTimestamp < 0) return;
		this.summary = null;
		appendTimeEntry(times, this.maxTimestampMs, this.offsetOfMaxTimestamp - this.baseOffset);
	}
	forgetNotes() {
		this.#notesKnown = true;
		this.#notedBytes = 0;
		this.#bytesSinceIndexEntry = 0;
		this.maxTimestampMs = -1;
		this.offsetOfMaxTimestamp = -1;
		this.#firstTimestampMs = null;
		this.#hints = noHints;
	}
	restoreNotes(summary) {
		this.#notesKnown = true;
		this.summary = summary;
		this.#notedBytes = this.sizeBytes;
		this.#bytesSinceIndexEntry = summary.bytesSinceIndexEntry;
		this.maxTimestampMs = summary.maxTimestampMs;
		this.offsetOfMaxTimestamp = summary.offsetOfMaxTimestamp;
	}
	adoptNotes(scanned) {
		this.forgetNotes();
		this.summary = null;
		this.indexes = scanned.indexes;
		this.#notedBytes = scanned.#notedBytes;
		this.#bytesSinceIndexEntry = scanned.#bytesSinceIndexEntry;
		this.#firstTimestampMs = scanned.#firstTimestampMs;
		this.maxTimestampMs = scanned.maxTimestampMs;
		this.offsetOfMaxTimestamp = scanned.offsetOfMaxTimestamp;
	}
	get bytesSinceIndexEntry() {
		return this.#bytesSinceIndexEntry;
	}
	unload() {
		if (this.indexes === null) return;
		if (!this.file.isPending || !this.isEmpty) this.#owner.settle(this);
		this.indexes = null;
	}
	*read(offset, limits) {
		const range = yield* this.#firstRange(offset, limits.maxBytes);
		const sizeBytes = this.sizeBytes;
		let { start } = range;
		if (start >= sizeBytes) return null;
		let chunk = yield* readBytes(this.file, start, range.lengthBytes);
		let at = 0;
		let skippedAt = -1;
		for (;;) {
			if (start + at >= sizeBytes) {
				if (skippedAt >= 0) yield* this.#verifyAt(skippedAt);
				return null;
			}
			if (chunk.length - at < 61) {
				start += at;
				at = 0;
				chunk = yield* readBytes(this.file, start, Math.min(Math.max(limits.maxBytes, headerSlackBytes), sizeBytes - start));
			}
			this.#check(chunk, at, start);
			if (lastOffsetAt(chunk, at) >= offset) break;
			skippedAt = start + at;
			at += batchSizeBytes(chunk, at);
		}
		if (skippedAt >= 0 && batchBaseOffset(chunk, at) > offset) yield* this.#verifyAt(skippedAt);
		return yield* this.#take(chunk, {
			at,
			start
		}, limits);
	}
	*#firstRange(offset, maxBytes) {
		let start = this.#hintFor(offset);
		let slackBytes = 0;
		if (start < 0) {
			start = floorPosition((yield* this.#owner.readIndexes(this)).offsets, this.baseOffset, offset);
			slackBytes = headerSlackBytes;
		}
		return {
			start,
			lengthBytes: Math.min(maxBytes + slackBytes, this.sizeBytes - start)
		};
	}
	roughPositionOf(offset) {
		const hinted = this.#hintFor(offset);
		if (hinted >= 0) return hinted;
		return this.indexes === null ? 0 : floorPosition(this.indexes.offsets, this.baseOffset, offset);
	}
	*#take(chunk, where, limits) {
		const { at, start } = where;
		if (lastOffsetAt(chunk, at) >= limits.endOffset) {
			yield* this.#verifyAt(start + at);
			return emptyBytes;
		}
		const firstBytes = batchSizeBytes(chunk, at);
		if (firstBytes > limits.maxBytes || firstBytes > chunk.length - at) {
			if (firstBytes > limits.maxBytes && !limits.minOneBatch) return emptyBytes;
			if (firstBytes > this.sizeBytes - start - at) throw corrupt(this.file.path, "half a batch", start + at);
			const batch = yield* readBytes(this.file, start + at, firstBytes);
			this.#verify(batch, 0, start + at);
			this.#hint(lastOffsetAt(batch, 0) + 1, start + at + firstBytes);
			return batch;
		}
		const end = Math.min(chunk.length, at + limits.maxBytes);
		let taken = at;
		let nextOffset = 0;
		while (end - taken >= 61) {
			this.#check(chunk, taken, start);
			const lastOffset = lastOffsetAt(chunk, taken);
			const batchBytes = batchSizeBytes(chunk, taken);
			if (lastOffset >= limits.endOffset || batchBytes > end - taken) break;
			if (taken > at && !verifyBatchCrc(chunk, taken, batchBytes)) break;
			if (taken === at) this.#verify(chunk, at, start + at);
			nextOffset = lastOffset + 1;
			taken += batchBytes;
		}
		this.#hint(nextOffset, start + taken);
		return chunk.subarray(at, taken);
	}
	#verify(chunk, at, position) {
		if (verifyBatchCrc(chunk, at, batchSizeBytes(chunk, at))) return;
		throw corrupt(this.file.path, "checksum mismatch", position);
	}
	*#verifyAt(position) {
		const header = yield* readBytes(this.file, position, 61);
		this.#check(header, 0, position);
		const batchBytes = batchSizeBytes(header, 0);
		if (batchBytes > this.sizeBytes - position) throw corrupt(this.file.path, "half a batch", position);
		this.#verify(yield* readBytes(this.file, position, batchBytes), 0, position);
	}
	#check(chunk, at, start) {
		if (chunk.length - at < 61 || chunk[at + 16] !== 2 || batchSizeBytes(chunk, at) < 61 || batchBaseOffset(chunk, at) < this.baseOffset) throw corrupt(this.file.path, "no record batch", start + at);
	}
	#hintFor(offset) {
		for (const hint of this.#hints) if (hint.offset === offset) return hint.position;
		return -1;
	}
	#hint(offset, position) {
		this.#hints = [{
			offset,
			position
		}, ...this.#hints.slice(0, 3)];
	}
	*positionOf(offset) {
		const { offsets } = yield* this.#owner.readIndexes(this);
		const from = floorPosition(offsets, this.baseOffset, offset);
		return yield* this.scan({ from }, (batch) => batch.header.lastOffset < offset);
	}
	*positionBefore(timestampMs) {
		const { offsets, times } = yield* this.#owner.readIndexes(this);
		const older = lastOffsetOlderThan(times, this.baseOffset, timestampMs);
		return older < this.baseOffset ? 0 : floorPosition(offsets, this.baseOffset, older);
	}
	*headerAt(position) {
		let header = null;
		yield* this.scan({ from: position }, (batch) => {
			header = batch.header;
			return false;
		});
		return header;
	}
	*scan(range, visit) {
		const whole = {
			...range,
			to: this.sizeBytes,
			minOffset: this.baseOffset,
			verify: false
		};
		const result = yield* scanBatches(this.file, whole, visit);
		if (result.problem !== null) throw corrupt(this.file.path, result.problem, result.position);
		return result.position;
	}
	*planCut(position) {
		const indexes = yield* this.#owner.readIndexes(this);
		let endOffset = this.baseOffset;
		yield* this.scan({ from: floorBefore(indexes, position) }, (batch) => {
			if (batch.position >= position) return false;
			endOffset = batch.header.lastOffset + 1;
			return true;
		});
		const largest = {
			maxTimestampMs: -1,
			offsetOfMaxTimestamp: -1
		};
		let from = 0;
		const { times } = indexes;
		const count = timeEntriesBelow(times, endOffset - this.baseOffset);
		if (count > 0) {
			const at = (count - 1) * 12;
			largest.maxTimestampMs = int64At(times.bytes, at);
			largest.offsetOfMaxTimestamp = this.baseOffset + int32At(times.bytes, at + 8);
			from = yield* this.positionOf(largest.offsetOfMaxTimestamp);
		}
		yield* this.scan({ from }, (batch) => {
			if (batch.position >= position) return false;
			noteMaxTimestamp(largest, batch.header);
			return true;
		});
		yield* this.readFirstTimestampMs();
		return {
			position,
			endOffset,
			...largest
		};
	}
	cut({ position, endOffset, maxTimestampMs, offsetOfMaxTimestamp }) {
		const indexes = this.#owner.indexesOf(this);
		this.file.truncate(position);
		this.summary = null;
		this.#bytesSinceIndexEntry = position - floorBefore(indexes, position);
		truncateOffsetIndex(indexes.offsets, position);
		indexes.times.truncateTo(timeEntriesBelow(indexes.times, endOffset - this.baseOffset));
		truncateAborted(indexes.aborted, endOffset);
		this.#notedBytes = position;
		this.#hints = noHints;
		this.maxTimestampMs = maxTimestampMs;
		this.offsetOfMaxTimestamp = offsetOfMaxTimestamp;
		if (position === 0) this.#firstTimestampMs = null;
	}
};
function noteMaxTimestamp(largest, { maxTimestampMs, lastOffset, recordCount }) {
	if (recordCount === 0 || maxTimestampMs <= largest.maxTimestampMs) return;
	largest.maxTimestampMs = maxTimestampMs;
	largest.offsetOfMaxTimestamp = lastOffset;
}
function lastOffsetAt(bytes, at) {
	return batchBaseOffset(bytes, at) + int32At(bytes, at + lastOffsetDeltaAt);
}
function floorBefore(indexes, position) {
	const { bytes } = indexes.offsets;
	const count = indexes.offsets.countWhile((at) => int32At(bytes, at + 4) < position);
	return count === 0 ? 0 : int32At(bytes, (count - 1) * 8 + 4);
}
// packages/log/src/segment/segments.ts
const damageReportIntervalMs = 6e4;
var Segments = class {
	directory;
	context;
	log;
	#list = [];
	#isOnDisk = true;
	#damageReportedMs = -1e400;
	#version = 0;
	constructor(context, log) {
		this.context = context;
		this.directory = context.directoryOf(log);
		this.log = log;
	}
	get version() {
		return this.#version;
	}
	readLater(begin) {
		let isFirst = true;
		const beginIfOpen = () => {
			if (!isFirst && this.context.failed !== null) throw this.context.failed;
			isFirst = false;
			if (this.log.isClosed) throw new ClusterError("STOPPING", `${this.directory} is closed`);
			return begin();
		};
		return readLater(beginIfOpen, () => this.#version);
	}
	get isOnDisk() {
		return this.#isOnDisk;
	}
	get unwritten() {
		return this.first.file.unwritten;
	}
	get all() {
		return this.#list;
	}
	get first() {
		return must(this.#list[0], "a log has a segment");
	}
	get active() {
		return must(this.#list.at(-1), "a log has an active segment");
	}
	get sizeBytes() {
		let sizeBytes = 0;
		for (const segment of this.#list) sizeBytes += segment.sizeBytes;
		return sizeBytes;
	}
	adopt(baseOffset) {
		const { files, disk } = this.context;
		return this.#push(baseOffset, PooledFile.openExisting(files, disk, this.#pathOf(baseOffset)));
	}
	create(baseOffset) {
		const { files, disk } = this.context;
		this.#ensureDirectory();
		const path = this.#pathOf(baseOffset);
		const sealed = this.#list.at(-1);
		const segment = this.#push(baseOffset, PooledFile.create(files, disk, path));
		segment.indexes = emptyIndexes(this.directory, baseOffset);
		this.context.activeIndexes.forget(this);
		if (sealed?.indexes) this.#used(sealed, sealed.indexes);
		return segment;
	}
	createPending() {
		const { context, directory } = this;
		const path = this.#pathOf(0);
		this.#isOnDisk = false;
		const file = PooledFile.pending(context.files, path, {
			queue: context.pendingFiles,
			open: () => {
				this.#ensureDirectory();
				return context.disk.open(path, { create: true });
			},
			fail: (error) => context.fail(error, directory)
		});
		this.#push(0, file);
	}
	#ensureDirectory() {
		if (!this.#isOnDisk) this.context.events.directoryNeeded(this.directory, this.log);
		this.#isOnDisk = true;
	}
	#pathOf(baseOffset) {
		return segmentFilePath(this.directory, baseOffset, "log");
	}
	#push(baseOffset, file) {
		const last = this.#list.at(-1);
		assert(last === void 0 || last.baseOffset < baseOffset, "segments are added at the end");
		const segment = new Segment(baseOffset, file, this, this.context.clock.wallMs());
		if (last === void 0) this.#list = [segment];
		else this.#list.push(segment);
		return segment;
	}
	floor(offset) {
		let low = -1;
		let high = this.#list.length - 1;
		while (low < high) {
			const middle = low + high + 1 >>> 1;
			if (this.#list[middle].baseOffset <= offset) low = middle;
			else high = middle - 1;
		}
		return low;
	}
	at(number) {
		return must(this.#list[number], `a log has segment ${number}`);
	}
	*from(offset) {
		let segment = this.#list[Math.max(0, this.floor(offset))];
		for (; segment !== void 0; segment = this.#after(segment)) yield segment;
	}
	#after(segment) {
		return this.#list[this.floor(segment.baseOffset) + 1];
	}
	endOffset(number, logEndOffset) {
		return this.#list[number + 1]?.baseOffset ?? logEndOffset;
	}
	producersAt(offset) {
		return replayProducers(this.context.disk, this.directory, this.#list.slice(), offset);
	}
	indexesOf(segment) {
		if (segment.indexes === null) return readNow(this.readIndexes(segment));
		return this.#used(segment, segment.indexes);
	}
	*readIndexes(segment) {
		if (segment.indexes === null && segment.file.isPending) this.reset(segment);
		while (segment.indexes === null) yield* fromDisk({
			file: segment.file,
			now: () => readNow(this.#load(segment)),
			later: () => segment.loading ??= this.#loadLater(segment).finally(() => {
				segment.loading = null;
			})
		});
		return this.#used(segment, segment.indexes);
	}
	#used(segment, indexes) {
		if (segment.isDetached) return indexes;
		if (segment === this.#list.at(-1)) this.context.activeIndexes.used(this, indexBytes(indexes));
		else this.context.indexes.used(segment, indexBytes(indexes));
		return indexes;
	}
	async #loadLater(segment) {
		const load = () => this.#load(segment);
		await this.readLater(function* () {
			if (!segment.file.isClosed) yield* load();
		});
	}
	*#load(segment) {
		const wasClosed = segment.file.isClosed;
		const isNeeded = () => segment.indexes === null && segment.file.isClosed === wasClosed;
		const summary = yield* this.#summaryOf(segment);
		const loaded = summary !== null && summary.sizeBytes === segment.sizeBytes ? yield* loadIndexes(this.context.disk, this.directory, summary) : null;
		if (!isNeeded()) return;
		if (summary !== null && loaded !== null) {
			segment.restoreNotes(summary);
			segment.indexes = this.#used(segment, loaded);
			return;
		}
		const { scanned, states } = yield* this.#scanAnew(segment);
		const next = this.#after(segment);
		const kept = next && (yield* this.keptAt(next.baseOffset, states));
		if (!isNeeded()) return;
		segment.adoptNotes(scanned);
		const indexes = this.indexesOf(segment);
		if (kept) this.#vouchFor(segment, kept);
		this.context.logEvent("info", "segment indexes rebuilt", {
			path: segment.file.path,
			offsetEntries: indexes.offsets.count,
			timeEntries: indexes.times.count
		});
	}
	*#summaryOf(segment) {
		if (segment.summary !== null) return segment.summary;
		const next = this.#after(segment);
		if (next === void 0) return null;
		const summary = (yield* readSnapshot(this.context.disk, this.directory, next.baseOffset))?.summary ?? null;
		if (summary !== null && summary.baseOffset !== segment.baseOffset && !segment.file.isClosed) throw new ClusterError("CORRUPT", `${this.directory}: the segment at ${summary.baseOffset}, before ${next.baseOffset}, is missing`);
		return summary;
	}
	*#scanAnew(segment) {
		const states = yield* this.producersAt(segment.baseOffset);
		const intervalBytes = segment.summary?.indexIntervalBytes ?? this.log.config.indexIntervalBytes;
		const scanned = new Segment(segment.baseOffset, segment.file, this, segment.openedAtWallMs);
		scanned.isDetached = true;
		const indexes = this.reset(scanned);
		yield* segment.scan({ from: 0 }, (batch) => {
			scanned.note(batch.header, intervalBytes);
			applyScanned(states, batch, indexes);
			return true;
		});
		return {
			scanned,
			states
		};
	}
	*keptAt(offset, states) {
		const { directory } = this;
		const kept = yield* keptOfSnapshot(this.context.disk, directory, offset);
		if (kept !== null) return kept;
		return {
			directory,
			offset,
			states: states ?? (yield* this.producersAt(offset)),
			epochsCrc: null
		};
	}
	#vouchFor(segment, kept) {
		const vouched = {
			summary: this.settle(segment),
			epochsCrc: kept.epochsCrc
		};
		writeSnapshot(this.context.disk, kept, kept.states, vouched);
	}
	reset(segment) {
		segment.forgetNotes();
		segment.summary = null;
		segment.indexes = emptyIndexes(this.directory, segment.baseOffset);
		return segment.indexes;
	}
	*largestTimestampMs(segment) {
		yield* this.#knowNotes(segment);
		return segment.maxTimestampMs;
	}
	*decidedBelow(segment) {
		segment.decidedBelow ??= (yield* readSnapshot(this.context.disk, this.directory, segment.baseOffset))?.entries.reduce((lowest, { currentTransactionFirstOffset: first }) => first < 0 ? lowest : Math.min(lowest, first), segment.baseOffset) ?? 0;
		return segment.decidedBelow;
	}
	*mayHaveAborted(segment) {
		yield* this.#knowNotes(segment);
		if (segment.indexes !== null) return segment.indexes.aborted.count > 0;
		const path = segmentFilePath(this.directory, segment.baseOffset, "txnindex");
		return segment.summary?.abortedCrc !== 0 || this.context.disk.exists(path);
	}
	*writtenAtMs(segment) {
		const { disk } = this.context;
		const { file } = segment;
		if (segment.writtenAtWallMs !== null) return segment.writtenAtWallMs;
		const now = () => disk.modifiedAtMs?.(file.path) ?? null;
		const later = async () => disk.modifiedAtMsLater ? disk.modifiedAtMsLater(file.path) : now();
		const modifiedAtMs = yield* fromDisk({
			file,
			now,
			later
		});
		segment.writtenAtWallMs ??= modifiedAtMs ?? segment.openedAtWallMs;
		return segment.writtenAtWallMs;
	}
	*#knowNotes(segment) {
		if (segment.notesKnown) return;
		const summary = yield* this.#summaryOf(segment);
		if (summary === null || summary.sizeBytes !== segment.sizeBytes) yield* this.readIndexes(segment);
		else if (!segment.notesKnown) segment.restoreNotes(summary);
	}
	settle(segment) {
		const known = segment.summary;
		if (known !== null && (segment.indexes === null || !isDirty(segment.indexes))) return known;
		const indexes = segment.indexes ?? this.indexesOf(segment);
		segment.file.ensureCreated();
		segment.noteTime();
		writeIndexes(this.context.disk, indexes);
		const summary = {
			baseOffset: segment.baseOffset,
			sizeBytes: segment.sizeBytes,
			maxTimestampMs: segment.maxTimestampMs,
			offsetOfMaxTimestamp: segment.offsetOfMaxTimestamp,
			bytesSinceIndexEntry: segment.bytesSinceIndexEntry,
			indexIntervalBytes: this.log.config.indexIntervalBytes,
			offsetsCrc: contentCrc(indexes.offsets),
			timesCrc: contentCrc(indexes.times),
			abortedCrc: contentCrc(indexes.aborted)
		};
		segment.summary = summary;
		return summary;
	}
	*detached(sources) {
		let writtenAtWallMs = -1e400;
		for (const source of sources) writtenAtWallMs = Math.max(writtenAtWallMs, yield* this.writtenAtMs(source));
		const { files, disk, clock } = this.context;
		const { baseOffset, decidedBelow } = must(sources[0], "a group has a segment");
		const path = `${this.#pathOf(baseOffset)}${cleanedSuffix}`;
		const segment = new Segment(baseOffset, PooledFile.create(files, disk, path), this, clock.wallMs());
		segment.writtenAtWallMs = writtenAtWallMs;
		segment.isDetached = true;
		segment.decidedBelow = decidedBelow;
		segment.indexes = emptyIndexes(this.directory, baseOffset);
		return segment;
	}
	discard(segment) {
		const { disk } = this.context;
		segment.file.close();
		if (disk.exists(segment.file.path)) disk.removeFile(segment.file.path);
	}
	replace(sources, cleaned, atEnd) {
		const { disk } = this.context;
		this.#version++;
		const number = this.#list.indexOf(must(sources[0], "a group has a segment"));
		disclaimSegment(disk, atEnd);
		const path = this.#pathOf(cleaned.baseOffset);
		disk.rename(cleaned.file.path, `${path}${swapSuffix}`);
		disk.syncDirectory(this.directory);
		const paths = [];
		for (const source of sources) this.#retire(source, paths, source === sources[0]);
		disk.rename(`${path}${swapSuffix}`, path);
		cleaned.file.path = path;
		disk.syncDirectory(this.directory);
		this.#list.splice(number, sources.length, cleaned);
		cleaned.isDetached = false;
		this.indexesOf(cleaned);
		this.#vouchFor(cleaned, atEnd);
		this.context.removeLater(paths, this.log.config.fileDeleteDelayMs);
	}
	removeOldest(count, delayMs) {
		assert(count < this.#list.length, "the active segment is never removed");
		const paths = [];
		for (const segment of this.#list.slice(0, count)) {
			this.#retire(segment, paths);
			this.#list.shift();
		}
		this.context.removeLater(paths, delayMs);
	}
	removeFrom(number, delayMs) {
		const paths = [];
		this.#version++;
		while (this.#list.length > number) this.#retire(this.#list.pop(), paths);
		if (number > 0) this.context.indexes.forget(this.active);
		this.context.removeLater(paths, delayMs);
		if (paths.length > 0) this.context.disk.syncDirectory(this.directory);
	}
	#retire(segment, paths, keepSnapshot = false) {
		const { disk, indexes } = this.context;
		indexes.forget(segment);
		if (segment.file.isPending) return segment.file.close();
		for (const kind of segmentFileKinds) {
			const path = segmentFilePath(this.directory, segment.baseOffset, kind);
			if (kind !== "log" && !disk.exists(path)) continue;
			if (kind === "snapshot" && keepSnapshot) continue;
			const retired = `${path}${deletedSuffix}`;
			disk.rename(path, retired);
			if (kind === "log") segment.file.path = retired;
			paths.push(retired);
		}
		segment.file.close();
	}
	*read(offset, limits) {
		try {
			for (const segment of this.from(offset)) {
				const bytes = yield* segment.read(offset, limits);
				if (bytes !== null) return bytes;
			}
			return emptyBytes;
		} catch (error) {
			if (error instanceof ClusterError && error.code === "CORRUPT") this.#reportDamage(error);
			throw error;
		}
	}
	isCold(offset) {
		const number = Math.max(0, this.floor(offset));
		const { warmBytes } = this.context;
		let behindBytes = -this.at(number).roughPositionOf(offset);
		for (let at = number; at < this.#list.length && behindBytes < warmBytes; at++) behindBytes += this.at(at).sizeBytes;
		return behindBytes >= warmBytes;
	}
	#reportDamage(err) {
		this.context.events.damaged(this.log, err);
		const nowMs = this.context.clock.monotonicMs();
		if (nowMs - this.#damageReportedMs < damageReportIntervalMs) return;
		this.#damageReportedMs = nowMs;
		this.context.logEvent("error", "damaged records are not served", {
			directory: this.directory,
			err,
			hint: "once another replica is in sync, it takes over and this one is fetched anew"
		});
	}
	close() {
		this.#version++;
		this.context.activeIndexes.forget(this);
		for (const segment of this.#list) {
			this.context.indexes.forget(segment);
			segment.file.close();
		}
	}
};
function isDirty(indexes) {
	return indexes.offsets.isDirty || indexes.times.isDirty || indexes.aborted.isDirty;
}
// packages/log/src/written-end.ts
var WrittenEnd = class {
	#end;
	#underWay = new Set();
	#last = null;
	constructor(end) {
		this.#end = end;
	}
	get end() {
		return this.#end;
	}
	get unwritten() {
		return this.#last?.written ?? null;
	}
	grewTo(end, written) {
		const last = this.#last;
		if (written === null && last === null) this.#end = end;
		else if (last !== null && (written === null || written === last.written)) last.end = end;
		else if (written !== null) this.#await({
			written,
			end
		});
	}
	#await(group) {
		this.#underWay.add(group);
		this.#last = group;
		group.written.then(() => {
			this.#underWay.delete(group);
			if (this.#last === group) this.#last = null;
			this.#end = Math.max(this.#end, group.end);
		}, () => {});
	}
	cutTo(end) {
		this.#end = Math.min(this.#end, end);
		for (const group of this.#underWay) group.end = Math.min(group.end, end);
	}
	beganAt(offset) {
		this.cutTo(-1);
		this.#end = offset;
	}
};
// packages/log/src/log-state.ts
const noFiles = Object.freeze({
	segments: null,
	epochs: new LeaderEpochs([], false),
	producers: new ProducerStates(),
	logStartOffset: 0,
	logEndOffset: 0,
	firstDirtyOffset: 0,
	recovery: null,
	flusher: null,
	written: new WrittenEnd(0),
	sizeBytes: 0
});
function newLogState(context, log) {
	const segments = new Segments(context, log);
	segments.createPending();
	const epochs = new LeaderEpochs([], false);
	return logStateOf({
		...noFiles,
		segments,
		epochs,
		producers: new ProducerStates()
	}, {
		recoveryPoint: 0,
		isNew: true
	});
}
function logStateOf(content, durability) {
	const { segments, epochs, logEndOffset } = content;
	return {
		context: segments.context,
		log: segments.log,
		segments,
		epochs,
		producers: content.producers,
		logStartOffset: content.logStartOffset,
		logEndOffset,
		firstDirtyOffset: content.firstDirtyOffset,
		recovery: content.recovery,
		flusher: new Flusher(segments, epochs, logEndOffset, durability),
		written: new WrittenEnd(logEndOffset),
		tail: null,
		sizeBytes: segments.sizeBytes,
		compactionPass: 0,
		compactionSteps: null,
		nextCut: null
	};
}
function guarded(state, work) {
	try {
		return work();
	} catch (error) {
		if (error instanceof ClusterError && error.code !== "CORRUPT") throw state.context.fail(error, state.segments.directory);
		throw error;
	}
}
function prepare(state, begin) {
	if (state.log.isClosed || state.context.failed !== null) return null;
	const result = guarded(state, () => state.segments.readLater(begin));
	if (!(result instanceof Promise)) return null;
	return result.then(() => void 0, (error) => {
		if (state.log.isClosed) return;
		guarded(state, () => {
			throw error;
		});
	});
}
function writeCaches({ context, segments, epochs, producers, logEndOffset }) {
	const { active, directory } = segments;
	if (active.isEmpty) return;
	const summary = segments.settle(active);
	const { disk } = context;
	const bases = new Set(segments.all.map((segment) => segment.baseOffset));
	removeSnapshots(disk, directory, (offset) => !bases.has(offset) && offset !== logEndOffset);
	const epochsCrc = crc32c(formatEpochs(epochs.starts));
	writeSnapshot(disk, {
		directory,
		offset: logEndOffset
	}, producers, {
		summary,
		epochsCrc
	});
}
// packages/log/src/segment/stored-records.ts
function storedRecords(batch, maxDecompressedBytes = DECOMPRESSED_BYTES_MAX) {
	const { baseOffset, lastOffset, compression } = readBatchHeader(batch, 0);
	const where = `the ${compression} batch of offsets ${baseOffset} to ${lastOffset}`;
	try {
		const { records } = decodeBatch(batch, 0, { maxDecompressedBytes });
		const stray = records.find(({ offset }) => offset < baseOffset || offset > lastOffset);
		if (stray === void 0) return records;
		throw new ClusterError("CORRUPT", `${where} holds a record of offset ${stray.offset}`);
	} catch (cause) {
		if (!(cause instanceof ProtocolError)) throw cause;
		throw new ClusterError("CORRUPT", `${where} cannot be unpacked: ${cause.message}`, { cause });
	}
}
// packages/log/src/compaction/compaction-filter.ts
const keyCountMax = 5e5;
const keyBytesMax = 67108864;
var NewestByKey = class {
	#offsets = new Map();
	#keyBytes = 0;
	get isFull() {
		return this.#offsets.size >= keyCountMax || this.#keyBytes >= keyBytesMax;
	}
	set(key, offset) {
		const text = textOf(key);
		if (!this.#offsets.has(text)) this.#keyBytes += key.length;
		this.#offsets.set(text, offset);
	}
	isSuperseded(key, offset) {
		const newest = this.#offsets.get(textOf(key));
		return newest !== void 0 && newest > offset;
	}
};
const textOf = (key) => Buffer.from(key.buffer, key.byteOffset, key.length).toString("latin1");
var AbortedData = class {
	#byProducer = new Map();
	add(aborted) {
		const list = this.#byProducer.get(aborted.producerId);
		if (list === void 0) this.#byProducer.set(aborted.producerId, [aborted]);
		else list.push(aborted);
	}
	has(header) {
		return header.isTransactional && !header.isControl && this.of(header) !== null;
	}
	of(header) {
		const list = this.#byProducer.get(header.producerId);
		if (list === void 0) return null;
		let low = 0;
		let high = list.length;
		while (low < high) {
			const middle = low + high >>> 1;
			if (list[middle].lastOffset < header.baseOffset) low = middle + 1;
			else high = middle;
		}
		const found = list[low];
		return found !== void 0 && found.firstOffset <= header.baseOffset ? found : null;
	}
};
const unpackedBytesMax = 1024 ** 3;
const recordsOf$1 = (batch) => storedRecords(batch, unpackedBytesMax);
const isPast = (header, rules) => rules.deletionsMayGo && header.hasDeleteHorizon && rules.nowWallMs >= header.baseTimestampMs;
function filterBatch(bytes, header, rules) {
	if (header.isControl) return filterMarker(bytes, header, rules);
	if (rules.aborted.has(header)) return emptied(header, rules);
	const records = recordsOf$1(bytes);
	const isPastHorizon = isPast(header, rules);
	let needsHorizon = false;
	const kept = records.filter((record) => {
		if (record.key === null || rules.newest.isSuperseded(record.key, record.offset)) return false;
		if (record.value !== null) return true;
		if (isPastHorizon) return false;
		needsHorizon ||= !header.hasDeleteHorizon;
		return true;
	});
	if (kept.length > 0 && header.isTransactional) rules.withData.add(header.producerId);
	if (kept.length === 0) return emptied(header, rules);
	if (kept.length === records.length && !needsHorizon) return bytes;
	return rewritten(header, kept, needsHorizon ? rules.nowWallMs + rules.deleteRetentionMs : null);
}
function filterMarker(bytes, header, rules) {
	if (header.producerId < 0) return bytes;
	const isOpenInSnapshot = rules.openAtStart.delete(header.producerId);
	if (rules.withData.delete(header.producerId)) return bytes;
	if (!header.hasDeleteHorizon) return rewritten(header, recordsOf$1(bytes), rules.nowWallMs + rules.deleteRetentionMs);
	return !isPast(header, rules) || isOpenInSnapshot || isLastOfProducer(header, rules) ? bytes : endOfEpoch(header, rules);
}
function isLastOfProducer(header, rules) {
	const producer = rules.producers.get(header.producerId);
	return producer?.producerEpoch === header.producerEpoch && producer.lastTimestampMs === header.maxTimestampMs;
}
function emptied(header, rules) {
	if ((header.producerId < 0 ? void 0 : rules.producers.get(header.producerId))?.batches.some(({ lastOffset }) => lastOffset === header.lastOffset) !== true) return endOfEpoch(header, rules);
	if (header.isTransactional) rules.withData.add(header.producerId);
	return rewritten(header, [], null);
}
function endOfEpoch({ lastOffset, partitionLeaderEpoch, maxTimestampMs }, rules) {
	return rules.epochs.epochAt(lastOffset + 1) !== partitionLeaderEpoch ? closingBatch(lastOffset, partitionLeaderEpoch, maxTimestampMs) : null;
}
const closingBatch = (lastOffset, leaderEpoch, maxTimestampMs) => encodeBatch({
	records: [],
	baseOffset: lastOffset,
	partitionLeaderEpoch: leaderEpoch,
	lastOffsetDelta: 0,
	maxTimestampMs
});
function rewritten(header, records, horizonMs) {
	const deleteHorizonMs = horizonMs ?? (header.hasDeleteHorizon ? header.baseTimestampMs : null);
	return encodeBatch({
		records: records.map((record) => ({
			...record,
			offsetDelta: record.offset - header.baseOffset
		})),
		baseOffset: header.baseOffset,
		partitionLeaderEpoch: header.partitionLeaderEpoch,
		compression: records.length === 0 || header.compression === "unknown" ? "none" : header.compression,
		timestampType: header.timestampType,
		producerId: header.producerId,
		producerEpoch: header.producerEpoch,
		baseSequence: header.baseSequence,
		isTransactional: header.isTransactional,
		isControl: header.isControl,
		lastOffsetDelta: header.lastOffsetDelta,
		...records.length === 0 ? { maxTimestampMs: header.maxTimestampMs } : {},
		...deleteHorizonMs === null ? {} : { deleteHorizonMs }
	});
}
// packages/log/src/compaction/compaction.ts
const stepBytesMax = 1048576;
function compactionLimits({ producers }, highWatermark, terms) {
	const firstUnstable = producers.firstUnstableOffset(highWatermark);
	return {
		...terms,
		stableOffset: Math.min(highWatermark, firstUnstable ?? highWatermark)
	};
}
function* planCompaction(state, limits) {
	const { segments } = state;
	const { config } = limits;
	let count = 0;
	let cleanBytes = 0;
	let dirtyBytes = 0;
	let isOverdue = false;
	const dirtyFrom = Math.max(state.firstDirtyOffset, segments.first.baseOffset);
	while (count < segments.all.length - 1) {
		const segment = segments.at(count);
		const end = segments.endOffset(count, 1e400);
		if (end > limits.stableOffset) break;
		if (yield* isTooYoung(segments, segment, limits)) break;
		if (end <= dirtyFrom) cleanBytes += segment.sizeBytes;
		else {
			dirtyBytes += segment.sizeBytes;
			isOverdue ||= yield* isTooOld$1(segment, limits);
		}
		count++;
	}
	if (dirtyBytes === 0) return null;
	if (!(dirtyBytes >= config.minCleanableDirtyRatio * (cleanBytes + dirtyBytes)) && !isOverdue) return null;
	return {
		count,
		dirtyFrom
	};
}
function* isTooYoung(segments, segment, { config, nowWallMs }) {
	if (config.minCompactionLagMs <= 0 || segment.isEmpty) return false;
	return (yield* segments.largestTimestampMs(segment)) > nowWallMs - config.minCompactionLagMs;
}
function* isTooOld$1(segment, { config, nowWallMs }) {
	if (config.maxCompactionLagMs >= nowWallMs || segment.isEmpty) return false;
	const firstMs = yield* segment.readFirstTimestampMs();
	return firstMs !== null && firstMs > 0 && nowWallMs - firstMs > config.maxCompactionLagMs;
}
var Compaction = class {
	#state;
	#limits;
	#number;
	#steps;
	#removedMarkerCount = 0;
	constructor(state, limits, { count, dirtyFrom }) {
		this.#state = state;
		this.#limits = limits;
		this.#number = ++state.compactionPass;
		guarded(state, () => state.compactionSteps?.return());
		this.#steps = this.#run(count, dirtyFrom, state.sizeBytes);
		state.compactionSteps = this.#steps;
	}
	step() {
		let next = this.#goOn({ value: void 0 });
		while (typeof next !== "boolean") next = this.#goOn(outcomeNow(next));
		return next;
	}
	async stepLater() {
		const { context, segments } = this.#state;
		let next = this.#goOn({ value: void 0 });
		while (typeof next !== "boolean") next = this.#goOn(await outcomeLater(next));
		await context.disk.settled?.(segments.directory);
		return next;
	}
	#goOn(outcome) {
		const { compactionPass, log, context } = this.#state;
		const isCurrent = compactionPass === this.#number && !log.isClosed && context.failed === null;
		return guarded(this.#state, () => {
			const next = isCurrent ? resume(this.#steps, outcome) : this.#steps.return();
			return next.done === true ? false : next.value ?? true;
		});
	}
	*#run(count, dirtyFrom, bytesBefore) {
		const state = this.#state;
		const { segments, producers, epochs } = state;
		const { config, nowWallMs, deletionsMayGo } = this.#limits;
		const sources = segments.all.slice(0, count);
		const aborted = new AbortedData();
		for (const segment of segments.all.slice()) {
			const index = (yield* segments.readIndexes(segment)).aborted;
			for (let at = 0; at < index.count; at++) aborted.add(abortedAt(index, at));
			yield;
		}
		const newest = new NewestByKey();
		const noted = yield* this.#noteKeys(sources, dirtyFrom, {
			newest,
			aborted
		});
		const rules = {
			newest,
			aborted,
			producers,
			epochs,
			nowWallMs,
			deletionsMayGo,
			deleteRetentionMs: config.deleteRetentionMs,
			withData: new Set()
		};
		const ends = sources.map((_, number) => segments.endOffset(number, 1e400));
		let copied = 0;
		const groups = groupsOf(sources.slice(0, noted), {
			ends,
			segmentBytes: config.segmentBytes
		});
		for (const group of groups) {
			copied += group.length;
			const endOffset = ends[copied - 1];
			const atEnd = yield* segments.keptAt(endOffset);
			this.#replace(group, yield* this.#copy(group, endOffset, rules), atEnd);
			yield;
		}
		state.firstDirtyOffset = ends[noted - 1];
		state.context.logEvent("debug", "log compacted", {
			directory: segments.directory,
			endOffset: state.firstDirtyOffset,
			removedBytes: bytesBefore - state.sizeBytes,
			removedMarkerCount: this.#removedMarkerCount
		});
	}
	#replace(sources, cleaned, atEnd) {
		const state = this.#state;
		const { segments } = state;
		const last = segments.all.indexOf(sources.at(-1));
		if (segments.endOffset(last, state.logEndOffset) > state.flusher.recoveryPoint) for (const source of sources) source.file.syncNow();
		segments.replace(sources, cleaned, atEnd);
		state.tail?.clear();
		state.sizeBytes = segments.sizeBytes;
		state.context.logEvent("trace", "segment compacted", {
			directory: segments.directory,
			baseOffset: cleaned.baseOffset,
			replacedCount: sources.length
		});
	}
	*#noteKeys(sources, dirtyFrom, into) {
		const { segments } = this.#state;
		for (const [number, segment] of sources.entries()) {
			if (segments.endOffset(number, 1e400) <= dirtyFrom) continue;
			if (number > 0 && into.newest.isFull) return number;
			for (let position = 0; position < segment.sizeBytes; yield) {
				const step = yield* readStep(segment, position);
				for (const { bytes, header } of step.batches) {
					if (header.isControl || into.aborted.has(header)) continue;
					for (const record of recordsOf$1(bytes)) if (record.key !== null) into.newest.set(record.key, record.offset);
				}
				position = step.endPosition;
			}
		}
		return sources.length;
	}
	*#copy(group, endOffset, rulesOfPass) {
		const { segments, epochs } = this.#state;
		const { config } = this.#limits;
		const cleaned = yield* segments.detached(group);
		const rules = {
			...rulesOfPass,
			openAtStart: new Set()
		};
		let knowsOpen = false;
		let nextOffset = cleaned.baseOffset;
		let last = {
			maxTimestampMs: -1,
			partitionLeaderEpoch: -1
		};
		let isWhole = false;
		const append = (parts) => {
			for (const part of parts) {
				const header = readBatchHeader(part, 0);
				cleaned.note(header, config.indexIntervalBytes);
				nextOffset = header.lastOffset + 1;
			}
			cleaned.file.append(parts, sizeOf(parts));
		};
		try {
			const { aborted } = segments.indexesOf(cleaned);
			for (const segment of group) for (let position = 0; position < segment.sizeBytes; yield) {
				const step = yield* readStep(segment, position);
				if (!knowsOpen && step.batches.some(({ header }) => header.isControl)) {
					const atStart = yield* segments.producersAt(cleaned.baseOffset);
					for (const { producerId } of atStart.openTransactions()) rules.openAtStart.add(producerId);
					knowsOpen = true;
				}
				append(this.#filter(step.batches, rules, aborted));
				last = step.batches.at(-1)?.header ?? last;
				position = step.endPosition;
			}
			if (nextOffset < endOffset) {
				const lastOffset = endOffset - 1;
				const epoch = Math.max(last.partitionLeaderEpoch, epochs.epochAt(lastOffset));
				append([closingBatch(lastOffset, epoch, last.maxTimestampMs)]);
			}
			cleaned.file.syncNow();
			isWhole = true;
		} finally {
			if (!isWhole) segments.discard(cleaned);
		}
		return cleaned;
	}
	#filter(batches, rules, aborted) {
		const parts = [];
		for (const { bytes, header } of batches) {
			const entry = header.isControl && rules.withData.has(header.producerId) ? rules.aborted.of(header) : null;
			if (entry !== null) appendAborted(aborted, entry);
			const kept = filterBatch(bytes, header, rules);
			if (kept !== null) parts.push(kept);
			else if (header.isControl) this.#removedMarkerCount++;
		}
		return parts;
	}
};
function sizeOf(parts) {
	let sizeBytes = 0;
	for (const part of parts) sizeBytes += part.length;
	return sizeBytes;
}
function* readStep(segment, position) {
	const batches = [];
	let endPosition = position;
	yield* segment.scan({
		from: position,
		wantsBytes: () => true
	}, (batch) => {
		const bytes = batch.bytes();
		if (!verifyBatchCrc(bytes, 0, bytes.length)) throw corrupt(segment.file.path, "checksum mismatch", batch.position);
		batches.push({
			header: batch.header,
			bytes
		});
		endPosition += bytes.length;
		return endPosition - position < stepBytesMax;
	});
	return {
		batches,
		endPosition
	};
}
function groupsOf(sources, limits) {
	const groups = [];
	let sizeBytes = 0;
	let firstBase = 0;
	for (const [number, segment] of sources.entries()) {
		if (number > 0 && sizeBytes + segment.sizeBytes <= limits.segmentBytes && limits.ends[number] - firstBase <= relativeOffsetMax) groups.at(-1)?.push(segment);
		else {
			groups.push([segment]);
			sizeBytes = 0;
			firstBase = segment.baseOffset;
		}
		sizeBytes += segment.sizeBytes;
	}
	return groups;
}
// packages/log/src/segment/aborted-lookup.ts
function* abortedBetween(segments, from, to) {
	return (yield* inMarkerOrder(segments, from, to)).map(({ producerId, firstOffset }) => ({
		producerId,
		firstOffset
	})).sort((a, b) => a.firstOffset - b.firstOffset);
}
function* inMarkerOrder(segments, from, to) {
	const found = [];
	for (const segment of segments.from(from)) {
		if (segment.baseOffset >= to && (yield* segments.decidedBelow(segment)) >= to) break;
		if (!(yield* segments.mayHaveAborted(segment))) continue;
		const { aborted } = yield* segments.readIndexes(segment);
		for (let at = abortedCountBelow(aborted, from); at < aborted.count; at++) {
			const entry = abortedAt(aborted, at);
			if (entry.firstOffset < to) found.push(entry);
			if (entry.lastStableOffset >= to) return found;
		}
	}
	return found;
}
// packages/log/src/fetching.ts
const nothingFetched = ({ reader }) => ({
	records: emptyBytes,
	abortedTransactions: reader === "readCommitted" ? [] : null
});
function isInMemory(state, offset, reader) {
	if (state.tail?.reaches(offset) !== true) return false;
	const { segments } = state;
	if (reader !== "readCommitted") return true;
	for (let number = segments.floor(offset); number < segments.all.length - 1; number++) if (segments.at(number).indexes === null) return false;
	return true;
}
function* readFetch(state, offset, limits) {
	const { segments } = state;
	let records = state.tail?.read(offset, limits) ?? (yield* segments.read(offset, limits));
	if (limits.reader === "replica") return {
		records,
		abortedTransactions: null
	};
	let next = endOfEmptied(records);
	for (; next !== null && next < limits.endOffset; next = endOfEmptied(records)) {
		const more = state.tail?.read(next, limits) ?? (yield* segments.read(next, limits));
		if (more.length === 0) break;
		records = more;
	}
	if (limits.reader === "readUncommitted") return {
		records,
		abortedTransactions: null
	};
	const last = lastTransactionalOffset(records);
	const abortedTransactions = last < 0 ? [] : yield* abortedBetween(segments, offset, last + 1);
	return {
		records,
		abortedTransactions
	};
}
function lastTransactionalOffset(batches) {
	let lastAt = -1;
	for (let at = 0; at < batches.length; at += batchSizeBytes(batches, at)) if (isTransactionalBatch(batches, at)) lastAt = at;
	return lastAt < 0 ? -1 : batchBaseOffset(batches, lastAt);
}
function endOfEmptied(batches) {
	let endOffset = null;
	for (let at = 0; at < batches.length;) {
		const { recordCount, sizeBytes, lastOffset } = readBatchHeader(batches, at);
		if (recordCount > 0) return null;
		endOffset = lastOffset + 1;
		at += sizeBytes;
	}
	return endOffset;
}
function batchesWithin(batches, { maxBytes, minOneBatch }) {
	if (batches.length <= maxBytes) return batches;
	let end = 0;
	while (end < batches.length) {
		const next = end + batchSizeBytes(batches, end);
		if (next > maxBytes && !(minOneBatch && end === 0)) break;
		end = next;
	}
	return end === 0 ? emptyBytes : batches.subarray(0, end);
}
// packages/log/src/follower-batches.ts
function readFollowerBatches(records, expected) {
	const batches = [];
	let { nextOffset, latestEpoch } = expected;
	let at = 0;
	while (at < records.length) {
		const header = nextBatch(records, at, {
			...expected,
			nextOffset,
			latestEpoch
		});
		if (typeof header === "string") throw corrupt(`${expected.path} fetched from the leader`, header, at);
		const end = at + header.sizeBytes;
		batches.push({
			header,
			at,
			marker: header.isControl ? decodeMarkerBatch(records.subarray(at, end)) : null
		});
		nextOffset = header.lastOffset + 1;
		latestEpoch = Math.max(latestEpoch, header.partitionLeaderEpoch);
		at = end;
	}
	return batches;
}
function nextBatch(records, at, expected) {
	const { nextOffset, latestEpoch } = expected;
	const header = plausibleHeader(records, at, {
		nextOffset: at === 0 && expected.startsAnywhereBefore ? 0 : nextOffset,
		roomBytes: records.length - at
	});
	if (typeof header === "string") return header;
	if (header.lastOffset < nextOffset) return "batch below the log end";
	if (header.partitionLeaderEpoch >= 0 && header.partitionLeaderEpoch < latestEpoch) return `leader epoch ${header.partitionLeaderEpoch} after ${latestEpoch}`;
	return verifyBatchCrc(records, at, header.sizeBytes) ? header : "checksum mismatch";
}
function runsOf(batches, segmentBytes) {
	const runs = [];
	let sizeBytes = 1e400;
	for (const batch of batches) {
		if (sizeBytes + batch.header.sizeBytes > segmentBytes) {
			runs.push([]);
			sizeBytes = 0;
		}
		runs.at(-1)?.push(batch);
		sizeBytes += batch.header.sizeBytes;
	}
	return runs;
}
// packages/log/src/recovery/epoch-recovery.ts
function loadEpochs(segments, range) {
	const { disk } = segments.context;
	const path = `${segments.directory}/${epochsFileName}`;
	if (!disk.exists(path)) return rebuildEpochs(segments, range.from);
	const bytes = disk.readFile(path);
	const starts = parseEpochs(bytes);
	if (starts === null) return rebuildEpochs(segments, range.from);
	const epochs = new LeaderEpochs(starts, false);
	if (isCutOff(epochs, segments, range.logStartOffset)) return rebuildEpochs(segments, range.from);
	if (range.vouchedAt !== null) {
		if (readNow(readSnapshot(disk, segments.directory, range.vouchedAt))?.epochsCrc === crc32c(bytes)) return epochs;
	}
	return agreeWithBatches(epochs, segments, range.from) ? epochs : rebuildEpochs(segments, range.from);
}
function isCutOff(epochs, segments, logStartOffset) {
	const first = epochs.starts[0]?.startOffset ?? 0;
	if (first <= logStartOffset) return false;
	const header = headerAt(segments, logStartOffset);
	return header !== null && header.baseOffset < first;
}
function agreeWithBatches(epochs, segments, from) {
	const endOffset = segments.all[from]?.baseOffset ?? 1e400;
	const head = epochs.starts[0];
	for (const start of epochs.starts) {
		if (start.startOffset >= endOffset) break;
		const header = headerAt(segments, start.startOffset);
		if (header === null) continue;
		const epoch = header.baseOffset > start.startOffset ? epochs.epochAt(header.baseOffset) : start.epoch;
		if (header.partitionLeaderEpoch !== epoch) return false;
		if (start !== head && header.baseOffset < start.startOffset) return false;
	}
	for (const segment of segments.all.slice(0, from)) {
		if (head !== void 0 && segment.baseOffset < head.startOffset) continue;
		const first = readNow(segment.headerAt(0));
		if (first === null || first.partitionLeaderEpoch === -1) continue;
		if (first.partitionLeaderEpoch !== epochs.epochAt(first.baseOffset)) return false;
	}
	return true;
}
function headerAt(segments, offset) {
	const number = segments.floor(offset);
	if (number < 0) return null;
	const segment = segments.at(number);
	return readNow(segment.headerAt(readNow(segment.positionOf(offset))));
}
function rebuildEpochs(segments, count) {
	const epochs = new LeaderEpochs([], true);
	let nextOffset = null;
	for (let number = 0; number < count; number++) {
		const next = segments.all[number + 1];
		const endEpoch = next === void 0 ? null : readNow(next.headerAt(0))?.partitionLeaderEpoch;
		readNow(segments.at(number).scan({ from: 0 }, ({ header }) => {
			if (header.partitionLeaderEpoch > epochs.latestEpoch) epochs.assign(header.partitionLeaderEpoch, nextOffset ?? header.baseOffset);
			nextOffset = header.lastOffset + 1;
			return header.partitionLeaderEpoch !== endEpoch;
		}));
	}
	return epochs;
}
// packages/log/src/recovery/truncation-marker.ts
const pathOf = ({ directory }) => `${directory}/${truncatingFileName}`;
function whileMarked(segments, cut) {
	if (!segments.isOnDisk) return cut();
	const { disk } = segments.context;
	disk.open(pathOf(segments), { create: true }).close();
	cut();
	disk.removeFile(pathOf(segments));
}
function syncInterruptedTruncation(segments) {
	const { disk } = segments.context;
	if (!disk.exists(pathOf(segments))) return;
	segments.active.file.syncNow();
	disk.syncDirectory(segments.directory);
	disk.removeFile(pathOf(segments));
}
// packages/log/src/recovery/recovery.ts
function openLogState(context, log, checkpoints) {
	const segments = new Segments(context, log);
	try {
		return stateOf(segments, checkpoints);
	} catch (error) {
		segments.close();
		throw error;
	}
}
function stateOf(segments, checkpoints) {
	const { context, log } = segments;
	const options = {
		...checkpoints,
		context,
		directory: segments.directory,
		config: log.config
	};
	adoptFiles(segments, options);
	syncInterruptedTruncation(segments);
	const opened = options.isClean && restoreActive(segments, options.recoveryPoint) ? restoreRest(segments, options) : recoverTail(segments, options);
	let { logEndOffset, producers } = opened;
	const { epochs, report: recovery } = opened;
	const logStartOffset = startOf(segments, options);
	if (logStartOffset > logEndOffset) {
		segments.removeFrom(0, 0);
		segments.create(logStartOffset);
		logEndOffset = logStartOffset;
		epochs.clear();
		producers = readNow(segments.producersAt(logEndOffset));
	}
	epochs.truncateFromEnd(logEndOffset);
	epochs.truncateFromStart(logStartOffset);
	removeSnapshots(options.context.disk, options.directory, (offset) => offset > logEndOffset);
	producers.expire(options.context.clock.wallMs(), options.config.producerIdExpirationMs);
	prepareForAppends(segments);
	const firstDirtyOffset = Math.min(options.firstDirtyOffset, logEndOffset);
	return logStateOf({
		segments,
		epochs,
		producers,
		logStartOffset,
		logEndOffset,
		firstDirtyOffset,
		recovery
	}, {
		recoveryPoint: Math.min(options.recoveryPoint, logEndOffset),
		isNew: !options.isClean
	});
}
function prepareForAppends(segments) {
	const { active } = segments;
	active.firstTimestampMs();
	try {
		if (active.isEmpty) segments.reset(active);
		else segments.indexesOf(active);
	} catch (error) {
		if (!(error instanceof ClusterError) || error.code !== "CORRUPT") throw error;
	}
	active.file.rest();
}
function adoptFiles(segments, options) {
	const { disk } = options.context;
	const { directory } = options;
	for (const name of disk.list(directory)) if (name.endsWith(`.log.swap`)) completeSwap(disk, directory, name);
	const names = disk.list(directory);
	const bases = new Set();
	for (const name of names) {
		const parsed = parseSegmentFileName(name);
		if (parsed?.kind === "log") bases.add(parsed.baseOffset);
	}
	const leftovers = [];
	for (const name of names) {
		const parsed = parseSegmentFileName(name);
		if (name.endsWith(".deleted") || name.endsWith(".cleaned")) leftovers.push(`${directory}/${name}`);
		else if (parsed && parsed.kind !== "snapshot" && !bases.has(parsed.baseOffset)) disk.removeFile(`${directory}/${name}`);
	}
	options.context.removeLater(leftovers, 0);
	for (const base of [...bases].sort((a, b) => a - b)) segments.adopt(base);
	if (bases.size === 0) segments.create(options.logStartOffset);
}
function completeSwap(disk, directory, name) {
	const target = name.slice(0, -5);
	const base = parseSegmentFileName(target)?.baseOffset;
	if (base === void 0) return;
	const file = disk.open(`${directory}/${name}`);
	let nextOffset = base;
	readNow(scanBatches(file, {
		from: 0,
		to: file.sizeBytes,
		minOffset: base,
		verify: false
	}, ({ header }) => {
		nextOffset = header.lastOffset + 1;
		return true;
	}));
	file.close();
	for (const other of disk.list(directory)) {
		const parsed = parseSegmentFileName(other);
		if (parsed === null || parsed.baseOffset < base || parsed.baseOffset >= nextOffset) continue;
		if (parsed.kind === "snapshot" && parsed.baseOffset === base) continue;
		if (other !== target) disk.removeFile(`${directory}/${other}`);
	}
	disk.rename(`${directory}/${name}`, `${directory}/${target}`);
	disk.syncDirectory(directory);
	const following = disk.list(directory).flatMap((other) => {
		const parsed = parseSegmentFileName(other);
		return parsed?.kind === "log" && parsed.baseOffset > base ? [parsed.baseOffset] : [];
	});
	if (following.length === 0) return;
	const kept = readNow(keptOfSnapshot(disk, directory, Math.min(...following)));
	if (kept !== null) disclaimSegment(disk, kept);
}
function restoreActive(segments, logEndOffset) {
	const { active } = segments;
	if (active.isEmpty) return active.baseOffset === logEndOffset;
	const { disk } = segments.context;
	const summary = readNow(readSnapshot(disk, segments.directory, logEndOffset))?.summary ?? null;
	if (summary === null || summary.baseOffset !== active.baseOffset) return false;
	if (summary.sizeBytes !== active.sizeBytes) return false;
	active.restoreNotes(summary);
	return true;
}
const startOf = (segments, { logStartOffset }) => Math.max(logStartOffset, segments.first.baseOffset);
function restoreRest(segments, options) {
	const logEndOffset = options.recoveryPoint;
	const logStartOffset = startOf(segments, options);
	return {
		logEndOffset,
		producers: readNow(segments.producersAt(logEndOffset)),
		epochs: loadEpochs(segments, {
			from: segments.all.length,
			vouchedAt: logEndOffset,
			logStartOffset
		}),
		report: null
	};
}
function recoverTail(segments, options) {
	const from = Math.max(0, segments.floor(options.recoveryPoint));
	const start = segments.at(from);
	const epochs = loadEpochs(segments, {
		from,
		vouchedAt: null,
		logStartOffset: startOf(segments, options)
	});
	epochs.truncateFromEnd(start.baseOffset);
	const producers = readNow(segments.producersAt(start.baseOffset));
	let nextOffset = start.baseOffset;
	let scannedBytes = 0;
	let damage = null;
	for (let number = from; number < segments.all.length && damage === null; number++) {
		const segment = segments.at(number);
		const order = orderProblem(segments, number, nextOffset, options);
		if (order !== null) {
			damage = {
				number: number - 1,
				position: segments.at(number - 1).sizeBytes,
				offset: nextOffset,
				problem: order
			};
			break;
		}
		const scan = recoverSegment(segments, segment, {
			producers,
			epochs,
			config: options.config
		});
		scannedBytes += segment.sizeBytes;
		nextOffset = scan.nextOffset;
		if (scan.problem !== null) damage = {
			number,
			position: scan.position,
			offset: nextOffset,
			problem: scan.problem
		};
	}
	const cutBytes = damage === null ? 0 : cutDamage(segments, damage, options);
	const lostBelowHighWatermark = nextOffset < options.highWatermark;
	const report = {
		scannedBytes,
		truncatedBytes: cutBytes,
		problem: damage?.problem ?? null,
		logEndOffset: nextOffset,
		lostBelowHighWatermark
	};
	if (cutBytes > 0 || lostBelowHighWatermark) options.context.logEvent("warn", "log recovered", {
		directory: options.directory,
		...report
	});
	return {
		logEndOffset: nextOffset,
		producers,
		epochs,
		report
	};
}
function orderProblem(segments, number, nextOffset, options) {
	const segment = segments.at(number);
	if (segment.baseOffset < nextOffset) throw new ClusterError("CORRUPT", `${segment.file.path} overlaps the segment before it`);
	if (segment.baseOffset === nextOffset) return null;
	if (isShortenedByCompaction(segments.at(number - 1), segment.baseOffset, options)) return null;
	return `offsets missing before segment ${segment.baseOffset}`;
}
function isShortenedByCompaction(segment, endOffset, { context, directory, firstDirtyOffset }) {
	if (endOffset <= firstDirtyOffset) return true;
	const snapshot = readNow(readSnapshot(context.disk, directory, endOffset));
	if (snapshot === null) return false;
	const { summary } = snapshot;
	if (summary === null) return true;
	return summary.baseOffset === segment.baseOffset && summary.sizeBytes === segment.sizeBytes;
}
function recoverSegment(segments, segment, into) {
	const { producers, epochs, config } = into;
	const indexes = segments.reset(segment);
	let nextOffset = segment.baseOffset;
	let wentBack = false;
	const range = {
		from: 0,
		to: segment.sizeBytes,
		minOffset: segment.baseOffset,
		verify: true
	};
	const scan = readNow(scanBatches(segment.file, range, (batch) => {
		const { header } = batch;
		const epoch = header.partitionLeaderEpoch;
		if (epoch >= 0 && epoch < epochs.latestEpoch) {
			wentBack = true;
			return false;
		}
		if (epoch >= 0) epochs.assign(epoch, nextOffset);
		segment.note(header, config.indexIntervalBytes);
		applyScanned(producers, batch, indexes);
		nextOffset = header.lastOffset + 1;
		return true;
	}));
	const problem = wentBack ? "leader epoch went back" : scan.problem;
	return {
		position: scan.position,
		nextOffset,
		problem
	};
}
function cutDamage(segments, damage, options) {
	const segment = segments.at(damage.number);
	const later = segments.all.slice(damage.number + 1);
	const { file } = segment;
	const refuse = (why) => {
		throw new ClusterError("CORRUPT", `${file.path} at byte ${damage.position} (offset ${damage.offset}): ${damage.problem}; ${why}`);
	};
	if (damage.offset < options.recoveryPoint) refuse("the damage lies below the recovery point");
	if ((later.some((other) => !other.isEmpty) || positionOfBatchAfter(file, {
		from: damage.position,
		to: file.sizeBytes,
		minOffset: damage.offset
	}) !== null) && damage.offset < options.highWatermark) refuse("good batches follow, and the damage lies below the high watermark");
	const cutBytes = later.reduce((sum, other) => sum + other.sizeBytes, 0) + file.sizeBytes - damage.position;
	whileMarked(segments, () => {
		segments.removeFrom(damage.number + 1, 0);
		if (damage.position < file.sizeBytes) file.truncate(damage.position);
	});
	return cutBytes;
}
// packages/log/src/retention.ts
function* removableCount(state, highWatermark, nowWallMs) {
	const { segments } = state;
	const { config } = state.log;
	let excessBytes = config.cleanupDelete && config.retentionBytes >= 0 ? segments.sizeBytes - config.retentionBytes : 0;
	let count = 0;
	for (const segment of segments.all) {
		const endOffset = segments.endOffset(count, state.logEndOffset);
		if (segment.isEmpty && segment === segments.active) break;
		if (endOffset > highWatermark) break;
		const isExcess = excessBytes > 0 && excessBytes >= segment.sizeBytes;
		const isBelowStart = endOffset <= state.logStartOffset && segment !== segments.active;
		if (!isExcess && !isBelowStart && !(yield* isExpired(segments, segment, nowWallMs))) break;
		excessBytes -= segment.sizeBytes;
		count++;
	}
	return count;
}
function* isExpired(segments, segment, nowWallMs) {
	const { config } = segments.log;
	if (!config.cleanupDelete || config.retentionMs < 0) return false;
	const largestMs = yield* segments.largestTimestampMs(segment);
	return nowWallMs - (largestMs >= 0 ? largestMs : yield* segments.writtenAtMs(segment)) > config.retentionMs;
}
// packages/log/src/rolling.ts
function needsRoll(segment, config, incoming) {
	if (segment.isEmpty) return false;
	if (isTooOld(segment, config, incoming)) return true;
	return segment.isFullFor(incoming.lastOffset, incoming.sizeBytes, config);
}
function isRollDue(segment, config, nowWallMs) {
	if (segment.isEmpty) return false;
	if (nowWallMs - segment.openedAtWallMs <= longestMs(config) - jitterMs(segment, config) && !segment.wasThere) return false;
	return isTooOld(segment, config, {
		maxTimestampMs: nowWallMs,
		nowWallMs
	});
}
function isTooOld(segment, config, incoming) {
	const firstMs = segment.firstTimestampMs();
	return (firstMs !== null && firstMs >= 0 ? incoming.maxTimestampMs - firstMs : incoming.nowWallMs - segment.openedAtWallMs) > longestMs(config) - jitterMs(segment, config);
}
const longestMs = ({ cleanupCompact, segmentMs, maxCompactionLagMs }) => cleanupCompact ? Math.min(segmentMs, maxCompactionLagMs) : segmentMs;
function jitterMs(segment, config) {
	const rangeMs = Math.min(config.segmentJitterMs, longestMs(config));
	if (rangeMs <= 0) return 0;
	let hash = 0x811c9dc5;
	for (const character of segment.file.path) hash = Math.imul(hash ^ (character.codePointAt(0) ?? 0), 16777619);
	return (hash >>> 0) % rangeMs;
}
// packages/log/src/segment/lookups.ts
function* findTimestamp(segments, wanted) {
	const wantsBytes = (header) => header.maxTimestampMs >= wanted.timestampMs && header.lastOffset >= wanted.from;
	for (const segment of segments.from(wanted.from)) {
		if (segment.isEmpty || (yield* segments.largestTimestampMs(segment)) < wanted.timestampMs) continue;
		const from = yield* segment.positionBefore(wanted.timestampMs);
		let found = null;
		yield* segment.scan({
			from,
			wantsBytes
		}, (batch) => {
			if (wantsBytes(batch.header)) found = recordIn(batch, wanted);
			return found === null;
		});
		if (found !== null) return found;
	}
	return null;
}
function* findMaxTimestamp(segments, from) {
	let largestMs = -1;
	for (const segment of segments.from(from)) {
		if ((yield* segments.largestTimestampMs(segment)) <= largestMs) continue;
		largestMs = Math.max(largestMs, yield* largestTimestampFrom(segment, from));
	}
	return largestMs < 0 ? null : yield* findTimestamp(segments, {
		timestampMs: largestMs,
		from
	});
}
function* largestTimestampFrom(segment, from) {
	const header = yield* segment.headerAt(yield* segment.positionOf(segment.offsetOfMaxTimestamp));
	let largestMs = header !== null && header.baseOffset >= from && header.recordCount > 0 ? header.maxTimestampMs : -1;
	if (largestMs >= 0) return largestMs;
	const wantsBytes = ({ baseOffset }) => baseOffset < from;
	yield* segment.scan({
		from: yield* segment.positionOf(from),
		wantsBytes
	}, (batch) => {
		largestMs = Math.max(largestMs, largestTimestampIn(batch, from));
		return true;
	});
	return largestMs;
}
function largestTimestampIn(batch, from) {
	const { baseOffset, recordCount, maxTimestampMs } = batch.header;
	if (recordCount === 0) return -1;
	if (baseOffset >= from) return maxTimestampMs;
	return recordsOf(batch).reduce((largestMs, { offset, timestampMs }) => offset >= from ? Math.max(largestMs, timestampMs) : largestMs, -1);
}
function recordIn(batch, wanted) {
	for (const record of recordsOf(batch)) {
		if (record.timestampMs < wanted.timestampMs || record.offset < wanted.from) continue;
		const { offset, timestampMs } = record;
		return {
			offset,
			timestampMs,
			leaderEpoch: batch.header.partitionLeaderEpoch
		};
	}
	return null;
}
function recordsOf(batch) {
	try {
		return storedRecords(batch.bytes());
	} catch (error) {
		if (!(error instanceof ClusterError) || error.code !== "CORRUPT") throw error;
		const { baseOffset, maxTimestampMs } = batch.header;
		return [{
			offset: baseOffset,
			timestampMs: maxTimestampMs
		}];
	}
}
// packages/log/src/tail-cache.ts
const usualBytesMax = 1048576;
const widenedBytesMax = 16777216;
const quietMs = 1e4;
const tailBatchesMax = 1024;
const firstBlockBytes = 1024;
const blockBytesMax = 262144;
const goneBatch = {
	baseOffset: -1,
	endOffset: -1,
	block: {
		bytes: emptyBytes,
		used: 0
	},
	at: 0,
	sizeBytes: 0
};
var TailCache = class {
	#budget;
	#batches = [];
	#first = 0;
	#sizeBytes = 0;
	#bytesMax = usualBytesMax;
	#hasGrown = false;
	constructor(budget) {
		this.#budget = budget;
	}
	get sizeBytes() {
		return this.#sizeBytes;
	}
	append(baseOffset, endOffset, bytes) {
		const sizeBytes = bytes.length;
		if (sizeBytes > widenedBytesMax) return this.clear();
		this.#hasGrown = true;
		const block = this.#blockFor(bytes);
		const at = block.used - sizeBytes;
		this.#batches.push({
			baseOffset,
			endOffset,
			block,
			at,
			sizeBytes
		});
		this.#trim();
		this.#budget.grew(this);
	}
	#trim() {
		while (this.#batches.length - this.#first > 1 && (this.#sizeBytes > this.#bytesMax || this.#batches.length - this.#first > tailBatchesMax)) this.#dropOldest();
	}
	#widen(first, offset) {
		const last = this.#batches.at(-1);
		const bytesPerOffset = this.#sizeBytes / (last.endOffset - first.baseOffset);
		const neededBytes = (last.endOffset - offset) * bytesPerOffset;
		if (neededBytes <= this.#bytesMax || neededBytes > widenedBytesMax) return;
		if (this.#bytesMax === usualBytesMax) this.#narrowWhenQuiet();
		this.#bytesMax = Math.min(2 * neededBytes, widenedBytesMax);
	}
	#narrowWhenQuiet() {
		this.#hasGrown = false;
		this.#budget.later(quietMs, () => {
			if (this.#hasGrown) return this.#narrowWhenQuiet();
			this.#bytesMax = usualBytesMax;
			if (this.#batches.length === 0) return void 0;
			this.#trim();
			return this.#budget.changed(this);
		});
	}
	reaches(offset) {
		const first = this.#batches[this.#first];
		if (first === void 0) return false;
		if (offset < first.baseOffset) this.#widen(first, offset);
		return offset >= first.baseOffset;
	}
	read(offset, limits) {
		if (!this.reaches(offset)) return null;
		const batches = this.#batches;
		let low = this.#first;
		let high = batches.length - 1;
		while (low < high) {
			const middle = low + high >>> 1;
			if (batches[middle].endOffset > offset) high = middle;
			else low = middle + 1;
		}
		const end = this.#endOf(low, limits);
		if (end === low) return emptyBytes;
		const { block, at } = batches[low];
		const last = batches[end - 1];
		if (last.block === block) return lend(block.bytes.subarray(at, last.at + last.sizeBytes));
		return this.#join(low, end);
	}
	#endOf(first, limits) {
		let sizeBytes = 0;
		let end = first;
		for (; end < this.#batches.length; end++) {
			const batch = this.#batches[end];
			if (batch.endOffset > limits.endOffset) break;
			sizeBytes += batch.sizeBytes;
			const always = limits.minOneBatch && end === first;
			if (sizeBytes > limits.maxBytes && !always) break;
		}
		return end;
	}
	#join(first, end) {
		const parts = [];
		let sizeBytes = 0;
		for (let at = first; at < end;) {
			const { block, at: from } = this.#batches[at];
			while (at < end && this.#batches[at].block === block) at++;
			const last = this.#batches[at - 1];
			parts.push(block.bytes.subarray(from, last.at + last.sizeBytes));
			sizeBytes += last.at + last.sizeBytes - from;
		}
		const joined = Buffer.allocUnsafeSlow(sizeBytes);
		let to = 0;
		for (const part of parts) {
			joined.set(part, to);
			to += part.length;
		}
		return passOn(joined);
	}
	clear() {
		if (this.#batches.length === 0) return;
		this.#batches = [];
		this.#first = 0;
		this.#sizeBytes = 0;
		this.#budget.cleared(this);
	}
	#blockFor(bytes) {
		const sizeBytes = bytes.length;
		const last = this.#batches.at(-1)?.block;
		if (last !== void 0 && last.used + sizeBytes <= blockBytesMax) {
			if (last.used + sizeBytes > last.bytes.length) this.#grow(last, sizeBytes);
			last.bytes.set(bytes, last.used);
			last.used += sizeBytes;
			return last;
		}
		const block = {
			bytes: this.#room(last, sizeBytes),
			used: sizeBytes
		};
		block.bytes.set(bytes);
		this.#sizeBytes += block.bytes.length;
		return block;
	}
	#room(last, sizeBytes) {
		const usualBytes = last === void 0 ? firstBlockBytes : blockBytesMax;
		return share(Buffer.allocUnsafeSlow(Math.max(usualBytes, sizeBytes)));
	}
	#grow(block, sizeBytes) {
		const bytes = Buffer.allocUnsafeSlow(Math.min(Math.max(block.bytes.length * 2, block.used + sizeBytes), blockBytesMax));
		bytes.set(block.bytes.subarray(0, block.used));
		this.#sizeBytes += bytes.length - block.bytes.length;
		block.bytes = bytes;
	}
	#dropOldest() {
		const { block } = this.#batches[this.#first];
		this.#batches[this.#first++] = goneBatch;
		if (this.#batches[this.#first]?.block !== block) {
			this.#sizeBytes -= block.bytes.length;
			letGo(block.bytes);
		}
		if (this.#first * 2 < this.#batches.length) return;
		this.#batches = this.#batches.slice(this.#first);
		this.#first = 0;
	}
};
var TailBudget = class {
	#bytesMax;
	later;
	#sizes = new Map();
	#totalBytes = 0;
	constructor(bytesMax, later) {
		this.#bytesMax = bytesMax;
		this.later = later;
	}
	grew(tail) {
		this.#totalBytes += tail.sizeBytes - (this.#sizes.get(tail) ?? 0);
		this.#sizes.delete(tail);
		this.#sizes.set(tail, tail.sizeBytes);
		while (this.#totalBytes > this.#bytesMax) {
			const oldest = this.#sizes.keys().next();
			if (oldest.done === true) return;
			oldest.value.clear();
		}
	}
	changed(tail) {
		this.#totalBytes += tail.sizeBytes - (this.#sizes.get(tail) ?? 0);
		this.#sizes.set(tail, tail.sizeBytes);
	}
	cleared(tail) {
		this.#totalBytes -= this.#sizes.get(tail) ?? 0;
		this.#sizes.delete(tail);
	}
};
// packages/log/src/truncation.ts
function* planCut(state, offset) {
	const { segments, logEndOffset } = state;
	const { version } = segments;
	const segment = segments.at(segments.floor(offset));
	const position = yield* segment.positionOf(offset);
	const endOffset = Math.min(offset, (yield* segment.headerAt(position))?.baseOffset ?? offset);
	const ofSegment = yield* segment.planCut(position);
	const producers = state.producers.changedAt <= endOffset ? null : yield* segments.producersAt(endOffset);
	yield* segments.readIndexes(segment);
	return {
		offset,
		version,
		logEndOffset,
		endOffset,
		segment,
		ofSegment,
		producers
	};
}
function preparedCut({ nextCut: cut, segments, logEndOffset }, offset) {
	if (cut === null || cut instanceof Promise || cut.offset !== offset) return null;
	return cut.version === segments.version && cut.logEndOffset === logEndOffset && cut.segment.indexes !== null ? cut : null;
}
function prepareCut(state, offset) {
	if (state.nextCut instanceof Promise) return state.nextCut;
	if (preparedCut(state, offset) !== null) return null;
	let cut = null;
	const done = prepare(state, function* () {
		cut = offset >= state.logStartOffset && offset < state.logEndOffset ? yield* planCut(state, offset) : null;
	})?.finally(() => {
		state.nextCut = cut;
	});
	state.nextCut = done ?? cut;
	return done ?? null;
}
function cutAt(state, offset) {
	const { segments } = state;
	const cut = preparedCut(state, offset) ?? readNow(planCut(state, offset));
	if (state.nextCut === cut) state.nextCut = null;
	if (cut.endOffset < state.logStartOffset) return startOver(state, state.logStartOffset);
	whileMarked(segments, () => {
		segments.removeFrom(segments.floor(cut.offset) + 1, state.log.config.fileDeleteDelayMs);
		cut.segment.cut(cut.ofSegment);
		state.producers = cut.producers ?? state.producers;
		cutCaches(state, cut.endOffset);
	});
}
function startOver(state, offset) {
	const { context, segments } = state;
	whileMarked(segments, () => {
		segments.removeFrom(0, state.log.config.fileDeleteDelayMs);
		segments.create(offset);
		state.flusher.namesChanged();
		state.flusher.syncNames();
		state.logStartOffset = offset;
		state.epochs.clear();
		removeSnapshots(context.disk, segments.directory, () => true);
		state.producers = new ProducerStates();
		cutCaches(state, offset);
	});
	state.flusher.beganAt(offset);
	state.written.beganAt(offset);
	context.logEvent("info", "log emptied", {
		directory: segments.directory,
		startOffset: offset
	});
}
function cutCaches(state, endOffset) {
	const { context, segments } = state;
	state.logEndOffset = endOffset;
	state.sizeBytes = segments.sizeBytes;
	state.flusher.cutTo(endOffset);
	state.written.cutTo(endOffset);
	state.compactionPass++;
	state.firstDirtyOffset = Math.min(state.firstDirtyOffset, endOffset);
	state.epochs.truncateFromEnd(endOffset);
	state.tail?.clear();
	removeSnapshots(context.disk, segments.directory, (offset) => offset > endOffset);
	state.flusher.writeEpochs();
	context.events.recoveryPointFell(state.log);
	context.disk.inOrder?.(segments.directory);
}
// packages/log/src/partition-log.ts
var PartitionLog = class {
	topicId;
	topicName;
	partition;
	config;
	#context;
	#isClosed = false;
	#state = noFiles;
	constructor(context, log, checkpoints) {
		this.topicId = log.topicId;
		this.topicName = log.topicName;
		this.partition = log.partition;
		this.config = log.config;
		this.#context = context;
		if (checkpoints !== null) this.#state = openLogState(context, this, checkpoints);
	}
	#writable() {
		if (this.#context.failed !== null) throw this.#context.failed;
		assert(!this.#isClosed, "a closed log takes no append");
		if (this.#state.segments === null) this.#state = newLogState(this.#context, this);
		return this.#state;
	}
	get recovery() {
		return this.#state.recovery;
	}
	get directory() {
		return this.#state.segments?.directory ?? this.#context.directoryOf(this);
	}
	get isOnDisk() {
		return this.#state.segments?.isOnDisk ?? false;
	}
	get writtenEndOffset() {
		return this.#state.written.end;
	}
	get unwritten() {
		return this.#state.written.unwritten;
	}
	get isClosed() {
		return this.#isClosed;
	}
	get logStartOffset() {
		return this.#state.logStartOffset;
	}
	get logEndOffset() {
		return this.#state.logEndOffset;
	}
	get recoveryPoint() {
		return this.#state.flusher?.recoveryPoint ?? 0;
	}
	get latestEpoch() {
		return this.#state.epochs.latestEpoch;
	}
	get sizeBytes() {
		return this.#state.sizeBytes;
	}
	get segmentCount() {
		return this.#state.segments?.all.length ?? 0;
	}
	get newestTimestampMs() {
		return this.#state.segments?.active.maxTimestampMs ?? -1;
	}
	get producerCount() {
		return this.#state.producers.count;
	}
	producers() {
		return this.#state.producers.entries();
	}
	producer(producerId) {
		return this.#state.producers.get(producerId);
	}
	openTransactions() {
		return this.#state.producers.openTransactions();
	}
	get startsInsideSegment() {
		const { segments } = this.#state;
		return segments !== null && this.logStartOffset > segments.first.baseOffset;
	}
	get firstDirtyOffset() {
		return this.#state.firstDirtyOffset;
	}
	appendAsLeader(batch, leaderEpoch, terms) {
		const state = this.#writable();
		const unstamped = readBatchHeader(batch, 0);
		assert(unstamped.sizeBytes === batch.length, "a leader appends exactly one batch");
		assert(leaderEpoch >= this.latestEpoch, `append in epoch ${leaderEpoch} after ${this.latestEpoch}`);
		if (batch.length > this.config.segmentBytes && !unstamped.isControl) {
			const errorMessage = `the batch has ${batch.length} bytes, but segment.bytes is ${this.config.segmentBytes}`;
			return {
				kind: "rejected",
				errorCode: errorCodes.RECORD_LIST_TOO_LARGE,
				errorMessage
			};
		}
		const marker = unstamped.isControl ? decodeMarkerBatch(batch) : null;
		if (unstamped.producerId >= 0) {
			const verdict = state.producers.check(unstamped, marker, leaderEpoch, terms);
			if (verdict.kind === "rejected") {
				const { event, errorMessage } = verdict;
				if (event) this.#context.logEvent("debug", event, {
					directory: this.directory,
					errorMessage
				});
				return verdict;
			}
			if (verdict.kind === "duplicate") {
				const { lastOffset, offsetDelta, timestampMs } = verdict.batch;
				const logAppendTimeMs = this.config.timestampType === "LogAppendTime" ? timestampMs : -1;
				return {
					kind: "duplicate",
					baseOffset: lastOffset - offsetDelta,
					lastOffset,
					logAppendTimeMs
				};
			}
			if (unstamped.isTransactional && marker === null) this.#abortOlder(unstamped, leaderEpoch);
		}
		stampBatch(batch, 0, state.logEndOffset, leaderEpoch);
		let logAppendTimeMs = -1;
		if (this.config.timestampType === "LogAppendTime") {
			logAppendTimeMs = this.#context.clock.wallMs();
			stampAppendTime(batch, 0, logAppendTimeMs);
		}
		const header = readBatchHeader(batch, 0);
		this.#write(state, batch, [{
			header,
			marker
		}]);
		if (marker !== null) state.producers.noteMarker(header, terms?.markerVersion ?? 0);
		state.tail ??= new TailCache(this.#context.tails);
		state.tail.append(header.baseOffset, state.logEndOffset, batch);
		return {
			kind: "appended",
			baseOffset: header.baseOffset,
			lastOffset: header.lastOffset,
			logAppendTimeMs
		};
	}
	#abortOlder({ producerId, producerEpoch: newEpoch }, leaderEpoch) {
		const entry = this.producer(producerId);
		if (!entry || entry.currentTransactionFirstOffset < 0 || entry.producerEpoch === newEpoch) return;
		const { producerEpoch, coordinatorEpoch, currentTransactionFirstOffset: firstOffset } = entry;
		const batch = encodeMarkerBatch({
			producerId,
			producerEpoch,
			coordinatorEpoch,
			isCommit: false
		}, this.#context.clock.wallMs());
		assert(this.appendAsLeader(batch, leaderEpoch).kind === "appended", "a log takes its own marker");
		this.#context.logEvent("warn", "open transaction of an older epoch aborted", {
			directory: this.directory,
			producerId,
			producerEpoch,
			firstOffset,
			hint: "this replica lacks its marker: it was elected uncleanly, or it no longer leads"
		});
	}
	appendAsFollower(records) {
		const state = this.#writable();
		const isEmpty = state.sizeBytes === 0;
		const batches = readFollowerBatches(records, {
			path: this.directory,
			nextOffset: state.logEndOffset,
			latestEpoch: this.latestEpoch,
			startsAnywhereBefore: isEmpty
		});
		const first = batches[0];
		if (first === void 0) return {
			firstOffset: state.logEndOffset,
			endOffset: state.logEndOffset
		};
		if (first.header.baseOffset < state.logEndOffset) {
			const { logStartOffset } = state;
			this.truncateFullyAndStartAt(first.header.baseOffset);
			state.logStartOffset = logStartOffset;
		}
		for (const run of runsOf(batches, this.config.segmentBytes)) {
			const [head, last] = [run[0], run.at(-1)];
			this.#write(state, records.subarray(head.at, last.at + last.header.sizeBytes), run);
		}
		state.tail?.clear();
		return {
			firstOffset: first.header.baseOffset,
			endOffset: state.logEndOffset
		};
	}
	#write(state, bytes, batches) {
		const { header: last } = batches.at(-1);
		let maxTimestampMs = -1;
		for (const { header } of batches) maxTimestampMs = Math.max(maxTimestampMs, header.maxTimestampMs);
		const nowWallMs = this.#context.clock.wallMs();
		const incoming = {
			sizeBytes: bytes.length,
			lastOffset: last.lastOffset,
			maxTimestampMs,
			nowWallMs
		};
		if (needsRoll(state.segments.active, this.config, incoming)) this.roll();
		const segment = state.segments.active;
		const indexes = state.segments.indexesOf(segment);
		try {
			segment.file.append([bytes], bytes.length);
		} catch (error) {
			throw this.#context.fail(error, segment.file.path);
		}
		segment.writtenAtWallMs = nowWallMs;
		for (const { header, marker } of batches) {
			segment.note(header, this.config.indexIntervalBytes);
			if (header.partitionLeaderEpoch >= 0) state.epochs.assign(header.partitionLeaderEpoch, state.logEndOffset);
			state.logEndOffset = header.lastOffset + 1;
			applyBatch(state.producers, header, marker, indexes);
		}
		state.sizeBytes += bytes.length;
		state.written.grewTo(state.logEndOffset, segment.file.unwritten);
		state.flusher.grewTo(state.logEndOffset);
	}
	read(offset, limits) {
		const state = this.#state;
		assert(offset >= state.logStartOffset && offset <= state.logEndOffset, "read within the log");
		if (offset >= limits.endOffset || offset === state.logEndOffset || state.segments === null) return emptyBytes;
		return state.tail?.read(offset, limits) ?? readNow(state.segments.read(offset, limits));
	}
	fetch(offset, limits) {
		const state = this.#state;
		if (state.segments === null || offset >= Math.min(limits.endOffset, state.logEndOffset)) return nothingFetched(limits);
		assert(offset >= state.logStartOffset, "read within the log");
		return readNow(readFetch(state, offset, limits));
	}
	async fetchLater(offset, limits) {
		const state = this.#state;
		if (state.segments === null) return nothingFetched(limits);
		const { version } = this;
		return state.segments.readLater(function* () {
			return offset >= state.logStartOffset && state.segments.version === version ? yield* readFetch(state, offset, limits) : nothingFetched(limits);
		});
	}
	get version() {
		return this.#state.segments?.version ?? 0;
	}
	isInMemory(offset, reader) {
		const state = this.#state;
		return state.segments === null || offset >= state.logEndOffset || isInMemory(state, offset, reader);
	}
	isCold(offset) {
		return this.#state.segments?.isCold(offset) ?? false;
	}
	endOffsetForEpoch(epoch) {
		return this.#state.epochs.endOffset(epoch, this.logEndOffset);
	}
	leaderEpochAt(offset) {
		return this.#state.epochs.epochAt(offset);
	}
	truncateTo(offset) {
		if (this.#state.segments === null) return;
		if (offset >= this.logEndOffset) {
			this.#state.epochs.truncateFromEnd(offset);
			return;
		}
		assert(offset >= this.logStartOffset, `truncation to ${offset} below the log's start`);
		const state = this.#writable();
		guarded(state, () => cutAt(state, offset));
	}
	prepareTruncation(offset) {
		const state = this.#state;
		return state.segments === null ? null : prepareCut(state, offset);
	}
	truncateFullyAndStartAt(offset) {
		const state = this.#writable();
		guarded(state, () => startOver(state, offset));
	}
	offsetForTimestamp(timestampMs) {
		return readNow(this.#find(timestampMs));
	}
	maxTimestamp() {
		return readNow(this.#find("largest"));
	}
	async offsetForTimestampLater(timestampMs) {
		return this.#state.segments?.readLater(() => this.#find(timestampMs)) ?? null;
	}
	*#find(timestampMs) {
		const { segments, logStartOffset: from } = this.#state;
		if (segments === null) return null;
		if (timestampMs === "largest") return yield* findMaxTimestamp(segments, from);
		return yield* findTimestamp(segments, {
			timestampMs,
			from
		});
	}
	lastStableOffset(highWatermark) {
		const firstUnstable = this.#state.producers.firstUnstableOffset(highWatermark);
		if (firstUnstable === null) return highWatermark;
		return Math.min(highWatermark, Math.max(firstUnstable, this.logStartOffset));
	}
	abortedTransactions(from, to) {
		const { segments } = this.#state;
		return segments === null ? [] : readNow(abortedBetween(segments, from, to));
	}
	incrementLogStartOffset(to) {
		const state = this.#state;
		assert(to <= state.logEndOffset, "a log starts before its end");
		if (state.segments === null || to <= state.logStartOffset) return;
		state.logStartOffset = to;
		if ((state.producers.firstOpenOffset() ?? to) < to) {
			const fields = {
				directory: this.directory,
				logStartOffset: to
			};
			this.#context.logEvent("debug", "log starts inside an open transaction", fields);
		}
		state.epochs.truncateFromStart(to);
		if (this.startsInsideSegment) this.#context.events.startMoved();
	}
	enforceRetention(highWatermark, nowWallMs) {
		const state = this.#state;
		if (state.segments === null) return 0;
		state.producers.expire(nowWallMs, this.config.producerIdExpirationMs);
		if (this.#context.failed !== null) return 0;
		return guarded(state, () => {
			const count = readNow(removableCount(state, highWatermark, nowWallMs));
			if (count === 0) return 0;
			if (count === state.segments.all.length) this.roll();
			state.compactionPass++;
			state.segments.removeOldest(count, this.config.fileDeleteDelayMs);
			state.sizeBytes = state.segments.sizeBytes;
			this.incrementLogStartOffset(Math.max(state.logStartOffset, state.segments.first.baseOffset));
			return count;
		});
	}
	prepareRetention(highWatermark, nowWallMs) {
		const state = this.#state;
		if (state.segments === null) return null;
		return prepare(state, () => removableCount(state, highWatermark, nowWallMs));
	}
	prepareCompaction(highWatermark, nowWallMs) {
		const state = this.#state;
		if (state.segments === null || !this.config.cleanupCompact) return null;
		const terms = {
			config: this.config,
			nowWallMs,
			deletionsMayGo: true
		};
		return prepare(state, () => planCompaction(state, compactionLimits(state, highWatermark, terms)));
	}
	startCompaction(highWatermark, nowWallMs, deletionsMayGo = true, config = this.config) {
		const state = this.#state;
		if (state.segments === null) return null;
		if (!config.cleanupCompact || this.#context.failed !== null) return null;
		const limits = compactionLimits(state, highWatermark, {
			config,
			nowWallMs,
			deletionsMayGo
		});
		const plan = readNow(planCompaction(state, limits));
		return plan && new Compaction(state, limits, plan);
	}
	rollIfDue(nowWallMs) {
		const { segments } = this.#state;
		if (segments === null || this.#context.failed !== null) return;
		if (isRollDue(segments.active, this.config, nowWallMs)) this.roll();
	}
	roll() {
		const state = this.#state;
		if (state.segments === null || state.segments.active.isEmpty) return;
		guarded(state, () => {
			const summary = state.segments.settle(state.segments.active);
			const target = {
				directory: this.directory,
				offset: state.logEndOffset
			};
			writeSnapshot(this.#context.disk, target, state.producers, {
				summary,
				epochsCrc: null
			});
			const next = state.segments.create(state.logEndOffset);
			next.decidedBelow = state.producers.firstOpenOffset() ?? state.logEndOffset;
			state.flusher.namesChanged();
		});
		state.flusher.flushTo(state.logEndOffset).catch(() => void 0);
	}
	flushDue(nowMonotonicMs) {
		return this.#state.flusher?.isDue(this.config, nowMonotonicMs) ?? false;
	}
	flush() {
		if (this.#state.segments !== null) return this.#state.flusher.flush();
		const { failed } = this.#context;
		return failed === null ? Promise.resolve() : Promise.reject(failed);
	}
	async close() {
		const state = this.#state;
		if (this.#context.failed === null && !this.#isClosed) {
			await this.flush();
			if (state.segments !== null) guarded(state, () => writeCaches(state));
		}
		this.abandon();
	}
	abandon() {
		this.#isClosed = true;
		const state = this.#state;
		if (state.segments === null) return;
		state.flusher.abandon();
		state.tail?.clear();
		state.segments.close();
	}
};
// packages/log/src/directory/context.ts
const openFileCountMax = 512;
const warmBytes = 67108864;
const indexBytesMax = 67108864;
const tailBytesMax = 67108864;
const nameSyncsAtOnce = 4;
var LogContext = class {
	disk;
	clock;
	logEvent;
	events;
	warmBytes;
	files;
	pendingFiles;
	tails = new TailBudget(tailBytesMax, (delayMs, work) => this.later(delayMs, work));
	indexes;
	activeIndexes;
	nameSyncs = new Slots(nameSyncsAtOnce);
	namesOfLogs = new SharedSync(() => this.disk.syncDirectoryLater(this.#directory));
	#directory;
	#waiting = new Set();
	#trashCount = 0;
	#failed = null;
	constructor(options, events) {
		this.disk = options.disk;
		this.clock = options.clock;
		this.logEvent = options.logEvent;
		this.events = events;
		this.warmBytes = options.warmBytes ?? warmBytes;
		const bytesMax = options.indexBytesMax ?? indexBytesMax;
		this.indexes = new LoadedIndexes(bytesMax, (segment) => this.#unload(segment));
		this.activeIndexes = new LoadedIndexes(bytesMax, (segments) => this.later(0, () => this.#roll(segments)));
		this.files = new FilePool(options.disk, options.openFileCountMax ?? openFileCountMax);
		this.pendingFiles = new PendingFiles(options.clock, options.newLogsPerTurn ?? 16);
		this.#directory = options.directory;
	}
	directoryOf({ topicName, partition }) {
		return `${this.#directory}/${partitionDirectoryName(topicName, partition)}`;
	}
	get failed() {
		return this.#failed;
	}
	fail(error, path) {
		if (this.#failed !== null) return this.#failed;
		if (!(error instanceof ClusterError)) throw error;
		this.#failed = error;
		this.logEvent("error", "log directory failed", {
			path,
			code: error.code,
			err: error
		});
		return error;
	}
	#unload(segment) {
		try {
			segment.unload();
		} catch (error) {
			this.fail(error, segment.file.path);
		}
	}
	#roll({ log, directory }) {
		try {
			if (!log.isClosed && this.#failed === null) log.roll();
		} catch (error) {
			this.fail(error, directory);
		}
	}
	removeLater(paths, delayMs) {
		if (paths.length > 0) this.later(delayMs, () => this.#remove(paths));
	}
	later(delayMs, work) {
		const cancel = this.clock.wakeAt(this.clock.monotonicMs() + delayMs, () => {
			this.#waiting.delete(cancel);
			work();
		});
		this.#waiting.add(cancel);
	}
	#remove(paths) {
		try {
			const present = paths.filter((path) => this.disk.exists(path));
			const first = present[0];
			if (first === void 0) return;
			const trash = this.#trashName(parentOf(first));
			this.disk.makeDirectory(trash);
			for (const path of present) this.disk.rename(path, `${trash}/${path.slice(path.lastIndexOf("/") + 1)}`);
			this.removeDirectory(trash);
		} catch (error) {
			this.fail(error, paths[0] ?? "");
		}
	}
	#trashName(directory) {
		let name;
		do
			name = `${directory}.segments${this.#trashCount++}-delete`;
		while (this.disk.exists(name));
		return name;
	}
	removeDirectory(path) {
		this.disk.removeDirectory(path).catch((error) => {
			this.logEvent("warn", "directory not removed", {
				path,
				err: error
			});
		});
	}
	stop() {
		this.pendingFiles.stop();
		for (const cancel of this.#waiting) cancel();
		this.#waiting.clear();
	}
};
// packages/log/src/directory/directory-checkpoints.ts
var OffsetsFile = class {
	#disk;
	#path;
	#offsets = new Map();
	#isDirty = false;
	#deletedKeys = new Set();
	#deletionsUnderWay = new Set();
	constructor(disk, path, logEvent) {
		this.#disk = disk;
		this.#path = path;
		if (!disk.exists(path)) return;
		const entries = parseOffsets(disk.readFile(path));
		if (entries === null) {
			logEvent("warn", "checkpoint unreadable", { path });
			return;
		}
		for (const entry of entries) this.#offsets.set(keyOf(entry.topicName, entry.partition), entry.offset);
	}
	get(topicName, partition) {
		return this.#offsets.get(keyOf(topicName, partition)) ?? 0;
	}
	set(topicName, partition, offset) {
		const key = keyOf(topicName, partition);
		if ((this.#offsets.get(key) ?? 0) === offset) return;
		this.#offsets.set(key, offset);
		this.#isDirty = true;
	}
	delete(topicName, partition) {
		const key = keyOf(topicName, partition);
		if (!this.#offsets.delete(key)) return;
		this.#deletedKeys.add(key);
		this.#isDirty = true;
	}
	write() {
		if (!this.#isDirty) return;
		this.#disk.inOrder?.(this.#path);
		this.#disk.writeFileAtomic(this.#path, formatOffsets(this.#entries()));
		this.#isDirty = false;
		const keys = this.#deletedKeys;
		if (keys.size === 0) return;
		this.#deletedKeys = new Set();
		const settled = this.#disk.settled?.(this.#path);
		if (settled === void 0) return;
		this.#deletionsUnderWay.add(keys);
		settled.then(() => this.#deletionsUnderWay.delete(keys));
	}
	deleteDurably(topicName, partition) {
		this.delete(topicName, partition);
		const key = keyOf(topicName, partition);
		if (!this.#deletedKeys.has(key)) return [...this.#deletionsUnderWay].some((keys) => keys.has(key));
		this.write();
		return true;
	}
	*#entries() {
		for (const [key, offset] of this.#offsets) {
			const space = key.indexOf(" ");
			yield {
				topicName: key.slice(0, space),
				partition: Number(key.slice(space + 1)),
				offset
			};
		}
	}
};
const keyOf = (topicName, partition) => `${topicName} ${partition}`;
var DirectoryCheckpoints = class {
	#recoveryPoints;
	#highWatermarks;
	#logStartOffsets;
	#firstDirtyOffsets;
	constructor(disk, directory, logEvent) {
		const file = (name) => new OffsetsFile(disk, `${directory}/${name}`, logEvent);
		this.#recoveryPoints = file(recoveryPointsFileName);
		this.#highWatermarks = file(highWatermarksFileName);
		this.#logStartOffsets = file(logStartOffsetsFileName);
		this.#firstDirtyOffsets = file(firstDirtyOffsetsFileName);
	}
	offsetsOf({ topicName, partition }) {
		return {
			recoveryPoint: this.#recoveryPoints.get(topicName, partition),
			logStartOffset: this.#logStartOffsets.get(topicName, partition),
			highWatermark: this.#highWatermarks.get(topicName, partition),
			firstDirtyOffset: this.#firstDirtyOffsets.get(topicName, partition)
		};
	}
	highWatermark(topicName, partition) {
		return this.#highWatermarks.get(topicName, partition);
	}
	clampHighWatermark(log) {
		const { topicName, partition, logStartOffset, logEndOffset } = log;
		const stored = this.highWatermark(topicName, partition);
		this.#highWatermarks.set(topicName, partition, Math.min(Math.max(stored, logStartOffset), logEndOffset));
	}
	writeHighWatermarks(entries) {
		for (const { topicName, partition, offset } of entries) this.#highWatermarks.set(topicName, partition, offset);
		this.#highWatermarks.write();
	}
	writeOffsets(logs) {
		for (const log of logs) {
			if (!log.isOnDisk) continue;
			this.#recoveryPoints.set(log.topicName, log.partition, log.recoveryPoint);
			if (log.firstDirtyOffset > 0) this.#firstDirtyOffsets.set(log.topicName, log.partition, log.firstDirtyOffset);
			else this.#firstDirtyOffsets.delete(log.topicName, log.partition);
			this.#noteStart(log);
		}
		this.#firstDirtyOffsets.write();
		this.#logStartOffsets.write();
		this.#recoveryPoints.write();
	}
	writeLogStarts(logs) {
		for (const log of logs) if (log.isOnDisk) this.#noteStart(log);
		this.#logStartOffsets.write();
	}
	#noteStart({ topicName, partition, startsInsideSegment, logStartOffset }) {
		if (startsInsideSegment) this.#logStartOffsets.set(topicName, partition, logStartOffset);
		else this.#logStartOffsets.delete(topicName, partition);
	}
	lowerRecoveryPoint(log, logs) {
		const { recoveryPoint, firstDirtyOffset } = this.offsetsOf(log);
		if (recoveryPoint > log.recoveryPoint || firstDirtyOffset > log.firstDirtyOffset) this.writeOffsets(logs);
	}
	forgetDurably(topicName, partition) {
		return [
			this.#recoveryPoints,
			this.#highWatermarks,
			this.#logStartOffsets,
			this.#firstDirtyOffsets
		].map((file) => file.deleteDurably(topicName, partition)).includes(true);
	}
	forget(topicName, partition) {
		this.#recoveryPoints.delete(topicName, partition);
		this.#highWatermarks.delete(topicName, partition);
		this.#logStartOffsets.delete(topicName, partition);
		this.#firstDirtyOffsets.delete(topicName, partition);
	}
};
// packages/log/src/directory/life-marker.ts
function writeLife(disk, directory, brokerEpoch) {
	const path = `${directory}/${lifeFileName}`;
	forgetLife(disk, directory);
	const file = disk.open(path, { create: true });
	const identify = () => {
		try {
			const pageCacheId = disk.pageCacheId?.(path) ?? null;
			if (pageCacheId === null) return;
			file.append([bytesOf(JSON.stringify({
				version: 0,
				brokerEpoch,
				pageCacheId
			}))]);
		} finally {
			file.close();
		}
	};
	const { written } = file;
	if (written === void 0 || written === null) identify();
	else written.then(identify).catch(ignoreFailure);
}
function ignoreFailure(error) {
	if (!(error instanceof ClusterError)) throw error;
}
function readLife(disk, directory) {
	const path = `${directory}/${lifeFileName}`;
	if (!disk.exists(path)) return null;
	const life = parseLife(textOf$1(disk.readFile(path)));
	return life !== null && life.pageCacheId === disk.pageCacheId?.(path) ? life.brokerEpoch : null;
}
function forgetLife(disk, directory) {
	const path = `${directory}/${lifeFileName}`;
	if (disk.exists(path)) disk.removeFile(path);
}
function forgetLifeIfPossible(disk, directory) {
	try {
		forgetLife(disk, directory);
	} catch (error) {
		ignoreFailure(error);
	}
}
function parseLife(text) {
	try {
		const life = JSON.parse(text);
		if (typeof life !== "object" || life === null) return null;
		const { version, brokerEpoch, pageCacheId } = life;
		if (version !== 0 || typeof pageCacheId !== "string") return null;
		return Number.isSafeInteger(brokerEpoch) ? {
			brokerEpoch,
			pageCacheId
		} : null;
	} catch {
		return null;
	}
}
// packages/log/src/directory/log-directory.ts
const startCheckpointDelayMs = 1e3;
const closesAtOnce = 16;
var LogDirectory = class LogDirectory {
	directory;
	wasCleanShutdown;
	get previousBrokerEpoch() {
		return this.#previousBrokerEpoch;
	}
	#previousBrokerEpoch;
	#disk;
	#context;
	#checkpoints;
	#logs = new ByPartition();
	#damaged = new Map();
	#isStartCheckpointDue = false;
	#onDamage = () => {};
	constructor(options) {
		const { disk, directory } = options;
		this.#disk = disk;
		this.directory = directory;
		this.#checkpoints = new DirectoryCheckpoints(disk, directory, options.logEvent);
		this.#context = new LogContext(options, {
			directoryNeeded: (path, log) => this.#makeDirectory(path, log),
			damaged: ({ topicId, partition }, error) => {
				if (this.log(topicId, partition) !== void 0) this.#onDamage(topicId, partition, error);
			},
			recoveryPointFell: (log) => this.#checkpoints.lowerRecoveryPoint(log, this.#logs.values()),
			startMoved: () => this.#startMoved(),
			flushed: options.flushed ?? (() => {})
		});
		makeDurable(disk, directory);
		const brokerEpoch = takeMarker(disk, directory);
		this.wasCleanShutdown = brokerEpoch !== null;
		this.#previousBrokerEpoch = brokerEpoch ?? readLife(disk, directory) ?? -1;
	}
	async volume() {
		return await this.#disk.volume?.() ?? null;
	}
	static open(options) {
		const directory = new LogDirectory(options);
		for (const name of options.disk.list(options.directory)) directory.#openEntry(name, options);
		if (!directory.wasCleanShutdown && directory.#hasLosses()) {
			directory.#previousBrokerEpoch = -1;
			directory.distrustPageCache();
		}
		for (const log of directory.logs()) directory.#checkpoints.lowerRecoveryPoint(log, directory.logs());
		return directory;
	}
	#hasLosses() {
		if (this.#damaged.size > 0) return true;
		for (const { recovery } of this.#logs.values()) if (recovery !== null && recovery.truncatedBytes > 0) return true;
		return false;
	}
	get failed() {
		return this.#context.failed;
	}
	beginLife(brokerEpoch) {
		this.#guarded(this.directory, () => writeLife(this.#disk, this.directory, brokerEpoch));
	}
	distrustPageCache() {
		forgetLifeIfPossible(this.#disk, this.directory);
	}
	log(topicId, partition) {
		return this.#logs.get(topicId, partition);
	}
	logs() {
		return this.#logs.values();
	}
	damaged() {
		return this.#damaged.values();
	}
	onDamage(listener) {
		this.#onDamage = listener;
	}
	create(log) {
		const { topicId, topicName, partition } = log;
		const isThere = this.#logs.get(topicId, partition) !== void 0;
		assert(!isThere, `${topicName}-${partition} exists`);
		const damaged = this.#damaged.get(partitionKey(topicId, partition));
		if (damaged !== void 0) throw damaged.error;
		if (this.#context.failed !== null) throw this.#context.failed;
		this.#checkpoints.forget(topicName, partition);
		return this.#add(log, null);
	}
	#add(log, checkpoints) {
		const added = new PartitionLog(this.#context, log, checkpoints);
		this.#logs.set(log.topicId, log.partition, added);
		return added;
	}
	#makeDirectory(path, log) {
		if (this.#disk.exists(path)) this.#retire(path, log, "stray");
		if (this.#checkpoints.forgetDurably(log.topicName, log.partition)) this.#disk.inOrder?.(path);
		this.#disk.makeDirectory(path);
		const metadata = this.#disk.open(`${path}/${metadataFileName}`, { create: true });
		metadata.append([bytesOf(formatPartitionMetadata(log.topicId))]);
		metadata.close();
	}
	delete(topicId, partition) {
		const log = this.log(topicId, partition);
		if (log === void 0) return;
		const retired = this.#removeLog(log, "delete");
		if (retired === null) return;
		this.#context.later(log.config.fileDeleteDelayMs, () => this.#context.removeDirectory(retired));
	}
	strays(known) {
		const moved = [];
		for (const log of Array.from(this.#logs.values())) {
			if (known(log.topicId, log.partition)) continue;
			const retired = this.#removeLog(log, "stray");
			if (retired !== null) moved.push(retired);
		}
		return moved;
	}
	setAside(topicId, partition) {
		const open = this.log(topicId, partition);
		if (open !== void 0) {
			this.#removeLog(open, "stray");
			return;
		}
		const key = partitionKey(topicId, partition);
		const damaged = this.#damaged.get(key);
		if (damaged === void 0) return;
		this.#guarded(damaged.directory, () => this.#retire(damaged.directory, damaged, "stray"));
		this.#damaged.delete(key);
		this.#checkpoints.forget(damaged.topicName, damaged.partition);
	}
	highWatermark(topicName, partition) {
		return this.#checkpoints.highWatermark(topicName, partition);
	}
	checkpointHighWatermarks(entries) {
		this.#guarded(this.directory, () => this.#checkpoints.writeHighWatermarks(entries));
	}
	checkpointRecoveryPoints() {
		this.#guarded(this.directory, () => this.#checkpoints.writeOffsets(this.#logs.values()));
	}
	#startMoved() {
		if (this.#isStartCheckpointDue) return;
		this.#isStartCheckpointDue = true;
		this.#context.later(startCheckpointDelayMs, () => {
			this.#isStartCheckpointDue = false;
			if (this.failed !== null) return;
			try {
				this.#checkpoints.writeLogStarts(this.#logs.values());
			} catch (error) {
				this.#context.fail(error, this.directory);
			}
		});
	}
	async close({ brokerEpoch }) {
		const logs = [...this.#logs.values()];
		try {
			while (logs.length > 0) await Promise.all(logs.splice(0, closesAtOnce).map((log) => log.close()));
			if (this.failed === null) {
				this.checkpointRecoveryPoints();
				await this.#disk.settled?.();
				this.#disk.writeFileAtomic(this.#path(cleanShutdownFileName), formatCleanShutdown(brokerEpoch));
			}
		} catch (error) {
			this.#context.fail(error, this.directory);
		} finally {
			for (const log of this.#logs.values()) log.abandon();
			this.#context.stop();
		}
	}
	#openEntry(name, options) {
		const path = this.#path(name);
		if (isRetiredForDeletion(name)) return this.#context.removeDirectory(path);
		const parsed = parsePartitionDirectoryName(name);
		if (parsed === null) return;
		const topicId = this.#topicIdIn(path);
		if (topicId === null) return this.#retireUnidentified(path, parsed);
		const log = {
			...parsed,
			topicId,
			config: options.configFor(parsed.topicName)
		};
		if (this.log(topicId, parsed.partition) !== void 0) {
			this.#retire(path, log, "stray");
			return;
		}
		try {
			const checkpoints = {
				...this.#checkpoints.offsetsOf(log),
				isClean: this.wasCleanShutdown
			};
			this.#checkpoints.clampHighWatermark(this.#add(log, checkpoints));
		} catch (error) {
			if (!(error instanceof ClusterError) || error.code !== "CORRUPT") throw error;
			const damaged = {
				...parsed,
				topicId,
				directory: path,
				error
			};
			this.#damaged.set(partitionKey(topicId, parsed.partition), damaged);
			this.#context.logEvent("error", "log damaged", {
				directory: path,
				err: error
			});
		}
	}
	#topicIdIn(path) {
		const metadata = `${path}/${metadataFileName}`;
		if (!this.#disk.exists(metadata)) return null;
		return parsePartitionMetadata(textOf$1(this.#disk.readFile(metadata)));
	}
	#retireUnidentified(path, parsed) {
		if (isFile(this.#disk, path)) return;
		const hasRecords = this.#disk.list(path).some((name) => {
			if (!name.endsWith(".log")) return false;
			const file = this.#disk.open(`${path}/${name}`);
			const { sizeBytes } = file;
			file.close();
			return sizeBytes > 0;
		});
		const suffix = hasRecords ? "stray" : "delete";
		const retired = this.#retire(path, {
			...parsed,
			topicId: "unknown"
		}, suffix);
		if (!hasRecords) this.#context.removeDirectory(retired);
	}
	#removeLog(log, suffix) {
		this.#logs.delete(log.topicId, log.partition);
		log.abandon();
		this.#checkpoints.forget(log.topicName, log.partition);
		if (!log.isOnDisk) return null;
		return this.#guarded(log.directory, () => this.#retire(log.directory, log, suffix));
	}
	#retire(path, log, suffix) {
		let retired;
		let attempt = 0;
		do {
			const unique = attempt === 0 ? log.topicId : `${log.topicId}.${attempt}`;
			retired = this.#path(retiredDirectoryName({
				...log,
				unique,
				suffix
			}));
			attempt++;
		} while (this.#disk.exists(retired));
		this.#disk.rename(path, retired);
		if (suffix === "stray") this.#context.logEvent("warn", "log set aside", {
			directory: path,
			now: retired
		});
		return retired;
	}
	#path(name) {
		return `${this.directory}/${name}`;
	}
	#guarded(path, work) {
		try {
			return work();
		} catch (error) {
			throw this.#context.fail(error, path);
		}
	}
};
function makeDurable(disk, directory) {
	const isThere = disk.exists(directory);
	const parent = parentOf(directory);
	if (!isThere && parent !== "." && parent !== "/") makeDurable(disk, parent);
	disk.makeDirectory(directory);
	if (!isThere) disk.syncDirectory(parent);
}
function takeMarker(disk, directory) {
	const path = `${directory}/${cleanShutdownFileName}`;
	if (!disk.exists(path)) return null;
	const brokerEpoch = parseCleanShutdown(disk.readFile(path));
	disk.removeFile(path);
	disk.syncDirectory(directory);
	return brokerEpoch;
}
function isFile(disk, path) {
	try {
		disk.open(path).close();
		return true;
	} catch (error) {
		if (error instanceof ClusterError) return false;
		throw error;
	}
}
export { LogDirectory, batchesWithin, decodeProducerSnapshot, endOfEmptied, findDuplicate, nothingFetched, parseEpochs, parseOffsets, parsePartitionDirectoryName, parsePartitionMetadata, plausibleHeader, positionOfBatchAfter };

//# sourceMappingURL=log.js.map