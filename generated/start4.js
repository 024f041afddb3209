import { hostname, tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { CliError, UsageError, parseOverrides } from "./tool.js";
import { announce } from "./start2.js";
import { fillIn } from "./environment.js";
import { accessSync, chownSync, constants, existsSync, lchownSync, mkdirSync, readFileSync, readdirSync, realpathSync, rmSync, statSync, writeFileSync } from "node:fs";
import { isEveryInterface } from "./common.js";
import { spawnSync } from "node:child_process";
import { sampleFiles } from "./samples.js";
// packages/cli/src/image/health.ts
const addressFile = "/run/trimaran/health";
function tellHealthAddress(address) {
	const host = isEveryInterface(address.host) ? "127.0.0.1" : address.host;
	try {
		rmSync(addressFile, { force: true });
		writeFileSync(addressFile, `${host} ${address.port}\n`);
	} catch {}
}
async function announceServing({ config, logEvent, whenServing }) {
	await whenServing();
	logEvent("info", `${`[KafkaServer id=${config.nodeId}] started`}; Transitioning from RECOVERY to RUNNING; Kafka Server started`);
}
// packages/cli/src/image/init-scripts.ts
function runCustomScript(variables) {
	const command = variables["CUSTOM_INIT_SCRIPT"] ?? "";
	if (command !== "") runShell("CUSTOM_INIT_SCRIPT", ["-c", command], variables);
}
function runFirstScripts(variables, dataDirectory, scripts = "/docker-entrypoint-initdb.d") {
	if (!existsSync(scripts) || existsSync(join(dataDirectory, "meta.properties"))) return;
	const files = readdirSync(scripts).filter((name) => name.endsWith(".sh"));
	for (const name of files.toSorted()) runShell(name, [join(scripts, name)], variables);
}
function runShell(name, args, variables) {
	const { status } = spawnSync("bash", ["--norc", ...args], {
		env: variables,
		stdio: [
			"ignore",
			"inherit",
			"inherit"
		]
	});
	if (status !== 0) throw new CliError(`${name} ended with ${status}, so the node does not start`);
}
// packages/cli/src/image/owner.ts
const imageOwner = {
	uid: 1001,
	gid: 1001
};
const existing = (directory) => existsSync(directory) ? directory : existing(dirname(directory));
const ownerOf = (directory) => {
	const { uid, gid } = statSync(existing(directory));
	return {
		uid,
		gid
	};
};
function takeOver(directories) {
	const [data = "/"] = directories;
	const found = ownerOf(resolve(data));
	const owner = found.uid === 0 ? imageOwner : found;
	for (const directory of directories) give(resolve(directory), owner);
	return owner;
}
function give(directory, owner) {
	const above = existing(directory);
	if (statSync(above).uid !== 0 || realpathSync(above) !== above) return;
	if (above !== directory) {
		const first = mkdirSync(directory, { recursive: true }) ?? directory;
		for (let made = directory; made.length >= first.length; made = dirname(made)) chownSync(made, owner.uid, owner.gid);
		return;
	}
	if (existsSync(join(directory, "meta.properties"))) for (const name of readdirSync(directory, {
		recursive: true,
		encoding: "utf8"
	})) lchownSync(join(directory, name), owner.uid, owner.gid);
	chownSync(directory, owner.uid, owner.gid);
}
function stopBeingRoot(directories) {
	try {
		const { uid, gid } = takeOver(directories);
		process.setgroups?.([gid]);
		process.setgid?.(gid);
		process.setuid?.(uid);
	} catch (error) {
		if (error.code !== "EPERM") throw error;
		throw new CliError(`this container is root without the right to become the node's user (${error.message}); add \`user: "${imageOwner.uid}"\`, or take \`cap_drop:\` away`);
	}
}
function requireRights(directories, access = accessSync) {
	for (const directory of directories) {
		const above = existing(resolve(directory));
		try {
			access(above, constants.W_OK | constants.X_OK);
		} catch (error) {
			const { uid, gid, mode } = statSync(above);
			const own = process.getuid?.() ?? uid;
			const isReadOnly = error.code === "EROFS";
			throw new CliError(isReadOnly ? `${directory} is read-only here; mount a volume there that can be written` : `user ${own} cannot write to ${above}, which belongs to ${uid}:${gid} with mode ${(mode & 511).toString(8)}; leave \`user:\` out, and the container gives its volume to itself, or say \`chown -R ${own}\` where the volume is`);
		}
	}
}
// packages/cli/src/image/places.ts
const settingsPlaces = [
	{
		file: "/mnt/shared/config/server.properties",
		isAbove: false
	},
	{
		file: "/bitnami/kafka/config/server.properties",
		isAbove: true
	},
	{
		file: "/opt/bitnami/kafka/config/server.properties",
		isAbove: true
	},
	{
		file: "/opt/bitnami/kafka/conf/server.properties",
		isAbove: true
	},
	{
		file: "/opt/kafka/config/server.properties",
		isAbove: false
	},
	{
		file: "/etc/kafka/server.properties",
		isAbove: false
	},
	{
		file: "/etc/kafka/kafka.properties",
		isAbove: false
	}
];
const mountedSettings = (root = "/") => {
	const found = settingsPlaces.map((place) => ({
		...place,
		file: join(root, place.file)
	})).find(({ file }) => existsSync(file) && !isSample(file)) ?? null;
	if (found !== null && statSync(found.file).isDirectory()) throw new CliError(`${found.file} is a directory: the engine makes one where the file to be mounted does not exist; check its path in \`volumes:\``);
	return found;
};
const isSample = (file) => statSync(file).isFile() && readFileSync(file, "utf8") === sampleFiles["server.properties"];
const ownDirectory = "/var/lib/trimaran/data";
const dataPlaces = (machine) => [
	{
		mounts: [
			"/bitnami",
			"/bitnami/kafka",
			"/bitnami/kafka/data"
		],
		directory: "/bitnami/kafka/data"
	},
	{
		mounts: ["/var/lib/kafka", "/var/lib/kafka/data"],
		directory: "/var/lib/kafka/data"
	},
	{
		mounts: ["/tmp/kraft-combined-logs"],
		directory: "/tmp/kraft-combined-logs"
	},
	{
		mounts: ["/tmp/kafka-logs"],
		directory: "/tmp/kafka-logs"
	},
	{
		mounts: [`/kafka/kafka-logs-${machine}`],
		directory: `/kafka/kafka-logs-${machine}`
	},
	{
		mounts: ["/kafka"],
		directory: "/kafka/data"
	}
];
function dataDirectory(mountPoints, { machine = hostname(), hasData = holdsData } = {}) {
	const mounted = dataPlaces(machine).filter(({ mounts }) => mounts.some((mount) => mountPoints.has(mount))).map(({ directory }) => directory);
	return [...mounted, ownDirectory].find(hasData) ?? mounted[0] ?? ownDirectory;
}
const holdsData = (directory) => existsSync(join(directory, "meta.properties"));
function readMountPoints(list = "/proc/self/mountinfo") {
	const lines = readFileSync(list, "utf8").split("\n");
	return new Set(lines.map((line) => (line.split(" ")[4] ?? "").replaceAll(/\\([0-7]{3})/g, (_all, octal) => String.fromCharCode(Number.parseInt(octal, 8)))));
}
// packages/cli/src/image/start.ts
const forJvm = "-loggc";
const daemon = /^--?daemon$/;
const httpDefault = "0.0.0.0:8080";
async function startContainer(args, given) {
	const environment = fillIn(given);
	runCustomScript(environment);
	const { config, settings } = await configure(readArguments(args), environment);
	const { refuseKafkasData } = await import("./data-directory.js");
	refuseKafkasData(config.dataDirectory);
	const directories = [config.dataDirectory, config.metadataDirectory];
	if (process.getuid?.() === 0) stopBeingRoot(directories);
	requireRights(directories);
	runFirstScripts(environment, config.dataDirectory);
	if (args.some((arg) => daemon.test(arg))) {
		const { runScript } = await import("./run.js");
		process.env["LOG_DIR"] ??= join(tmpdir(), "logs");
		return runScript("kafka-server-start.sh", args);
	}
	const notice = {
		level: "info",
		phrase: "container prepared",
		fields: {
			settings,
			dataDirectory: config.dataDirectory,
			uid: process.getuid?.()
		}
	};
	const { runConfiguredNode } = await import("./run-node.js");
	await runConfiguredNode({
		...config,
		notices: [notice, ...config.notices]
	}, {
		onHttp: tellHealthAddress,
		onStarted(node) {
			announce(node, null);
			announceServing(node);
		}
	});
	return 0;
}
function readArguments(args) {
	try {
		const { values, positionals } = parseArgs({
			args: args.filter((arg) => arg !== forJvm && !daemon.test(arg)),
			allowPositionals: true,
			options: {
				config: {
					type: "string",
					short: "c"
				},
				override: {
					type: "string",
					short: "o",
					multiple: true
				}
			}
		});
		return {
			configFile: values.config ?? positionals[0] ?? null,
			overrides: Object.fromEntries(parseOverrides(values.override ?? []))
		};
	} catch (error) {
		throw new UsageError(error.message);
	}
}
async function configure({ configFile, overrides }, environment) {
	const [{ loadConfig }, { parseProperties }, { readConfigFile }] = await Promise.all([
		import("./server-config.js"),
		import("./properties-file.js"),
		import("./run-node.js")
	]);
	const place = configFile === null ? mountedSettings() : {
		file: configFile,
		isAbove: false
	};
	const file = place === null ? "" : readConfigFile(place.file);
	const config = loadConfig({
		defaults: {
			"http.listener": httpDefault,
			"log.dirs": dataDirectory(readMountPoints())
		},
		environment,
		...place?.isAbove === true ? { overrides: {
			...Object.fromEntries(parseProperties(file)),
			...overrides
		} } : {
			file,
			overrides
		}
	});
	const { httpListener } = config;
	const isSpare = `${httpListener?.host}:${httpListener?.port}` === httpDefault;
	return {
		config: httpListener === null ? config : {
			...config,
			httpListener: {
				...httpListener,
				isSpare
			}
		},
		settings: place?.file ?? "environment"
	};
}
export { startContainer };

//# sourceMappingURL=start4.js.map