import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { admin } from '../../api/admin';
import type { AccessAnswer, Policy } from '../../api/types';
import { useMay } from '../../frame/session';
import { IconPlus, IconTrash } from '../../icons';
import { Failure, Loading } from '../../parts/Answers';
import { Button, IconButton } from '../../parts/Button';
import { SideNav } from '../../parts/SideNav';
import { Note } from '../../parts/State';
import { Phone, useMedia, useValues } from '../../routes';
import { useChange, usePolicies } from './data';
import { Editor } from './Editor';
import { Holders, isAttached } from './Holders';
import { NewPolicy } from './NewPolicy';
import { read, type Sentence } from './sentences';
import { Sentences } from './Sentences';
import { TryRequest } from './TryRequest';
import css from './Access.module.css';

/** The text at the left, what it says at the right. */
export function Policies() {
  const policies = usePolicies();
  const may = useMay();
  const [values] = useValues();
  const [isNew, begin] = useState(false);
  if (policies.isPending)
    return (
      <div className={css.answer}>
        <Loading />
      </div>
    );
  if (policies.isError)
    return (
      <div className={css.answer}>
        <Failure error={policies.error} retry={() => void policies.refetch()} />
      </div>
    );
  // Those that somebody wrote come first: the others are the same in every store.
  const all = [...policies.data].sort((a, b) => Number(a.isBuiltIn) - Number(b.isBuiltIn) || a.name.localeCompare(b.name));
  const name = values.get('policy') ?? all[0]?.name;
  const chosen = all.find(p => p.name === name);
  return (
    <div className={css.policies}>
      <h1 className="heard">Policies</h1>
      <SideNav
        label="Policies"
        className={css.names}
        items={all.map(p => ({
          to: `/access?policy=${encodeURIComponent(p.name)}`,
          text: p.name,
          note: !isAttached(p) && !p.isBuiltIn && 'unused',
          isOpen: p.name === name,
        }))}>
        {may('admin:CreatePolicy') && (
          <Button icon={<IconPlus size={18} />} onClick={() => begin(true)}>
            Create policy
          </Button>
        )}
      </SideNav>
      {chosen === undefined ? (
        <div className={css.answer}>This policy does not exist.</div>
      ) : (
        <OnePolicy key={chosen.name} policy={chosen} />
      )}
      {isNew && <NewPolicy taken={all.map(p => p.name)} onClose={() => begin(false)} />}
    </div>
  );
}

function OnePolicy({ policy }: { policy: Policy }) {
  const may = useMay();
  const isPhone = useMedia(Phone);
  const [, setValues] = useValues();
  const [draft, setDraft] = useState<string | null>(null);
  const [pointed, point] = useState<number | null>(null);
  const [answer, setAnswer] = useState<AccessAnswer | null>(null);
  const { isBusy, error, change } = useChange();
  const document = useQuery({
    queryKey: ['access', 'policies', policy.name],
    queryFn: async () => JSON.stringify((await admin.policy(policy.name)).document, null, 2),
  });
  if (document.isPending)
    return (
      <div className={css.answer}>
        <Loading rows={8} height={20} />
      </div>
    );
  if (document.isError)
    return (
      <div className={css.answer}>
        <Failure error={document.error} retry={() => void document.refetch()} />
      </div>
    );

  const text = draft ?? document.data;
  const canEdit = !policy.isBuiltIn && may('admin:CreatePolicy');
  const { sentences, problem } = describe(text);
  const decided = answer?.policy === policy.name && answer.statement !== undefined ? answer.statement - 1 : null;
  const marked = pointed ?? decided;
  const isUsed = isAttached(policy);
  return (
    <>
      {!isPhone && (
        <div className={css.text}>
          <header>
            <h2 className="name">{policy.name}</h2>
            {policy.isBuiltIn && <span className="note">built-in</span>}
            {canEdit && !isUsed && may('admin:DeletePolicy') && (
              <IconButton
                label="Delete policy"
                disabled={isBusy}
                onClick={() =>
                  void change(
                    async () => {
                      await admin.removePolicy(policy.name);
                      setValues({ policy: null });
                    },
                    `${policy.name} was deleted.`,
                    () => admin.putPolicy(policy.name, document.data),
                  )
                }>
                <IconTrash size={18} />
              </IconButton>
            )}
            {canEdit && draft !== null && (
              <Button kind="quiet" onClick={() => setDraft(null)}>
                Discard
              </Button>
            )}
            {canEdit && (
              <Button
                kind="main"
                isBusy={isBusy}
                disabled={draft === null || draft === document.data || problem !== null}
                onClick={() =>
                  void change(
                    () => admin.putPolicy(policy.name, text),
                    `${policy.name} was saved and applies immediately.`,
                    () => admin.putPolicy(policy.name, document.data),
                  ).then(isDone => {
                    if (isDone) setDraft(null);
                  })
                }>
                Save
              </Button>
            )}
          </header>
          {error !== null && (
            <div className={css.refusal}>
              <Failure error={error} />
            </div>
          )}
          <Editor
            label={`Policy document of ${policy.name}`}
            text={text}
            isReadOnly={!canEdit}
            isBad={marked !== null && sentences[marked]?.isAllowed === false}
            marked={marked === null ? null : (sentences[marked]?.lines ?? null)}
            onChange={setDraft}
          />
        </div>
      )}
      <div className={css.says}>
        <section>
          <h2>{isPhone ? policy.name : 'Summary'}</h2>
          {problem !== null ? (
            <Note state="warn">This is not valid JSON. {problem}</Note>
          ) : sentences.length === 0 ? (
            <p>This policy has no statements.</p>
          ) : (
            <Sentences sentences={sentences} onPoint={point} />
          )}
        </section>
        {may('admin:ListUserPolicies') && (
          <TryRequest
            policy={policy}
            isChanged={draft !== null && draft !== document.data}
            answer={answer}
            onAnswer={setAnswer}
          />
        )}
        <Holders policy={policy} />
      </div>
    </>
  );
}

function describe(text: string): { sentences: Sentence[]; problem: string | null } {
  try {
    return { sentences: read(text), problem: null };
  } catch (e) {
    return { sentences: [], problem: (e as Error).message };
  }
}
