import { UsageError } from "./tool.js";
// packages/cli/src/scripts/admin/subcommand.ts
function subcommandOf(options, names) {
	const [word, ...others] = options.rest;
	const name = names.find((each) => each === word);
	const choice = `choose from ${names.map((each) => `'${each}'`).join(", ")}`;
	if (word === void 0) throw new UsageError(`too few arguments: ${choice}`);
	if (name === void 0) throw new UsageError(`invalid choice: '${word}' (${choice})`);
	if (others.length > 0) throw new UsageError(`unrecognized arguments: '${others.join(" ")}'`);
	return name;
}
export { subcommandOf };

//# sourceMappingURL=subcommand.js.map