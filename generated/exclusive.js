import { UsageError } from "./tool.js";
// packages/cli/src/scripts/admin/exclusive.ts
function oneActionOf(options, names) {
	const [action, other] = names.filter((name) => options.has(name));
	if (action !== void 0 && other === void 0) return action;
	const all = names.map((name) => `--${name}`).join(", ");
	throw new UsageError(`Command must include exactly one action: ${all}`);
}
function atMostOneOf(options, names) {
	const [first, second] = names.filter((name) => options.has(name));
	if (second !== void 0) throw new UsageError(`Option "[${first}]" can't be used with option "[${second}]"`);
	return first;
}
export { atMostOneOf, oneActionOf };

//# sourceMappingURL=exclusive.js.map