/** The folder of a metadata directory that exists while its store is being replaced. */
export const replacementDirectoryName = 'replacing'
