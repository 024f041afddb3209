import { Buffer } from "node:buffer";
// packages/cluster/src/testkit/frames.ts
const HEAD_BYTES = 4;
const MESSAGE_MAX_BYTES = 0x40000000;
function framed(message) {
	const head = Buffer.alloc(HEAD_BYTES);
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
	next(maxBytes = MESSAGE_MAX_BYTES) {
		if (this.#bytes < HEAD_BYTES) return null;
		const messageBytes = this.#first(HEAD_BYTES).readUInt32BE();
		if (messageBytes > maxBytes) throw new RangeError(`a message of ${messageBytes} bytes`);
		const frameBytes = HEAD_BYTES + messageBytes;
		if (this.#bytes < frameBytes) return null;
		const first = this.#first(frameBytes);
		this.#chunks[0] = first.subarray(frameBytes);
		this.#bytes -= frameBytes;
		return first.subarray(HEAD_BYTES, frameBytes);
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