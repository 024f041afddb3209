import { UsageError } from "./tool.js";
import { logLine } from "./log2.js";
import { javaDecimal } from "./java-decimal.js";
import { isTrue } from "./settings.js";
// packages/cli/src/scripts/data/deserializers.ts
const viewOf = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
const number = (name, size, read) => (bytes) => {
	if (bytes.length !== size) throw new Error(`Size of data received by ${name}Deserializer is not ${size}`);
	return Buffer.from(read(viewOf(bytes)));
};
function floatText(value) {
	for (let digits = 1; digits < 9; digits++) {
		const text = value.toPrecision(digits);
		if (Math.fround(Number(text)) === value) return javaDecimal(value, String(Number(text)));
	}
	return javaDecimal(value, String(Number(value.toPrecision(9))));
}
const asTheyAre = (bytes) => bytes;
const escaped = (bytes) => Buffer.from(Array.from(bytes, (byte) => byte >= 32 && byte <= 126 && byte !== 92 ? String.fromCharCode(byte) : `\\x${byte.toString(16).toUpperCase().padStart(2, "0")}`).join(""));
const deserializers = {
	StringDeserializer: asTheyAre,
	UUIDDeserializer: asTheyAre,
	ByteArrayDeserializer: asTheyAre,
	ByteBufferDeserializer: asTheyAre,
	BytesDeserializer: escaped,
	ShortDeserializer: number("Short", 2, (view) => String(view.getInt16(0))),
	IntegerDeserializer: number("Integer", 4, (view) => String(view.getInt32(0))),
	LongDeserializer: number("Long", 8, (view) => String(view.getBigInt64(0))),
	FloatDeserializer: number("Float", 4, (view) => floatText(view.getFloat32(0))),
	DoubleDeserializer: number("Double", 8, (view) => javaDecimal(view.getFloat64(0))),
	BooleanDeserializer: number("Boolean", 1, (view) => String(view.getInt8(0) !== 0))
};
function deserializerOf(className) {
	const name = className.trim().replace(/^org\.apache\.kafka\.common\.serialization\./, "");
	return Object.hasOwn(deserializers, name) ? deserializers[name] : void 0;
}
// packages/cli/src/scripts/data/message-formatter.ts
const timestampText = ({ timestampType, timestampMs }) => timestampMs < 0 ? "NO_TIMESTAMP" : `${timestampType === "createTime" ? "CreateTime" : "LogAppendTime"}:${timestampMs}`;
function deserializerFor(settings, name) {
	const wanted = settings.get(name);
	if (wanted === void 0 || wanted === "") return void 0;
	const found = deserializerOf(wanted);
	if (found === void 0) logLine("ERROR", `There is no deserializer ${wanted} here; the bytes are printed as they are.`);
	return found;
}
function messageFormatter(settings) {
	const bytesOf = (name, otherwise) => Buffer.from(settings.get(name) ?? otherwise);
	const separator = bytesOf("key.separator", "	");
	const lineEnd = bytesOf("line.separator", "\n");
	const headerSeparator = bytesOf("headers.separator", ",");
	const nullLiteral = bytesOf("null.literal", "null");
	const read = (name) => {
		const deserialize = deserializerFor(settings, name) ?? ((bytes) => bytes);
		return (bytes) => bytes === null ? nullLiteral : deserialize(bytes);
	};
	const keyBytes = read("key.deserializer");
	const valueBytes = read("value.deserializer");
	const headerBytes = read("headers.deserializer");
	const headersOf = ({ headers }) => headers.length === 0 ? [Buffer.from("NO_HEADERS")] : headers.flatMap(({ key, value }, at) => [
		...at === 0 ? [] : [headerSeparator],
		Buffer.from(`${key}:`),
		headerBytes(value)
	]);
	const wanted = [
		["print.timestamp", (record) => [Buffer.from(timestampText(record))]],
		["print.partition", ({ partition }) => [Buffer.from(`Partition:${partition}`)]],
		["print.offset", ({ offset }) => [Buffer.from(`Offset:${offset}`)]],
		["print.delivery", () => [Buffer.from("Delivery:NOT_PRESENT")]],
		["print.headers", headersOf],
		["print.key", ({ key }) => [keyBytes(key)]],
		["print.value", ({ value }) => [valueBytes(value)]]
	].filter(([name]) => isTrue(settings.get(name) ?? String(name === "print.value"))).map(([, part]) => part);
	return (record) => Buffer.concat(wanted.flatMap((part, at) => [...part(record), at === wanted.length - 1 ? lineEnd : separator]));
}
// packages/cli/src/scripts/data/formatters.ts
const none = new Uint8Array();
const textOf = (bytes) => Buffer.from(bytes).toString();
function loggingFormatter(settings) {
	const format = messageFormatter(settings);
	return (record) => {
		const { key, value } = record;
		const timestamp = record.timestampMs < 0 ? "" : `${timestampText(record)}, `;
		const keyText = key === null ? "null " : `${textOf(key)}, `;
		const valueText = value === null ? "null" : textOf(value);
		logLine("INFO", `${timestamp}key:${keyText}value:${valueText} (LoggingMessageFormatter)`);
		return format(record);
	};
}
const formatters = {
	DefaultMessageFormatter: async (settings) => messageFormatter(settings),
	LoggingMessageFormatter: async (settings) => loggingFormatter(settings),
	NoOpMessageFormatter: async () => () => none,
	OffsetsMessageFormatter: async () => (await internal()).jsonFormatter("offsets"),
	GroupMetadataMessageFormatter: async () => (await internal()).jsonFormatter("groups"),
	TransactionLogMessageFormatter: async () => (await internal()).jsonFormatter("transactions"),
	GroupMetadataManager$OffsetsMessageFormatter: async () => (await internal()).textFormatter("offsets"),
	GroupMetadataManager$GroupMetadataMessageFormatter: async () => (await internal()).textFormatter("groups"),
	TransactionLog$TransactionLogMessageFormatter: async () => (await internal()).jsonFormatter("transactions")
};
const internal = () => import("./internal-formatters.js");
async function formatterFor(className, settings) {
	const name = className.replaceAll("\\", "").split(".").at(-1) ?? "";
	const make = Object.hasOwn(formatters, name) ? formatters[name] : void 0;
	if (make !== void 0) return make(settings);
	throw new UsageError(`There is no formatter ${className} here, and classes of Java cannot be loaded. There are: ${Object.keys(formatters).join(", ")}.`);
}
export { formatterFor };

//# sourceMappingURL=formatters.js.map