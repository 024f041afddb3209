export * from '@trimaran/chaos/history'
