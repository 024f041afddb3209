import { markedEncoding } from "./server.js";
// packages/cli/src/lines.ts
const LF = 10;
const CR = 13;
const byteOrderMark = Buffer.from("﻿");
async function* linesOf(input) {
	let rest = [];
	let endedWithCr = false;
	for await (const chunk of unicode(input)) {
		let at = endedWithCr && chunk[0] === LF ? 1 : 0;
		if (chunk.length > 0) endedWithCr = chunk.at(-1) === CR;
		let nextCr = chunk.indexOf(CR, at);
		let nextLf = chunk.indexOf(LF, at);
		while (nextCr >= 0 || nextLf >= 0) {
			const end = nextCr < 0 || nextLf >= 0 && nextLf < nextCr ? nextLf : nextCr;
			yield joined(rest, chunk.subarray(at, end));
			rest = [];
			at = end + 1;
			if (end === nextCr && nextLf === at) at++;
			if (nextCr >= 0 && nextCr < at) nextCr = chunk.indexOf(CR, at);
			if (nextLf >= 0 && nextLf < at) nextLf = chunk.indexOf(LF, at);
		}
		if (at < chunk.length) rest.push(chunk.subarray(at));
	}
	if (rest.length > 0) yield joined(rest, Buffer.alloc(0));
}
const joined = (rest, end) => rest.length === 0 ? end : Buffer.concat([...rest, end]);
async function* unicode(input) {
	let start = Buffer.alloc(0);
	let decoder = null;
	for await (const bytes of input) {
		let chunk = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
		if (start !== null) {
			chunk = Buffer.concat([start, chunk]);
			if (chunk.length < byteOrderMark.length && couldBeMarked(chunk)) {
				start = chunk;
				continue;
			}
			start = null;
			const encoding = markedEncoding(chunk);
			if (encoding !== "utf-8") decoder = new TextDecoder(encoding);
			else if (chunk.indexOf(byteOrderMark) === 0) chunk = chunk.subarray(byteOrderMark.length);
		}
		yield decoder === null ? chunk : Buffer.from(decoder.decode(chunk, { stream: true }));
	}
	if (start !== null) yield start;
	if (decoder !== null) yield Buffer.from(decoder.decode());
}
const couldBeMarked = (chunk) => chunk.length === 0 || byteOrderMark.subarray(0, chunk.length).equals(chunk) || chunk.length === 1 && (chunk[0] === 255 || chunk[0] === 254);
export { linesOf };

//# sourceMappingURL=lines.js.map