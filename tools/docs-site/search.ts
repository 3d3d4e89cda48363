// The options of the site's search, which is MiniSearch in the browser. The case `docs/site` checks the ranking.
// VitePress sends the functions in `options` and `searchOptions` to the browser as text, so they can use no outer name.

const HEADING = /<h(\d) id="([^"]*)"[^>]*>(.*?)<a class="header-anchor".*?<\/h\1>/s;
const ROW_WITH_NAME = /<tr>\s*<td[^>]*><code id=.*?<\/tr>/gs;

/** Entities stay as they are, because the search dialog shows titles as HTML. */
const withoutTags = (html: string) => html.replace(/<\/(?:td|th|text|tspan)>/g, ' ').replace(/<[^>]*>/g, '');
const searchableText = (html: string) => withoutTags(html).replace(/&#?\w+;/g, ' ');

/** Yields a search result for each heading of a page, and for each name that a row of a table defines. */
function* splitIntoResults(_file: string, html: string) {
  const parts = html.split(HEADING).slice(1);
  let path: string[] = [];
  for (let index = 0; index < parts.length; index += 4) {
    const [level, anchor, heading = '', content = ''] = parts.slice(index, index + 4);
    path = [...path.slice(0, Number(level) - 1), withoutTags(heading).trim()];
    yield {
      anchor: level === '1' ? '' : anchor,
      titles: path,
      text: searchableText(content.replace(ROW_WITH_NAME, '')),
    };
    for (const [row] of content.matchAll(ROW_WITH_NAME))
      for (const [, id, name] of row.matchAll(/<code id="([^"]*)">([^<]*)/g))
        yield { anchor: id, titles: [...path, name], text: searchableText(row) };
  }
}

export const MINI_SEARCH = {
  _splitIntoSections: splitIntoResults,
  options: {
    // A name such as `min.insync.replicas` or `__consumer_offsets` is indexed as one term, without its leading
    // underscores, and by its words.
    tokenize: (text: string) =>
      (text.match(/_*[\p{L}\p{N}]+(?:[._]+[\p{L}\p{N}]+)*/gu) ?? []).flatMap((term) => [
        ...new Set([term, term.replace(/^_+/, ''), ...(term.match(/[^._]+/g) ?? [])]),
      ]),
    // Drops filler words, and the endings in which "rotate", "rotating" and "rotation" differ.
    processTerm: (term: string) => {
      const word = term.toLowerCase();
      if (/^(a|an|and|are|can|do|does|for|how|i|in|is|it|my|of|on|or|the|to|what|with)$/.test(word)) return null;
      return /[._]/.test(word) ? word : word.replace(/(?<=\w{3})(ions?|ing|ies|ed|es|(?<!s)s|e|y)$/, '');
    },
  },
  searchOptions: {
    // A name in a query matches only that name, and not every text with one of its words.
    // Java's NotEnoughReplicasException is the error NOT_ENOUGH_REPLICAS.
    tokenize: (query: string) =>
      query
        .replace(/(\w+)Exception\b/g, (_, name: string) => name.replace(/(?<=[a-z])(?=[A-Z])/g, '_'))
        .match(/_*[\p{L}\p{N}]+(?:[._]+[\p{L}\p{N}]+)*/gu) ?? [],
    prefix: (_term: string, index: number, terms: string[]) => index === terms.length - 1,
    fuzzy: (term: string) => (term.length > 4 ? 1 : false),
    weights: { prefix: 0.25, fuzzy: 0.1 },
    boost: { title: 4, titles: 1, text: 1 },
    // Pages about tasks come before the generated reference, and that comes before the internals.
    boostDocument: (id: string, term: string) => {
      const isName = /[._]/.test(term);
      if (id.startsWith('/internals/decisions/')) return 0.3;
      if (/^\/(internals\/|contributing|reference\/(admin-api|licences|traces))/.test(id)) return 0.5;
      if (/#.*[._]/.test(id)) return isName ? 1 : 0.4;
      if (id.startsWith('/reference/')) return 0.7;
      if (id.startsWith('/operate/troubleshooting')) return 1.5;
      return id.includes('#') ? 1 : 1.5;
    },
  },
};
