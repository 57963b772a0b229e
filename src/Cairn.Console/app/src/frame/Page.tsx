import type { ReactNode } from 'react';
import { IconChevronRight, IconKeyboard, IconLogout, IconMoon, IconSearch, IconSun } from '../icons';
import { IconButton, Link } from '../parts/Button';
import { Menu } from '../parts/Menu';
import { time } from '../format';
import { toast } from '../parts/toasts';
import { usePath } from '../routes';
import { useConnection } from './connection';
import { Logo } from './Logo';
import { open } from './open';
import { Running } from './Running';
import { setScheme, useScheme } from './scheme';
import { useSession, useSignOut } from './session';
import css from './Page.module.css';

export interface Crumb {
  text: string;
  /** The last one is where one is, and needs none. */
  to?: string;
}

export interface Tab {
  text: string;
  to: string;
}

/**
 * What every screen is made of: the bar above with the way here, tabs, the content, and details at the right.
 * `isFull`: the content scrolls itself and goes to the edges, as long lists do.
 */
export function Page({
  crumbs,
  tabs,
  tabsEnd,
  side,
  isFull,
  children,
}: {
  crumbs: Crumb[];
  tabs?: Tab[];
  tabsEnd?: ReactNode;
  side?: ReactNode;
  isFull?: boolean;
  children: ReactNode;
}) {
  const path = usePath();
  const lostAt = useConnection();
  return (
    <div className={css.page}>
      <TopBar crumbs={crumbs} />
      {lostAt !== null && (
        <p className={css.lost} role="status">
          No response from the server since {time(lostAt)}. Retrying.
        </p>
      )}
      {tabs && (
        <div className={css.tabs}>
          <nav aria-label="Tabs">
            {tabs.map(t => (
              <Link key={t.to} to={t.to} aria-current={t.to === path ? 'page' : undefined}>
                {t.text}
              </Link>
            ))}
          </nav>
          {tabsEnd}
        </div>
      )}
      <div className={`${css.below} ${lostAt === null ? '' : css.old}`}>
        <div className={isFull ? css.full : css.content}>{children}</div>
        {side}
      </div>
    </div>
  );
}

function TopBar({ crumbs }: { crumbs: Crumb[] }) {
  const scheme = useScheme();
  const { user } = useSession();
  const signOut = useSignOut();
  return (
    <header className={css.bar}>
      <Link to="/" className={css.mark} aria-label="Overview">
        <Logo />
      </Link>
      <nav aria-label="Breadcrumb" className={css.crumbs}>
        <ol>
          {crumbs.map((c, i) => (
            <li key={i} className={c.to === undefined ? css.here : ''}>
              {i > 0 && <IconChevronRight size={16} aria-hidden />}
              {c.to === undefined ? (
                <span className="name" aria-current="page">
                  {c.text}
                </span>
              ) : (
                <Link to={c.to} className="name">
                  {c.text}
                </Link>
              )}
            </li>
          ))}
        </ol>
      </nav>
      <button type="button" className={css.find} onClick={open.finder} title="Quick search">
        <IconSearch size={18} stroke={1.6} />
        <span>Quick search</span>{' '}
        <kbd>Ctrl K</kbd>
      </button>
      <Running />
      <IconButton
        label={scheme === 'dark' ? 'Light mode' : 'Dark mode'}
        className={css.scheme}
        onClick={() => setScheme(scheme === 'dark' ? 'light' : 'dark')}>
        {scheme === 'dark' ? <IconSun size={20} stroke={1.6} /> : <IconMoon size={20} stroke={1.6} />}
      </IconButton>
      <Menu
        label={`Signed in as ${user}`}
        className={css.user}
        items={[
          { text: 'Keyboard shortcuts', icon: <IconKeyboard size={18} />, onDo: open.keys },
          {
            text: 'Sign out',
            icon: <IconLogout size={18} />,
            onDo: () => {
              signOut().catch((e: Error) => toast(e.message, { isBad: true }));
            },
          },
        ]}>
        <span className="name">{user}</span>
      </Menu>
    </header>
  );
}
