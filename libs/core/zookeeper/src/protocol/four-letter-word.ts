/** All four-letter words that ZooKeeper defines. */
const WORDS: readonly string[] =
  'conf cons crst dirs dump envi gtmk hash isro mntr ruok srst srvr stat stmk wchc wchp wchs'.split(' ');

/** A four-letter word that the shim implements. */
export type SupportedWord = (typeof SUPPORTED_WORDS)[number];

/** The four-letter words that the shim implements. */
export const SUPPORTED_WORDS = [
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

/**
 * Parses the first four bytes of a connection as a four-letter word, if they are one. Read as a packet length, a word
 * is far too large to be valid.
 */
export function fourLetterWord(firstBytes: Buffer): string | undefined {
  const word = firstBytes.toString('latin1', 0, 4);
  return WORDS.includes(word) ? word : undefined;
}

/**
 * The supported words that the items of `4lw.commands.whitelist` enable; `*` enables all. As in ZooKeeper, `srvr` is always enabled
 * for zkServer.sh, and `isro` for read-only clients that look for a read-write server.
 */
export function whitelistedWords(whitelist: readonly string[]): readonly SupportedWord[] {
  return SUPPORTED_WORDS.filter((word) => whitelist.includes('*') || ['srvr', 'isro', ...whitelist].includes(word));
}

/** Returns ZooKeeper's response to a four-letter word that is not whitelisted. */
export function notWhitelisted(word: string): string {
  return `${word} is not executed because it is not in the whitelist.\n`;
}

/** ZooKeeper's response to a four-letter word while the server has no quorum. */
export const NOT_SERVING = 'This ZooKeeper instance is not currently serving requests\n';
