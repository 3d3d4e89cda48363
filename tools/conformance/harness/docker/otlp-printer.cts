// Takes the place of Jaeger, whose image cannot be pulled: receives OTLP over gRPC, and prints each message in base64.
'use strict';
const { createServer } = require('node:http2');
const { buffer } = require('node:stream/consumers');

const FRAME_HEADER_BYTES = 5;

async function print(request, response) {
  console.log((await buffer(request)).subarray(FRAME_HEADER_BYTES).toString('base64'));
  response.writeHead(200, { 'content-type': 'application/grpc' });
  response.addTrailers({ 'grpc-status': '0' });
  response.end(Buffer.alloc(FRAME_HEADER_BYTES));
}

createServer((request, response) => void print(request, response)).listen(4317);
process.on('SIGTERM', () => process.exit());
