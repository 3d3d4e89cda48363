/** The browser reads a blob after the click has returned, so its URL must outlive the call. */
const URL_LIFETIME_MS = 10_000;

/** Saves data as a file. Its type is one that no browser renders, because the data is untrusted. */
export function download(fileName: string, parts: BlobPart[]): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  link.download = fileName;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), URL_LIFETIME_MS);
}
