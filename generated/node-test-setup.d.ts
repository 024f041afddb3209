/** Node calls this before a run. */
export declare function globalSetup(): Promise<void>;
/** Node calls this after a run. */
export declare function globalTeardown(): Promise<void>;