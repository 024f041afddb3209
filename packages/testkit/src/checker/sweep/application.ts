/** Starts and stops the application under test, so that a fault can crash it. */
export interface Application<Instance> {
  /** Resolves when the application is running. After a restart, it is called again. */
  start(): Instance | Promise<Instance>
  /** Shuts the application down. It is also called after a crash, and when the test ends. */
  stop(instance: Instance): unknown
}
