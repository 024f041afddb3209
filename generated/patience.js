import { ConnectionError, RetriableError } from "./client2.js";
import { CliError, exitCodes } from "./tool.js";
import { messageOf } from "./output2.js";
import { logLine } from "./log2.js";
// packages/cli/src/scripts/data/patience.ts
const isOutage = (error) => error instanceof ConnectionError || error instanceof RetriableError && error.retriable || error instanceof CliError && error.exitCode === exitCodes.unreachable;
async function pollPatiently(poll, stop) {
	try {
		return await stop.orDone(poll());
	} catch (error) {
		if (!isOutage(error)) throw error;
		logLine("WARN", `${messageOf(error)} Retrying.`);
		return [];
	}
}
export { pollPatiently };

//# sourceMappingURL=patience.js.map