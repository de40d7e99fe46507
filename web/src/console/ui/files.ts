/** The time that the browser gets to read a file before its memory is released. */
const SAVE_TIMEOUT_MS = 60_000;

/** Offers data that the page has made as a download. */
export function saveFile(name: string, type: string, parts: BlobPart[]) {
  const href = URL.createObjectURL(new Blob(parts, {type}));
  Object.assign(document.createElement("a"), {href, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(href), SAVE_TIMEOUT_MS);
}
