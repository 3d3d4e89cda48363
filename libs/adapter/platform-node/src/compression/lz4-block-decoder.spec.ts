import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compressSync } from 'lz4-napi';
import loadWabt from 'wabt';
import { createLz4BlockDecoder, LZ4_BLOCK_MODULE } from './lz4-block-decoder';

const decode = createLz4BlockDecoder();
const blockOf = (content: Buffer): Buffer => compressSync(content).subarray(4);

describe('the lz4 block decoder', () => {
  it('is compiled from lz4-block.wat', async () => {
    const source = readFileSync(join(__dirname, 'lz4-block.wat'), 'utf8');
    const { buffer } = (await loadWabt()).parseWat('lz4-block.wat', source).toBinary({});
    expect(LZ4_BLOCK_MODULE).toBe(Buffer.from(buffer).toString('base64'));
  });

  it('fills the largest block, and stops one byte below its size', () => {
    const content = Buffer.alloc(4 * 1024 * 1024, 'a longer period');
    expect(decode(blockOf(content), content.length)?.equals(content)).toBe(true);
    expect(decode(blockOf(content), content.length - 1)).toBeUndefined();
  });

  it('rejects a match that is longer than its whole memory', () => {
    const block = Buffer.concat([Buffer.from('1f610100', 'hex'), Buffer.alloc(100_000, 255), Buffer.alloc(2)]);
    expect(decode(block, 64 * 1024)).toBeUndefined();
  });

  it('reaches the given history, and nothing that an earlier call has left', () => {
    const fromFourBack = Buffer.from('00040000', 'hex');
    expect(String(decode(fromFourBack, 100, Buffer.from('secret')))).toBe('cret');
    expect(decode(fromFourBack, 100, Buffer.from('abc'))).toBeUndefined();
    expect(decode(fromFourBack, 100)).toBeUndefined();
  });
});
