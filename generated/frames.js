import { Buffer } from "node:buffer";
// packages/cluster/src/testkit/frames.ts
const headBytes = 4;
const messageBytesMax = 0x40000000;
function framed(message) {
	const head = Buffer.alloc(headBytes);
	head.writeUInt32BE(message.length);
	return [head, message];
}
var FrameReader = class {
	#chunks = [];
	#bytes = 0;
	push(chunk) {
		this.#chunks.push(chunk);
		this.#bytes += chunk.length;
	}
	next(maxBytes = messageBytesMax) {
		if (this.#bytes < headBytes) return null;
		const messageBytes = this.#first(headBytes).readUInt32BE();
		if (messageBytes > maxBytes) throw new RangeError(`a message of ${messageBytes} bytes is too long`);
		const frameBytes = headBytes + messageBytes;
		if (this.#bytes < frameBytes) return null;
		const first = this.#first(frameBytes);
		this.#chunks[0] = first.subarray(frameBytes);
		this.#bytes -= frameBytes;
		return first.subarray(headBytes, frameBytes);
	}
	#first(bytes) {
		const [first] = this.#chunks;
		if (first !== void 0 && first.length >= bytes) return first;
		const all = Buffer.concat(this.#chunks);
		this.#chunks = [all];
		return all;
	}
};
export { FrameReader, framed };

//# sourceMappingURL=frames.js.map