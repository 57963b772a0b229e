// ETags are MD5 hashes, which Web Crypto does not offer. Uploads compare them to skip files and parts that are already stored.

import { md5 as hasher } from '@noble/hashes/legacy.js';
import { bytesToHex as hex, utf8ToBytes } from '@noble/hashes/utils.js';

export { hex };

/** Hashes a short text, such as the body of a request. */
export const md5Of = (text: string): Uint8Array => hasher(utf8ToBytes(text));

/** A blob is hashed in slices that are small enough to keep the page responsive. */
const Slice = 1 << 20;

export async function md5(blob: Blob): Promise<Uint8Array> {
  const hash = hasher.create();
  for (let at = 0; at < blob.size; at += Slice) hash.update(new Uint8Array(await blob.slice(at, at + Slice).arrayBuffer()));
  return hash.digest();
}

/** Computes the ETag of a file that is uploaded in parts of this size, or in a single request if the size is 0. */
export async function etagOf(file: Blob, partSize: number): Promise<string> {
  if (partSize === 0) return hex(await md5(file));
  const hash = hasher.create();
  for (let at = 0; at < file.size; at += partSize) hash.update(await md5(file.slice(at, at + partSize)));
  return `${hex(hash.digest())}-${Math.ceil(file.size / partSize)}`;
}
