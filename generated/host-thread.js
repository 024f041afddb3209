import { createConnection } from "node:net";
import { workerData } from "node:worker_threads";
import { FrameReader, framed } from "./frames.js";
// packages/cluster/src/testkit/host-thread.ts
const { path, secret, port, signal } = workerData;
const tell = (message) => {
	port.postMessage(message);
	Atomics.add(signal, 0, 1);
	Atomics.notify(signal, 0);
};
const reader = new FrameReader();
const socket = createConnection(path);
const write = (message) => {
	socket.cork();
	for (const part of framed(message)) socket.write(part);
	socket.uncork();
};
write(Buffer.from(secret));
socket.on("data", (chunk) => {
	reader.push(chunk);
	for (let message = reader.next(); message !== null; message = reader.next()) tell(message);
});
socket.on("error", () => {});
socket.on("close", () => tell(null));
port.on("message", (message) => {
	if (message === null) socket.end();
	else write(message);
});
port.unref();
export {};

//# sourceMappingURL=host-thread.js.map