const HEX_LINE_BYTES = 16;

/** Decodes UTF-8. Invalid bytes become U+FFFD, and a byte order mark is retained. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}

/** Whether decoded text has neither invalid bytes nor control characters other than tab and line ends. */
export function isPrintable(text: string): boolean {
  return !/[^\P{Cc}\t\n\r]|\ufffd/u.test(text);
}

/** Bytes as pairs of hex digits, e.g. `00 ff`. */
export function formatHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
}

/** Lines with the position, 16 bytes in hex, and the same bytes as ASCII. */
export function hexDump(bytes: Uint8Array): string {
  return Array.from({ length: Math.ceil(bytes.length / HEX_LINE_BYTES) }, (_, index) => {
    const start = index * HEX_LINE_BYTES;
    const line = bytes.subarray(start, start + HEX_LINE_BYTES);
    const ascii = String.fromCharCode(...line).replace(/[^ -~]/g, '.');
    return `${start.toString(16).padStart(8, '0')}  ${formatHex(line).padEnd(HEX_LINE_BYTES * 3)} ${ascii}`;
  }).join('\n');
}
