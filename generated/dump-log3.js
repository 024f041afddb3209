import { CliError, exitCodes } from "./tool.js";
import { ReadOnlyFile, ReaderGone, TextOutput, besides, checkSanity, checkedOffsetEntries, checkedTimeEntries, dumpLogAsKafka, optional } from "./dump-log.js";
import { basename, resolve } from "node:path";
import { classDecoder } from "./record-decoders.js";
import "./log.js";
import { crc32c } from "./protocol.js";
import { flag, one } from "./options.js";
// packages/cli/src/dump/script-indexes.ts
async function dumpIndexAsKafka(path, options, output, report) {
	const { sanityOnly, verifyOnly, maxMessageSize } = options;
	new ReadOnlyFile(besides(path, ".log")).close();
	if (sanityOnly) {
		const verdict = checkSanity(path) === 0 ? "is empty" : "passed sanity check";
		return output.line(`${path} ${verdict}.`);
	}
	let isEmpty = true;
	for (const { offset, position, lastOffset } of checkedOffsetEntries(path, maxMessageSize)) {
		isEmpty = false;
		if (lastOffset === null) throw new CliError(`${path} says that offset ${offset} is at byte ${position} of the log. No whole batch of at most ${maxMessageSize} bytes is there.`);
		if (lastOffset !== offset) report.indexMismatch(path, offset, lastOffset);
		if (!verifyOnly) output.line(`offset: ${offset} position: ${position}`);
		if (output.isFull) await output.flush();
	}
	if (isEmpty) output.line(`${path} is empty.`);
}
async function dumpTimeIndexAsKafka(path, options, output, report) {
	if (options.sanityOnly) {
		checkSanity(path);
		return output.line(`${path} passed sanity check.`);
	}
	let previousMs = -1n;
	for (const entry of checkedTimeEntries(path)) {
		const { timestampMs, offset, lastOffset, batchTimestampMs } = entry;
		if (batchTimestampMs === null) report.notFound(path, offset, lastOffset ?? -1);
		else {
			if (batchTimestampMs !== timestampMs) report.timeMismatch(path, timestampMs, batchTimestampMs);
			if (previousMs >= timestampMs) report.timeDisorder(path, timestampMs, previousMs);
		}
		if (!options.verifyOnly) output.line(`timestamp: ${timestampMs} offset: ${offset}`);
		if (output.isFull) await output.flush();
		previousMs = timestampMs;
	}
}
// packages/cli/src/dump/script-report.ts
var ScriptReport = class {
	#indexMismatches = new Map();
	#timeMismatches = new Map();
	#timeDisorders = new Map();
	#notFound = new Map();
	#gaps = [];
	indexMismatch(path, indexOffset, logOffset) {
		entryOf(this.#indexMismatches, path, () => new Map()).set(indexOffset, logOffset);
	}
	timeMismatch(path, indexMs, logMs) {
		const text = `  Index timestamp: ${indexMs}, log timestamp: ${logMs}`;
		entryOf(this.#timeMismatches, path, () => []).push(text);
	}
	timeDisorder(path, indexMs, previousMs) {
		const text = `  Index timestamp: ${indexMs}, Previously indexed timestamp: ${previousMs}`;
		entryOf(this.#timeDisorders, path, () => []).push(text);
	}
	notFound(path, indexOffset, logOffset) {
		const text = `Indexed offset: ${indexOffset}, found log offset: ${logOffset}`;
		entryOf(this.#notFound, path, () => []).push(text);
	}
	gaps(path, gaps) {
		if (!gaps.isEmpty) this.#gaps.push([path, gaps]);
	}
	async print(output) {
		for (const [path, mismatches] of this.#indexMismatches) {
			output.line(`Mismatches in :${resolve(path)}`);
			for (const [indexOffset, logOffset] of [...mismatches].toSorted(([a], [b]) => b - a)) output.line(`  Index offset: ${indexOffset}, log offset: ${logOffset}`);
		}
		this.#printLines("Found timestamp mismatch in :", this.#timeMismatches, output);
		this.#printLines("Found out of order timestamp in :", this.#timeDisorders, output);
		this.#printLines("The following indexed offsets are not found in :", this.#notFound, output);
		for (const [path, gaps] of this.#gaps) {
			output.line(`Non-consecutive offsets in ${resolve(path)}`);
			for (const [offset, next] of gaps.sorted()) {
				output.line(`  ${offset} is followed by ${next}`);
				if (output.isFull) await output.flush();
			}
		}
	}
	#printLines(title, linesByPath, output) {
		for (const [path, lines] of linesByPath) {
			output.line(`${title}${resolve(path)}`);
			for (const line of lines) output.line(line);
		}
	}
};
function entryOf(entries, path, create) {
	const found = entries.get(path) ?? create();
	entries.set(path, found);
	return found;
}
// packages/cli/src/dump/script-state-files.ts
async function dumpAbortedAsKafka(path, output) {
	const file = new ReadOnlyFile(path);
	try {
		for (let at = 0; at + 34 <= file.sizeBytes; at += 34) {
			const entry = file.view(at, 34);
			output.line(`version: 0 producerId: ${entry.readBigInt64BE(2)} firstOffset: ${entry.readBigInt64BE(10)} lastOffset: ${entry.readBigInt64BE(18)} lastStableOffset: ${entry.readBigInt64BE(26)}`);
			if (output.isFull) await output.flush();
		}
	} finally {
		file.close();
	}
}
const producerEntriesAt = 10;
const producerEntryBytes = 46;
const checkedFrom = 6;
async function dumpProducersAsKafka(path, output, errors) {
	const file = new ReadOnlyFile(path);
	try {
		const bytes = file.view(0, file.sizeBytes);
		const problem = snapshotProblem(bytes);
		if (problem !== null) return errors.line(problem);
		for (let left = bytes.readInt32BE(checkedFrom), at = producerEntriesAt; left > 0; left--) {
			output.line(producerLine(bytes.subarray(at, at + producerEntryBytes)));
			if (output.isFull) await output.flush();
			at += producerEntryBytes;
		}
	} finally {
		file.close();
	}
}
function snapshotProblem(bytes) {
	const invalid = "Snapshot failed schema validation:";
	if (bytes.length < producerEntriesAt) return `${invalid} the file has ${bytes.length} bytes`;
	const version = bytes.readInt16BE(0);
	if (version !== 1) return `${invalid} Snapshot contained an unknown file version ${version}`;
	const stored = bytes.readUInt32BE(2);
	const computed = crc32c(bytes, checkedFrom, bytes.length);
	if (stored !== computed) return `Snapshot is corrupt (CRC is no longer valid). Stored crc: ${stored}. Computed crc: ${computed}`;
	return producerEntriesAt + bytes.readInt32BE(checkedFrom) * producerEntryBytes > bytes.length ? `${invalid} the file ends within its entries` : null;
}
function producerLine(entry) {
	const lastSequence = entry.readInt32BE(10);
	const lastOffset = entry.readBigInt64BE(14);
	const offsetDelta = entry.readInt32BE(22);
	const lastTimestamp = entry.readBigInt64BE(26);
	const transactionStart = entry.readBigInt64BE(38);
	const producer = `producerId: ${entry.readBigInt64BE(0)} producerEpoch: ${entry.readInt16BE(8)} coordinatorEpoch: ${entry.readInt32BE(34)} currentTxnFirstOffset: ${optional(transactionStart < 0n ? null : transactionStart)} lastTimestamp: ${lastTimestamp}`;
	if (lastOffset < 0n) return producer;
	const difference = lastSequence - offsetDelta;
	return `${producer} firstSequence: ${difference < 0 ? difference + 2 ** 31 : difference} lastSequence: ${lastSequence} lastOffset: ${lastOffset} offsetDelta: ${offsetDelta} timestamp: ${lastTimestamp}`;
}
// packages/cli/src/dump/script.ts
const maxMessageSizeDefault = 5242880;
const noLimit = 2 ** 31 - 1;
async function dumpLogScript(options, { stdout, stderr } = process) {
	const output = new TextOutput(stdout);
	const errors = new TextOutput(stderr);
	try {
		const report = new ScriptReport();
		const log = await logOptions(options);
		try {
			for (const path of options.files) {
				output.line(`Dumping ${path}`);
				await dumpFile(path, {
					log,
					index: indexOptions(options)
				}, {
					output,
					errors,
					report
				});
			}
		} finally {
			await output.flush();
		}
		await report.print(errors);
		return exitCodes.done;
	} catch (error) {
		if (error instanceof ReaderGone) return exitCodes.done;
		if (!(error instanceof CliError)) throw error;
		errors.line(error.message);
		return error.exitCode;
	} finally {
		await errors.flush();
	}
}
async function dumpFile(path, options, { output, errors, report }) {
	const name = basename(path);
	switch (name.slice(name.lastIndexOf("."))) {
		case ".log":
		case ".checkpoint": return report.gaps(path, await dumpLogAsKafka(path, options.log, output));
		case ".index": return dumpIndexAsKafka(path, options.index, output, report);
		case ".timeindex": return dumpTimeIndexAsKafka(path, options.index, output, report);
		case ".txnindex": return dumpAbortedAsKafka(path, output);
		case ".snapshot": return dumpProducersAsKafka(path, output, errors);
		default: errors.line(`Ignoring unknown file ${path}`);
	}
}
const indexOptions = (options) => ({
	sanityOnly: options.indexSanityCheck === true,
	verifyOnly: options.verifyIndexOnly === true,
	maxMessageSize: options.maxMessageSize ?? maxMessageSizeDefault
});
async function logOptions(options) {
	const { keyDecoderClass, valueDecoderClass, maxBytes = noLimit } = options;
	const topicDecoder = await topicDecoderOf(options);
	const printsContents = options.printDataLog === true || topicDecoder !== null || keyDecoderClass !== void 0 || valueDecoderClass !== void 0;
	return {
		isDeep: options.deepIteration === true || printsContents,
		printsContents,
		skipsMetadata: options.skipRecordMetadata === true,
		maxBytes: maxBytes === noLimit ? 1e400 : maxBytes,
		decoder: topicDecoder ?? classDecoder(keyDecoderClass, valueDecoderClass)
	};
}
async function topicDecoderOf(options) {
	const { offsetsDecoder, transactionLogDecoder, clusterMetadataDecoder, shareGroupStateDecoder } = options;
	if (!(offsetsDecoder || transactionLogDecoder || clusterMetadataDecoder || shareGroupStateDecoder)) return null;
	const decoders = await import("./topic-decoders.js");
	if (offsetsDecoder) return decoders.offsetsDecoder;
	if (transactionLogDecoder) return decoders.transactionLogDecoder;
	return clusterMetadataDecoder ? decoders.clusterMetadataDecoder : decoders.shareGroupStateDecoder;
}
// packages/cli/src/scripts/server/dump-log.ts
const dumpLog = {
	purpose: "Prints the segments, indexes and snapshots of a log.",
	options: {
		files: one("The files, with commas between them."),
		"print-data-log": flag("With the records."),
		"deep-iteration": flag("Batch by batch and record by record."),
		"verify-index-only": flag("Only whether the index fits its log."),
		"index-sanity-check": flag("Only whether the index can be read."),
		"skip-record-metadata": flag("Records without their offsets and times."),
		"max-message-size": one("The largest batch that is believed."),
		"max-bytes": one("How much of each file is read."),
		"key-decoder-class": one("A decoder of Kafka for keys: string, integer or long."),
		"value-decoder-class": one("A decoder of Kafka for values."),
		"offsets-decoder": flag("For segments of __consumer_offsets."),
		"transaction-log-decoder": flag("For segments of __transaction_state."),
		"cluster-metadata-decoder": flag("For a metadata log."),
		"share-group-state-decoder": flag("For segments of __share_group_state."),
		"remote-log-metadata-decoder": flag("Not supported: nothing is stored remotely.")
	},
	run: (options) => {
		if (options.has("remote-log-metadata-decoder")) throw new CliError("--remote-log-metadata-decoder is not supported: nothing is stored remotely.");
		const limits = Object.entries({
			maxMessageSize: "max-message-size",
			maxBytes: "max-bytes"
		}).flatMap(([key, name]) => {
			const value = options.wholeNumber(name);
			return value === void 0 ? [] : [[key, value]];
		});
		const [keyDecoderClass, valueDecoderClass] = [options.one("key-decoder-class"), options.one("value-decoder-class")];
		return dumpLogScript({
			files: options.need("files").split(","),
			printDataLog: options.has("print-data-log"),
			deepIteration: options.has("deep-iteration"),
			verifyIndexOnly: options.has("verify-index-only"),
			indexSanityCheck: options.has("index-sanity-check"),
			skipRecordMetadata: options.has("skip-record-metadata"),
			offsetsDecoder: options.has("offsets-decoder"),
			transactionLogDecoder: options.has("transaction-log-decoder"),
			clusterMetadataDecoder: options.has("cluster-metadata-decoder"),
			shareGroupStateDecoder: options.has("share-group-state-decoder"),
			...Object.fromEntries(limits),
			...keyDecoderClass === void 0 ? {} : { keyDecoderClass },
			...valueDecoderClass === void 0 ? {} : { valueDecoderClass }
		});
	}
};
export { dumpLog };

//# sourceMappingURL=dump-log3.js.map