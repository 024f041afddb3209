import { setTimeout } from "node:timers/promises";
import { signal } from "./cluster-processes.js";
import { one } from "./options.js";
import { runningNodes } from "./running-nodes.js";
// packages/cli/src/scripts/server/stop.ts
const stoppedWithinMs = 35e3;
const pollEveryMs = 20;
const serverStop = {
	purpose: "Stops the nodes that kafka-server-start started on this machine.",
	options: {
		"node-id": one("Only the node with this id."),
		"process-role": one("Only nodes with this role: broker or controller.")
	},
	run: async (options) => {
		const role = options.one("process-role");
		const id = options.wholeNumber("node-id");
		const meant = runningNodes().filter((node) => (id === void 0 || node.nodeId === id) && (role === void 0 || (role === "broker" ? node.isBroker : node.isController)));
		if (meant.length === 0) {
			process.stdout.write("No kafka server to stop\n");
			return 1;
		}
		for (const { pid } of meant) signal(pid, "SIGTERM");
		const deadlineMs = performance.now() + stoppedWithinMs;
		const isThere = ({ pid }) => runningNodes().some((node) => node.pid === pid);
		while (meant.some(isThere)) {
			if (performance.now() > deadlineMs) {
				process.stderr.write("The node has not stopped yet; its log says what it waits for.\n");
				return 1;
			}
			await setTimeout(pollEveryMs);
		}
		return 0;
	}
};
export { serverStop };

//# sourceMappingURL=stop.js.map