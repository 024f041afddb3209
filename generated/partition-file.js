import { partitionName } from "./client2.js";
import { CliError } from "./tool.js";
import { readText } from "./cluster2.js";
// packages/cli/src/scripts/admin/partition-file.ts
function partitionsIn(file, fields = []) {
	const example = fields.map((field) => `,"${field}":1`).join("");
	const bad = (why) => new CliError(`${file}: ${why}. It is written {"partitions":[{"topic":"orders","partition":0${example}}]}.`);
	const partitions = listIn(file, bad).map((item, at) => {
		const each = item ?? {};
		if (typeof each["topic"] !== "string") throw bad(`partitions[${at}] has no topic`);
		const wrong = ["partition", ...fields].find((field) => !Number.isSafeInteger(each[field]));
		if (wrong !== void 0) throw bad(`${wrong} of partitions[${at}] is not a whole number`);
		return each;
	});
	const names = partitions.map(({ topic, partition }) => partitionName(topic, partition));
	const twice = names.filter((name, at) => names.indexOf(name) !== at);
	if (twice.length > 0) throw new CliError(`${file} contains duplicate topic partitions: ${twice.join(",")}`);
	return partitions;
}
function listIn(file, bad) {
	let document;
	try {
		document = JSON.parse(readText(file));
	} catch (error) {
		if (error instanceof CliError) throw error;
		throw bad(error.message);
	}
	const partitions = document?.partitions;
	if (!Array.isArray(partitions)) throw bad("it has no list \"partitions\"");
	return partitions;
}
export { partitionsIn };

//# sourceMappingURL=partition-file.js.map