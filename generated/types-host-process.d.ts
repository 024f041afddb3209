import { p as StartClusterOptions } from "./types-index2.js";
/** The clusters of a test run: those that are ready when it begins, and how many there may be. */
interface HostOptions extends StartClusterOptions {
  /** The most clusters at a time; by default as many as needed. With 1, all tests share one and wait for each other. */
  readonly clusters?: number;
}
export { HostOptions as t };