import { errorCodes } from "./common.js";
import { apis } from "./protocol.js";
import { outcomeText } from "./client2.js";
import { dim, printJson, printLine, table } from "./output2.js";
// packages/cli/src/commands/topic-sizes.ts
const units = [
	"B",
	"KB",
	"MB",
	"GB",
	"TB"
];
function sizeText(bytes) {
	const power = bytes < 1 ? 0 : Math.min(units.length - 1, Math.floor(Math.log10(bytes) / 3));
	const value = bytes / 1e3 ** power;
	return `${power === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${units[power]}`;
}
async function tellSizes(client, { brokers, topics: shown }, options) {
	const sizes = new Map(shown.map(({ name }) => [name ?? "", {
		all: 0,
		largest: 0
	}]));
	const disks = [];
	for (const { nodeId } of brokers.toSorted((a, b) => a.nodeId - b.nodeId)) {
		const answer = await (await client.broker(nodeId)).request(apis.describeLogDirs, { topics: null });
		let topicBytes = 0;
		for (const directory of answer.results) {
			if (directory.errorCode !== errorCodes.NONE) process.stderr.write(`node ${nodeId}: ${outcomeText(directory.errorCode)}\n`);
			for (const { name, partitions } of directory.topics) {
				const size = sizes.get(name);
				for (const { partitionSize } of partitions) {
					topicBytes += partitionSize;
					if (size === void 0) continue;
					size.all += partitionSize;
					size.largest = Math.max(size.largest, partitionSize);
				}
			}
		}
		const [{ usableBytes = -1, totalBytes = -1 } = {}] = answer.results;
		const known = (bytes) => bytes < 0 ? null : bytes;
		disks.push({
			node: nodeId,
			topicBytes,
			freeBytes: known(usableBytes),
			totalBytes: known(totalBytes)
		});
	}
	const topics = shown.map(({ name, partitions }) => {
		const { all = 0, largest = 0 } = sizes.get(name ?? "") ?? {};
		return {
			topic: name ?? "",
			partitions: partitions.length,
			sizeBytes: all,
			largestPartitionBytes: largest
		};
	}).toSorted((a, b) => b.sizeBytes - a.sizeBytes || (a.topic < b.topic ? -1 : 1));
	if (options.json === true) printJson({
		topics,
		disks
	});
	else draw(topics, disks);
}
function draw(topics, disks) {
	printLine(table([
		"TOPIC",
		"PARTITIONS",
		"ALL COPIES",
		"LARGEST PARTITION"
	], topics.map((each) => [
		each.topic,
		each.partitions,
		sizeText(each.sizeBytes),
		sizeText(each.largestPartitionBytes)
	])));
	printLine();
	printLine(table([
		"NODE",
		"TOPICS",
		"FREE",
		"OF"
	], disks.map(({ node, topicBytes, freeBytes, totalBytes }) => [
		node,
		sizeText(topicBytes),
		freeBytes === null ? "-" : sizeText(freeBytes),
		totalBytes === null ? "-" : sizeText(totalBytes)
	])));
	printLine(dim("Nodes on one machine share its disk."));
}
export { tellSizes };

//# sourceMappingURL=topic-sizes.js.map