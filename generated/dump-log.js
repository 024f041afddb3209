import { CliError } from "./client2.js";
import "./output.js";
import { dumpLogScript } from "./dump.js";
import { flag, one } from "./options.js";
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

//# sourceMappingURL=dump-log.js.map