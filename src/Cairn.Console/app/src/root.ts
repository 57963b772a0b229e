/** The path below which a proxy serves the console, without a slash at its end. The server writes it into the page. */
export const Root = typeof document === 'undefined' ? '' : (document.documentElement.dataset.root ?? '');
