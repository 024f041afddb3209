import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { parseProperties, textOfFile } from "./server.js";
import { CliError } from "./tool.js";
import { messageOf } from "./output2.js";
import { bootstrapOf } from "./cli-program.js";
import { hosts, one } from "./options.js";
import { runningNodes } from "./running-nodes.js";
import { withClient } from "./client3.js";
// packages/cli/src/scripts/cluster.ts
const clusterOptions = {
	"bootstrap-server": hosts("The brokers to connect to, as host:port,host:port."),
	"broker-list": hosts("What --bootstrap-server was called until 3.x."),
	zookeeper: hosts("Where Kafka 1.x and 2.x looked; the cluster on this machine is asked instead."),
	"command-config": one("A properties file for the client.")
};
const controllerOption = { "bootstrap-controller": {
	...hosts("The controllers to connect to, in place of brokers."),
	letter: "C"
} };
const tidyHosts = (text) => text.split(",").map((each) => each.trim()).filter((each) => each !== "").join(",");
function bootstrapServersFor(options, context) {
	const old = options.one("broker-list");
	const named = options.one("bootstrap-server") ?? (old?.includes(":") === true ? old : void 0) ?? (options.knows("bootstrap-controller") ? options.one("bootstrap-controller") : void 0);
	if (named !== void 0) return tidyHosts(named);
	const fromFile = clientSettings(options.one("command-config")).get("bootstrap.servers");
	if (fromFile !== void 0) return tidyHosts(fromFile);
	const found = context.environment["TRIMARAN_BOOTSTRAP_SERVER"] ?? runningNodes().map(({ bootstrapServer }) => bootstrapServer).join(",");
	const bootstrapServers = found === "" ? bootstrapOf(context.environment["TRIMARAN_CLUSTER_DIR"]) : found;
	if (options.has("zookeeper")) process.stderr.write(`notice: there is no ZooKeeper; asking ${bootstrapServers}. --bootstrap-server names other brokers.\n`);
	return bootstrapServers;
}
const plain = { "security.protocol": "PLAINTEXT" };
function clientSettings(path) {
	if (path === void 0) return new Map();
	const settings = parseProperties(readText(path));
	for (const [key, value] of Object.entries(plain)) {
		const wanted = settings.get(key);
		if (wanted !== void 0 && wanted !== value) throw new CliError(`${path}: ${key}=${wanted} is not supported; this tool speaks ${value}.`);
	}
	return settings;
}
function readText(path) {
	try {
		return textOfFile(readFileSync(path));
	} catch (error) {
		throw new CliError(`${path} cannot be read: ${error.message}`);
	}
}
const patienceMs = 6e4;
const pauseMs = 100;
const notYet = /refused|answer|closed|reset/;
const withCluster = (options, context, work, { waitMs } = {}) => withClient({
	bootstrapServer: bootstrapServersFor(options, context),
	...waitMs === void 0 ? {} : { retryTimeoutMs: waitMs }
}, async (client) => {
	await untilReached(client, waitMs ?? patienceMs);
	return work(client);
});
async function untilReached(client, waitMs = patienceMs) {
	const deadlineMs = performance.now() + waitMs;
	let isTold = false;
	for (;;) try {
		await client.anyBroker();
		return;
	} catch (error) {
		const message = messageOf(error);
		if (!(notYet.test(message) && !client.isClosed) || performance.now() >= deadlineMs) throw error;
		if (!isTold) process.stderr.write(`WARN ${message} Waiting for it.\n`);
		isTold = true;
		await setTimeout(pauseMs);
	}
}
export { bootstrapServersFor, clientSettings, clusterOptions, controllerOption, readText, tidyHosts, untilReached, withCluster };

//# sourceMappingURL=cluster2.js.map