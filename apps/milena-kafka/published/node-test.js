const { after, afterEach, before } = require('node:test');
const { useKafka } = require('./index.js');

exports.useKafka = (options) => useKafka(options, { beforeAll: before, afterEach, afterAll: after });
