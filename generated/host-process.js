import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { ClusterError, beside } from "./common.js";
import { unpackError } from "./messages.js";
// packages/cluster/src/testkit/host-process.ts
const hostVariable = "TRIMARAN_TEST_HOST";
async function startHost(options = {}) {
	const host = fork(fileURLToPath(beside(import.meta, "host-main")), [JSON.stringify(options)], { execArgv: [] });
	const exited = once(host, "exit");
	const calledAt = new Error();
	const address = await Promise.race([once(host, "message").then(([message]) => message), exited.then(() => null)]);
	if (address === null) throw new ClusterError("RPC_UNAVAILABLE", "the process with the clusters did not start");
	if (typeof address !== "string") throw unpackError(address, calledAt);
	host.unref();
	host.channel?.unref();
	process.env[hostVariable] = address;
	return async () => {
		if (process.env["TRIMARAN_TEST_HOST"] === address) delete process.env[hostVariable];
		host.ref();
		host.disconnect();
		await exited;
	};
}
export { hostVariable, startHost };

//# sourceMappingURL=host-process.js.map