/** A JMX exporter's file, with the YAML library. The built package loads this on first use. */
export { readExporterFile } from './jvm/exporter-file.ts'
