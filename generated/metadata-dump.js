import { existsSync } from "node:fs";
import { join } from "node:path";
import { ClusterError } from "./common.js";
import { decodeRecords } from "./metadata.js";
import { readQuorum } from "./server.js";
import { CliError } from "./tool.js";
// packages/cli/src/dump/metadata-dump.ts
async function dumpMetadata(path, run) {
	const directory = [join(path, "quorum"), path].find((each) => existsSync(join(each, "level")));
	if (directory === void 0) throw new CliError(`${path} has no metadata log. It is in the directory that metadata.log.dir names, or in "quorum" of the data directory.`);
	for await (const item of readQuorum(directory)) {
		if (item.kind === "problem") run.problem(directory, null, item.message);
		else if (item.kind === "snapshot") {
			const { endOffset, epoch } = item.id;
			const snapshot = {
				kind: "snapshot",
				endOffset
			};
			run.put({
				kind: "metadata",
				offset: null,
				epoch,
				record: snapshot
			});
			run.put({
				kind: "metadata",
				offset: null,
				epoch,
				record: control("voters", item.voters)
			});
			await putRecords(directory, {
				offset: null,
				epoch
			}, item.records, run);
		} else if (item.kind === "entry") await putEntry(directory, item, run);
		if (run.isDone) return;
		if (run.isAhead) await run.catchUp();
	}
}
async function putEntry(directory, { offset, entry }, run) {
	if (offset < (run.options.fromOffset ?? 0)) return;
	const { epoch, kind, payload } = entry;
	run.countBatch();
	if (kind === "data") return putRecords(directory, {
		offset,
		epoch
	}, payload, run);
	run.put({
		kind: "metadata",
		offset,
		epoch,
		record: control(kind, payload)
	});
}
async function putRecords(directory, place, payload, run) {
	let records;
	try {
		records = decodeRecords(payload);
	} catch (error) {
		if (!(error instanceof ClusterError)) throw error;
		const where = place.offset === null ? "the snapshot" : `entry ${place.offset}`;
		return run.problem(directory, null, `${where}: ${error.message}`);
	}
	for (const record of records) {
		run.put({
			kind: "metadata",
			...place,
			record
		});
		if (run.isAhead) await run.catchUp();
	}
}
function control(kind, payload) {
	const text = Buffer.from(payload).toString("latin1");
	try {
		return {
			kind,
			...JSON.parse(text)
		};
	} catch {
		return {
			kind,
			text
		};
	}
}
export { dumpMetadata };

//# sourceMappingURL=metadata-dump.js.map