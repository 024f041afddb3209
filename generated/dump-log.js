import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { decodeProducerSnapshot, parseEpochs, parseOffsets, parsePartitionDirectoryName, parsePartitionMetadata, plausibleHeader, positionOfBatchAfter } from "./log.js";
import { CliError, UsageError, count } from "./tool.js";
import { ProtocolError, Reader, array, compressions, int16, int32, int32At, int64, int64At, readBatchHeader, recordCursor, sequenceAfter, since, string, struct, uint16, uuid, verifyBatchCrc } from "./protocol.js";
import { dim, red } from "./output2.js";
import { messageText, valueMessage } from "./keyed-messages.js";
import { classDecoder, part } from "./record-decoders.js";
// packages/cli/src/dump/batch-walk.ts
function* walkBatches(file, baseOffset) {
	const end = file.sizeBytes;
	let position = 0;
	let nextOffset = baseOffset;
	while (position < end) {
		const header = headerAt(file, position);
		if (typeof header !== "string") {
			const bytes = file.view(position, header.sizeBytes);
			if (verifyBatchCrc(bytes, 0, header.sizeBytes)) {
				if (header.baseOffset < nextOffset) yield disorder(position, header, nextOffset);
				yield {
					kind: "batch",
					position,
					header,
					bytes
				};
				position += header.sizeBytes;
				nextOffset = header.lastOffset + 1;
				continue;
			}
		}
		if (typeof header === "string" && header.startsWith("half") && file.hasGrown()) return;
		const next = positionOfBatchAfter(file, {
			from: position,
			to: end,
			minOffset: 0
		}) ?? end;
		const problem = typeof header === "string" ? header : mismatch(header);
		const lost = `${next - position} bytes are not a good batch`;
		yield {
			kind: "damage",
			position,
			problem: `${problem}; ${lost}`
		};
		position = next;
	}
}
function headerAt(file, position) {
	const roomBytes = file.sizeBytes - position;
	return plausibleHeader(file.view(position, 61), 0, {
		nextOffset: 0,
		roomBytes
	});
}
const disorder = (position, header, nextOffset) => ({
	kind: "damage",
	position,
	problem: `the batch begins at offset ${header.baseOffset}, where ${nextOffset} or more is due`
});
const mismatch = ({ baseOffset, lastOffset }) => `checksum mismatch in the batch of offsets ${baseOffset} to ${lastOffset}`;
// packages/cli/src/dump/item-lines.ts
const widths = {
	position: 11,
	offsets: 22,
	records: 8,
	size: 10
};
const head = dim(`${"byte".padStart(widths.position)}  ${"offsets".padEnd(widths.offsets)}${"records".padStart(widths.records)}${"bytes".padStart(widths.size)}  newest record`);
function itemLine(item) {
	switch (item.kind) {
		case "file": return `${item.path}  ${item.sizeBytes.toLocaleString("en-US")} bytes${/\.log\b/.test(item.path) ? `\n${head}` : ""}`;
		case "batch": return batchLine$1(item);
		case "record": return recordLine(item);
		case "indexEntry": return `  offset ${item.offset} at byte ${item.position}`;
		case "timeEntry": return `  ${timeText(item.timestampMs)}  up to offset ${item.offset}`;
		case "abortedTransaction": return `  producer ${item.producerId} aborted offsets ${item.firstOffset} to ${item.lastOffset}; stable below ${item.lastStableOffset}`;
		case "producer": return producerLine(item);
		case "checkpoint": return `  ${item.topic}-${item.partition}  offset ${item.offset}`;
		case "leaderEpoch": return `  epoch ${item.epoch} from offset ${item.startOffset}`;
		case "topicId": return `  topic id ${item.topicId}`;
		case "partition": return partitionLine(item);
		case "metadata": return metadataLine(item);
		case "problem": {
			const where = item.position === null ? item.path : `${item.path} at byte ${item.position}`;
			return `${red("damaged:")} ${where}: ${item.problem}`;
		}
	}
}
function batchLine$1(batch) {
	const { baseOffset, lastOffset, producerId, producerEpoch, baseSequence } = batch;
	const offsets = baseOffset === lastOffset ? `${baseOffset}` : `${baseOffset} to ${lastOffset}`;
	const notes = [
		`epoch ${batch.leaderEpoch}`,
		...batch.compression === "none" ? [] : [batch.compression],
		...producerId < 0 ? [] : [`producer ${producerId}/${producerEpoch}`],
		...baseSequence < 0 ? [] : [`sequence ${baseSequence}`],
		...batch.isTransactional ? ["transactional"] : [],
		...batch.isControl ? ["control"] : [],
		...batch.deleteHorizonMs === null ? [] : [`tombstones until ${timeText(batch.deleteHorizonMs)}`]
	];
	return `${String(batch.position).padStart(widths.position)}  ${offsets.padEnd(widths.offsets)}${String(batch.recordCount).padStart(widths.records)}${String(batch.sizeBytes).padStart(widths.size)}  ${timeText(batch.maxTimestampMs)}  ${notes.join(", ")}`;
}
function recordLine(record) {
	const parts = [];
	if (record.offset !== void 0) parts.push(String(record.offset), timeText(record.timestampMs));
	if (record.control !== void 0) parts.push(record.control);
	else if (record.value === void 0) parts.push(`key ${bytesText(record.keyBytes)}`, `value ${bytesText(record.valueBytes)}`);
	else parts.push(`${visible(record.key)} = ${visible(record.value)}`);
	if (record.headers !== void 0 && record.headers.length > 0) {
		const headers = record.headers.map(({ key, value }) => `${visible(key)}: ${visible(value)}`);
		parts.push(`{${headers.join(", ")}}`);
	}
	return `${" ".repeat(widths.position)}  ${parts.join("  ")}`;
}
const bytesText = (count) => count < 0 ? "null" : `${count} bytes`;
const visible = (text) => text === null ? dim("null") : text.replaceAll(/\p{Cc}/gu, (character) => {
	const code = character.charCodeAt(0).toString(16).padStart(2, "0");
	return character === "\n" ? "\\n" : character === "	" ? "\\t" : `\\x${code}`;
});
function timeText(timestampMs) {
	if (timestampMs < 0) return "no timestamp";
	const date = new Date(timestampMs);
	return Number.isNaN(date.getTime()) ? String(timestampMs) : date.toISOString();
}
function producerLine(producer) {
	const { producerId, producerEpoch, lastSequence, lastOffset, transactionFirstOffset } = producer;
	const open = transactionFirstOffset === null ? "" : `, with a transaction open since offset ${transactionFirstOffset}`;
	return `  producer ${producerId}/${producerEpoch}: sequence ${lastSequence} at offset ${lastOffset}, ${timeText(producer.lastTimestampMs)}${open}`;
}
function partitionLine(partition) {
	const { firstOffset, endOffset, segmentCount, batchCount, recordCount, sizeBytes } = partition;
	const offsets = firstOffset === null ? "empty" : `offsets ${firstOffset} to ${endOffset - 1}`;
	const { problemCount } = partition;
	const verdict = problemCount === 0 ? "good" : red(count(problemCount, "damaged place"));
	return `${partition.directory}  ${offsets}, ${count(recordCount, "record")} in ${count(batchCount, "batch", "batches")}, ${count(segmentCount, "segment")}, ${count(sizeBytes, "byte")}: ${verdict}`;
}
function metadataLine({ offset, epoch, record }) {
	const { kind, ...rest } = record;
	const where = offset === null ? "snapshot" : String(offset);
	const content = Object.keys(rest).length === 0 ? "" : ` ${JSON.stringify(rest)}`;
	return `${where.padStart(widths.position)}  epoch ${epoch}  ${kind}${content}`;
}
// packages/cli/src/dump/dump-run.ts
var DumpRun = class {
	options;
	problemCount = 0;
	#batchesLeft;
	#output;
	#line;
	constructor(options, output) {
		this.options = options;
		this.#output = output;
		this.#batchesLeft = options.maxBatches ?? 1e400;
		this.#line = options.json === true ? (item) => JSON.stringify(item) : itemLine;
	}
	get isAboutIndexes() {
		return this.options.verifyIndexOnly === true || this.options.indexSanityCheck === true;
	}
	get isDone() {
		return this.#batchesLeft <= 0;
	}
	put(item) {
		if (item.kind === "batch") this.countBatch();
		if (item.kind === "problem") this.problemCount++;
		this.#output.line(this.#line(item));
	}
	countBatch() {
		this.#batchesLeft--;
	}
	problem(path, position, problem) {
		this.put({
			kind: "problem",
			path,
			position,
			problem
		});
	}
	get isAhead() {
		return this.#output.isFull;
	}
	async catchUp() {
		await this.#output.flush();
	}
};
// packages/cli/src/dump/read-only-file.ts
const windowBytes = 1048576;
var ReadOnlyFile = class {
	path;
	sizeBytes;
	#descriptor;
	#window = Buffer.allocUnsafeSlow(0);
	#windowStart = 0;
	#windowLength = 0;
	constructor(path) {
		this.path = path;
		this.#descriptor = attempt(path, () => openSync(path, "r"));
		const stats = attempt(path, () => fstatSync(this.#descriptor));
		if (!stats.isFile()) {
			closeSync(this.#descriptor);
			throw new CliError(`${path} is not a file.`);
		}
		this.sizeBytes = stats.size;
	}
	view(position, lengthBytes) {
		const wantedBytes = Math.max(0, Math.min(lengthBytes, this.sizeBytes - position));
		const at = position - this.#windowStart;
		if (at < 0 || at + wantedBytes > this.#windowLength) this.#load(position, wantedBytes);
		const start = position - this.#windowStart;
		return this.#window.subarray(start, Math.min(start + wantedBytes, this.#windowLength));
	}
	read(position, lengthBytes) {
		return new Uint8Array(this.view(position, lengthBytes));
	}
	hasGrown() {
		return attempt(this.path, () => fstatSync(this.#descriptor)).size > this.sizeBytes;
	}
	close() {
		closeSync(this.#descriptor);
	}
	#load(position, wantedBytes) {
		const sizeBytes = Math.max(windowBytes, wantedBytes);
		if (this.#window.length < sizeBytes) this.#window = Buffer.allocUnsafeSlow(sizeBytes);
		this.#windowStart = position;
		this.#windowLength = 0;
		while (this.#windowLength < wantedBytes) {
			const from = position + this.#windowLength;
			const room = Math.min(this.#window.length - this.#windowLength, this.sizeBytes - from);
			const count = attempt(this.path, () => readSync(this.#descriptor, this.#window, this.#windowLength, room, from));
			if (count === 0) break;
			this.#windowLength += count;
		}
	}
};
const reasons = {
	ENOENT: "there is no such file",
	EACCES: "this user may not read it",
	EISDIR: "it is a directory"
};
function attempt(path, action) {
	try {
		return action();
	} catch (cause) {
		const { code = "", message } = cause;
		throw new CliError(`${path} cannot be read: ${reasons[code] ?? message}.`);
	}
}
// packages/cli/src/dump/script-batches.ts
const commonHeaderBytes = 17;
const lengthAt = 8;
const lengthEnd = 12;
const formatAt = 16;
const leastLength = 14;
const headerBytes = 61;
function batchAt(file, position, end) {
	if (position >= end - commonHeaderBytes) return null;
	const head = file.view(position, commonHeaderBytes);
	const length = int32At(head, lengthAt);
	const where = `${file.path} at byte ${position}`;
	if (length < leastLength) throw new CliError(`${where}: a batch cannot have a length of ${length}.`);
	const sizeBytes = length + lengthEnd;
	if (position > end - sizeBytes) return null;
	const format = head.readInt8(formatAt);
	if (format < 2) throw new CliError(`${where}: batches of format ${format} are not supported.`);
	const bytes = file.view(position, Math.max(sizeBytes, headerBytes));
	if (bytes.length < headerBytes) throw new CliError(`${where}: the batch is shorter than its header.`);
	return {
		position,
		sizeBytes,
		bytes
	};
}
const lastOffsetOf = ({ bytes }) => bytes.readBigInt64BE(0) + BigInt(bytes.readInt32BE(23));
const isValid = ({ bytes, sizeBytes }) => verifyBatchCrc(bytes, 0, sizeBytes);
// packages/cli/src/dump/messages/control-messages.ts
const voterList = array(struct({
	voterId: int32,
	voterDirectoryId: since("1+", uuid)
}));
const leaderChangeMessage = valueMessage("LeaderChangeMessage", {
	version: int16,
	leaderId: int32,
	voters: voterList,
	grantingVoters: voterList
}, "0-1");
const snapshotHeaderRecord = valueMessage("SnapshotHeaderRecord", {
	version: int16,
	lastContainedLogTimestamp: int64
});
const snapshotFooterRecord = valueMessage("SnapshotFooterRecord", { version: int16 });
const kRaftVersionRecord = valueMessage("KRaftVersionRecord", {
	version: int16,
	kRaftVersion: int16
});
const votersRecord = valueMessage("VotersRecord", {
	version: int16,
	voters: array(struct({
		voterId: int32,
		voterDirectoryId: uuid,
		endpoints: array(struct({
			name: string,
			host: string,
			port: uint16
		})),
		kRaftVersionFeature: struct({
			minSupportedVersion: int16,
			maxSupportedVersion: int16
		})
	}))
});
// packages/cli/src/dump/control-records.ts
const controlMessages = new Map([
	[2, [" LeaderChange: ", leaderChangeMessage]],
	[3, [" SnapshotHeader ", snapshotHeaderRecord]],
	[4, [" SnapshotFooter ", snapshotFooterRecord]],
	[5, [" KRaftVersion ", kRaftVersionRecord]],
	[6, [" KRaftVoters ", votersRecord]]
]);
const markerNames = ["ABORT", "COMMIT"];
function controlText({ bytes, keyAt, keyLength, valueAt, valueLength }) {
	if (keyLength < 4) throw new ProtocolError("a control record has no type");
	const type = part(bytes, keyAt, keyLength).readInt16BE(2);
	const value = part(bytes, valueAt, Math.max(0, valueLength));
	const marker = markerNames[type];
	if (marker !== void 0) {
		if (value.length < 6) throw new ProtocolError("a transaction marker is cut off");
		return ` endTxnMarker: ${marker} coordinatorEpoch: ${value.readInt32BE(2)}`;
	}
	const found = controlMessages.get(type);
	if (found === void 0) return ` controlType: UNKNOWN(${type})`;
	const [name, definition] = found;
	return name + messageText(definition, new Reader(value).int16(), new Reader(value));
}
// packages/cli/src/dump/offset-pairs.ts
var OffsetPairs = class {
	#numbers = [];
	#isRising = true;
	get isEmpty() {
		return this.#numbers.length === 0;
	}
	add(offset, next) {
		if (offset <= (this.#numbers.at(-2) ?? -1e400)) this.#isRising = false;
		this.#numbers.push(offset, next);
	}
	*sorted() {
		const numbers = this.#numbers;
		if (!this.#isRising) {
			const nextByOffset = new Map();
			for (let at = 0; at < numbers.length; at += 2) nextByOffset.set(numbers[at], numbers[at + 1]);
			yield* [...nextByOffset].toSorted(([a], [b]) => a - b);
			return;
		}
		for (let at = 0; at < numbers.length; at += 2) yield [numbers[at], numbers[at + 1]];
	}
};
// packages/cli/src/dump/script-log.ts
const unpackedBytesMax = 536870912;
async function dumpLogAsKafka(path, options, output) {
	const gaps = new OffsetPairs();
	const file = new ReadOnlyFile(path);
	try {
		output.line(titleOf(path));
		const end = Math.min(file.sizeBytes, options.maxBytes);
		let position = 0;
		let previousOffset = -1;
		for (;;) {
			const batch = batchAt(file, position, end);
			if (batch === null) break;
			output.line(batchLine(batch));
			if (options.isDeep) for (const { offset, text } of recordLines(file, batch, options)) {
				if (offset !== previousOffset + 1) gaps.add(previousOffset, offset);
				previousOffset = offset;
				output.line(text);
				if (output.isFull) await output.flush();
			}
			if (output.isFull) await output.flush();
			position += batch.sizeBytes;
		}
		if (position < end && options.maxBytes === 1e400) output.line(`Found ${end - position} invalid bytes at the end of ${basename(path)}`);
	} finally {
		file.close();
	}
	return gaps;
}
function baseOffsetOf(path) {
	const text = basename(path).split(".")[0];
	if (/^\d+$/.test(text)) return Number(text);
	throw new CliError(`${path} is not named after the offset that it begins with.`);
}
function titleOf(path) {
	const name = basename(path);
	if (name === "bootstrap.checkpoint") return "KRaft bootstrap snapshot";
	if (name.endsWith(".log")) return `Log starting offset: ${baseOffsetOf(path)}`;
	const snapshot = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name);
	if (snapshot !== null) return `Snapshot end offset: ${Number(snapshot[1])}, epoch: ${Number(snapshot[2])}`;
	throw new CliError(`${path} is not named as a snapshot of the metadata: OFFSET-EPOCH.checkpoint.`);
}
const optional = (value) => value === null ? "OptionalLong.empty" : `OptionalLong[${value}]`;
function batchLine(batch) {
	const { bytes, position, sizeBytes } = batch;
	const attributes = bytes.readInt16BE(21);
	const compression = compressions[attributes & 7];
	if (compression === void 0) {
		const number = attributes & 7;
		throw new CliError(`The batch at byte ${position} has the unknown compression ${number}.`);
	}
	const baseSequence = bytes.readInt32BE(53);
	const lastOffsetDelta = bytes.readInt32BE(23);
	const lastSequence = baseSequence === -1 ? -1 : sequenceAfter(baseSequence, lastOffsetDelta);
	const deleteHorizonMs = attributes & 64 ? bytes.readBigInt64BE(27) : null;
	return `baseOffset: ${bytes.readBigInt64BE(0)} lastOffset: ${lastOffsetOf(batch)} count: ${bytes.readInt32BE(57)} baseSequence: ${baseSequence} lastSequence: ${lastSequence} producerId: ${bytes.readBigInt64BE(43)} producerEpoch: ${bytes.readInt16BE(51)} partitionLeaderEpoch: ${bytes.readInt32BE(12)} isTransactional: ${(attributes & 16) !== 0} isControl: ${(attributes & 32) !== 0} deleteHorizonMs: ${optional(deleteHorizonMs)} position: ${position} ${timestampType(attributes)}: ${bytes.readBigInt64BE(35)} size: ${sizeBytes} magic: ${bytes.readInt8(16)} compresscodec: ${compression} crc: ${bytes.readUInt32BE(17)} isvalid: ${isValid(batch)}`;
}
const timestampType = (attributes) => attributes & 8 ? "LogAppendTime" : "CreateTime";
function* recordLines(file, batch, options) {
	const { bytes, position } = batch;
	try {
		const header = readBatchHeader(bytes, 0);
		const cursor = recordCursor(bytes, 0, header, unpackedBytesMax, true);
		const metadata = options.skipsMetadata ? null : new RecordMetadata(bytes, header);
		const hasContents = options.printsContents && !header.isControl;
		for (let left = header.recordCount; left > 0; left--) {
			cursor.next();
			const offset = header.baseOffset + cursor.offsetDelta;
			const text = metadata === null ? "" : metadata.text(cursor);
			yield {
				offset,
				text: hasContents ? text + contents(cursor, offset, metadata === null ? "| " : " ", options) : text
			};
		}
		if (cursor.remaining > 0) throw new ProtocolError(`${cursor.remaining} bytes follow its records`);
	} catch (error) {
		if (!(error instanceof ProtocolError)) throw error;
		throw new CliError(`${file.path} at byte ${position}: ${error.message}.`);
	}
}
function contents(cursor, offset, separator, { decoder }) {
	const { key, value } = decoder(cursor, offset);
	const keyText = key === null ? "" : `${separator}key: ${key}`;
	if (value === null) return keyText;
	return `${keyText}${key === null ? separator : " "}payload: ${value}`;
}
var RecordMetadata = class {
	#header;
	#timestampName;
	#baseTimestampMs;
	#appendTimeMs;
	constructor(bytes, header) {
		this.#header = header;
		this.#timestampName = timestampType(header.attributes);
		const isExact = Number.isSafeInteger(header.baseTimestampMs * 2);
		this.#baseTimestampMs = isExact ? null : bytes.readBigInt64BE(27);
		this.#appendTimeMs = header.timestampType === "logAppendTime" ? bytes.readBigInt64BE(35) : null;
	}
	text(cursor) {
		const { baseOffset, baseSequence, isControl } = this.#header;
		const sequence = baseSequence < 0 ? -1 : sequenceAfter(baseSequence, cursor.offsetDelta);
		const text = `| offset: ${baseOffset + cursor.offsetDelta} ${this.#timestampName}: ${this.#timestampMs(cursor)} keySize: ${cursor.keyLength} valueSize: ${cursor.valueLength} sequence: ${sequence} headerKeys: [${cursor.headerCount === 0 ? "" : headerKeys(cursor)}]`;
		return isControl ? text + controlText(cursor) : text;
	}
	#timestampMs(cursor) {
		if (this.#appendTimeMs !== null) return this.#appendTimeMs;
		if (this.#baseTimestampMs !== null) return this.#baseTimestampMs + BigInt(cursor.timestampDelta);
		return this.#header.baseTimestampMs + cursor.timestampDelta;
	}
};
function headerKeys(cursor) {
	const keys = [];
	cursor.forEachHeader((keyAt, keyLength) => {
		keys.push(part(cursor.bytes, keyAt, keyLength).toString("utf8"));
	});
	return keys.join(",");
}
// packages/cli/src/dump/index-checks.ts
const offsetEntryBytes = 8;
const timeEntryBytes = 12;
const besides = (path, suffix) => join(dirname(resolve(path)), `${path.slice(path.lastIndexOf("/") + 1).split(".")[0]}${suffix}`);
var OffsetEntries = class {
	count;
	#file;
	#baseOffset;
	constructor(file, baseOffset) {
		this.#file = file;
		this.#baseOffset = baseOffset;
		this.count = Math.floor(file.sizeBytes / offsetEntryBytes);
	}
	at(number) {
		const entry = this.#file.view(number * offsetEntryBytes, offsetEntryBytes);
		return {
			offset: this.#baseOffset + entry.readInt32BE(0),
			position: entry.readInt32BE(4)
		};
	}
};
function* checkedOffsetEntries(path, batchBytesMax) {
	const baseOffset = baseOffsetOf(path);
	const log = new ReadOnlyFile(besides(path, ".log"));
	const index = new ReadOnlyFile(path);
	try {
		const entries = new OffsetEntries(index, baseOffset);
		for (let number = 0; number < entries.count; number++) {
			const { offset, position } = entries.at(number);
			if (offset === baseOffset && number > 0) return;
			const end = Math.min(log.sizeBytes, position + batchBytesMax);
			const batch = position < 0 ? null : batchAt(log, position, end);
			yield {
				offset,
				position,
				lastOffset: batch === null ? null : Number(lastOffsetOf(batch))
			};
		}
	} finally {
		log.close();
		index.close();
	}
}
function* checkedTimeEntries(path) {
	const baseOffset = baseOffsetOf(path);
	const log = new ReadOnlyFile(besides(path, ".log"));
	const index = new ReadOnlyFile(besides(path, ".index"));
	const times = new ReadOnlyFile(path);
	try {
		const search = new BatchSearch(log, new OffsetEntries(index, baseOffset));
		for (let at = 0; at + timeEntryBytes <= times.sizeBytes; at += timeEntryBytes) {
			const { timestampMs, offset } = timeEntryAt(times, baseOffset, at);
			if (offset === baseOffset && at > 0) return;
			const batch = search.firstEndingAtOrAfter(offset);
			const lastOffset = batch === null ? null : Number(lastOffsetOf(batch));
			yield {
				timestampMs,
				offset,
				lastOffset,
				batchTimestampMs: batch !== null && lastOffset === offset ? maxTimestamp(batch, log.path) : null
			};
		}
	} finally {
		log.close();
		index.close();
		times.close();
	}
}
function timeEntryAt(file, baseOffset, at) {
	const entry = file.view(at, timeEntryBytes);
	return {
		timestampMs: entry.readBigInt64BE(0),
		offset: baseOffset + entry.readInt32BE(8)
	};
}
var BatchSearch = class {
	#log;
	#entries;
	#entry = -1;
	#position = 0;
	#previousOffset = -1;
	constructor(log, entries) {
		this.#log = log;
		this.#entries = entries;
	}
	firstEndingAtOrAfter(offset) {
		if (offset < this.#previousOffset) {
			this.#entry = -1;
			this.#position = 0;
		}
		this.#previousOffset = offset;
		const entry = this.#lastEntryUpTo(offset);
		if (entry !== null && (entry.position < 0 || entry.position > this.#log.sizeBytes)) throw new CliError(`The index beside ${this.#log.path} names byte ${entry.position}, and the log has ${this.#log.sizeBytes} bytes.`);
		if (entry !== null) this.#position = Math.max(this.#position, entry.position);
		for (;;) {
			const batch = batchAt(this.#log, this.#position, this.#log.sizeBytes);
			if (batch === null || Number(lastOffsetOf(batch)) >= offset) return batch;
			this.#position += batch.sizeBytes;
		}
	}
	#lastEntryUpTo(offset) {
		let last = this.#entry < 0 ? null : this.#entries.at(this.#entry);
		while (this.#entry + 1 < this.#entries.count) {
			const next = this.#entries.at(this.#entry + 1);
			if (next.offset > offset || last !== null && next.offset <= last.offset) break;
			this.#entry++;
			last = next;
		}
		return last;
	}
};
function maxTimestamp({ bytes, position }, path) {
	try {
		const header = readBatchHeader(bytes, 0);
		if (header.timestampType === "logAppendTime") return bytes.readBigInt64BE(35);
		const cursor = recordCursor(bytes, 0, header, unpackedBytesMax, true);
		const baseMs = bytes.readBigInt64BE(27);
		let maxDelta = -1e400;
		for (let left = header.recordCount; left > 0; left--) {
			cursor.next();
			maxDelta = Math.max(maxDelta, cursor.timestampDelta);
		}
		return maxDelta === -1e400 ? -1n : baseMs + BigInt(maxDelta);
	} catch (error) {
		if (!(error instanceof ProtocolError)) throw error;
		throw new CliError(`${path} at byte ${position}: ${error.message}.`);
	}
}
function checkSanity(path) {
	const isTimeIndex = path.endsWith(".timeindex");
	const entryBytes = isTimeIndex ? timeEntryBytes : offsetEntryBytes;
	const baseOffset = baseOffsetOf(path);
	const file = new ReadOnlyFile(path);
	try {
		const { sizeBytes } = file;
		const count = Math.floor(sizeBytes / entryBytes);
		if (count === 0) return 0;
		if (isTimeIndex) checkTimes(file, baseOffset, (count - 1) * entryBytes);
		const lastOffset = isTimeIndex ? timeEntryAt(file, baseOffset, (count - 1) * entryBytes).offset : new OffsetEntries(file, baseOffset).at(count - 1).offset;
		const kind = isTimeIndex ? "time index" : "index";
		if (lastOffset < baseOffset) throw new CliError(`Corrupt ${kind} found, ${kind} file ${resolve(path)} has non-zero size but the last offset is ${lastOffset} which is less than the base offset ${baseOffset}`);
		if (sizeBytes % entryBytes !== 0) throw new CliError(`${isTimeIndex ? "Time index" : "Index"} file ${resolve(path)} is corrupt, found ${sizeBytes} bytes which is neither positive nor a multiple of ${entryBytes}`);
		return count;
	} finally {
		file.close();
	}
}
function checkTimes(file, baseOffset, lastAt) {
	const first = timeEntryAt(file, baseOffset, 0);
	const last = timeEntryAt(file, baseOffset, lastAt);
	if (last.timestampMs >= first.timestampMs) return;
	throw new CliError(`Corrupt time index found, time index file (${resolve(file.path)}) has non-zero size but the last timestamp is ${last.timestampMs} which is less than the first timestamp ${first.timestampMs}`);
}
// packages/cli/src/dump/index-dump.ts
async function dumpIndex(path, run) {
	const file = new ReadOnlyFile(path);
	run.put({
		kind: "file",
		path,
		sizeBytes: file.sizeBytes
	});
	file.close();
	try {
		checkSanity(path);
		if (run.options.indexSanityCheck === true) return;
		await (path.endsWith(".timeindex") ? dumpTimes(path, run) : dumpOffsets(path, run));
	} catch (error) {
		if (!(error instanceof CliError)) throw error;
		run.problem(path, null, error.message);
	}
}
async function dumpOffsets(path, run) {
	for (const { offset, position, lastOffset } of checkedOffsetEntries(path, 1e400)) {
		if (run.options.verifyIndexOnly !== true) run.put({
			kind: "indexEntry",
			offset,
			position
		});
		if (lastOffset !== offset) {
			const found = lastOffset === null ? "no whole batch is" : `the batch up to ${lastOffset} is`;
			run.problem(path, null, `offset ${offset} should be at byte ${position} of the log, where ${found}`);
		}
		if (run.isAhead) await run.catchUp();
	}
}
async function dumpTimes(path, run) {
	for (const entry of checkedTimeEntries(path)) {
		const { offset, batchTimestampMs } = entry;
		const timestampMs = Number(entry.timestampMs);
		if (run.options.verifyIndexOnly !== true) run.put({
			kind: "timeEntry",
			timestampMs,
			offset
		});
		if (batchTimestampMs === null) run.problem(path, null, `no batch of the log ends at offset ${offset}`);
		else if (batchTimestampMs !== entry.timestampMs) {
			const said = `it says ${entry.timestampMs} of offset ${offset}`;
			run.problem(path, null, `${said}, whose batch has ${batchTimestampMs}`);
		}
		if (run.isAhead) await run.catchUp();
	}
}
// packages/cli/src/dump/segment-dump.ts
async function dumpSegment(path, run) {
	const { deep, printData, fromOffset = 0 } = run.options;
	const isDeep = deep === true || printData === true;
	const file = new ReadOnlyFile(path);
	try {
		const decoder = await decoderFor(path);
		run.put({
			kind: "file",
			path,
			sizeBytes: file.sizeBytes
		});
		for (const step of walkBatches(file, leastOffsetOf(path))) {
			if (run.isDone) return;
			if (step.kind === "damage") run.problem(path, step.position, step.problem);
			else if (step.header.lastOffset >= fromOffset) {
				run.put(batchItem(step));
				if (isDeep) await dumpRecords(path, step, decoder, run);
			}
			if (run.isAhead) await run.catchUp();
		}
	} finally {
		file.close();
	}
}
async function dumpRecords(path, { position, header, bytes }, decoder, run) {
	try {
		const cursor = recordCursor(bytes, 0, header, unpackedBytesMax, true);
		for (let left = header.recordCount; left > 0; left--) {
			cursor.next();
			if (header.baseOffset + cursor.offsetDelta < (run.options.fromOffset ?? 0)) continue;
			run.put(recordItem(cursor, header, decoder, run));
			if (run.isAhead) await run.catchUp();
		}
	} catch (error) {
		if (!(error instanceof ProtocolError)) throw error;
		run.problem(path, position, `the records cannot be read: ${error.message}`);
	}
}
const batchItem = ({ position, header }) => ({
	kind: "batch",
	position,
	sizeBytes: header.sizeBytes,
	baseOffset: header.baseOffset,
	lastOffset: header.lastOffset,
	recordCount: header.recordCount,
	maxTimestampMs: header.maxTimestampMs,
	timestampType: header.timestampType,
	compression: header.compression,
	leaderEpoch: header.partitionLeaderEpoch,
	producerId: header.producerId,
	producerEpoch: header.producerEpoch,
	baseSequence: header.baseSequence,
	isTransactional: header.isTransactional,
	isControl: header.isControl,
	deleteHorizonMs: header.hasDeleteHorizon ? header.baseTimestampMs : null
});
function recordItem(cursor, header, decoder, { options }) {
	const offset = header.baseOffset + cursor.offsetDelta;
	const timestampMs = header.timestampType === "logAppendTime" ? header.maxTimestampMs : header.baseTimestampMs + cursor.timestampDelta;
	const metadata = options.skipRecordMetadata === true ? {} : {
		offset,
		timestampMs,
		keyBytes: cursor.keyLength,
		valueBytes: cursor.valueLength
	};
	if (header.isControl) return {
		kind: "record",
		...metadata,
		control: controlText(cursor).trimStart()
	};
	const contents = options.printData === true ? {
		...decoder(cursor, offset),
		headers: headersOf(cursor)
	} : {};
	return {
		kind: "record",
		...metadata,
		...contents
	};
}
function headersOf(cursor) {
	const headers = [];
	cursor.forEachHeader((keyAt, keyLength, valueAt, valueLength) => {
		const value = valueLength < 0 ? null : part(cursor.bytes, valueAt, valueLength).toString("utf8");
		headers.push({
			key: part(cursor.bytes, keyAt, keyLength).toString("utf8"),
			value
		});
	});
	return headers;
}
const leastOffsetOf = (path) => Number(/^\d+(?=\.)/.exec(basename(path))?.[0] ?? 0);
async function decoderFor(path) {
	const topicName = parsePartitionDirectoryName(basename(dirname(resolve(path))))?.topicName ?? "";
	if (!topicName.startsWith("__")) return classDecoder();
	const decoders = await import("./topic-decoders.js");
	switch (topicName) {
		case "__consumer_offsets": return decoders.offsetsDecoder;
		case "__transaction_state": return decoders.transactionLogDecoder;
		case "__share_group_state": return decoders.shareGroupStateDecoder;
		case "__cluster_metadata": return decoders.clusterMetadataDecoder;
		default: return classDecoder();
	}
}
// packages/cli/src/dump/small-files.ts
const parsers = [
	[/\.txnindex$/, abortedTransactions],
	[/\.snapshot$/, producers],
	[/^leader-epoch-checkpoint$/, leaderEpochs],
	[/-offset-checkpoint$/, offsets],
	[/^partition\.metadata$/, topicId]
];
function dumpSmallFile(path, run) {
	const parse = parsers.find(([pattern]) => pattern.test(basename(path)))?.[1];
	if (parse === void 0) return false;
	const bytes = attempt(path, () => readFileSync(path));
	run.put({
		kind: "file",
		path,
		sizeBytes: bytes.length
	});
	const items = parse(bytes);
	if (items === null) run.problem(path, null, "its content or its checksum is wrong");
	else for (const item of items) run.put(item);
	return true;
}
function abortedTransactions(bytes) {
	if (bytes.length % 34 !== 0) return null;
	return Array.from({ length: bytes.length / 34 }, (_, number) => {
		const at = number * 34;
		return {
			kind: "abortedTransaction",
			producerId: int64At(bytes, at + 2),
			firstOffset: int64At(bytes, at + 10),
			lastOffset: int64At(bytes, at + 18),
			lastStableOffset: int64At(bytes, at + 26)
		};
	});
}
function producers(bytes) {
	const snapshot = decodeProducerSnapshot(bytes);
	if (snapshot === null) return null;
	return snapshot.entries.map((entry) => {
		const { producerId, producerEpoch, currentTransactionFirstOffset } = entry;
		const last = entry.batches.at(-1);
		return {
			kind: "producer",
			producerId,
			producerEpoch,
			lastSequence: last?.lastSequence ?? -1,
			lastOffset: last?.lastOffset ?? -1,
			lastTimestampMs: entry.lastTimestampMs,
			transactionFirstOffset: currentTransactionFirstOffset < 0 ? null : currentTransactionFirstOffset
		};
	});
}
function leaderEpochs(bytes) {
	return parseEpochs(bytes)?.map((start) => ({
		kind: "leaderEpoch",
		...start
	})) ?? null;
}
function offsets(bytes) {
	return parseOffsets(bytes)?.map(({ topicName, partition, offset }) => ({
		kind: "checkpoint",
		topic: topicName,
		partition,
		offset
	})) ?? null;
}
function topicId(bytes) {
	const id = parsePartitionMetadata(new TextDecoder().decode(bytes));
	return id === null ? null : [{
		kind: "topicId",
		topicId: id
	}];
}
// packages/cli/src/dump/text-output.ts
const pieceLength = 65536;
var ReaderGone = class extends Error {
	name = "ReaderGone";
};
var TextOutput = class {
	#text = "";
	#stream;
	constructor(stream) {
		this.#stream = stream;
	}
	get isFull() {
		return this.#text.length >= pieceLength;
	}
	line(text) {
		this.#text += `${text}\n`;
	}
	async flush() {
		if (this.#text === "") return;
		const text = this.#text;
		this.#text = "";
		await new Promise((resolve, reject) => {
			this.#stream.write(text, (error) => {
				if (!error) resolve();
				else if (error.code === "EPIPE") reject(new ReaderGone());
				else reject(error);
			});
		});
	}
};
// packages/cli/src/dump/dump-log.ts
const indexSuffix = /\.(index|timeindex)$/;
async function dumpLog(paths, options, stdout = process.stdout) {
	const output = new TextOutput(stdout);
	const run = new DumpRun(options, output);
	try {
		try {
			for (const path of paths) if (!run.isDone) await dumpPath(path, run);
		} finally {
			await output.flush();
		}
	} catch (error) {
		if (error instanceof ReaderGone) return;
		throw error;
	}
	const { problemCount } = run;
	if (problemCount > 0) {
		const places = problemCount === 1 ? "One place is" : `${problemCount} places are`;
		throw new CliError(`${places} damaged.`);
	}
}
async function dumpPath(path, run) {
	if (run.options.metadata === true) return (await import("./metadata-dump.js")).dumpMetadata(path, run);
	if (!attempt(path, () => statSync(path)).isDirectory()) return dumpFile(path, run);
	const names = attempt(path, () => readdirSync(path)).toSorted();
	const segments = names.filter((name) => name.endsWith(".log")).map((name) => join(path, name));
	const partitions = names.filter((name) => parsePartitionDirectoryName(name) !== null);
	if (segments.length > 0) return dumpPartition(segments, run);
	if (parsePartitionDirectoryName(basename(path)) !== null) return;
	if (partitions.length === 0) throw new CliError(`${path} has no log: name a segment, or the directory of a partition or a node.`);
	for (const name of partitions) {
		const directory = join(path, name);
		await goingOn(directory, run, () => checkPartition(directory, run));
	}
}
async function dumpPartition(segments, run) {
	const { fromOffset = 0 } = run.options;
	for (const [number, segment] of segments.entries()) {
		const next = segments[number + 1];
		if (run.isDone) return;
		if (next !== void 0 && baseOffsetOf(next) <= fromOffset) continue;
		await goingOn(segment, run, () => (run.isAboutIndexes ? dumpIndexesOf : dumpSegment)(segment, run));
	}
}
async function goingOn(path, run, action) {
	try {
		await action();
	} catch (error) {
		if (!(error instanceof CliError)) throw error;
		if (!isGone(path)) run.problem(path, null, error.message);
	}
}
function isGone(path) {
	try {
		statSync(path);
		return false;
	} catch (error) {
		return error.code === "ENOENT";
	}
}
async function dumpIndexesOf(segment, run) {
	for (const suffix of [".index", ".timeindex"]) {
		const path = segment.replace(/\.log$/, suffix);
		if (existsSync(path)) await dumpIndex(path, run);
	}
}
async function dumpFile(path, run) {
	if (indexSuffix.test(path)) return dumpIndex(path, run);
	if (/\.(log|checkpoint)(\.\w+)?$/.test(path)) return run.isAboutIndexes ? dumpIndexesOf(path, run) : dumpSegment(path, run);
	if (!dumpSmallFile(path, run)) throw new UsageError(`${path} is not a file of a log: none of them has such a name.`);
}
async function checkPartition(directory, run) {
	const segments = attempt(directory, () => readdirSync(directory)).toSorted().filter((name) => name.endsWith(".log")).map((name) => join(directory, name));
	const problemsBefore = run.problemCount;
	const sum = {
		firstOffset: null,
		endOffset: null,
		batchCount: 0,
		recordCount: 0,
		sizeBytes: 0
	};
	for (const segment of segments) {
		await goingOn(segment, run, async () => addSegment(segment, sum, run));
		if (run.isAhead) await run.catchUp();
	}
	const problemCount = run.problemCount - problemsBefore;
	run.put({
		kind: "partition",
		directory,
		segmentCount: segments.length,
		...sum,
		problemCount
	});
	await run.catchUp();
}
function addSegment(path, sum, run) {
	const file = new ReadOnlyFile(path);
	try {
		sum.sizeBytes += file.sizeBytes;
		for (const step of walkBatches(file, baseOffsetOf(path))) if (step.kind === "damage") run.problem(path, step.position, step.problem);
		else {
			sum.batchCount++;
			sum.recordCount += step.header.recordCount;
			sum.firstOffset ??= step.header.baseOffset;
			sum.endOffset = step.header.lastOffset + 1;
		}
	} finally {
		file.close();
	}
}
export { ReadOnlyFile, ReaderGone, TextOutput, besides, checkSanity, checkedOffsetEntries, checkedTimeEntries, dumpLog, dumpLogAsKafka, optional };

//# sourceMappingURL=dump-log.js.map