import { useState } from 'react';
import { admin } from '../../api/admin';
import type { AccessAnswer, Policy } from '../../api/types';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Select, TextField } from '../../parts/Field';
import { Note } from '../../parts/State';
import { useUsers } from './data';
import css from './Access.module.css';

const Actions = [
  's3:GetObject',
  's3:PutObject',
  's3:DeleteObject',
  's3:ListBucket',
  's3:GetObjectVersion',
  's3:DeleteObjectVersion',
  's3:PutObjectTagging',
  's3:CreateBucket',
  's3:DeleteBucket',
  's3:PutBucketPolicy',
  's3:PutLifecycleConfiguration',
];

/** The store judges, with all policies of a user and of the bucket; the page only asks. */
export function TryRequest({
  policy,
  isChanged,
  answer,
  onAnswer,
}: {
  policy: Policy;
  isChanged: boolean;
  answer: AccessAnswer | null;
  onAnswer: (answer: AccessAnswer | null) => void;
}) {
  const users = useUsers();
  const holders = (users.data ?? []).filter(
    u => u.policies.includes(policy.name) || u.groups.some(g => policy.groups.includes(g)),
  );
  const offered = holders.length > 0 ? holders : (users.data ?? []);
  const [user, setUser] = useState('');
  const [action, setAction] = useState(Actions[0]!);
  const [resource, setResource] = useState('');
  const [error, setError] = useState<unknown>(null);
  const who = user || offered[0]?.name;
  if (who === undefined) return null;

  const ask = async () => {
    setError(null);
    try {
      onAnswer(await admin.explain({ user: who, action, resource: resource.replace(/^arn:aws:s3:::/, '') }));
    } catch (e) {
      setError(e);
      onAnswer(null);
    }
  };

  const forget =
    <V,>(set: (value: V) => void) =>
    (value: V) => {
      set(value);
      onAnswer(null);
    };
  return (
    <section>
      <h3>Test a request</h3>
      <form
        className={css.try}
        onSubmit={e => {
          e.preventDefault();
          void ask();
        }}>
        <Select
          label="User"
          isBare
          value={who}
          onChange={e => forget(setUser)(e.target.value)}
          options={offered.map(u => ({ value: u.name, text: u.name }))}
        />
        <Select
          label="Action"
          isBare
          value={action}
          onChange={e => forget(setAction)(e.target.value)}
          options={Actions.map(a => ({ value: a, text: a }))}
        />
        <TextField
          label="Bucket or object"
          isBare
          placeholder="bucket/object"
          value={resource}
          onChange={e => forget(setResource)(e.target.value)}
        />
        <Button type="submit">Test</Button>
      </form>
      {error !== null && <Failure error={error} />}
      {answer !== null && (
        <Note state={answer.isAllowed ? 'ok' : 'bad'}>
          <span role="status">
            <strong>{answer.isAllowed ? 'Allowed.' : 'Denied.'}</strong>{' '}
            {answer.explanation.replace(/^(Allowed|Denied)( |: )/, '').replace(/^./, c => c.toUpperCase())}
          </span>
        </Note>
      )}
      {isChanged && <p className="note">The test uses the saved policy, without your unsaved changes.</p>}
    </section>
  );
}
