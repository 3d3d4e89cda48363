/** All words ZooKeeper knows. */
const WORDS: readonly string[] =
  'conf cons crst dirs dump envi gtmk hash isro mntr ruok srst srvr stat stmk wchc wchp wchs'.split(' ');

/** The words that are answered. */
export type AnsweredWord = (typeof ANSWERED)[number];

/** The four-letter words that the shim implements. */
export const ANSWERED = [
  'conf',
  'cons',
  'dump',
  'envi',
  'isro',
  'mntr',
  'ruok',
  'srvr',
  'stat',
  'wchc',
  'wchp',
  'wchs',
] as const;

/** The word that the first four bytes of a connection are, if they are one; taken for a length they are absurdly large. */
export function fourLetterWord(firstBytes: Buffer): string | undefined {
  const word = firstBytes.toString('latin1', 0, 4);
  return WORDS.includes(word) ? word : undefined;
}

/**
 * The supported words that the items of `4lw.commands.whitelist` enable; `*` enables all. As in ZooKeeper, `srvr` is always enabled
 * for zkServer.sh, and `isro` for read-only clients that look for a read-write server.
 */
export function whitelistedWords(whitelist: readonly string[]): readonly AnsweredWord[] {
  return ANSWERED.filter((word) => whitelist.includes('*') || ['srvr', 'isro', ...whitelist].includes(word));
}

/** What ZooKeeper says to a word it was not told to answer. */
export function notWhitelisted(word: string): string {
  return `${word} is not executed because it is not in the whitelist.\n`;
}

/** What ZooKeeper says while it has no quorum. */
export const NOT_SERVING = 'This ZooKeeper instance is not currently serving requests\n';
