import fc from 'fast-check';
import { ByteReader, MalformedInput } from '@milena/bytes';
import { OPERATION_IDS, operationOf, type Operation } from './operation';
import { readConnectRequest } from './handshake';
import { readRequest } from './request-reader';

const operations = Object.keys(OPERATION_IDS) as Operation[];

/** Runs a parser and ignores only MalformedInput. */
function readOrReject(read: () => unknown): void {
  try {
    read();
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
  }
}

describe('invalid request bytes', () => {
  it('never cause any error other than MalformedInput', () => {
    fc.assert(
      fc.property(fc.constantFrom(...operations), fc.uint8Array({ maxLength: 64 }), (operation, bytes) => {
        readOrReject(() => readRequest(operation, new ByteReader(Buffer.from(bytes))));
        readOrReject(() => readConnectRequest(Buffer.from(bytes)));
      }),
      { numRuns: 5_000, seed: 1 },
    );
  });

  it('cause no allocation for a length that is only declared', () => {
    const lying = Buffer.from('0000000000000000' + '7fffffff' + '00'.repeat(16), 'hex');
    expect(() => readRequest('setWatches', new ByteReader(lying))).toThrow(MalformedInput);
    expect(() => readRequest('getData', new ByteReader(Buffer.from('7fffffff2f', 'hex')))).toThrow(MalformedInput);
    expect(() => readRequest('getData', new ByteReader(Buffer.from('fffffffe2f', 'hex')))).toThrow(MalformedInput);
  });

  it('every opcode maps to an operation of the table or to none', () => {
    for (let id = -300; id < 300; id += 1) {
      const operation = operationOf(id);
      if (operation !== undefined) expect(OPERATION_IDS[operation]).toBe(id);
    }
  });
});
