import { setTimeout } from "node:timers/promises";
import { ClusterError } from "./common.js";
import { startCluster } from "./local-cluster.js";
// packages/cluster/src/testkit/pool.ts
const disconnectMsMax = 50;
var ClusterPool = class {
	#clustersMax;
	#slots = [];
	#waiting = [];
	constructor(clustersMax = 1e400) {
		if (!(clustersMax >= 1)) throw new ClusterError("BAD_CONFIG", `clusters: ${clustersMax} is no number of clusters`);
		this.#clustersMax = clustersMax;
	}
	async lend(options = {}) {
		let slot = this.#claim(options);
		while (slot === null) {
			await new Promise((resolve) => this.#waiting.push(resolve));
			slot = this.#claim(options);
		}
		try {
			const cluster = await slot.ready;
			slot.lent = cluster;
			return cluster;
		} catch (error) {
			this.#remove(slot);
			throw error;
		}
	}
	giveBack(cluster) {
		const slot = this.#slots.find(({ lent }) => lent === cluster);
		if (slot === void 0) return;
		slot.ready = renew(cluster, slot.options);
		slot.ready.catch(() => {});
		slot.lent = null;
		this.#waiting.shift()?.();
	}
	async stop() {
		const slots = this.#slots;
		this.#slots = [];
		await Promise.allSettled(slots.map(async ({ ready }) => (await ready).stop()));
	}
	#claim(options) {
		const free = this.#slots.filter(({ lent }) => lent === null);
		const alike = free.find((slot) => kindOf(slot.options) === kindOf(options));
		if (alike !== void 0) {
			alike.lent = "soon";
			return alike;
		}
		if (this.#slots.length >= this.#clustersMax) {
			const [other] = free;
			if (other === void 0) return null;
			this.#remove(other);
			other.ready.then((cluster) => cluster.stop(), () => {});
		}
		const slot = {
			options,
			ready: startCluster(options),
			lent: "soon"
		};
		this.#slots.push(slot);
		return slot;
	}
	#remove(slot) {
		this.#slots = this.#slots.filter((other) => other !== slot);
		this.#waiting.shift()?.();
	}
};
const kindOf = (options) => JSON.stringify(Object.entries(options).toSorted(([a], [b]) => a < b ? -1 : 1));
async function renew(cluster, options) {
	await cluster.disconnect();
	const untilMs = performance.now() + disconnectMsMax;
	while (!cluster.isAsStarted && performance.now() < untilMs) await setTimeout(disconnectMsMax / 10);
	if (cluster.isAsStarted) try {
		await cluster.reset();
		return cluster;
	} catch {}
	await cluster.stop();
	return startCluster(options);
}
export { ClusterPool };

//# sourceMappingURL=pool2.js.map