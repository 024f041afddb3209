// packages/chaos/src/faults.ts
const faultTable = {
	kill: {
		remedy: "start",
		by: "signal"
	},
	stop: {
		remedy: "start",
		by: "signal"
	},
	pause: {
		remedy: "resume",
		by: "signal"
	},
	cut: {
		remedy: "reconnect",
		by: "proxy"
	},
	unplug: {
		remedy: "reconnect",
		by: "proxy"
	},
	mute: {
		remedy: "reconnect",
		by: "proxy"
	},
	deafen: {
		remedy: "reconnect",
		by: "proxy"
	},
	"slow-links": {
		remedy: "reconnect",
		by: "proxy"
	},
	"slow-disk": {
		remedy: "repair-disk",
		by: "route"
	},
	"fill-disk": {
		remedy: "start",
		by: "route"
	},
	"cut-power": {
		remedy: "start",
		by: "route"
	}
};
const faults = Object.keys(faultTable);
const isFault = (word) => Object.hasOwn(faultTable, word);
const remedyOf = (fault) => faultTable[fault].remedy;
const meansOf = (fault) => faultTable[fault].by;
const routes = {
	"slow-disk": "/faults/slow-disk?ms=300",
	"repair-disk": "/faults/repaired-disk",
	"fill-disk": "/faults/full-disk",
	"cut-power": "/faults/power-cut"
};
// packages/chaos/src/scenarios/steps.ts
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
const anyLeader = ({ torture: nemesis, random, partitions }) => nemesis.leader(random.between(0, partitions - 1));
const waitAroundSession = ({ random, wait }) => random.chance(1, 2) ? wait(200, 2500) : wait(1e4, 13e3);
const strikeLeader = (fault, wait) => async (scene) => {
	const leader = await anyLeader(scene);
	await scene.torture.strike(fault, leader);
	await wait(scene);
	await scene.torture.help(remedyOf(fault), leader);
};
// packages/chaos/src/scenarios/all-kill.ts
const allKill = {
	name: "all-kill",
	words: "all nodes die within moments, and start again on what they have",
	needs: ["kill"],
	compacts: true,
	async round({ torture: nemesis, random, wait }) {
		for (const node of shuffled(random, nemesis.nodes)) {
			await nemesis.kill(node);
			await wait(0, 50);
		}
		await Promise.all(nemesis.nodes.map((node) => nemesis.start(node)));
	}
};
// packages/chaos/src/scenarios/controller-kill.ts
const controllerKill = {
	name: "controller-kill",
	words: "the active controller dies without a word, and comes back a little later",
	needs: ["kill"],
	async round({ torture: nemesis, wait }) {
		const controller = await nemesis.controller();
		await nemesis.kill(controller);
		await wait(500, 3e3);
		await nemesis.start(controller);
	}
};
// packages/chaos/src/scenarios/disk.ts
const slowDisk = {
	name: "slow-disk",
	words: "a leader's disk takes up to 300 ms longer for whatever waits for it",
	needs: ["slow-disk"],
	round: strikeLeader("slow-disk", ({ wait }) => wait(1e3, 6e3))
};
const stopped = (name, fault, words) => ({
	name,
	words,
	needs: [fault],
	compacts: true,
	round: strikeLeader(fault, ({ wait }) => wait(500, 3e3))
});
const diskFull = stopped("disk-full", "fill-disk", "a leader's disk is full in the middle of a write: it stops by itself, and starts with room");
const powerLoss = stopped("power-loss", "cut-power", "a leader loses power, and with it what it had not synced");
const blackout = {
	name: "blackout",
	words: "all nodes lose power at once; they sync before they acknowledge (flush.messages=1)",
	needs: ["cut-power"],
	compacts: true,
	settings: { "log.flush.interval.messages": "1" },
	async round({ torture: nemesis, wait }) {
		await Promise.all(nemesis.nodes.map((node) => nemesis.strike("cut-power", node)));
		await wait(0, 1e3);
		await Promise.all(nemesis.nodes.map((node) => nemesis.start(node)));
	}
};
// packages/chaos/src/scenarios/leader-kill.ts
const leaderKill = {
	name: "leader-kill",
	words: "the leader of some partition dies without a word, and comes back a little later",
	needs: ["kill"],
	compacts: true,
	round: strikeLeader("kill", ({ wait }) => wait(500, 3e3))
};
// packages/chaos/src/scenarios/mix.ts
const mixOf = (scenarios) => ({
	name: "mix",
	words: "each round plays one of the scenarios that need no settings of their own",
	needs: ["kill"],
	compacts: true,
	wants: [...new Set(scenarios.flatMap(({ needs, wants }) => [...needs, ...wants ?? []]))],
	round: (scene) => scene.random.pick(scenarios.filter(({ needs }) => needs.every((need) => scene.torture.can.has(need)))).round(scene)
});
// packages/chaos/src/scenarios/partition.ts
async function isolate(scene, node, ways) {
	const { torture: nemesis, random } = scene;
	await nemesis.strike(random.pick(ways.filter((way) => nemesis.can.has(way))), node);
	await waitAroundSession(scene);
	await nemesis.reconnect(node);
}
const partition = {
	name: "partition",
	words: "a leader is cut off without a word; half of the times its clients still reach it",
	needs: ["unplug"],
	compacts: true,
	wants: ["cut"],
	round: async (scene) => isolate(scene, await anyLeader(scene), ["unplug", "cut"])
};
const oneWayPartition = {
	name: "one-way-partition",
	words: "a leader does not hear the other nodes, or they do not hear it",
	needs: ["mute", "deafen"],
	round: async (scene) => isolate(scene, await anyLeader(scene), ["mute", "deafen"])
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
	round: strikeLeader("slow-links", ({ wait }) => wait(1e3, 6e3))
};
// packages/chaos/src/scenarios/pause.ts
const pause = {
	name: "pause",
	words: "a leader hangs with its connections open (SIGSTOP), and wakes up believing that it leads",
	needs: ["pause"],
	compacts: true,
	round: strikeLeader("pause", waitAroundSession)
};
// packages/chaos/src/scenarios/rolling-restart.ts
const rollingRestart = {
	name: "rolling-restart",
	words: "every node is stopped in order and started again, one after the other",
	needs: ["stop"],
	compacts: true,
	async round({ torture: nemesis, random, wait }) {
		for (const node of shuffled(random, nemesis.nodes)) {
			await nemesis.stop(node);
			await wait(0, 500);
			await nemesis.start(node);
			await nemesis.healed();
		}
	}
};
// packages/chaos/src/scenarios/stranded-leader.ts
const strandedLeader = {
	name: "stranded-leader",
	words: "all but one leader hang; it goes on alone, and dies as the others wake up",
	needs: ["kill", "pause"],
	async round({ torture: nemesis, random, partitions, wait }) {
		const leader = await nemesis.leader(random.between(0, partitions - 1));
		const others = nemesis.nodes.filter((node) => node !== leader);
		for (const node of others) await nemesis.pause(node);
		await wait(200, 800);
		await nemesis.kill(leader);
		for (const node of others) await nemesis.resume(node);
		await wait(500, 3e3);
		await nemesis.start(leader);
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
	async round({ torture: nemesis, random, partitions, wait }) {
		const leader = await nemesis.leader(random.between(0, partitions - 1));
		const others = nemesis.nodes.filter((node) => node !== leader);
		for (const node of others) await nemesis.stop(node);
		await wait(500, 1500);
		await nemesis.kill(leader);
		await Promise.all(others.map((node) => nemesis.start(node)));
		await wait(1e3, 3e3);
		await nemesis.start(leader);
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
export { faults, isFault, meansOf, remedyOf, routes, scenarios };

//# sourceMappingURL=scenarios.js.map