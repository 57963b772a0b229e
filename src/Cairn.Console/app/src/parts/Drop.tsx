import { useState, type DragEvent, type ReactNode } from 'react';
import css from './Drop.module.css';

/** Accepts files that are dragged in from outside the browser. `onDrop` must take the files from its argument before it returns. */
export function useDrop(onDrop: (dropped: DataTransfer) => void) {
  const [isOver, setOver] = useState(false);
  const hasFiles = (e: DragEvent) => e.dataTransfer.types.includes('Files');
  return {
    isOver,
    handlers: {
      onDragOver: (e: DragEvent) => {
        if (!hasFiles(e)) return;
        e.preventDefault();
        setOver(true);
      },
      onDragLeave: (e: DragEvent) => {
        if (!e.currentTarget.contains(e.relatedTarget as Node | null)) setOver(false);
      },
      // The event stops before it reaches the children, because an editor would insert the file's content.
      onDropCapture: (e: DragEvent) => {
        if (!hasFiles(e)) return;
        e.preventDefault();
        e.stopPropagation();
        setOver(false);
        onDrop(e.dataTransfer);
      },
    },
  };
}

/** Covers the nearest positioned ancestor, and says what a drop will do. */
export function DropHint({ children }: { children: ReactNode }) {
  return <div className={css.drop}>{children}</div>;
}
