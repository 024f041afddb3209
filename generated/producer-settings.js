import { compressions } from "./protocol.js";
import { UsageError } from "./tool.js";
import { wholeSetting } from "./settings.js";
// packages/cli/src/scripts/data/producer-settings.ts
const acksByName = {
	all: -1,
	"-1": -1,
	"1": 1,
	"0": 0
};
function acksOf(text) {
	const name = text.trim().toLowerCase();
	if (Object.hasOwn(acksByName, name)) return acksByName[name];
	throw new UsageError(`acks is all, -1, 0 or 1, and not "${text}".`);
}
function compressionOf(text) {
	const found = compressions.find((name) => name === text.trim().toLowerCase());
	if (found !== void 0) return found;
	throw new UsageError(`Unknown compression name: ${text}; there are ${compressions.join(", ")}.`);
}
function producerOptionsOf(settings) {
	const compression = settings.get("compression.type");
	const batchBytes = wholeSetting(settings, "batch.size");
	const deliveryTimeoutMs = wholeSetting(settings, "delivery.timeout.ms");
	return {
		acks: acksOf(settings.get("acks") ?? "all"),
		...compression === void 0 ? {} : { compression: compressionOf(compression) },
		...batchBytes === void 0 ? {} : { batchBytes },
		...deliveryTimeoutMs === void 0 ? {} : { deliveryTimeoutMs }
	};
}
export { producerOptionsOf };

//# sourceMappingURL=producer-settings.js.map