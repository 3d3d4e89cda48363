// The UI of Jaeger 1.31 loads its icon font from at.alicdn.com, and shows empty boxes where that host is unreachable.

const CIRCLE = 'M8 1a7 7 0 1 0 0 14A7 7 0 1 0 8 1';
/** The selectors of each icon, and its strokes as an SVG path in a square of 16. */
const ICONS = {
  '.anticon-down, .ant-select-arrow, .ant-input-number-handler-down-inner': 'M2 5l6 6 6-6',
  '.anticon-up, .ant-input-number-handler-up-inner': 'M2 11l6-6 6 6',
  '.anticon-left': 'M11 2L5 8l6 6',
  '.anticon-right': 'M5 2l6 6-6 6',
  '.anticon-double-right': 'M2 2l6 6-6 6M8 2l6 6-6 6',
  '.anticon-caret-down': 'M4 6h8l-4 5z',
  '.anticon-caret-up': 'M4 10h8L8 5z',
  '.anticon-close, .anticon-cross, .ant-modal-close-x, .ant-select-selection__clear': 'M3 3l10 10M13 3L3 13',
  '.anticon-check': 'M2 8l4 5 8-10',
  '.anticon-plus': 'M8 2v12M2 8h12',
  '.anticon-search': 'M7 2a5 5 0 1 0 0 10A5 5 0 1 0 7 2M11 11l4 4',
  '.anticon-filter': 'M2 2h12l-4 6v6H6V8z',
  '.anticon-copy': 'M2 5h9v10H2zM5 1h9v11',
  '.anticon-export': 'M7 3H2v11h11V9M10 1h5v5M15 1L7 9',
  '.anticon-link': 'M6 10l4-4M7 4l3-3 5 5-3 3M9 12l-3 3-5-5 3-3',
  '.anticon-file-add': 'M3 1h7l3 3v11H3zM8 6v6M5 9h6',
  '.anticon-profile': 'M2 2h12v12H2zM5 5h6M5 8h6M5 11h6',
  '.anticon-loading': 'M8 1a7 7 0 0 1 7 7',
  '.anticon-question-circle': `${CIRCLE}M6 6a2 2 0 1 1 2 2v2M8 11v2`,
  '.anticon-info, .anticon-warning': `${CIRCLE}M8 4v5M8 11v2`,
};

function rule([selectors, path]: [string, string]) {
  const svg = `<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'><path d='${path}' fill='none' stroke='black' stroke-width='1.4'/></svg>`;
  // Later releases put an SVG of their own into these elements.
  return `:is(${selectors}):not(:has(svg))::before {
    content: ''; font-family: inherit !important; display: inline-block; width: 1em; height: 1em; vertical-align: -0.125em;
    background: currentColor; mask: url("data:image/svg+xml,${encodeURIComponent(svg)}");
  }`;
}

/** The `<style>` element that draws the icons without that font. */
export const ICON_STYLE = `<style>${Object.entries(ICONS).map(rule).join('\n')}</style>`;
