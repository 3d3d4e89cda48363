// Kept apart from the server because V8's cache of compiled code (Node 22.10 and later) holds only for what is loaded after it.
const { enableCompileCache, flushCompileCache } = require('node:module');
enableCompileCache?.();
require('./server.js');
// A thread that is stopped writes nothing; by then the functions of a start have been compiled.
setTimeout(() => flushCompileCache?.(), 400);
