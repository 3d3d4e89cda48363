// Rejects words that stand in for a standard term, and docstrings that make sense only after the previous docstring.

/** Separates the words of a phrase in prose, in identifiers and across the lines of a comment. */
const GAP = String.raw`[\s_*/#-]*`;
const REJECTED_WORDS = [
  [`under${GAP}way`, '"in flight" or "in progress"'],
  ['anew', '"again", "rebuilt" or "re-created"'],
  ['strangers?', '"unauthenticated client" or "untrusted input"'],
  ['mend(?:s|ed|ing)?', '"fix" or "repair"'],
  ['patience', '"timeout"'],
  ['reign(?:s|ed|ing)?', '"leadership" or "controller epoch"'],
  [`in${GAP}sync${GAP}sets?`, '"ISR"'],
  ['ask(?:s|ed|ing)?', '"request", "send" or "query"'],
  ['(?:un)?answer(?:s|ed|ing)?', '"response" or "respond"'],
  ['(?:sub)?folders?', '"directory"'],
  ['scenes?|story|stories', '"scenario" or "fixture"'],
  ['judg(?:es?|ed|ing)', '"check", "verify" or "oracle"'],
  ['told', '"sent", "reported" or "notified"'],
  ['damaged', '"corrupt"'],
  ['somebody|whoever', 'the actual subject, such as "another member" or "the caller",'],
].map(([word, instead]) => ({ pattern: new RegExp(`(?<![a-z])(?:${word})(?![a-z])`, 'gi'), instead }));

/** Names that cannot change, or that must be quoted, with the files in which they may occur. */
const FIXED_NAMES = [
  { files: /./, names: /forgotten-folders|\/config\/damaged/g }, // on disk and in ZooKeeper
  { files: /\.java$/, names: /stubbing\.Answer|Answer<|\.(?:answer|defaultAnswer)\(/g }, // Mockito
  { files: /\/grafana\/provisioning\//, names: /folder:/g },
  { files: /^CHANGELOG\.md$/, names: /`[^`\n]*`/g }, // former names
];

const OPENING = String.raw`(Of that|The same|Those|One of them)\b`;
const DOCSTRING_OPENING = new RegExp(String.raw`/\*\*[\s*]*${OPENING}`, 'g');
/** A `//` comment opens on a line that does not follow a comment line, or after a declaration. */
const PROTO_OPENING = new RegExp(
  String.raw`(?:(?<!^[ \t]*//.*\n)^[ \t]*//|[;{][ \t]*//|/\*[\s*]*)[ \t]*${OPENING}`,
  'gm',
);

const EXEMPT = [
  /\/gen\//,
  /^docs\/(?:.*\/)?(?:configuration|protocol-coverage|licences)\.md$/,
  /(?:^|\/)(?:package-lock\.json|go\.sum)$/,
  /^tools\/tidy\/vocabulary\./,
];

/** Puts a space between the words of camelCase and PascalCase names. Line numbers do not change. */
const splitWords = (text: string) => text.replace(/(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, ' ');
const withoutFixedNames = (path: string, text: string) =>
  FIXED_NAMES.reduce((rest, { files, names }) => (files.test(path) ? rest.replace(names, '.') : rest), text);
const lineAt = (text: string, index: number) => text.slice(0, index).split('\n').length;

function rejectedWordsIn(text: string) {
  const words = splitWords(text);
  return REJECTED_WORDS.flatMap(({ pattern, instead }) =>
    [...words.matchAll(pattern)].map((match) => ({
      line: lineAt(words, match.index),
      message: `write ${instead} instead of "${match[0].replace(/[\s*/#]+/g, ' ')}"`,
    })),
  );
}

function rejectedOpeningsIn(path: string, text: string) {
  const isProto = path.endsWith('.proto');
  if (!isProto && !/\.(?:[cm]?[jt]s|java)$/.test(path)) return [];
  return [...text.matchAll(isProto ? PROTO_OPENING : DOCSTRING_OPENING)].map((match) => ({
    line: lineAt(text, match.index),
    message: `a docstring is read alone: name its subject instead of beginning with "${match[1]}"`,
  }));
}

/**
 * Checks the name and the text of one file. Generated files, lock files and the content of binary files are exempt.
 * @returns `where` is `path:line`, or the path for a finding in the file name.
 */
export function vocabularyFindings(path: string, text: string): { where: string; message: string }[] {
  if (EXEMPT.some((pattern) => pattern.test(path))) return [];
  const inText = text.includes('\0')
    ? []
    : [...rejectedWordsIn(withoutFixedNames(path, text)), ...rejectedOpeningsIn(path, text)];
  return [
    ...rejectedWordsIn(path).map(({ message }) => ({ where: path, message: `in the file name, ${message}` })),
    ...inText.map(({ line, message }) => ({ where: `${path}:${line}`, message })),
  ];
}
