// Runs the server with V8's code cache from an earlier run. Node's own compile cache is not enough: it is created before any
// code has run, so it lacks the functions that V8 compiles lazily.
const { createHash } = require('node:crypto');
const { mkdirSync, readFileSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { Script } = require('node:vm');

const HASH_BYTES = 32;
/** Delay before the cache is written: long enough to serve the first requests. A terminated thread cannot write at exit. */
const WRITE_CACHE_AFTER_MS = 400;

const filename = join(__dirname, 'server.js');
const cacheDirectory = process.env.MILENA_KAFKA_CACHE_DIR ?? join(__dirname, '..', '.cache', 'milena-kafka');
const cacheFile = join(cacheDirectory, `${process.versions.v8}-${process.arch}`);
const source = readFileSync(filename);
/** Validates the cache. V8 checks only the length of the source, and crashes on a corrupt cache. */
const hashOf = (code) => createHash('sha256').update(source).update(code).digest();

function readCache() {
  try {
    const bytes = readFileSync(cacheFile);
    const code = bytes.subarray(HASH_BYTES);
    return hashOf(code).equals(bytes.subarray(0, HASH_BYTES)) ? code : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(script) {
  try {
    mkdirSync(cacheDirectory, { recursive: true });
    const code = script.createCachedData();
    writeFileSync(cacheFile, Buffer.concat([hashOf(code), code]));
  } catch {
    // If the cache cannot be written, every start compiles the source.
  }
}

const script = new Script(`(function (require, __dirname) {${source}\n})`, { filename, cachedData: readCache() });
script.runInThisContext()(require, __dirname);
if (script.cachedDataRejected !== false) setTimeout(writeCache, WRITE_CACHE_AFTER_MS, script);
