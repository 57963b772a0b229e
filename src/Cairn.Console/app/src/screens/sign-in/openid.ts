import { Root } from '../../root';
import { admin } from '../../api/admin';
import type { Session } from '../../api/types';

const Key = 'cairn-sign-in';

/** Leaves for the provider's page. This tab remembers where it was, and which sign-in it began. */
export async function visit(provider: string): Promise<void> {
  const { address, state } = await admin.beginOpenId(provider);
  sessionStorage.setItem(Key, JSON.stringify({ state, from: location.href }));
  location.assign(address);
}

async function finish(): Promise<Session> {
  const given = new URLSearchParams(location.search);
  const begun = JSON.parse(sessionStorage.getItem(Key) ?? 'null') as { state: string; from: string } | null;
  sessionStorage.removeItem(Key);
  history.replaceState(null, '', begun?.from ?? `${Root}/`);
  if (begun === null || begun.state !== given.get('state')) throw new Error('This sign-in was not started in this tab. Sign in again.');
  const code = given.get('code');
  if (code === null) throw new Error(`The identity provider rejected the sign-in: ${given.get('error_description') ?? given.get('error')}`);
  return admin.finishOpenId({ code, state: begun.state, issuer: given.get('iss') });
}

/** Why the provider's answer signed nobody in; null if it did, or if the page was not opened by one. */
export let refusal: unknown = null;

export function forgetRefusal(): void {
  refusal = null;
}

/** Finishes a sign-in if a provider has sent the browser here. Call it once, before the page is drawn. */
export async function comeBack(): Promise<void> {
  if (location.pathname === `${Root}/oauth_callback`) await finish().catch((e: unknown) => (refusal = e));
}
