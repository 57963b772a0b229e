import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useState, type FormEvent } from 'react';
import { admin } from '../../api/admin';
import { ApiError } from '../../api/request';
import { Logo } from '../../frame/Logo';
import { sessionKey, useStoreName } from '../../frame/session';
import { IconLogin2 } from '../../icons';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { PasswordField, TextField } from '../../parts/Field';
import { Landscape } from './Landscape';
import { forgetRefusal, refusal, visit } from './openid';
import css from './SignIn.module.css';

/** Tells nothing about the store but its name. The address stays, so that one arrives where one wanted to go. */
export function SignIn() {
  const client = useQueryClient();
  const store = useStoreName();
  const [user, setUser] = useState('');
  const [password, setPassword] = useState('');
  const [error, setError] = useState(refusal);
  const [isBusy, setBusy] = useState(false);
  const [wait, setWait] = useState(0);
  const providers = useQuery({ queryKey: ['providers'], queryFn: admin.providers }).data ?? [];

  useEffect(forgetRefusal, []);
  useEffect(() => {
    if (wait <= 0) return;
    const timer = setTimeout(() => setWait(wait - 1), 1000);
    return () => clearTimeout(timer);
  }, [wait]);

  const signIn = async (e: FormEvent) => {
    e.preventDefault();
    setBusy(true);
    setError(null);
    try {
      client.setQueryData(sessionKey, await admin.signIn(user.trim(), password));
    } catch (e) {
      setError(e);
      if (e instanceof ApiError && e.status === 429) setWait(Math.ceil(e.retryAfter ?? 10));
      setBusy(false);
    }
  };

  return (
    <div className={css.page}>
      <main className={css.form}>
        <p className={css.brand}>
          <Logo size={30} />
          Cairn
        </p>
        <h1 className="name-long">Sign in{store && <> to <bdi>{store}</bdi></>}</h1>
        {providers.length > 0 && (
          <div className={css.providers}>
            {providers.map(({ name, displayName }, i) => (
              <Button
                key={name}
                kind={i === 0 ? 'main' : 'plain'}
                icon={<IconLogin2 size={20} stroke={1.6} />}
                onClick={() => void visit(name).catch(setError)}>
                Continue with {displayName ?? (name === 'openid' ? 'your company account' : name)}
              </Button>
            ))}
            <p className="note">or with an access key</p>
          </div>
        )}
        <form onSubmit={e => void signIn(e)}>
          <TextField
            label="User or access key"
            name="username"
            autoComplete="username"
            autoFocus
            required
            value={user}
            onChange={e => setUser(e.target.value)}
          />
          <PasswordField
            label="Password or secret key"
            name="password"
            required
            value={password}
            onChange={e => setPassword(e.target.value)}
          />
          {error !== null &&
            (wait > 0 ? (
              <p role="alert" className={css.wait}>
                Too many attempts. Try again in {wait} s.
              </p>
            ) : (
              !(error instanceof ApiError && error.status === 429) && <Failure error={error} />
            ))}
          <Button kind={providers.length > 0 ? 'plain' : 'main'} type="submit" isBusy={isBusy} disabled={wait > 0}>
            Sign in
          </Button>
        </form>
        <p className="note">First time here? The server printed the root user and password when it first started.</p>
      </main>
      <Landscape />
    </div>
  );
}
