import type { MemoryDisk } from '@milena/platform/testing';
import { BATCH_HEADER_BYTES, batchesOf } from '@milena/record-batch';
import { BOOTSTRAP_CHECKPOINT_FILE } from './storage/bootstrap-checkpoint';
import { CorruptVoter, DIR } from './testing/corrupt-voter';

/** The outcome of a startup on a corrupt file, with peers and as the only voter: an error name, or 'whole'. */
interface Cell {
  readonly file: string;
  readonly corruption: string;
  readonly withPeers: string;
  readonly alone: string;
}

const repaired = (file: string, corruption: string, alone: string): Cell => ({
  file,
  corruption,
  withPeers: 'whole',
  alone,
});
const rejected = (file: string, corruption: string, error: string): Cell => ({
  file,
  corruption,
  withPeers: error,
  alone: error,
});
const harmless = (file: string, corruption: string): Cell => ({
  file,
  corruption,
  withPeers: 'whole',
  alone: 'whole',
});

const MATRIX: readonly Cell[] = [
  ...['flipped', 'torn', 'emptied', 'removed'].map((each) => rejected('quorum-state', each, 'UnusableQuorumState')),
  ...['flipped', 'torn', 'emptied'].map((each) => rejected('meta.properties', each, 'UnusableLogDirectory')),
  ...['flipped', 'torn', 'emptied', 'removed'].map((each) =>
    rejected('bootstrap', each, 'UnusableBootstrapCheckpoint'),
  ),
  ...['flipped', 'torn', 'emptied', 'removed'].map((each) => repaired('active segment', each, 'UnusableMetadataLog')),
  ...['flipped', 'torn', 'emptied', 'removed'].map((each) => repaired('closed segment', each, 'UnusableMetadataLog')),
  ...['flipped', 'torn', 'emptied'].map((each) => repaired('snapshot', each, 'UnusableSnapshot')),
  repaired('snapshot', 'removed', 'UnusableMetadataLog'),
  ...['flipped', 'torn', 'emptied', 'removed'].map((each) => harmless('committed-mark', each)),
  repaired('committed-mark', 'flipped in both copies', 'UnusableMetadataLog'),
  ...['leader-epoch-checkpoint', 'partition.metadata', 'index of a closed segment'].flatMap((file) =>
    ['flipped', 'torn', 'emptied', 'removed'].map((each) => harmless(file, each)),
  ),
];

function pathOf(voter: CorruptVoter, file: string): string {
  const segments = voter.files().filter((path) => path.endsWith('.log'));
  const snapshot = voter
    .files()
    .findLast((path) => path.endsWith('.checkpoint') && !path.endsWith(BOOTSTRAP_CHECKPOINT_FILE));
  const paths: Readonly<Record<string, string | undefined>> = {
    'meta.properties': '/data/meta.properties',
    bootstrap: `${DIR}/${BOOTSTRAP_CHECKPOINT_FILE}`,
    'active segment': segments.at(-1),
    'closed segment': segments.at(-2),
    snapshot,
    'index of a closed segment': segments.at(-2)?.replace('.log', '.index'),
  };
  return paths[file] ?? `${DIR}/${file}`;
}

/**
 * Byte positions to flip: the header fields and one record byte of each batch; in other files, a few bytes of values.
 */
function flips(voter: CorruptVoter, file: string): readonly number[] {
  const content = voter.content(pathOf(voter, file));
  if (/^(active|closed) segment$/.test(file)) {
    const lengths = [...batchesOf(content)].map(({ header }) => header.sizeInBytes);
    const lastAt = lengths.slice(0, -1).reduce((sum, bytes) => sum + bytes, 0);
    const positions = [1, 3, 5, 7, 9, 11, 13, 15, 16, 20, 30, BATCH_HEADER_BYTES + 3];
    return [0, lastAt].flatMap((start) => positions.map((position) => start + position));
  }
  if (file === 'bootstrap') return [20, 60, 100, content.length - 1];
  if (file === 'quorum-state') return [content.indexOf('leaderEpoch') + 13, content.indexOf('votedId') + 9];
  if (file === 'committed-mark') return [2, 11, 514, 523];
  return [Math.floor(content.length / 2), content.length - 1].filter((position) => position >= 0);
}

function corruptions(voter: CorruptVoter, { file, corruption }: Cell): readonly ((disk: MemoryDisk) => void)[] {
  const path = pathOf(voter, file);
  const cut = (disk: MemoryDisk, share: number): void => {
    const content = voter.content(path);
    disk.removeFile(path);
    const opened = disk.open(path, { create: true });
    opened.pwrite(content.subarray(0, Math.floor(content.length * share)), 0);
    opened.close();
  };
  switch (corruption) {
    case 'flipped':
      return flips(voter, file).map(
        (position) => (disk) => disk.flipBits(path, position, position % 2 === 0 ? 1 : 0x40),
      );
    case 'flipped in both copies':
      return [(disk) => [8, 520].forEach((position) => disk.flipBits(path, position, 1))];
    case 'torn':
      return [(disk) => cut(disk, 0.5), (disk) => cut(disk, 0.9)];
    case 'emptied':
      return [(disk) => cut(disk, 0)];
    default:
      return [(disk) => disk.removeFile(path)];
  }
}

describe.each([{ voters: [1, 2, 3] }, { voters: [1] }])(
  'one of the voters $voters finds corruption at startup',
  ({ voters }) => {
    let voter: CorruptVoter;

    beforeAll(async () => {
      voter = await CorruptVoter.stop(voters);
    });

    it.each(MATRIX)('$file $corruption: $withPeers with peers, $alone as the only voter', async (cell) => {
      const expected = voters.length > 1 ? cell.withPeers : cell.alone;
      for (const corruption of corruptions(voter, cell)) {
        const outcome = await voter.start(corruption);
        if (outcome.type === 'whole') {
          expect('whole').toBe(expected);
          continue;
        }
        expect(outcome.error).toMatchObject({ name: expected, message: expect.stringContaining('/data/') });
        if (!/emptied|removed/.test(cell.corruption)) expect(outcome.error.message).toContain(pathOf(voter, cell.file));
      }
    });

    it('the other voters keep committing', async () => {
      if (voters.length > 1) await voter.cluster.commit('and on');
    });
  },
);
