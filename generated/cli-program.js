import { UsageError } from "./tool.js";
import { bootstrapServersOf, defaultDirectory, readPid, readState } from "./cluster-state.js";
import { Argument, Option } from "./commander.js";
import { createRequire } from "node:module";
// packages/cli/src/program/verb.ts
function verb(name, spec) {
	return (parent) => {
		const command = parent.command(name).description(spec.description ?? "");
		for (const each of spec.arguments ?? []) {
			const [shown, help, parse] = typeof each === "string" ? [each] : each;
			const argument = new Argument(shown, help);
			command.addArgument(parse === void 0 ? argument : argument.argParser(parse));
		}
		for (const [flags, each] of Object.entries(spec.options ?? {})) {
			const { help, configure } = specOf(each);
			const option = new Option(flags, help);
			command.addOption(configure?.(option) ?? option);
		}
		const examples = spec.examples?.map((line) => `  $ ${line}\n`).join("");
		if (examples !== void 0) command.addHelpText("after", `\nExamples:\n${examples}`);
		if (spec.notes !== void 0) command.addHelpText("after", spec.notes);
		command.action(async (...values) => (await spec.load())(...values));
	};
}
const family = (name, description, verbs) => (parent) => {
	const command = parent.command(name).description(description);
	for (const add of verbs) add(command);
};
const specOf = (spec) => typeof spec === "string" ? { help: spec } : spec;
function present(spec, finish) {
	const { help, configure } = specOf(spec);
	return {
		help,
		isPresent: true,
		configure: (option) => finish(configure?.(option) ?? option)
	};
}
const required = (spec) => present(spec, (option) => option.makeOptionMandatory());
const withDefault = (value, spec) => present(spec, (option) => option.default(value));
const withVariable = (variable, fallback, help) => present(help, (option) => option.env(variable).default(fallback()));
const oneOf = (choices, help = "") => present(help, (option) => option.choices(choices).default(choices[0]));
const repeatable = (help) => present(`${help} (repeatable)`, (option) => option.argParser((value, previous) => [...previous, value]).default([]));
const decimal = (help) => ({
	help,
	configure: (option) => option.argParser(Number)
});
const wholeNumber = (help, min) => ({
	help,
	configure: (option) => option.argParser((text) => parseWholeNumber(`--${option.name()}`, text, min))
});
function parseWholeNumber(name, text, min) {
	const value = text.trim() === "" ? NaN : Number(text);
	if (Number.isInteger(value) && (min === void 0 || value >= min)) return value;
	const atLeast = min === void 0 ? "" : ` of at least ${min}`;
	throw new UsageError(`${name} must be a whole number${atLeast}, not "${text}".`);
}
// packages/cli/src/program/options.ts
const kafkaDefault = "localhost:9092";
const clusterVariable = "TRIMARAN_CLUSTER_DIR";
function bootstrapOf(directory = defaultDirectory) {
	try {
		const nodes = readState(directory)?.nodes ?? [];
		return nodes.some(({ id }) => readPid(directory, id) !== null) ? bootstrapServersOf(nodes) : kafkaDefault;
	} catch {
		return kafkaDefault;
	}
}
const jsonOption = { "--json": "print one JSON document" };
const bootstrapOption = { "-b, --bootstrap-server <host:port,…>": withVariable("TRIMARAN_BOOTSTRAP_SERVER", () => bootstrapOf(process.env[clusterVariable]), "brokers to ask first; by default the local cluster") };
const clientOptions = {
	...bootstrapOption,
	...jsonOption
};
const localOptions = {
	"--dir <directory>": withVariable(clusterVariable, () => defaultDirectory, "the directory of the cluster"),
	...jsonOption
};
// packages/cli/src/program/admin.ts
const configs = family("configs", "show and change the settings of topics and brokers", [verb("describe", {
	arguments: ["<topic|broker>", ["<name>", "topic name or broker id"]],
	options: {
		"--all": "defaults too, not only what was set",
		...clientOptions
	},
	examples: ["trimaran configs describe topic orders", "trimaran configs describe broker 1 --all"],
	load: async () => (await import("./configs2.js")).describe
}), verb("alter", {
	arguments: ["<topic|broker>", ["<name>", "topic name, broker id, or \"default\" for all brokers"]],
	options: {
		"--set <key=value>": repeatable("set a value"),
		"--delete <key>": repeatable("restore the default"),
		...clientOptions
	},
	examples: ["trimaran configs alter topic orders --set retention.ms=86400000 --delete max.message.bytes"],
	load: async () => (await import("./configs2.js")).alter
})]);
const elect = verb("elect", {
	description: "elect leaders: preferred ones again, or any replica where none of the ISR is alive (may lose records)",
	options: {
		"--type <type>": oneOf(["preferred", "unclean"]),
		"--topic <topic>": "all its partitions; every topic without it",
		"--partition <number>": wholeNumber("one partition of --topic", 0),
		"--yes": "do not ask at a terminal before records may be lost",
		...clientOptions
	},
	examples: ["trimaran elect", "trimaran elect --type unclean --topic orders --partition 3"],
	load: async () => (await import("./elect.js")).elect
});
const quorum = family("quorum", "show the metadata quorum, add and remove voters", [
	verb("status", {
		description: "show leader, epoch, high watermark, and voters and observers with their lag",
		options: clientOptions,
		examples: ["trimaran quorum status", "trimaran quorum status --json"],
		load: async () => (await import("./quorum2.js")).status
	}),
	verb("add", {
		description: "make a running node a voter, once it has caught up",
		options: {
			"--id <number>": required(wholeNumber("node id", 0)),
			"--directory-id <uuid>": "id of the node's metadata directory; by default its current one",
			"--controller <host:port>": "where the other voters reach it; by default what it advertises",
			"--timeout <ms>": withDefault(3e4, wholeNumber("how long to wait for it to catch up, and for the change", 1)),
			...clientOptions
		},
		examples: ["trimaran start -c node-4.properties   # with controller.quorum.bootstrap.servers=host1:9093,host2:9093", "trimaran quorum add --id 4"],
		load: async () => (await import("./quorum-voters.js")).add
	}),
	verb("remove", {
		description: "remove a voter, alive or not; it is an observer until it is added again",
		options: {
			"--id <number>": required(wholeNumber("node id", 0)),
			"--directory-id <uuid>": "by default the one that quorum status shows",
			...clientOptions
		},
		examples: ["trimaran quorum remove --id 3", "trimaran quorum remove --id 3 --json"],
		load: async () => (await import("./quorum-voters.js")).remove
	})
]);
// packages/cli/src/program/chaos.ts
function scenarioList() {
	const isSource = import.meta.filename.endsWith(".ts");
	const { scenarios } = createRequire(import.meta.url)(isSource ? "@trimaran/chaos/scenarios" : "./chaos.js");
	return scenarios.map(({ name, words }) => `  ${name.padEnd(21)} ${words}`).join("\n");
}
const verdictCodes = "Exit code: 0 every promise was kept, 1 one was broken or nothing can be said";
const chaos = family("chaos", "inject faults into a cluster, and check its guarantees", [verb("run", {
	description: "load a cluster, inject faults again and again, then report what was lost",
	options: {
		"-s, --scenario <name>": required("one of the list below, or a file of your own"),
		"--duration <seconds>": withDefault(60, wholeNumber("how long faults are injected", 1)),
		"--rate <records/s>": withDefault(1e3, wholeNumber("rate of all producers together", 1)),
		"--seed <number>": wholeNumber("decides which nodes fail, and when (default: random)", 0),
		"--acks <acks>": oneOf(["all", "1"], "with 1 records may be lost, and the verdict says which"),
		"--transactions": "write half of the records in transactions, and look for torn, aborted and hanging ones",
		"--partitions <count>": withDefault(6, wholeNumber("partitions of the topic under test", 1)),
		"--producers <count>": withDefault(2, wholeNumber("each writes to every partition", 1)),
		"--consumers <count>": withDefault(1, wholeNumber("each reads during the run", 0)),
		"--nodes <count>": withDefault(3, wholeNumber("nodes of the temporary cluster", 1)),
		"-p, --port <port>": withDefault(29092, wholeNumber("its port, as in `cluster up`", 1)),
		"--override <key=value>": repeatable("a setting of its nodes"),
		"--dir <directory>": "test this cluster of `cluster up` instead",
		"-b, --bootstrap-server <host:port,…>": "test this Kafka cluster instead, by your commands",
		"--hooks <file>": "a program of yours: \"can\" prints the faults it knows, \"<fault> <node>\" and \"<remedy> <node>\" do it (see deploy/chaos-hooks.sh)",
		"--kill-command <command>": "instead of --hooks: takes a node away; {} is its id (leader-kill, controller-kill, all-kill)",
		"--heal-command <command>": "brings the node back",
		"--history <file>": "where the history goes (default: chaos-<scenario>-<seed>.jsonl)",
		...jsonOption
	},
	examples: [
		"trimaran chaos run --scenario leader-kill",
		"trimaran chaos run --scenario mix --duration 600 --seed 7",
		"trimaran chaos run --scenario power-loss --transactions",
		"trimaran chaos run --scenario rolling-restart --dir .trimaran/cluster",
		"trimaran chaos run --scenario partition -b localhost:9092 --hooks deploy/chaos-hooks.sh",
		"trimaran chaos run --scenario leader-kill -b localhost:9092 --kill-command 'docker kill broker-{}' --heal-command 'docker start broker-{}'",
		"trimaran chaos run --scenario stranded-leader --acks 1 --duration 10   # this one must lose",
		"trimaran chaos run --scenario unclean-election --duration 10           # this one too",
		"trimaran chaos run --scenario blackout --override log.flush.interval.messages=9223372036854775807   # and this"
	],
	notes: () => `Scenarios:\n${scenarioList()}\n\n${verdictCodes}, 2 wrong usage.\n`,
	load: async () => (await import("./chaos-run.js")).runVerb
}), verb("check", {
	description: "judge a history of what clients did and were told (JSON Lines)",
	arguments: [["<file>", "as `chaos run` writes it, or any other client"]],
	options: {
		"--count-acks-1": "also count lost records that only a leader acknowledged, as `chaos run --acks 1` does; no cluster promises to keep them",
		...jsonOption
	},
	examples: [
		"trimaran chaos check history.jsonl",
		"trimaran chaos check chaos-stranded-leader-7.jsonl --count-acks-1",
		"trimaran chaos check history.jsonl --json | jq .lost"
	],
	notes: () => `${verdictCodes}, 2 the file is not a history.\n`,
	load: async () => (await import("./chaos-check.js")).check
})]);
// packages/cli/src/program/cluster.ts
const nodeId = (text) => parseWholeNumber("the node id", text, 0);
const nodeVerb = (name, description) => verb(name, {
	description,
	arguments: [[
		"<id>",
		"node id",
		nodeId
	]],
	options: localOptions,
	examples: [`trimaran cluster ${name} 1`],
	load: async () => (await import("./cluster-node.js")).actOnNode.bind(null, name)
});
const start = verb("start", {
	description: "run one node in this process, from a server.properties file and the environment",
	options: {
		"-c, --config <file>": "server.properties; without it a single combined node",
		"-o, --override <key=value>": repeatable("a setting that wins over the file")
	},
	examples: [
		"trimaran start",
		"trimaran start --config config/server.properties",
		"KAFKA_NODE_ID=2 trimaran start -o log.dirs=/var/lib/trimaran"
	],
	load: async () => (await import("./start.js")).start
});
const cluster = family("cluster", "a local cluster: one process per node, on this machine", [
	verb("up", {
		description: "start the nodes and say how to connect; Ctrl-C stops them cleanly",
		options: {
			"-n, --nodes <count>": withDefault(3, wholeNumber("how many nodes a new cluster gets", 1)),
			"-p, --port <port>": withDefault(9092, wholeNumber("node i listens on port + i − 1, for nodes on + 1000, for HTTP on + 2000", 1)),
			"-d, --detach": "leave the nodes running and return",
			"-o, --override <key=value>": repeatable("a setting for every node, kept for later starts; a key alone restores its default"),
			...localOptions
		},
		examples: [
			"trimaran cluster up",
			"trimaran cluster up --nodes 5 --port 19092 --dir /tmp/five --detach",
			"trimaran cluster up --override num.io.threads=4    # kept for the next starts",
			"trimaran cluster up --override num.io.threads      # back to its default"
		],
		load: async () => (await import("./cluster.js")).up
	}),
	verb("add", {
		description: "start one more node; it holds replicas, and votes once it is added to the quorum",
		options: {
			"-o, --override <key=value>": repeatable("a setting for this node"),
			...localOptions
		},
		examples: ["trimaran cluster add", "trimaran quorum add --id 4"],
		load: async () => (await import("./cluster.js")).add
	}),
	verb("remove", {
		description: "move a node's partitions to the others, then remove its vote, process and data",
		arguments: [[
			"<id>",
			"node id",
			nodeId
		]],
		options: {
			"--fewer-copies": "where every other node has a copy already, keep one less",
			...localOptions
		},
		examples: ["trimaran cluster remove 4"],
		load: async () => (await import("./cluster-remove.js")).removeNode
	}),
	verb("status", {
		description: "nodes, controller, partitions with leader, ISR, HW and LEO, and what is offline",
		options: {
			"-w, --watch [seconds]": "draw it again every second, or at this interval",
			"--exclude-internal": "leave out topics such as __consumer_offsets",
			"--check": "exit code 4 unless every partition serves and has all its replicas in sync",
			...localOptions
		},
		examples: [
			"trimaran cluster status",
			"trimaran cluster status --watch",
			"trimaran cluster status --json | jq .controller"
		],
		load: async () => (await import("./cluster-status.js")).status
	}),
	nodeVerb("kill", "SIGKILL: the node dies at once"),
	nodeVerb("pause", "SIGSTOP: the node hangs with its connections open"),
	nodeVerb("resume", "SIGCONT: the paused node goes on"),
	nodeVerb("stop", "SIGTERM: controlled shutdown of one node"),
	verb("restart", {
		description: "start the node again on its data (stops it cleanly first if it runs), and wait until it has every record",
		arguments: [[
			"[id]",
			"node id",
			nodeId
		]],
		options: {
			"--rolling": "every node in turn, each once the one before it has every record",
			"--no-wait": "return as soon as the node serves",
			...localOptions
		},
		examples: ["trimaran cluster restart 1", "trimaran cluster restart --rolling"],
		load: async () => (await import("./cluster-node.js")).restartNodes
	}),
	verb("down", {
		description: "stop every node cleanly; the data stays",
		options: {
			"--wipe": "remove the data as well",
			...localOptions
		},
		examples: ["trimaran cluster down", "trimaran cluster down --dir /tmp/five --wipe"],
		load: async () => (await import("./cluster.js")).down
	}),
	verb("bundle", {
		description: "pack logs, status, metrics and settings of all nodes for a bug report",
		arguments: [["[file]", "the archive to write (default: trimaran-bundle.tar.gz)"]],
		options: localOptions,
		load: async () => (await import("./cluster-bundle.js")).bundle
	})
]);
// packages/cli/src/program/data.ts
const produce = verb("produce", {
	description: "write one record per line of standard input",
	arguments: ["<topic>"],
	options: {
		"-k, --key-separator <text>": "the text between key and value",
		"-p, --partition <number>": wholeNumber("write all records to this partition", 0),
		"--acks <acks>": oneOf([
			"all",
			"0",
			"1"
		], "how many replicas must acknowledge a record"),
		"--compression <codec>": oneOf([
			"none",
			"gzip",
			"snappy",
			"lz4",
			"zstd"
		]),
		...clientOptions
	},
	examples: ["echo hello | trimaran produce orders", "trimaran produce orders --key-separator : < pairs.txt"],
	load: async () => (await import("./produce.js")).produce
});
const consume = verb("consume", {
	description: "print records as they come, until Ctrl-C or --max-messages",
	arguments: ["<topic...>"],
	options: {
		"--from-beginning": "start at the oldest record (with a group: only where it has committed nothing)",
		"-g, --group <id>": "read as a member of a consumer group, and commit what was printed",
		"-p, --partition <number>": wholeNumber("read only this partition", 0),
		"--offset <number>": wholeNumber("start there (with --partition)", 0),
		"-n, --max-messages <count>": wholeNumber("stop after so many", 1),
		"-e, --exit-at-end": "stop at the end of every partition",
		"--timeout-ms <ms>": wholeNumber("stop when nothing came for so long", 1),
		"-f, --format <format>": withDefault("value", "value, key-value, json, or text with %t %p %o %T %k %v \\n \\t"),
		"--isolation <level>": oneOf(["read_uncommitted", "read_committed"], "read_committed leaves out aborted transactions, and waits for open ones"),
		...bootstrapOption
	},
	examples: [
		"trimaran consume orders --from-beginning",
		"trimaran consume orders --group billing",
		"trimaran consume orders --from-beginning --isolation read_committed",
		"trimaran consume orders --partition 2 --offset 1000 -n 10 --format '%p %o %v\\n'"
	],
	load: async () => (await import("./consume.js")).consume
});
// packages/cli/src/program/dump-log.ts
const dumpLog = verb("dump-log", {
	description: "print a node's files, and report damage in them; the node may be running",
	arguments: [["<path...>", "a segment or a file beside it, a partition, or a data directory"]],
	options: {
		"--print-data": "records with keys, values and headers",
		"--deep": "records with their sizes",
		"--skip-record-metadata": "records without offsets and timestamps",
		"--from-offset <offset>": wholeNumber("begin there", 0),
		"--max-batches <count>": wholeNumber("stop after so many", 1),
		"--verify-index-only": "compare the indexes with their logs, and print what differs",
		"--index-sanity-check": "the short check of indexes that brokers make at their start",
		"--metadata": "the log of the metadata quorum in a node's data directory",
		"--json": "print one JSON object a line"
	},
	examples: [
		"trimaran dump-log data/orders-0",
		"trimaran dump-log data/orders-0/00000000000000000000.log --print-data --from-offset 1000",
		"trimaran dump-log data",
		"trimaran dump-log data --metadata --json"
	],
	load: async () => {
		const dump = await import("./dump-log2.js");
		return (paths, options) => dump.dumpLog(paths, options);
	}
});
// packages/cli/src/program/groups.ts
const groups = family("groups", "consumer groups: members, offsets, lag", [
	verb("list", {
		options: {
			"--lag": "also show how many records each group is behind",
			...clientOptions
		},
		load: async () => (await import("./groups.js")).list
	}),
	verb("describe", {
		arguments: ["<group>"],
		options: clientOptions,
		examples: ["trimaran groups describe billing"],
		load: async () => (await import("./groups.js")).describe
	}),
	verb("reset", {
		description: "set the committed offsets of a group that has no members",
		arguments: ["<group>"],
		options: {
			"--topic <topic>": "the topic whose offsets are set",
			"--all-topics": "every topic of which the group has committed offsets",
			"--to <position>": withDefault("earliest", "earliest, latest, an offset, or a time as in 2026-12-01T10:00"),
			"--by <records>": wholeNumber("move so many records forward, or back if it is negative"),
			"--execute": "set the offsets; without it they are only shown",
			...clientOptions
		},
		examples: [
			"trimaran groups reset billing --topic orders --to earliest --execute",
			"trimaran groups reset billing --all-topics --to 2026-12-01T10:00",
			"trimaran groups reset billing --topic orders --by -100"
		],
		load: async () => (await import("./groups-reset.js")).reset
	}),
	verb("delete", {
		arguments: ["<group...>"],
		options: clientOptions,
		load: async () => (await import("./groups.js")).remove
	})
]);
// packages/cli/src/program/perf.ts
const loadOptions = {
	"--duration <seconds>": wholeNumber("stop after so long", 1),
	"--profile <directory>": "write CPU profiles of the nodes of a local cluster there",
	...bootstrapOption,
	...localOptions
};
const producerOptions = {
	"--producer-property <key=value>": repeatable("acks, batch.size, linger.ms, compression.type, enable.idempotence, …"),
	"--warm-up <seconds>": withDefault(0, wholeNumber("leave this time out of the result", 0))
};
const workers = withDefault(1, wholeNumber("threads that carry the load", 1));
const perf = family("perf", "load this or any Kafka cluster, and measure it", [
	verb("produce", {
		description: "produce records and report rate and latency, as kafka-producer-perf-test does",
		arguments: ["<topic>"],
		options: {
			"-n, --num-records <count>": wholeNumber("stop after so many", 1),
			"-t, --throughput <records/s>": withDefault(-1, decimal("send by a schedule, and count latency from when a record was due; -1: no limit")),
			"-s, --record-size <bytes>": wholeNumber("random letters (default: 1024)", 1),
			"--payload-file <file>": "a value per line, taken in turn",
			"--producers <count>": withDefault(1, wholeNumber("each has its own connections and id", 1)),
			"--workers <count>": workers,
			...producerOptions,
			...loadOptions
		},
		examples: [
			"trimaran perf produce orders --num-records 1000000 --record-size 1024",
			"trimaran perf produce orders --duration 30 --throughput 1000 --producer-property linger.ms=5",
			"trimaran perf produce orders --duration 10 --producer-property compression.type=lz4 --profile /tmp/profiles"
		],
		load: async () => (await import("./perf3.js")).perfProduce
	}),
	verb("consume", {
		description: "read records and report the rate, as kafka-consumer-perf-test does",
		arguments: ["<topic...>"],
		options: {
			"-n, --messages <count>": wholeNumber("stop after so many", 1),
			"-g, --group <id>": "read as a group; without it one consumer reads all partitions",
			"--members <count>": withDefault(1, wholeNumber("members of the group", 1)),
			"--workers <count>": workers,
			"--from-beginning": "start at the oldest record; without --messages and --duration, to the end of every partition",
			...loadOptions
		},
		examples: ["trimaran perf consume orders --from-beginning", "trimaran perf consume orders --group billing --members 3 --messages 1000000 --from-beginning"],
		load: async () => (await import("./perf3.js")).perfConsume
	}),
	verb("e2e", {
		description: "produce by a schedule, read the records back, and report both latencies",
		arguments: ["<topic>"],
		options: {
			"-t, --throughput <records/s>": withDefault(100, wholeNumber("records due each second", 1)),
			"-n, --num-records <count>": wholeNumber("stop after so many (default: after 10 seconds)", 1),
			"-s, --record-size <bytes>": withDefault(100, wholeNumber("size of the values", 16)),
			...producerOptions,
			...loadOptions
		},
		examples: ["trimaran perf e2e orders", "trimaran perf e2e orders --throughput 10000 --num-records 100000 --record-size 1024 --warm-up 5"],
		load: async () => (await import("./perf3.js")).perfEndToEnd
	})
]);
// packages/cli/src/program/reassign.ts
const reassign = verb("reassign", {
	description: "move partitions to other brokers; files are those of kafka-reassign-partitions. Waits until they are there",
	arguments: ["[topic...]"],
	options: {
		"--partition <number>": wholeNumber("one partition of the topic", 0),
		"--replicas <ids>": "its new brokers, as in 2,3,1; the first is the preferred leader",
		"-f, --file <file>": "many at once: {\"version\":1,\"partitions\":[{topic,partition,replicas}]}",
		"--execute": "move the partitions (the default)",
		"--no-wait": "start the moves and return",
		"--disallow-replication-factor-change": "refuse a move that changes the number of replicas",
		"--verify": "show the progress of --file or the partition; exit code 4 until all have moved",
		"--list": "show all moves in progress",
		"--cancel": "cancel the moves of --file, topics or a partition, or all moves",
		"--generate": "print a file that spreads the topics evenly over --brokers; move nothing",
		"--brokers <ids>": "for --generate: brokers to use, as in 1,2,3",
		"--replication-factor <number>": wholeNumber("for --generate: a new number of replicas", 1),
		...clientOptions
	},
	examples: [
		"trimaran reassign orders --partition 0 --replicas 2,3,1",
		"trimaran reassign orders --partition 0 --verify --replicas 2,3,1",
		"trimaran reassign --generate orders payments --brokers 2,3,4 > plan.json",
		"trimaran reassign --file plan.json --no-wait",
		"trimaran reassign --verify --file plan.json",
		"trimaran reassign --list",
		"trimaran reassign --cancel orders"
	],
	load: async () => (await import("./reassign.js")).reassign
});
// packages/cli/src/program/scripts.ts
const scripts = verb("scripts", {
	description: "write Kafka's scripts (kafka-topics.sh and the others) into a directory",
	arguments: ["<directory>"],
	examples: ["trimaran scripts kafka/bin", "PATH=$PATH:$PWD/kafka/bin"],
	load: async () => (await import("./write.js")).writeScripts
});
const script = verb("script", {
	description: "run one of Kafka's scripts with Kafka's options",
	arguments: ["<name>", "[arguments...]"],
	examples: ["trimaran script kafka-topics.sh --list"],
	load: async () => (await import("./run.js")).runScript
});
// packages/cli/src/program/topics.ts
const topics = family("topics", "create, list, describe, change and delete topics", [
	verb("create", {
		arguments: ["<name...>"],
		options: {
			"--partitions <count>": wholeNumber("how many partitions (default: the cluster's)", 1),
			"--replication-factor <count>": wholeNumber("copies of each (default: the cluster's)", 1),
			"--replica-assignment <1:2,2:3>": "brokers of each partition, the preferred leader first",
			"--config <key=value>": repeatable("a setting of the topic"),
			"--if-not-exists": "no error if the topic exists",
			...clientOptions
		},
		examples: ["trimaran topics create orders --partitions 6 --replication-factor 3", "trimaran topics create log --config retention.ms=3600000"],
		load: async () => (await import("./topics2.js")).create
	}),
	verb("list", {
		options: {
			"--exclude-internal": "leave out topics such as __consumer_offsets",
			"--size": "show their sizes, and how full the disks are",
			...clientOptions
		},
		load: async () => (await import("./topics2.js")).list
	}),
	verb("describe", {
		arguments: ["[name...]"],
		options: {
			"--unavailable-partitions": "only partitions without a leader",
			"--under-replicated-partitions": "only partitions with a replica out of the ISR",
			...clientOptions
		},
		examples: ["trimaran topics describe orders", "trimaran topics describe --under-replicated-partitions"],
		load: async () => (await import("./topics2.js")).describe
	}),
	verb("alter", {
		arguments: ["<name>"],
		options: {
			"--partitions <count>": required(wholeNumber("the new total; it can only grow", 1)),
			...clientOptions
		},
		load: async () => (await import("./topics2.js")).alter
	}),
	verb("delete", {
		arguments: ["<name...>"],
		options: {
			"--if-exists": "no error if the topic does not exist",
			...clientOptions
		},
		load: async () => (await import("./topics2.js")).remove
	})
]);
// packages/cli/src/program/transactions.ts
const transactions = family("transactions", "transactions: which are open, which hang, and how to end them", [
	verb("list", {
		description: "show transactional ids, or what holds read_committed consumers back",
		options: {
			"--open": "only ids whose transaction is not over",
			"--topic <topic>": "instead of ids: the open transactions in the partitions of this topic",
			"--hanging": "instead of ids: transactions in partitions that no coordinator will end",
			...clientOptions
		},
		examples: [
			"trimaran transactions list --open",
			"trimaran transactions list --topic orders",
			"trimaran transactions list --hanging"
		],
		load: async () => (await import("./transactions.js")).list
	}),
	verb("describe", {
		description: "show the state, the producer and the partitions of a transactional id",
		arguments: ["<id>"],
		options: clientOptions,
		examples: ["trimaran transactions describe billing-1"],
		load: async () => (await import("./transactions.js")).describe
	}),
	verb("abort", {
		description: "abort the open transaction of an id, or the hanging ones of a partition",
		arguments: [["[id]", "a transactional id; its producer is fenced and has to start again"]],
		options: {
			"--topic <topic>": "instead of an id: the topic in which a transaction hangs",
			"-p, --partition <number>": wholeNumber("its partition", 0),
			"--start-offset <offset>": wholeNumber("only the transaction that begins there", 0),
			...clientOptions
		},
		examples: ["trimaran transactions abort billing-1", "trimaran transactions abort --topic orders --partition 2"],
		load: async () => (await import("./transactions.js")).abort
	})
]);
export { bootstrapOf, chaos, cluster, configs, consume, dumpLog, elect, groups, perf, produce, quorum, reassign, script, scripts, start, topics, transactions };

//# sourceMappingURL=cli-program.js.map