import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { etagOf, hex, md5, md5Of } from './md5';

const hash = (data: Uint8Array | string) => createHash('md5').update(data);

/** jsdom's Blob cannot be read. */
class Bytes {
  constructor(private readonly data: Uint8Array) {}
  get size() {
    return this.data.length;
  }
  slice(from: number, to: number) {
    return new Bytes(this.data.slice(from, to));
  }
  arrayBuffer() {
    return Promise.resolve(this.data.slice().buffer);
  }
}

const blob = (data: Uint8Array) => new Bytes(data) as unknown as Blob;

test.each([0, 1, 55, 56, 63, 64, 65, 119, 120, (1 << 20) - 1, 1 << 20, (1 << 20) + 57])(
  '%i bytes have the right hash',
  async size => {
    const data = Uint8Array.from({ length: size }, (_, i) => (i * 31) % 251);
    expect(hex(await md5(blob(data)))).toBe(hash(data).digest('hex'));
  },
);

test('a file in one piece has the hash of its content as ETag', async () => {
  expect(await etagOf(blob(new TextEncoder().encode('abc')), 0)).toBe(hash('abc').digest('hex'));
});

test('a file in parts has the hash of their hashes and their number as ETag', async () => {
  const hashes = Buffer.concat(['ab', 'cd', 'e'].map(part => hash(part).digest()));
  expect(await etagOf(blob(new TextEncoder().encode('abcde')), 2)).toBe(`${hash(hashes).digest('hex')}-3`);
});

test('a text has the hash of its bytes', () => {
  const text = `<Key>${'ü'.repeat(100)}</Key>`;
  expect(hex(md5Of(text))).toBe(hash(text).digest('hex'));
});
