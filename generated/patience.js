import { CliError, ConnectionError, RetriableError, exitCodes } from "./client2.js";
import "./output.js";
import { logLine, messageOf } from "./log2.js";
// packages/cli/src/scripts/data/patience.ts
const isOutage = (error) => error instanceof ConnectionError || error instanceof RetriableError && error.retriable || error instanceof CliError && error.exitCode === exitCodes.unreachable;
async function pollPatiently(poll, stop) {
	try {
		return await stop.orDone(poll());
	} catch (error) {
		if (!isOutage(error)) throw error;
		logLine("WARN", `${messageOf(error)} Trying on.`);
		return [];
	}
}
export { pollPatiently };

//# sourceMappingURL=patience.js.map