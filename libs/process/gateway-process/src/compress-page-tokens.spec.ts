import { createHash } from 'node:crypto';
import { create } from '@bufbuild/protobuf';
import { success } from '@milena/model';
import { TopicService } from '@milena/proto/admin/topic';
import { compressPageTokens } from './compress-page-tokens';

const method = TopicService.method.listTopics;
const caller = { principal: 'User:alice', remoteAddress: '127.0.0.1:1' };

/** Requests two pages of a list that issues `token`. Returns the token that the caller saw and that the list got back. */
async function roundTrip(token: string): Promise<{ seen: string; received: string }> {
  let received = '';
  const list = compressPageTokens({
    method,
    handle(request) {
      received = 'pageToken' in request ? String(request.pageToken) : '';
      return Promise.resolve(success({ nextPageToken: token }));
    },
  });
  const first = await list.handle(create(method.input), caller);
  const seen = first.ok && 'nextPageToken' in first.value ? String(first.value.nextPageToken) : '';
  await list.handle(create(method.input, { pageToken: seen }), caller);
  return { seen, received };
}

describe('compressPageTokens', () => {
  it.each(['', 'abcd'])("leaves the short token '%s' unchanged", async (token) => {
    expect(await roundTrip(token)).toEqual({ seen: token, received: token });
  });

  const noise = [...createHash('shake256', { outputLength: 32_767 }).digest()];
  it.each([
    ['control characters', noise.map((byte) => byte % 32)],
    ['any ASCII characters', noise.map((byte) => byte % 128)],
    ['two-byte characters', noise.slice(0, 16_383).map((byte, index) => 128 + byte * 7 + (noise.at(-index)! % 7))],
  ])('fits the token after the longest id of %s in a request', async (_, codes) => {
    const id = String.fromCharCode(...codes);
    // The position of a group in a list that is ordered by its id.
    const token = Buffer.from(JSON.stringify([id, Buffer.from(id).toString('latin1')])).toString('base64url');
    const { seen, received } = await roundTrip(token);
    expect(seen.length).toBeLessThan(120 * 1024);
    expect(received === token).toBe(true);
  });

  it('does not expand a decompression bomb', async () => {
    const { seen, received } = await roundTrip('x'.repeat(2_000_000));
    expect(seen.length).toBeLessThan(1_000);
    expect(received === seen).toBe(true);
  });
});
