export * from '@trimaran/perf'
