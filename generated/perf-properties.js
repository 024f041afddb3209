import { compressions } from "./protocol.js";
import { UsageError } from "./tool.js";
// packages/cli/src/commands/perf-properties.ts
const wrong = (key, value, allowed) => new UsageError(`${key} must be ${allowed}, not "${value}".`);
function whole(key, value) {
	if (!/^\d+$/.test(value)) throw wrong(key, value, "a whole number");
	return Number(value);
}
function oneOf(key, value, values) {
	if (!Object.hasOwn(values, value)) throw wrong(key, value, Object.keys(values).join(" or "));
	return values[value];
}
const codecs = Object.fromEntries(compressions.map((codec) => [codec, codec]));
const properties = {
	acks: (key, value) => ({ acks: oneOf(key, value, {
		all: -1,
		"-1": -1,
		0: 0,
		1: 1
	}) }),
	"batch.size": (key, value) => ({ batchBytes: whole(key, value) }),
	"linger.ms": (key, value) => ({ lingerMs: whole(key, value) }),
	"compression.type": (key, value) => ({ compression: oneOf(key, value, codecs) }),
	"enable.idempotence": (key, value) => ({ idempotence: oneOf(key, value, {
		true: true,
		false: false
	}) }),
	"max.in.flight.requests.per.connection": (key, value) => ({ maxInFlight: whole(key, value) }),
	"client.id": (_key, value) => ({ clientId: value }),
	"bootstrap.servers": (_key, value) => ({ bootstrapServers: value }),
	"request.timeout.ms": (key, value) => ({ requestTimeoutMs: whole(key, value) }),
	"delivery.timeout.ms": (key, value) => ({ deliveryTimeoutMs: whole(key, value) }),
	"retry.backoff.ms": (key, value) => ({ retryBackoffMs: whole(key, value) })
};
const isProducerProperty = (key) => Object.hasOwn(properties, key);
function producerProperties(lines) {
	return Object.assign({}, ...lines.map((line) => {
		const at = line.indexOf("=");
		if (at < 1) throw new UsageError(`"${line}" is not a property; it is written key=value.`);
		const key = line.slice(0, at);
		const read = Object.hasOwn(properties, key) ? properties[key] : void 0;
		if (read === void 0) throw new UsageError(`The load generator has no producer property "${key}". Did you mean ${nearest(key)}? It knows ${Object.keys(properties).join(", ")}.`);
		return read(key, line.slice(at + 1));
	}));
}
function nearest(key) {
	return Object.keys(properties).reduce((best, name) => distance(key, name) < distance(key, best) ? name : best);
}
function distance(a, b) {
	let row = Array.from({ length: b.length + 1 }, (_, at) => at);
	for (let i = 1; i <= a.length; i++) {
		const next = [i];
		for (let j = 1; j <= b.length; j++) next[j] = Math.min(row[j] + 1, next[j - 1] + 1, row[j - 1] + (a[i - 1] === b[j - 1] ? 0 : 1));
		row = next;
	}
	return row[b.length];
}
export { isProducerProperty, producerProperties };

//# sourceMappingURL=perf-properties.js.map