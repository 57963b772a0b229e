import { s3Path } from '../../api/s3';

export const nameOf = (key: string) => key.replace(/\/+$/, '').split('/').at(-1) || key;

/** The address from which an object is saved under its own name. */
export function downloadPath(bucket: string, key: string, version?: string | null): string {
  const name = encodeURIComponent(nameOf(key)).replace(/['()*]/g, c => `%${c.charCodeAt(0).toString(16).toUpperCase()}`);
  return s3Path(bucket, key, { versionId: version, 'response-content-disposition': `attachment; filename*=UTF-8''${name}` });
}

/** The browser saves it by itself: nothing of it is held in the page. */
export function download(bucket: string, key: string): void {
  const link = document.createElement('a');
  link.href = downloadPath(bucket, key);
  link.download = nameOf(key);
  link.click();
}

export function saveBlob(content: Blob, name: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(content);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}
