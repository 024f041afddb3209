// packages/chaos/src/scenarios/draw.ts
function shuffled(random, items) {
	const order = [...items];
	for (let at = order.length - 1; at > 0; at--) {
		const other = random.between(0, at);
		const moved = order[at];
		order[at] = order[other];
		order[other] = moved;
	}
	return order;
}
// packages/chaos/src/scenarios/all-kill.ts
const allKill = {
	name: "all-kill",
	words: "all nodes die within moments, and start again on what they have",
	needs: ["kill"],
	compacts: true,
	async round({ torture, random, wait }) {
		for (const node of shuffled(random, torture.nodes)) {
			await torture.kill(node);
			await wait(0, 50);
		}
		await Promise.all(torture.nodes.map((node) => torture.start(node)));
	}
};
// packages/chaos/src/scenarios/controller-kill.ts
const controllerKill = {
	name: "controller-kill",
	words: "the active controller dies without a word, and comes back a little later",
	needs: ["kill"],
	async round({ torture, wait }) {
		const controller = await torture.controller();
		await torture.kill(controller);
		await wait(500, 3e3);
		await torture.start(controller);
	}
};
// packages/chaos/src/scenarios/disk.ts
const slowDisk = {
	name: "slow-disk",
	words: "a leader's disk takes up to 300 ms longer for whatever waits for it",
	needs: ["slow-disk"],
	async round({ torture, random, partitions, wait }) {
		const leader = await torture.leader(random.between(0, partitions - 1));
		await torture.strike("slow-disk", leader);
		await wait(1e3, 6e3);
		await torture.help("repair-disk", leader);
	}
};
const stopped = (name, fault, words) => ({
	name,
	words,
	needs: [fault],
	compacts: true,
	async round({ torture, random, partitions, wait }) {
		const leader = await torture.leader(random.between(0, partitions - 1));
		await torture.strike(fault, leader);
		await wait(500, 3e3);
		await torture.start(leader);
	}
});
const diskFull = stopped("disk-full", "fill-disk", "a leader's disk is full in the middle of a write: it stops by itself, and starts with room");
const powerLoss = stopped("power-loss", "cut-power", "a leader loses power, and with it what it had not synced");
const blackout = {
	name: "blackout",
	words: "all nodes lose power at once; they sync before they acknowledge (flush.messages=1)",
	needs: ["cut-power"],
	compacts: true,
	settings: { "log.flush.interval.messages": "1" },
	async round({ torture, wait }) {
		await Promise.all(torture.nodes.map((node) => torture.strike("cut-power", node)));
		await wait(0, 1e3);
		await Promise.all(torture.nodes.map((node) => torture.start(node)));
	}
};
// packages/chaos/src/scenarios/leader-kill.ts
const leaderKill = {
	name: "leader-kill",
	words: "the leader of some partition dies without a word, and comes back a little later",
	needs: ["kill"],
	compacts: true,
	async round({ torture, random, partitions, wait }) {
		const leader = await torture.leader(random.between(0, partitions - 1));
		await torture.kill(leader);
		await wait(500, 3e3);
		await torture.start(leader);
	}
};
// packages/chaos/src/scenarios/mix.ts
const mixOf = (scenarios) => ({
	name: "mix",
	words: "each time one of those that need no settings of their own",
	needs: ["kill"],
	compacts: true,
	wants: [...new Set(scenarios.flatMap(({ needs, wants }) => [...needs, ...wants ?? []]))],
	round: (scene) => scene.random.pick(scenarios.filter(({ needs }) => needs.every((need) => scene.torture.can.has(need)))).round(scene)
});
// packages/chaos/src/scenarios/partition.ts
async function isolate(scene, node, ways) {
	const { torture, random, wait } = scene;
	await torture.strike(random.pick(ways.filter((way) => torture.can.has(way))), node);
	if (random.chance(1, 2)) await wait(200, 2500);
	else await wait(1e4, 13e3);
	await torture.reconnect(node);
}
const aLeader = ({ torture, random, partitions }) => torture.leader(random.between(0, partitions - 1));
const partition = {
	name: "partition",
	words: "a leader is cut off without a word; half of the times its clients still reach it",
	needs: ["unplug"],
	compacts: true,
	wants: ["cut"],
	round: async (scene) => isolate(scene, await aLeader(scene), ["unplug", "cut"])
};
const oneWayPartition = {
	name: "one-way-partition",
	words: "a leader does not hear the other nodes, or they do not hear it",
	needs: ["mute", "deafen"],
	round: async (scene) => isolate(scene, await aLeader(scene), ["mute", "deafen"])
};
const controllerPartition = {
	name: "controller-partition",
	words: "the active controller is cut off without a word",
	needs: ["unplug"],
	wants: ["cut"],
	round: async (scene) => isolate(scene, await scene.torture.controller(), ["unplug", "cut"])
};
const slowLinks = {
	name: "slow-links",
	words: "a leader's links to nodes and clients take 100 ms longer, each way",
	needs: ["slow-links"],
	async round(scene) {
		const leader = await aLeader(scene);
		await scene.torture.strike("slow-links", leader);
		await scene.wait(1e3, 6e3);
		await scene.torture.reconnect(leader);
	}
};
// packages/chaos/src/scenarios/pause.ts
const pause = {
	name: "pause",
	words: "a leader hangs with its connections open (SIGSTOP), and wakes up believing that it leads",
	needs: ["pause"],
	compacts: true,
	async round({ torture, random, partitions, wait }) {
		const leader = await torture.leader(random.between(0, partitions - 1));
		await torture.pause(leader);
		if (random.chance(1, 2)) await wait(200, 2500);
		else await wait(1e4, 13e3);
		await torture.resume(leader);
	}
};
// packages/chaos/src/scenarios/rolling-restart.ts
const rollingRestart = {
	name: "rolling-restart",
	words: "every node is stopped in order and started again, one after the other",
	needs: ["stop"],
	compacts: true,
	async round({ torture, random, wait }) {
		for (const node of shuffled(random, torture.nodes)) {
			await torture.stop(node);
			await wait(0, 500);
			await torture.start(node);
			await torture.healed();
		}
	}
};
// packages/chaos/src/scenarios/stranded-leader.ts
const strandedLeader = {
	name: "stranded-leader",
	words: "all but one leader hang; it goes on alone, and dies as the others wake up",
	needs: ["kill", "pause"],
	async round({ torture, random, partitions, wait }) {
		const leader = await torture.leader(random.between(0, partitions - 1));
		const others = torture.nodes.filter((node) => node !== leader);
		for (const node of others) await torture.pause(node);
		await wait(200, 800);
		await torture.kill(leader);
		for (const node of others) await torture.resume(node);
		await wait(500, 3e3);
		await torture.start(leader);
	}
};
// packages/chaos/src/scenarios/unclean-election.ts
const uncleanElection = {
	name: "unclean-election",
	words: "a leader that is the last in the ISR dies, and one that lags leads (the topic allows it)",
	needs: ["kill", "stop"],
	topicConfigs: {
		"min.insync.replicas": "1",
		"unclean.leader.election.enable": "true"
	},
	async round({ torture, random, partitions, wait }) {
		const leader = await torture.leader(random.between(0, partitions - 1));
		const others = torture.nodes.filter((node) => node !== leader);
		for (const node of others) await torture.stop(node);
		await wait(500, 1500);
		await torture.kill(leader);
		await Promise.all(others.map((node) => torture.start(node)));
		await wait(1e3, 3e3);
		await torture.start(leader);
	}
};
// packages/chaos/src/scenarios/index.ts
const single = [
	leaderKill,
	controllerKill,
	rollingRestart,
	pause,
	allKill,
	strandedLeader,
	partition,
	oneWayPartition,
	controllerPartition,
	slowLinks,
	slowDisk,
	diskFull,
	powerLoss
];
const scenarios = [
	...single,
	mixOf(single),
	blackout,
	uncleanElection
];
export { scenarios };

//# sourceMappingURL=scenarios.js.map