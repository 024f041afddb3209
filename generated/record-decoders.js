import { UsageError } from "./tool.js";
// packages/cli/src/dump/record-decoders.ts
const asText = (bytes) => bytes.toString("utf8");
const decodersByClass = new Map([
	["org.apache.kafka.tools.api.StringDecoder", asText],
	["org.apache.kafka.tools.api.IntegerDecoder", (bytes) => String(bytes.readInt32BE(0))],
	["org.apache.kafka.tools.api.LongDecoder", (bytes) => String(bytes.readBigInt64BE(0))]
]);
function classDecoder(keyClass, valueClass) {
	const decodeKey = decoderOf(keyClass);
	const decodeValue = decoderOf(valueClass);
	return (cursor) => {
		const { bytes, keyAt, keyLength, valueAt, valueLength } = cursor;
		return {
			key: keyLength < 0 ? null : decodeKey(part(bytes, keyAt, keyLength)),
			value: valueLength < 0 ? null : decodeValue(part(bytes, valueAt, valueLength))
		};
	};
}
const part = (bytes, at, length) => Buffer.from(bytes.buffer, bytes.byteOffset + at, length);
function decoderOf(name) {
	if (name === void 0) return asText;
	const decoder = decodersByClass.get(name);
	if (decoder !== void 0) return decoder;
	const known = [...decodersByClass.keys()].join(", ");
	throw new UsageError(`The decoder ${name} is not known; there are ${known}.`);
}
export { classDecoder, part };

//# sourceMappingURL=record-decoders.js.map