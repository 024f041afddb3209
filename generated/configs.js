import { apis, errorCodes } from "./protocol.js";
import { shellWord } from "./common.js";
import { CliError, exitCodes, outcomeText, printJson, printLine, table, withClient } from "./client2.js";
import "./output.js";
import { parseSetting, reportOutcomes } from "./topics.js";
// packages/cli/src/commands/configs.ts
const topicType = 2;
const brokerType = 4;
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
	if (kind === "topic" || kind === "topics") return {
		resourceType: topicType,
		resourceName: name
	};
	if (kind === "broker" || kind === "brokers") return {
		resourceType: brokerType,
		resourceName: name === "default" ? "" : name
	};
	throw new CliError(`"${kind}" has no settings; topics and brokers have.`, exitCodes.usage);
}
async function ask(client, resource) {
	if (resource.resourceType === brokerType && resource.resourceName !== "") {
		if (!/^\d+$/.test(resource.resourceName)) throw new CliError(`A broker is named by its id, not "${resource.resourceName}".`, exitCodes.usage);
		return client.broker(Number(resource.resourceName));
	}
	return client.anyBroker();
}
async function configsOf(connection, resource, keys) {
	const result = (await connection.request(apis.describeConfigs, {
		resources: [{
			...resource,
			configurationKeys: keys
		}],
		includeSynonyms: false,
		includeDocumentation: false
	})).results[0];
	if (result === void 0 || result.errorCode !== errorCodes.NONE) throw new CliError(outcomeText(result?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR, result?.errorMessage));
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
	const configs = [...options.set.map((setting) => ({
		...parseSetting("--set", setting),
		configOperation: 0
	})), ...options.delete.map((key) => ({
		name: key,
		value: null,
		configOperation: 1
	}))];
	if (configs.length === 0) throw new CliError("Nothing to change: give --set key=value or --delete key.", exitCodes.usage);
	await withClient(options, async (client) => {
		const connection = await ask(client, resource);
		const keys = configs.map((config) => config.name);
		const before = options.json === true ? [] : await configsOf(connection, resource, keys).catch(() => []);
		const answer = await connection.request(apis.incrementalAlterConfigs, {
			resources: [{
				...resource,
				configs
			}],
			validateOnly: false
		});
		reportOutcomes(options.json, `Altered ${kind}`, answer.responses.map((each) => ({
			...each,
			name
		})));
		if (!answer.responses.every(({ errorCode }) => errorCode === errorCodes.NONE) || options.json === true) return;
		const after = await configsOf(connection, resource, keys);
		tellChanges({
			kind,
			name,
			ownSource: ownSourceOf(resource)
		}, before, after);
	});
}
function ownSourceOf({ resourceType, resourceName }) {
	if (resourceType === topicType) return 1;
	return resourceName === "" ? 3 : 2;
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

//# sourceMappingURL=configs.js.map