import { createSeededRandom, type SeededRandom } from '../memory/seeded-random';

/** The number of fuzz iterations, which `jest.config.cjs` takes from the environment. */
declare const FUZZ_RUNS: number;

/** Byte sequences that tend to break text parsers and length fields. */
const PIECES = [
  ...['', ',', '=', '=2C', 'a=', '"', '\\', '.', '\0', '\x01', '\n', ',p='.repeat(99)],
  ...['\xff\xff', '\xff\xff\xff\xff', '\x7f\xff\xff\xff', '\0\0\0\0', '\x80'.repeat(6)],
];

function mutated(sound: string, random: SeededRandom): Buffer {
  let text = sound;
  for (let left = random.below(4); left >= 0; left -= 1) {
    const at = random.below(text.length + 1);
    const piece = PIECES[random.below(2 * PIECES.length)] ?? String.fromCharCode(random.below(256));
    // Overwriting, unlike inserting, leaves the surrounding length fields valid.
    text = text.slice(0, at) + piece + text.slice(at + (random.chance(0.5) ? piece.length : random.below(4)));
  }
  return Buffer.from(text, 'latin1');
}

/**
 * Feeds a parser FUZZ_RUNS mutations of a valid message. `isTaken` returns whether the parser accepted the input, and
 * throws on any forbidden behaviour. Some mutations must be accepted and some rejected, or the test would prove
 * nothing.
 */
export async function fuzz(
  sound: Buffer | string,
  isTaken: (bytes: Buffer, random: SeededRandom) => boolean | Promise<boolean>,
): Promise<void> {
  const random = createSeededRandom(1);
  const text = Buffer.from(sound).toString('latin1');
  let taken = 0;
  for (let run = 0; run < FUZZ_RUNS; run += 1) {
    const bytes = mutated(text, random);
    try {
      if (await isTaken(Buffer.from(bytes), random)) taken += 1;
    } catch (cause) {
      throw new Error(`run ${run} with ${bytes.toString('hex')}: ${String(cause)}`, { cause });
    }
  }
  expect(taken).toBeGreaterThan(0);
  expect(taken).toBeLessThan(FUZZ_RUNS);
}
