import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { arch, cpus, platform, release, tmpdir, totalmem } from "node:os";
import { join, resolve } from "node:path";
import { endOfLog, fetchText, settingsInFile, shownSettings } from "./cluster-processes.js";
import { requireState } from "./cluster-state.js";
import { CliError } from "./tool.js";
import { printJson, printLine } from "./output2.js";
// packages/cli/src/commands/cluster-bundle.ts
const answerTimeoutMs = 3e3;
const logBytesMax = 8388608;
async function bundle(file = "trimaran-bundle.tar.gz", options) {
	const state = requireState(options.dir);
	const directory = mkdtempSync(join(tmpdir(), "trimaran-bundle-"));
	try {
		const { clusterId, nodes } = state;
		const settings = await shownSettings(state.settings);
		writeJson(join(directory, "cluster.json"), {
			clusterId,
			settings,
			nodes: await shown(nodes)
		});
		writeJson(join(directory, "machine.json"), {
			node: process.version,
			system: `${platform()} ${release()} ${arch()}`,
			processors: cpus().length,
			memoryBytes: totalmem()
		});
		for (const node of nodes) await collect(options.dir, directory, node);
		const packed = spawnSync("tar", [
			"-czf",
			resolve(file),
			"-C",
			directory,
			"."
		], { encoding: "utf8" });
		if (packed.status !== 0) throw new CliError(`${file} cannot be written: ${packed.error?.message ?? packed.stderr}`);
	} finally {
		rmSync(directory, {
			recursive: true,
			force: true
		});
	}
	if (options.json === true) printJson({ file: resolve(file) });
	else printLine(`${file} has logs, status, metrics and settings of each node; no records, no secrets.`);
}
const shown = (nodes) => Promise.all(nodes.map(async (node) => ({
	...node,
	settings: await shownSettings(node.settings)
})));
async function collect(cluster, directory, node) {
	const own = join(directory, `node-${node.id}`);
	mkdirSync(own);
	writeFileSync(join(own, "node.log"), endOfLog(cluster, node.id, logBytesMax));
	const settings = await settingsInFile(cluster, node.id);
	writeJson(join(own, "settings.json"), await shownSettings(Object.fromEntries(settings)));
	for (const [path, name] of [["/status", "status.json"], ["/metrics", "metrics.txt"]]) {
		const text = await fetchText(node, path, answerTimeoutMs);
		writeFileSync(join(own, name), text ?? "The node did not answer.\n");
	}
}
const writeJson = (file, value) => writeFileSync(file, `${JSON.stringify(value, null, 2)}\n`);
export { bundle };

//# sourceMappingURL=cluster-bundle.js.map