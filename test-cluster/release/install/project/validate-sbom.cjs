const { readFileSync } = require('node:fs')
const { Validation } = require('@cyclonedx/cyclonedx-library')

const text = readFileSync(process.argv[2], 'utf8')
void new Validation.JsonStrictValidator('1.6')
  .validate(text)
  .then(errors => process.stdout.write(errors === null ? 'valid' : JSON.stringify(errors)))
