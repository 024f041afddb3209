import { ProtocolError, inVersions } from "./protocol.js";
import { javaDecimal } from "./java-decimal.js";
// packages/cli/src/dump/message-text.ts
function messageText(definition, version, reader) {
	if (!inVersions(definition.versions, version)) throw new ProtocolError(`there is no version ${version} of ${definition.name}`);
	const isFlexible = inVersions(definition.flexible, version);
	return structText(definition.fields, {
		version,
		isFlexible,
		reader
	});
}
function structText(fields, context) {
	const { reader, version, isFlexible } = context;
	const texts = new Map();
	const names = Object.keys(fields).filter((name) => {
		const { since } = fields[name].facts;
		return since === void 0 || inVersions(since, version);
	});
	for (const name of names) {
		const field = fields[name];
		if (field.facts.tag === void 0) texts.set(name, valueText(field, context));
	}
	for (let left = isFlexible ? reader.uvarint() : 0; left > 0; left--) {
		const tag = reader.uvarint();
		const outerEnd = reader.openTag();
		const name = names.find((each) => fields[each].facts.tag === tag);
		if (name !== void 0) texts.set(name, taggedText(fields[name], context));
		reader.closeTag(outerEnd);
	}
	return `{${names.filter((name) => texts.has(name)).map((name) => `"${name}":${texts.get(name)}`).join(",")}}`;
}
function taggedText(field, context) {
	const { wire, facts } = field;
	if (facts.nullable === void 0 || typeof wire !== "object" || "array" in wire) return valueText(field, context);
	return context.reader.uvarint() === 0 ? "null" : structText(wire.struct, context);
}
function valueText(field, context) {
	const { reader, version, isFlexible } = context;
	const { wire, facts } = field;
	const mayBeNull = facts.nullable !== void 0 && inVersions(facts.nullable, version);
	if (typeof wire === "object" && "struct" in wire) return mayBeNull && reader.int8() < 0 ? "null" : structText(wire.struct, context);
	if (typeof wire === "object") {
		const count = isFlexible ? reader.compactNullableArrayLength(1) : reader.nullableArrayLength(1);
		if (count < 0) return nullText(mayBeNull);
		const elements = [];
		while (elements.length < count) elements.push(valueText(wire.array, context));
		return `[${elements.join(",")}]`;
	}
	switch (wire) {
		case "string": {
			const text = isFlexible ? reader.compactNullableString() : reader.nullableString();
			return text === null ? nullText(mayBeNull) : quoted(text);
		}
		case "bytes":
		case "records": {
			const bytes = isFlexible ? reader.compactNullableBytes() : reader.nullableBytes();
			return bytes === null ? nullText(mayBeNull) : `"${Buffer.from(bytes).toString("base64")}"`;
		}
		case "int64":
		case "saturatedInt64": return String(Buffer.from(reader.view(8)).readBigInt64BE());
		case "uuid": return `"${reader.uuid()}"`;
		case "float64": return doubleText(reader.float64());
		case "boolean":
		case "int8":
		case "int16":
		case "uint16":
		case "int32":
		case "uint32": return String(reader[wire]());
	}
}
const doubleText = (value) => Number.isFinite(value) ? javaDecimal(value) : `"${value}"`;
function nullText(mayBeNull) {
	if (!mayBeNull) throw new ProtocolError("null where the message allows none");
	return "null";
}
function quoted(text) {
	return JSON.stringify(text).replaceAll(/\\(?:u[0-9a-f]{4}|.)/g, (escape) => escape.length > 2 ? `\\u${escape.slice(2).toUpperCase()}` : escape);
}
// packages/cli/src/dump/messages/keyed-messages.ts
const keyMessage = (name, fields) => ({
	name,
	versions: "0",
	flexible: "none",
	fields
});
const valueMessage = (name, fields, versions = "0", flexible = "0+") => ({
	name,
	versions,
	flexible,
	fields
});
const keyed = (type, name, key, value) => [type, {
	key: keyMessage(`${name}Key`, key),
	value: valueMessage(`${name}Value`, value)
}];
export { keyMessage, keyed, messageText, valueMessage };

//# sourceMappingURL=keyed-messages.js.map