import { c as Prng } from "./types-index.js";
/**
 * This table names the faults for scenarios, hooks files and histories. `remedy` ends a fault, and `by` says how it is
 * injected into a process of this machine.
 */
declare const faultTable: {
  /** The process dies at once. */
  readonly kill: {
    readonly remedy: 'start';
    readonly by: 'signal';
  };
  /** The node hands over its leaderships and stops. */
  readonly stop: {
    readonly remedy: 'start';
    readonly by: 'signal';
  };
  /** The process hangs with its connections open. */
  readonly pause: {
    readonly remedy: 'resume';
    readonly by: 'signal';
  };
  /** The node and the other nodes do not hear each other; clients still reach it. */
  readonly cut: {
    readonly remedy: 'reconnect';
    readonly by: 'proxy';
  };
  /** Neither nodes nor clients reach the node. */
  readonly unplug: {
    readonly remedy: 'reconnect';
    readonly by: 'proxy';
  };
  /** The node hears the other nodes, and they do not hear it. */
  readonly mute: {
    readonly remedy: 'reconnect';
    readonly by: 'proxy';
  };
  /** The other nodes hear the node, and it does not hear them. */
  readonly deafen: {
    readonly remedy: 'reconnect';
    readonly by: 'proxy';
  };
  /** Everything between the node and its peers and clients takes longer. */
  readonly 'slow-links': {
    readonly remedy: 'reconnect';
    readonly by: 'proxy';
  };
  /** Every operation that waits for the disk takes longer. */
  readonly 'slow-disk': {
    readonly remedy: 'repair-disk';
    readonly by: 'route';
  };
  /** The next write is cut short, for lack of room; the node is expected to stop by itself. */
  readonly 'fill-disk': {
    readonly remedy: 'start';
    readonly by: 'route';
  };
  /** The node dies, and loses what it had not synced. */
  readonly 'cut-power': {
    readonly remedy: 'start';
    readonly by: 'route';
  };
};
type Fault = keyof typeof faultTable;
type Remedy = (typeof faultTable)[Fault]['remedy'];
type Action = Fault | Remedy;
/** The cluster that faults are injected into: processes of this machine, or any cluster behind commands. */
interface Target {
  readonly nodes: readonly number[];
  /** The cluster supports these faults and their remedies. */
  readonly can: ReadonlySet<Fault>;
  /** An election of a leader or a controller may take this long. */
  readonly electionTimeoutMs: number;
  /** Resolves when a started node serves, or a killed one is dead. Starting a node that runs is no error. */
  act(action: Action, node: number): Promise<void>;
  /** Resolves when every node serves and every replica is in sync. */
  healed(): Promise<void>;
  /** Returns the leaders at this moment: -1 where there is none or no node answers. */
  view(): Promise<Leaders>;
}
interface Leaders {
  readonly leaders: readonly number[];
  readonly controller: number;
}
/** Injects the faults of a scenario, reports each of them, and remembers which ones have not been taken back. */
declare class Nemesis {
  #private;
  readonly nodes: readonly number[];
  /** The cluster supports these faults. */
  readonly can: ReadonlySet<Fault>;
  constructor(target: Target, report: (what: Action, node: number) => void);
  /** The faults that each node still has. */
  get troubles(): ReadonlyMap<number, ReadonlySet<Fault>>;
  kill(node: number): Promise<void>;
  pause(node: number): Promise<void>;
  stop(node: number): Promise<void>;
  resume(node: number): Promise<void>;
  start(node: number): Promise<void>;
  reconnect(node: number): Promise<void>;
  /** Waits until the partition has a leader. */
  leader(partition: number): Promise<number>;
  controller(): Promise<number>;
  /** Resolves when every node serves and every replica is in sync. */
  healed(): Promise<void>;
  view(): Promise<Leaders>;
  strike(fault: Fault, node: number): Promise<void>;
  help(remedy: Remedy, node: number): Promise<void>;
  /** Takes back the faults that a scenario left in place. All nodes start at once: a majority may be needed. */
  bringBack(): Promise<void>;
}
/** Says what a scenario sees of a run. */
interface Scene {
  /** The nemesis injects faults and ends them. */
  readonly torture: Nemesis;
  /** The source of all random choices, so that one seed gives one order of events. */
  readonly random: Prng;
  /** The load writes to partitions 0 to this − 1. */
  readonly partitions: number;
  /** Waits for a random time between the two. Throws at once when the run is interrupted. */
  wait(minMs: number, maxMs: number): Promise<void>;
}
type Settings = Readonly<Record<string, string>>;
/** A way to make a cluster fail again and again: what happens in a round, and which faults that takes. */
interface Scenario {
  readonly name: string;
  /** Describes the scenario in `--help` and in the report. */
  readonly words: string;
  readonly needs: readonly Fault[];
  /** Faults that it uses only if the cluster supports them; it asks `torture.can`. */
  readonly wants?: readonly Fault[];
  /** Settings that each node of a temporary cluster gets. */
  readonly settings?: Settings;
  /** Settings that all topics get. */
  readonly topicConfigs?: Settings;
  /** Adds topics, so that a third of all are compacted, with segments so small that they are always being cleaned. */
  readonly compacts?: boolean;
  /** This is called again and again while the run lasts. The run takes back the faults that a round leaves in place. */
  round(scene: Scene): Promise<void>;
}
/** To add a scenario, write a file like its neighbours and list it here, or run it with `--scenario ./file.ts`. */
export declare const scenarios: readonly Scenario[];
export type { Scenario, Scene };