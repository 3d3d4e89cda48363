const { after, afterEach, before, beforeEach } = require('node:test');
const { useKafka } = require('./index.js');

exports.useKafka = (options) => useKafka(options, { beforeAll: before, beforeEach, afterEach, afterAll: after });
