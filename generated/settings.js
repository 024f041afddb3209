import { UsageError } from "./tool.js";
import { clientSettings } from "./cluster2.js";
// packages/cli/src/scripts/data/settings.ts
function settingOf(text) {
	const at = text.indexOf("=");
	if (at === 0) throw new UsageError(`"${text}" is not a property; it is written name=value.`);
	return at < 0 ? [text, ""] : [text.slice(0, at), text.slice(at + 1)];
}
function settingsOf(options, names) {
	const fromFiles = names.files.flatMap((name) => [...clientSettings(options.one(name))]);
	const typed = names.lines.flatMap((name) => options.all(name).map(settingOf));
	return new Map([...fromFiles, ...typed]);
}
const isTrue = (text) => text?.trim().toLowerCase() === "true";
function wholeSetting(settings, name) {
	const text = settings.get(name);
	if (text === void 0) return void 0;
	if (/^\d{1,15}$/.test(text.trim())) return Number(text);
	throw new UsageError(`${name} must be a whole number, not "${text}".`);
}
function isReadCommitted(level = "read_uncommitted") {
	const name = level.trim().toLowerCase();
	if (name === "read_committed" || name === "read_uncommitted") return name === "read_committed";
	throw new UsageError(`isolation.level is read_committed or read_uncommitted, not "${level}".`);
}
export { isReadCommitted, isTrue, settingsOf, wholeSetting };

//# sourceMappingURL=settings.js.map