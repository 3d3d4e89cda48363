// Takes the place of Jaeger, whose image cannot be pulled: receives OTLP over gRPC, and prints each message in base64.
import { createServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import { buffer } from 'node:stream/consumers';

const FRAME_HEADER_BYTES = 5;

async function print(request: Http2ServerRequest, response: Http2ServerResponse) {
  console.log((await buffer(request)).subarray(FRAME_HEADER_BYTES).toString('base64'));
  response.writeHead(200, { 'content-type': 'application/grpc' });
  response.addTrailers({ 'grpc-status': '0' });
  response.end(Buffer.alloc(FRAME_HEADER_BYTES));
}

createServer((request, response) => void print(request, response)).listen(4317);
process.on('SIGTERM', () => process.exit());
