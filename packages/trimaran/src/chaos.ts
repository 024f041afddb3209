export * from '@trimaran/chaos/scenarios'
