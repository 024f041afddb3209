import { chmodSync, existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { shellWord } from "./common.js";
import { CliError, count } from "./tool.js";
import { printLine } from "./output2.js";
import { sampleFiles } from "./samples.js";
import { scripts } from "./table.js";
// packages/cli/src/scripts/write.ts
const executable = 493;
function writeScripts(directory) {
	try {
		mkdirSync(directory, { recursive: true });
		for (const name of Object.keys(scripts)) for (const file of [`${name}.sh`, name]) {
			const path = join(directory, file);
			writeFileSync(path, wrapper(file));
			chmodSync(path, executable);
		}
	} catch (error) {
		throw new CliError(`The scripts cannot be written to ${directory}: ${error.message}`);
	}
	printLine(`${count(Object.keys(scripts).length, "script")} in ${resolve(directory)}.`);
	if (basename(resolve(directory)) === "bin") writeSamples(join(dirname(resolve(directory)), "config"));
}
function writeSamples(directory) {
	mkdirSync(directory, { recursive: true });
	for (const [name, text] of Object.entries(sampleFiles)) {
		const path = join(directory, name);
		if (!existsSync(path)) writeFileSync(path, text);
	}
	printLine(`Their settings are in ${directory}.`);
}
function wrapper(name) {
	const program = resolve(process.argv[1] ?? "");
	if (!(statSync(program, { throwIfNoEntry: false })?.isFile() === true)) throw new Error(`${program} is not there`);
	return `#!/bin/sh
# Kafka's ${name}, carried out by Trimaran.
TRIMARAN_SCRIPT_DIRECTORY=$(cd "$(dirname "$0")" && pwd)
export TRIMARAN_SCRIPT_DIRECTORY
node=${shellWord(process.execPath)}
program=${shellWord(program)}
if [ -x "$node" ] && [ -f "$program" ]; then
  exec "$node" "$program" script ${name} "$@"
fi
exec npx trimaran script ${name} "$@"
`;
}
export { writeScripts };

//# sourceMappingURL=write.js.map