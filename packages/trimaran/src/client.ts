export * from '@trimaran/client'
