import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { CliError } from "./tool.js";
// packages/cli/src/image/environment.ts
const commandTimeoutMs = 3e4;
const readVariables = (args, pattern) => Object.fromEntries(args.map((arg) => {
	const [, name = "", value = ""] = pattern.exec(arg) ?? [];
	return [name, value];
}));
function fillIn(given, secretsDirectory = "/etc/kafka/secrets") {
	const variables = { ...given };
	readFiles(variables);
	readCredentials(variables, secretsDirectory);
	runCommands(variables);
	return variables;
}
const inFile = /^((?:KAFKA_CFG_\w+|KAFKA_\w*(?:PASSWORDS?|USERS?|CLUSTER_ID)|CLUSTER_ID))_FILE$/;
function readFiles(variables) {
	for (const [name, path = ""] of Object.entries(variables)) {
		const [, key] = inFile.exec(name) ?? [];
		if (key === void 0 || path === "") continue;
		variables[key] = textOf(name, path);
		delete variables[name];
	}
}
const credentials = [
	["KEYSTORE_FILENAME", "KEYSTORE_LOCATION"],
	["TRUSTSTORE_FILENAME", "TRUSTSTORE_LOCATION"],
	["KEY_CREDENTIALS", "KEY_PASSWORD"],
	["KEYSTORE_CREDENTIALS", "KEYSTORE_PASSWORD"],
	["TRUSTSTORE_CREDENTIALS", "TRUSTSTORE_PASSWORD"]
];
function readCredentials(variables, secretsDirectory) {
	for (const [from, to] of credentials) {
		const name = `KAFKA_SSL_${from}`;
		const file = variables[name] ?? "";
		delete variables[name];
		if (file === "") continue;
		const path = join(secretsDirectory, file);
		variables[`KAFKA_SSL_${to}`] = to.endsWith("_LOCATION") ? path : textOf(name, path);
	}
}
function textOf(name, path) {
	try {
		return readFileSync(path, "utf8").trim();
	} catch (error) {
		throw new CliError(`${name} names a file that cannot be read: ${error.message}`);
	}
}
const valueCommands = [
	["BROKER_ID_COMMAND", "KAFKA_BROKER_ID"],
	["RACK_COMMAND", "KAFKA_BROKER_RACK"],
	["KAFKA_BROKER_ID_COMMAND", "KAFKA_BROKER_ID"],
	["KAFKA_NODE_ID_COMMAND", "KAFKA_NODE_ID"],
	["KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND", "KAFKA_CONTROLLER_QUORUM_VOTERS"]
];
function runCommands(variables) {
	for (const name of ["HOSTNAME_COMMAND", "PORT_COMMAND"]) {
		const command = variables[name] ?? "";
		if (command === "") continue;
		const value = outputOf(name, command, variables);
		for (const [key, text = ""] of Object.entries(variables)) if (key.startsWith("KAFKA_")) variables[key] = text.replaceAll(`_{${name}}`, value);
		const isNamed = [
			"ADVERTISED_HOST_NAME",
			"ADVERTISED_LISTENERS",
			"LISTENERS"
		].some((key) => (variables[`KAFKA_${key}`] ?? "") !== "");
		if (name === "HOSTNAME_COMMAND" && !isNamed) variables["KAFKA_ADVERTISED_HOST_NAME"] = value;
	}
	for (const [name, key] of valueCommands) {
		const command = variables[name] ?? "";
		delete variables[name];
		if (command !== "" && (variables[key] ?? "") === "") variables[key] = outputOf(name, command, variables);
	}
}
function outputOf(name, command, variables) {
	const { stdout, stderr } = spawnSync("bash", [
		"--norc",
		"-c",
		command
	], {
		encoding: "utf8",
		stdio: [
			"ignore",
			"pipe",
			"pipe"
		],
		env: variables,
		timeout: commandTimeoutMs
	});
	const value = (stdout ?? "").trim();
	if (value !== "") return value;
	const said = (stderr ?? "").trim().split("\n", 1)[0] ?? "";
	throw new CliError(`${name} printed nothing${said === "" ? "" : ` but "${said}"`}; write the value itself where it is used`);
}
export { fillIn, readVariables };

//# sourceMappingURL=environment.js.map