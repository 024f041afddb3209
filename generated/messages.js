import { deserialize, serialize } from "node:v8";
import { ClusterError } from "./common.js";
import { CliError } from "./tool.js";
// packages/cluster/src/testkit/messages.ts
const pack = (message) => serialize(message);
const unpack = (bytes) => deserialize(bytes);
function packError(error) {
	const { name, message, code, exitCode, kafkaError } = error instanceof Error ? error : new Error(String(error));
	return {
		name,
		message,
		code,
		exitCode,
		kafkaError
	};
}
const builtIn = {
	TypeError,
	RangeError,
	SyntaxError
};
function unpackError(packed, calledAt) {
	const error = errorOf(packed);
	const [, ...calls] = (calledAt.stack ?? "").split("\n    at ");
	error.stack = [`${error.name}: ${error.message}`, ...calls].join("\n    at ");
	return error;
}
function errorOf({ name, message, code, exitCode, kafkaError }) {
	if (name === "ClusterError") return new ClusterError(code, message, { kafkaError });
	if (name === "CliError") return new CliError(message, exitCode);
	const error = new ((Object.entries(builtIn).find(([known]) => known === name)?.[1]) ?? Error)(message);
	if (error.name !== name) error.name = name;
	return code === void 0 ? error : Object.assign(error, { code });
}
export { pack, packError, unpack, unpackError };

//# sourceMappingURL=messages.js.map