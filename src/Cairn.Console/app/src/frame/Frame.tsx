import { Suspense, useEffect, useState } from 'react';
import { IconDots } from '../icons';
import { Link } from '../parts/Button';
import { Empty, Loading } from '../parts/Answers';
import { Menu } from '../parts/Menu';
import { Toasts } from '../parts/Toasts';
import { navigate, Phone, useMedia, usePath } from '../routes';
import { Boundary } from './Boundary';
import { Finder } from './Finder';
import { KeyHelp } from './KeyHelp';
import { useKeys } from './keys';
import { Logo } from './Logo';
import { onOpen } from './open';
import { Page } from './Page';
import { screenOf, screens, type Screen } from './screens';
import { useMay, useSession, useStoreName } from './session';
import css from './Frame.module.css';

/** The menu and the screen beside it. */
export function Frame() {
  const path = usePath();
  const may = useMay();
  const open = (s: Screen) => s.needs.length === 0 || s.needs.some(may);
  const current = screenOf(path);
  const isPhone = useMedia(Phone);
  const store = useStoreName();
  const { version } = useSession();
  const more = screens.filter(s => open(s) && isPhone && s.isMore);
  const shown = screens.filter(s => open(s) && !more.includes(s));
  const groups = ['', 'Data', 'Infrastructure', 'Monitoring', 'foot']
    .map(name => ({ name, items: shown.filter(s => s.group === name) }))
    .filter(g => g.items.length > 0);

  const [above, setAbove] = useState<'finder' | 'keys' | null>(null);
  useEffect(() => onOpen(setAbove), []);
  useKeys({ 'ctrl k': () => setAbove('finder'), '?': () => setAbove('keys') });

  // Who is signed in already has nothing to do there.
  useEffect(() => {
    if (path === '/sign-in') navigate('/', { replace: true });
  }, [path]);
  useEffect(() => {
    if (current !== undefined && current.path !== '') document.title = `${current.name} - Cairn`;
    else document.title = 'Cairn';
  }, [current]);

  return (
    <div className={css.frame}>
      <a href="#content" className={css.skip}>
        Skip to content
      </a>
      <nav className={css.menu} aria-label="Main menu">
        <Link to="/" className={css.brand}>
          <Logo />
          Cairn
        </Link>
        {groups.map(g => (
          <div key={g.name} className={`${css.group} ${g.name === 'foot' ? css.foot : ''}`}>
            {g.name && g.name !== 'foot' && <h2>{g.name}</h2>}
            {g.items.map(s => (
              <Link key={s.path} to={`/${s.path}`} aria-current={s === current ? 'page' : undefined}>
                {s.icon}
                <span>{s.name}</span>
              </Link>
            ))}
          </div>
        ))}
        {more.length > 0 && (
          <Menu
            label="More"
            className={`${css.more} ${current?.isMore ? css.current : ''}`}
            items={more.map(s => ({ text: s.name, icon: s.icon, onDo: () => navigate(`/${s.path}`) }))}>
            <IconDots size={20} stroke={1.6} />
            More
          </Menu>
        )}
        <p className={`note name-long ${css.about}`} title={version}>
          {store && <bdi>{store}, </bdi>}
          {version && `version ${version.split('+')[0]}`}
        </p>
      </nav>
      <main id="content" className={css.main} tabIndex={-1}>
        {current === undefined ? (
          <Page crumbs={[{ text: 'Not found' }]}>
            <Empty title="This page does not exist." action={<Link to="/">Go to the overview</Link>}>
              You requested <span className="mono name-long">{path}</span>.
            </Empty>
          </Page>
        ) : open(current) ? (
          <Suspense
            fallback={
              <Page crumbs={[{ text: current.name }]}>
                <Loading />
              </Page>
            }>
            <Boundary key={current.path}>
              <current.view />
            </Boundary>
          </Suspense>
        ) : (
          <Page crumbs={[{ text: current.name }]}>
            <Empty title="You do not have permission to view this page.">
              It requires the permission{' '}
              {current.needs.map((n, i) => (
                <span key={n}>
                  {i > 0 && ' or '}
                  <code>{n}</code>
                </span>
              ))}
              . Ask an administrator to grant it.
            </Empty>
          </Page>
        )}
      </main>
      {above === 'finder' && <Finder onClose={() => setAbove(null)} />}
      {above === 'keys' && <KeyHelp onClose={() => setAbove(null)} />}
      <Toasts />
    </div>
  );
}
