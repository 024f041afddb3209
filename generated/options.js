import { UsageError } from "./tool.js";
// packages/cli/src/scripts/options.ts
const flag = (help) => ({
	arity: "flag",
	help
});
const one = (help) => ({
	arity: "one",
	help
});
const many = (help) => ({
	arity: "many",
	help
});
const optional = (help) => ({
	arity: "optional",
	help
});
const hosts = (help) => ({
	arity: "one",
	help,
	isHosts: true
});
var ScriptOptions = class {
	#table;
	#values;
	rest;
	constructor(table, values, rest) {
		this.#table = table;
		this.#values = values;
		this.rest = rest;
	}
	knows(name) {
		return Object.hasOwn(this.#table, name);
	}
	has(name) {
		return this.#of(name) !== void 0;
	}
	one(name) {
		return this.#of(name)?.at(-1);
	}
	all(name) {
		return this.#of(name) ?? [];
	}
	need(name) {
		const value = this.one(name);
		if (value === void 0) throw new UsageError(`Missing required argument "[${name}]"`);
		return value;
	}
	wholeNumber(name) {
		const text = this.one(name);
		if (text === void 0) return void 0;
		const value = Number(text);
		if (text.trim() !== "" && Number.isSafeInteger(value)) return value;
		throw new UsageError(`--${name} must be a whole number, not "${text}".`);
	}
	limit(name) {
		const limit = this.wholeNumber(name) ?? -1;
		return limit < 0 ? 1e400 : limit;
	}
	list(name) {
		return (this.one(name) ?? "").split(",").map((each) => each.trim()).filter((each) => each !== "");
	}
	#of(name) {
		if (!this.knows(name)) throw new Error(`the script has no option --${name}`);
		return this.#values.get(name);
	}
};
function parseOptions(table, args) {
	const values = new Map();
	const rest = [];
	let at = 0;
	while (at < args.length) {
		const typed = args[at++] ?? "";
		const match = /^--?([A-Za-z][^=]*)(?:=(.*))?$/s.exec(typed);
		if (match === null) {
			if (typed !== "--") rest.push(typed);
			continue;
		}
		const [, word = "", attached] = match;
		const name = nameOf(table, word);
		const known = values.get(name) ?? [];
		values.set(name, known);
		const { arity, isHosts } = table[name] ?? flag("");
		if (arity === "flag") continue;
		if (attached !== void 0) {
			known.push(attached);
			continue;
		}
		const next = args[at];
		const isValue = next !== void 0 && !looksLikeOption(table, next);
		if (!isValue && arity === "optional") continue;
		if (!isValue) throw new UsageError(`Option ${name} requires an argument`);
		at++;
		let value = next;
		while (isHosts === true && value.trimEnd().endsWith(",") && at < args.length) value += args[at++];
		known.push(value);
	}
	return new ScriptOptions(table, values, rest);
}
function looksLikeOption(table, text) {
	const match = /^--?([A-Za-z][^=]*)/s.exec(text);
	return match !== null && (text.startsWith("--") || candidates(table, match[1] ?? "").length > 0);
}
function candidates(table, word) {
	if (Object.hasOwn(table, word)) return [word];
	const names = Object.keys(table);
	const others = names.filter((name) => table[name]?.letter === word || table[name]?.alias === word);
	return others.length > 0 ? others : names.filter((name) => name.startsWith(word));
}
function nameOf(table, word) {
	const [name, ...others] = candidates(table, word);
	if (name === void 0) throw new UsageError(`${word} is not a recognized option`);
	if (others.length === 0) return name;
	const all = [name, ...others].map((each) => `--${each}`);
	throw new UsageError(`--${word} may be ${all.join(", ")}`);
}
function optionsHelp(table) {
	const rows = Object.entries(table).map(([name, { arity, help }]) => {
		return [`--${name}${{
			flag: "",
			one: " <value>",
			many: " <value>",
			optional: " [value]"
		}[arity]}`, help];
	});
	const width = Math.max(...rows.map(([left]) => left.length));
	return rows.map(([left, help]) => `  ${left.padEnd(width)}  ${help}`.trimEnd()).join("\n");
}
export { flag, hosts, many, one, optional, optionsHelp, parseOptions };

//# sourceMappingURL=options.js.map