import "./protocol.js";
import { errorCodes, shellWord } from "./common.js";
import { outcomeText } from "./client2.js";
import { CliError, UsageError, parseSetting } from "./tool.js";
import { printJson, printLine, table } from "./output2.js";
import { requireSuccess, withClient } from "./client3.js";
import { alterConfigs, brokerResource, describeConfigs, ownSourceOf, resourceTypes, toDefault, topicResource } from "./configs.js";
import { reportOutcomes } from "./outcomes.js";
// packages/cli/src/commands/configs.ts
const sources = {
	1: "topic",
	2: "broker",
	3: "all brokers",
	4: "file",
	5: "default"
};
const dynamicSources = new Set([
	1,
	2,
	3
]);
function resourceOf(kind, name) {
	if (kind === "topic" || kind === "topics") return topicResource(name);
	if (kind === "broker" || kind === "brokers") return brokerResource(name === "default" ? "" : name);
	throw new UsageError(`"${kind}" has no settings; topics and brokers have.`);
}
async function ask(client, resource) {
	if (resource.resourceType === resourceTypes.brokers && resource.resourceName !== "") {
		if (!/^\d+$/.test(resource.resourceName)) throw new UsageError(`A broker is named by its id, not "${resource.resourceName}".`);
		return client.broker(Number(resource.resourceName));
	}
	return client.anyBroker();
}
async function configsOf(connection, resource, keys) {
	const [result] = await describeConfigs(connection, [resource], { keys });
	if (result === void 0) throw new CliError(outcomeText(errorCodes.UNKNOWN_SERVER_ERROR));
	requireSuccess(result);
	return result.configs;
}
async function describe(kind, name, options) {
	const resource = resourceOf(kind, name);
	await withClient(options, async (client) => {
		const shown = (await configsOf(await ask(client, resource), resource, null)).filter((config) => options.all === true || dynamicSources.has(config.configSource)).map((config) => ({
			name: config.name,
			value: config.isSensitive ? null : config.value,
			source: sources[config.configSource] ?? "unknown"
		})).toSorted((a, b) => a.name < b.name ? -1 : 1);
		if (options.json === true) printJson(shown);
		else if (shown.length === 0) printLine("Everything is at its default; --all shows it.");
		else printLine(table([
			"SETTING",
			"VALUE",
			"FROM"
		], shown.map((config) => [
			config.name,
			config.value ?? "(hidden)",
			config.source
		])));
	});
}
async function alter(kind, name, options) {
	const resource = resourceOf(kind, name);
	const configs = [...options.set.map((text) => parseSetting("--set", text)), ...options.delete.map(toDefault)];
	if (configs.length === 0) throw new UsageError("Nothing to change: give --set key=value or --delete key.");
	await withClient(options, async (client) => {
		const connection = await ask(client, resource);
		const keys = configs.map(([key]) => key);
		const before = options.json === true ? [] : await configsOf(connection, resource, keys).catch(() => []);
		const outcomes = await alterConfigs(connection, [resource], configs);
		reportOutcomes(options.json, `Altered ${kind}`, outcomes.map((each) => ({
			...each,
			name
		})));
		if (!outcomes.every(({ errorCode }) => errorCode === errorCodes.NONE) || options.json === true) return;
		const after = await configsOf(connection, resource, keys);
		tellChanges({
			kind,
			name,
			ownSource: ownSourceOf(resource)
		}, before, after);
	});
}
function tellChanges({ kind, name, ownSource }, before, after) {
	const keys = new Set([...before, ...after].map((config) => config.name));
	const back = [];
	const tell = (line) => process.stderr.write(`${line}\n`);
	for (const key of keys) {
		const old = before.find((config) => config.name === key);
		const now = after.find((config) => config.name === key);
		if (old?.value === now?.value && old?.configSource === now?.configSource) continue;
		const textOf = (config) => config?.isSensitive === true ? "(hidden)" : config?.value ?? "not set";
		tell(`  ${key}: ${textOf(old)} → ${textOf(now)}`);
		if (old?.configSource !== ownSource) back.push(`--delete ${shellWord(key)}`);
		else if (!old.isSensitive) back.push(`--set ${shellWord(`${key}=${old.value ?? ""}`)}`);
	}
	if (back.length > 0) tell(`Back: trimaran configs alter ${kind} ${shellWord(name)} ${back.join(" ")}`);
}
export { alter, describe };

//# sourceMappingURL=configs2.js.map