import { useEffect, useRef, useState } from 'react';
import type { Transfer } from '../../api/tables';

/** Runs one upload at a time. A new upload cancels the previous one, and so does leaving the page. */
export function useUpload() {
  /** The share that was sent, or null while no upload runs. */
  const [share, setShare] = useState<number | null>(null);
  const [error, setError] = useState<unknown>(null);
  const request = useRef(new AbortController());
  useEffect(() => () => request.current.abort(), []);

  const start = async (upload: (transfer: Transfer) => Promise<void>) => {
    request.current.abort();
    const { signal } = (request.current = new AbortController());
    setShare(0);
    setError(null);
    try {
      await upload({ signal, onProgress: setShare });
    } catch (e) {
      if (signal.aborted) return;
      setError(e);
    }

    setShare(null);
  };

  return { share, error, start };
}
