import { Producer } from "./client2.js";
import { untilReached } from "./cluster2.js";
import { producerOptionsOf } from "./producer-settings.js";
import { wholeSetting } from "./settings.js";
import { messageOf } from "./output2.js";
// packages/cli/src/scripts/data/record-sink.ts
const maxBlockMsOf = (settings) => wholeSetting(settings, "max.block.ms") ?? 6e4;
const lingerMs = 5;
var RecordSink = class {
	#client;
	#topic;
	#settings;
	#onDelivery;
	#producer = null;
	#linger = null;
	#partitions = null;
	#sent = 0;
	constructor(client, topic, settings, onDelivery) {
		this.#client = client;
		this.#topic = topic;
		this.#settings = settings;
		this.#onDelivery = onDelivery;
	}
	async send(record) {
		this.#producer ??= await this.#open();
		const turn = this.#partitions === null ? void 0 : this.#sent++ % this.#partitions;
		await this.#producer.send(record, turn);
		this.#linger ??= setTimeout(() => {
			this.#linger = null;
			this.#producer?.flush();
		}, lingerMs);
	}
	async flush() {
		if (this.#linger !== null) clearTimeout(this.#linger);
		this.#linger = null;
		await this.#producer?.flush();
	}
	async #open() {
		await untilReached(this.#client, maxBlockMsOf(this.#settings));
		const producer = new Producer(this.#client, {
			topic: this.#topic,
			...producerOptionsOf(this.#settings),
			onDelivery: this.#onDelivery
		});
		try {
			await producer.open();
		} catch (error) {
			throw new Error(`Topic ${this.#topic} cannot be written to: ${messageOf(error)}`);
		}
		if (this.#settings.get("partitioner.class")?.endsWith("RoundRobinPartitioner") === true) this.#partitions = (await this.#client.topic(this.#topic)).partitions.length;
		return producer;
	}
};
export { RecordSink, maxBlockMsOf };

//# sourceMappingURL=record-sink.js.map