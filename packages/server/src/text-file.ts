export * from '@trimaran/common/text-file'
