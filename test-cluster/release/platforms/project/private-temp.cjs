// Wine ignores an inherited TEMP. A shared one would let kafka-server-stop find other tests' nodes.
process.env.TEMP = require('node:path').join(__dirname, 'tmp')
